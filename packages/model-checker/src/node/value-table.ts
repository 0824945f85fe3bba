import { mixText } from '@quorate/protocol-api/contract/schema/hash'
import { PairMap } from './pair-map.ts'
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

/** Compares immutable values by a text that is costly to build, and so is built once for each value. */
export function identityByKey<T extends object>(keyOf: (value: T) => string): Identity<T> {
  const keys = new WeakMap<T, string>()
  const cachedKeyOf = (value: T) => {
    let key = keys.get(value)
    if (key === undefined) {
      key = keyOf(value)
      keys.set(value, key)
    }
    return key
  }
  return {
    hash: (value) => mixText(0, cachedKeyOf(value)),
    equal: (left, right) => left === right || cachedKeyOf(left) === cachedKeyOf(right),
  }
}

/**
 * An interning table: gives each distinct value a small integer id. A hash finds candidates, and equality
 * decides.
 */
export class ValueTable<T> {
  readonly #identity: Identity<T>
  /** By a value's hash, and the number of earlier values that have the same hash. */
  readonly #byHash = new PairMap<T>()
  readonly #values = this.#byHash.values
  /** By id: the `seal` of each value when it was interned. Empty if the identity has no `seal`. */
  readonly #seals: number[] = []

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
    const hash = this.#identity.hash(value) | 0
    let collisions = 0
    for (
      let id = this.#byHash.indexOf(hash);
      id >= 0;
      id = this.#byHash.indexOf(hash, ++collisions)
    ) {
      if (!this.#identity.equal(this.#values[id] as T, value)) continue
      this.#checkSame(id, value)
      return id
    }
    const seal = this.#identity.seal?.(value)
    this.#byHash.add(keep ? keep(value) : value, hash, collisions)
    if (seal !== undefined) this.#seals.push(seal)
    return this.count - 1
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
