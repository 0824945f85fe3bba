import { UnsoundProtocol } from './unsound-protocol.ts'

/** Equality and hashing for values. Equal values have equal hashes. */
export interface Identity<T> {
  hash(value: T): number
  equal(left: T, right: T): boolean
  /**
   * A hash of the value's full contents, recomputed on every call. For values that protocols create, it
   * detects mutation, and an equality that ignores a part.
   */
  seal?(value: T): number
}

/**
 * An interning table: gives each distinct value a small integer id. A hash finds candidates, and equality
 * decides.
 */
export class ValueTable<T> {
  readonly #identity: Identity<T>
  readonly #values: T[] = []
  /** By id: the `seal` of each value when it was interned. Empty if the identity has no `seal`. */
  readonly #seals: number[] = []
  readonly #idsByHash = new Map<number, number[]>()

  constructor(identity: Identity<T>) {
    this.#identity = identity
  }

  get count(): number {
    return this.#values.length
  }

  at(id: number): T {
    const value = this.#values[id]
    if (value === undefined) throw new RangeError(`no value at ${id} of ${this.count}`)
    return value
  }

  /**
   * Returns the id of a value, adding it if it is new. If the caller will mutate `value`, `keep` makes the
   * stored copy.
   */
  intern(value: T, keep?: (value: T) => T): number {
    const hash = this.#identity.hash(value)
    const ids = this.#idsByHash.get(hash)
    if (ids) {
      for (const id of ids) {
        if (!this.#identity.equal(this.#values[id] as T, value)) continue
        this.#checkSame(id, value)
        return id
      }
    }
    const id = this.#values.push(keep ? keep(value) : value) - 1
    if (this.#identity.seal) this.#seals.push(this.#identity.seal(value))
    if (ids) ids.push(id)
    else this.#idsByHash.set(hash, [id])
    return id
  }

  /** Whether the value is unchanged since it was interned. */
  isUnchanged(id: number): boolean {
    const { seal } = this.#identity
    return !seal || seal(this.#values[id] as T) === this.#seals[id]
  }

  /** @throws UnsoundProtocol if two values compare equal but their contents differ */
  #checkSame(id: number, value: T): void {
    const { seal } = this.#identity
    if (!seal || seal(value) === this.#seals[id] || !this.isUnchanged(id)) return
    throw UnsoundProtocol.ofEquality()
  }
}
