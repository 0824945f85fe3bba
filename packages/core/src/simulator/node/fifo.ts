const minCapacity = 16

/**
 * First in, first out: a ring of places, so that taking and adding move nothing and leave no garbage.
 * (To shorten an array by its `length` is a call into the engine, as costly as an event.)
 */
export class Fifo<T> {
  size = 0
  /** A power of two of places, or none before the first is needed; those not in use are undefined. */
  #slots: (T | undefined)[] = []
  #first = 0

  /** The next to be taken, if any. */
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
