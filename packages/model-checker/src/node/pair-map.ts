/** The two integers of a key, and its index plus one. A slot whose last word is 0 is free. */
const slotWords = 3

/**
 * A map whose keys are pairs of 32-bit integers. It replaces `Map` in the caches that every step uses, because its
 * hash table is one typed array, which the garbage collector need not trace.
 */
export class PairMap<T> {
  /** In order of insertion. */
  readonly values: T[] = []
  /** The number of slots is `2 ** (32 - #shift)`. At most half of them are used. */
  #shift = 28
  #slots = new Int32Array(slotWords << (32 - this.#shift))

  /** The index of a key's value in `values`, or −1 if the key is not in the map. */
  indexOf(first: number, second = 0): number {
    return (this.#slots[this.#slotOf(first, second) + 2] as number) - 1
  }

  get(first: number, second = 0): T | undefined {
    const index = this.indexOf(first, second)
    return index < 0 ? undefined : this.values[index]
  }

  /** Adds a key that is not in the map yet, and returns its value. */
  add(value: T, first: number, second = 0): T {
    if (2 * slotWords * this.values.length >= this.#slots.length) this.#grow()
    this.#put(first, second, this.values.push(value))
    return value
  }

  /** The offset of the slot that holds the key, or else of the free slot where it belongs. */
  #slotOf(first: number, second: number): number {
    const slots = this.#slots
    const mixed = Math.imul(first, 0x85ebca6b) ^ second
    let at = slotWords * (Math.imul(mixed ^ (mixed >>> 15), 0x9e3779b1) >>> this.#shift)
    while (slots[at + 2] !== 0 && (slots[at] !== first || slots[at + 1] !== second)) {
      at += slotWords
      if (at === slots.length) at = 0
    }
    return at
  }

  #put(first: number, second: number, indexPlusOne: number): void {
    const at = this.#slotOf(first, second)
    this.#slots[at] = first
    this.#slots[at + 1] = second
    this.#slots[at + 2] = indexPlusOne
  }

  #grow(): void {
    const old = this.#slots
    this.#shift -= 1
    // Filled up front, because a new page that is read before it is written costs two page faults.
    this.#slots = new Int32Array(2 * old.length).fill(0)
    for (let at = 0; at < old.length; at += slotWords)
      if (old[at + 2] !== 0)
        this.#put(old[at] as number, old[at + 1] as number, old[at + 2] as number)
  }
}
