/** A 256-bit big-endian number. A hash is a valid proof of work if it does not exceed the target. */
export type Target = Uint8Array

/** Whether the hash is at most the target. As in Bitcoin, the hash is little-endian. */
export function meets(hash: Uint8Array, target: Target): boolean {
  const last = target.length - 1
  for (let i = 0; i <= last; i += 1) {
    const difference = (hash[last - i] as number) - (target[i] as number)
    if (difference !== 0) return difference < 0
  }
  return true
}
