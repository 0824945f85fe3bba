export const percent = (share: number, digits = 2) => `${Number((100 * share).toFixed(digits))}%`
