/** Nodes keep to these rates by convention. Nothing in proof of work can enforce them. */
export const defaultHashesPerSecond = 1_000
export const maxHashesPerSecond = 10 * defaultHashesPerSecond

/** @throws RangeError */
export function checkHashRate(hashesPerSecond: number): void {
  const isInRange = hashesPerSecond >= 0 && hashesPerSecond <= maxHashesPerSecond
  if (!Number.isInteger(hashesPerSecond) || !isInRange)
    throw new RangeError(`the hash rate must be a whole number from 0 to ${maxHashesPerSecond}`)
}
