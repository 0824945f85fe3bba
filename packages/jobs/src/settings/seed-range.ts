/** Parses a range of seeds, such as `1-1000`, or a single seed. Returns undefined for any other text. */
export function seedRangeIn(text: string): [first: number, last: number] | undefined {
  const match = /^(\d+)(?:-(\d+))?$/.exec(text)
  const first = Number(match?.[1])
  const last = Number(match?.[2] ?? match?.[1])
  return Number.isSafeInteger(last) && first <= last ? [first, last] : undefined
}
