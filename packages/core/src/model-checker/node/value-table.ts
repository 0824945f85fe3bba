import { UnsoundProtocol } from './unsound-protocol.ts'

/** What tells values apart. Equal values have equal hashes. */
export interface Identity<T> {
  hash(value: T): number
  equal(left: T, right: T): boolean
  /**
   * A hash of all that the value contains, computed anew at every call. It is for values that protocols
   * make: it shows when one was changed in place, and when their equality overlooks a part.
   */
  seal?(value: T): number
}

/**
 * Distinct values, each known by its place: a small number that stands for it everywhere. A hash only
 * finds the candidates, and equality decides.
 */
export class ValueTable<T> {
  readonly #identity: Identity<T>
  readonly #values: T[] = []
  /** By place, the `seal` of each value when it was kept. Empty if the identity has none. */
  readonly #seals: number[] = []
  readonly #placesByHash = new Map<number, number[]>()

  constructor(identity: Identity<T>) {
    this.#identity = identity
  }

  get count(): number {
    return this.#values.length
  }

  at(place: number): T {
    const value = this.#values[place]
    if (value === undefined) throw new RangeError(`no value at ${place} of ${this.count}`)
    return value
  }

  /** The place of an equal value, or of this one. Where `value` will go on changing, `keep` makes the copy that is stored. */
  place(value: T, keep?: (value: T) => T): number {
    const hash = this.#identity.hash(value)
    const places = this.#placesByHash.get(hash)
    if (places) {
      for (const place of places) {
        if (!this.#identity.equal(this.#values[place] as T, value)) continue
        this.#checkSame(place, value)
        return place
      }
    }
    const place = this.#values.push(keep ? keep(value) : value) - 1
    if (this.#identity.seal) this.#seals.push(this.#identity.seal(value))
    if (places) places.push(place)
    else this.#placesByHash.set(hash, [place])
    return place
  }

  /** Whether the value is still what it was when it was kept. */
  isUnchanged(place: number): boolean {
    const { seal } = this.#identity
    return !seal || seal(this.#values[place] as T) === this.#seals[place]
  }

  /** @throws UnsoundProtocol where two values are equal but their contents differ */
  #checkSame(place: number, value: T): void {
    const { seal } = this.#identity
    if (!seal || seal(value) === this.#seals[place] || !this.isUnchanged(place)) return
    throw UnsoundProtocol.ofEquality()
  }
}
