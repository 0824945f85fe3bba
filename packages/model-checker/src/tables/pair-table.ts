const slotWords = 3
const initialSlots = 64

/** A map from pairs of 32-bit integers to natural numbers. A search looks up several pairs for each transition. */
export class PairTable {
  #count = 0
  /** A hash table, at most half full. Each slot has a pair, and its value plus one; 0 is free. */
  #slots = new Int32Array(initialSlots * slotWords)
  #mask = initialSlots - 1

  get bytes(): number {
    return this.#slots.byteLength
  }

  /** Returns −1 for an unknown pair. */
  get(first: number, second: number): number {
    const slots = this.#slots
    const mask = this.#mask
    for (let slot = hashOf(first, second) & mask; ; slot = (slot + 1) & mask) {
      const at = slot * slotWords
      const value = (slots[at + 2] as number) - 1
      if (value < 0 || (slots[at] === first && slots[at + 1] === second)) return value
    }
  }

  /** Adds a pair that is not in the table yet, and returns its value. */
  add(first: number, second: number, value: number): number {
    this.#count += 1
    if (this.#count * 2 > this.#mask) this.#grow()
    this.#fill(first, second, value + 1)
    return value
  }

  #fill(first: number, second: number, content: number): void {
    const slots = this.#slots
    let slot = hashOf(first, second) & this.#mask
    while (slots[slot * slotWords + 2] !== 0) slot = (slot + 1) & this.#mask
    const at = slot * slotWords
    slots[at] = first
    slots[at + 1] = second
    slots[at + 2] = content
  }

  #grow(): void {
    const before = this.#slots
    // Filled up front, because a new page that is read before it is written costs two page faults.
    this.#slots = new Int32Array(before.length * 2).fill(0)
    this.#mask = this.#mask * 2 + 1
    for (let at = 0; at < before.length; at += slotWords) {
      const content = before[at + 2] as number
      if (content > 0) this.#fill(before[at] as number, before[at + 1] as number, content)
    }
  }
}

function hashOf(first: number, second: number): number {
  const product = Math.imul((Math.imul(first, 0x85ebca6b) + second) | 0, 0x9e3779b1)
  return product ^ (product >>> 16)
}
