/** With `FIXED=1`, a system runs the corrected twin of its variant. */
export const isFixed = process.env.FIXED === '1'

/** Returns the entry that the variable `VARIANT` names. */
export function chosen<T>(variants: Readonly<Record<string, T>>): T {
  const variant = variants[process.env.VARIANT ?? '']
  if (variant === undefined)
    throw new Error(`Set VARIANT to one of ${Object.keys(variants).join(', ')}.`)
  return variant
}
