const minCapacity = 16

/**
 * A FIFO queue on a ring buffer, so that `push` and `shift` neither move elements nor allocate. (Shortening
 * an array through its `length` calls into the engine, and costs as much as an event.)
 */
export class Fifo<T> {
  size = 0
  /** Its length is a power of two, or 0 before the first `push`. Unused slots are undefined. */
  #slots: (T | undefined)[] = []
  #first = 0

  /** The element that `shift` would return. */
  get first(): T | undefined {
    return this.size === 0 ? undefined : this.#slots[this.#first]
  }

  push(element: T): void {
    if (this.size === this.#slots.length) this.#grow()
    this.#slots[(this.#first + this.size) & (this.#slots.length - 1)] = element
    this.size++
  }

  shift(): T | undefined {
    if (this.size === 0) return undefined
    const element = this.#slots[this.#first]
    this.#slots[this.#first] = undefined
    this.#first = (this.#first + 1) & (this.#slots.length - 1)
    this.size--
    return element
  }

  /** @internal The elements, oldest first. */
  toArray(): T[] {
    const mask = this.#slots.length - 1
    return Array.from({ length: this.size }, (_, i) => this.#slots[(this.#first + i) & mask] as T)
  }

  clear(): void {
    this.#slots.fill(undefined)
    this.#first = 0
    this.size = 0
  }

  #grow(): void {
    const capacity = Math.max(minCapacity, this.#slots.length)
    const inOrder = [...this.#slots.slice(this.#first), ...this.#slots.slice(0, this.#first)]
    this.#slots = inOrder.concat(new Array<undefined>(capacity).fill(undefined))
    this.#first = 0
  }
}
