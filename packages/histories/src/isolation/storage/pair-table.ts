/** A hash table from pairs of 32-bit integers to integers that are not negative. */
export class PairTable {
  private size = 0
  private mask = 63
  /** Three numbers per slot: the pair, and the value plus one, so that zero marks a free slot. */
  private slots = new Int32Array(64 * 3)

  /** Returns -1 if the pair is absent. */
  get(a: number, b: number): number {
    return (this.slots[this.offsetOf(a, b) + 2] as number) - 1
  }

  /** Adds a pair and returns -1, or returns the value that the pair already has. */
  add(a: number, b: number, value: number): number {
    const { slots } = this
    const offset = this.offsetOf(a, b)
    const present = slots[offset + 2] as number
    if (present !== 0) return present - 1
    slots[offset] = a
    slots[offset + 1] = b
    slots[offset + 2] = value + 1
    if (++this.size * 3 > this.mask * 2) this.grow()
    return -1
  }

  private offsetOf(a: number, b: number): number {
    const { slots, mask } = this
    // Consecutive values of `b`, such as the elements of a list, share cache lines.
    let hash = Math.imul(a, 0x9e3779b1) ^ Math.imul(b >> 3, 0x85ebca6b)
    hash = Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35)
    for (let slot = ((hash ^ (hash >>> 16)) + (b & 7)) & mask; ; slot = (slot + 1) & mask) {
      const offset = slot * 3
      if (slots[offset + 2] === 0 || (slots[offset] === a && slots[offset + 1] === b)) return offset
    }
  }

  private grow(): void {
    const old = this.slots
    const slots = new Int32Array(old.length * 2)
    this.slots = slots
    this.mask = this.mask * 2 + 1
    for (let from = 0; from < old.length; from += 3) {
      if (old[from + 2] === 0) continue
      const offset = this.offsetOf(old[from] as number, old[from + 1] as number)
      for (let i = 0; i < 3; i++) slots[offset + i] = old[from + i] as number
    }
  }
}
