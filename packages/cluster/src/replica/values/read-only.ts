import { isDeepStrictEqual, types } from 'node:util'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { BadRequestError } from '../../client/client-errors.ts'
import { copying } from './decode.ts'
import { type Kind, partsOf } from './parts.ts'

/**
 * Runs a reader's function on a state, and returns a copy of its result. The function gets a read-only view. If it
 * tries a change, as `sort` does, or needs the real objects, it runs again on a copy of the whole state.
 * @param changed called if it tried a change
 */
export function selectFrom<State, Result>(
  state: State,
  select: (state: State) => Result,
  changed: () => void,
): Result {
  const views = new ReadOnlyViews()
  let hasReturned = false
  try {
    const result = select(views.of(state))
    hasReturned = true
    checkComplete(result)
    const copy = isObject(result)
      ? withoutPauses(copying(result, 'the result', views.real))
      : result
    if (!views.wasChanged) return copy
  } catch (error) {
    const { name } = (error ?? {}) as Partial<Error>
    // A built-in function refuses a proxy with one of these. If the reader itself is at fault, it throws again.
    const mayBeRefusal = !hasReturned && (name === 'DataCloneError' || name === 'TypeError')
    if (!(views.wasChanged || mayBeRefusal || error instanceof BadRequestError)) throw error
  }
  if (views.wasChanged) changed()
  return copyOf(select(copyOf(state)))
}

/** @throws TypeError for a result that would go on reading the state after the reader has returned */
function checkComplete(result: unknown): void {
  if (types.isPromise(result)) {
    result.catch(() => {})
    throw new TypeError('a reader must not be async')
  }
  if (isObject(result) && Symbol.iterator in result && 'next' in result)
    throw new TypeError(
      'a reader must not return an iterator: make it an array, as in [...map.values()]',
    )
}

/**
 * Runs a function that derives a new state from a state, without a copy. The function may change the top level of what
 * it is given. Its result shares all else with `state`, so it holds only until `state` changes.
 * @returns undefined if it throws, changes more than the top level, or reads more than `maxReads` values
 */
export function deriveFrom(
  state: object,
  derive: (state: object) => object,
  maxReads: number,
): object | undefined {
  const views = new ReadOnlyViews(maxReads)
  try {
    const view = views.of(state)
    const isRecord = Object.prototype.toString.call(state) === '[object Object]'
    const derived = views.withoutViews(derive(isRecord ? { ...view } : view), new Map())
    // The function may have caught the error.
    return views.wasChanged || views.readsLeft < 0 || views.hasChangedCopy()
      ? undefined
      : (derived as object)
  } catch {
    return undefined
  }
}

/** What is not plain data is copied as far as `structuredClone` can. */
export function copyOf<T>(value: T): T {
  try {
    return withoutPauses(copying(value, 'the value'))
  } catch (error) {
    if (error instanceof BadRequestError) return structuredClone(value)
    throw error
  }
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
/** A copy of this many bytes costs about as much as one read through a proxy. */
const bytesPerRead = 256
const targetKey = Symbol('target')
const emptyContainers: { readonly [Name in Kind]?: () => object } = {
  Object: () => ({}),
  null: () => Object.create(null),
  Array: () => [],
  sparse: () => [],
  Map: () => new Map(),
  Set: () => new Set(),
}
const changingMethods = new Set<PropertyKey>([
  'set',
  'add',
  'delete',
  'clear',
  'getOrInsert',
  'getOrInsertComputed',
])

class ReadOnlyViews {
  wasChanged = false
  readsLeft: number
  readonly #views = new Map<object, object>()
  /** The objects of the views whose target is a copy. Any other view gives its target for `targetKey`. */
  readonly #originals = new Map<object, object>()

  constructor(maxReads = Number.POSITIVE_INFINITY) {
    this.readsLeft = maxReads
  }

  readonly real = <T>(value: T): T => (this.#objectOf(value as object) as T) ?? value

  #objectOf(view: object): object | undefined {
    const target = types.isProxy(view) ? Reflect.get(view, targetKey) : undefined
    return this.#originals.get(target) ?? target
  }

  /** A copy of a new value, in which each view is replaced by its object. */
  withoutViews(value: unknown, copies: Map<object, object>): unknown {
    this.#countRead()
    if (!isObject(value)) return value
    const known = this.#objectOf(value) ?? copies.get(value)
    if (known) return known
    const parts = partsOf(value)
    if (typeof parts === 'string' || !('kind' in parts) || parts.flaw)
      throw new TypeError('a new value is large, or is not plain data')
    const copy = emptyContainers[parts.kind]?.()
    if (copy === undefined) return value
    copies.set(value, copy)
    const real = (item: unknown) => this.withoutViews(item, copies)
    if (types.isMap(copy))
      for (const [key, item] of value as Map<unknown, unknown>) copy.set(real(key), real(item))
    else if (types.isSet(copy)) for (const item of value as Set<unknown>) copy.add(real(item))
    else
      for (const [key, { value: item, ...flags }] of Object.entries(
        Object.getOwnPropertyDescriptors(value),
      ))
        Object.defineProperty(copy, key, { ...flags, value: real(item) })
    return copy
  }

  /** Whether the copy of a Date or a Buffer no longer equals its object. */
  hasChangedCopy(): boolean {
    for (const [object, view] of this.#views)
      if (!(types.isProxy(view) || isDeepStrictEqual(object, view))) return true
    return false
  }

  #countRead(count = 1): void {
    this.readsLeft -= count
    if (this.readsLeft < 0) throw new RangeError('too much of the state was read')
  }

  readonly of = <T>(value: T): T => {
    this.#countRead()
    if (!isObject(value)) return value
    let view = this.#views.get(value)
    if (view === undefined) {
      view = this.#viewOf(value)
      this.#views.set(value, view)
    }
    return view as T
  }

  readonly #refuse = (): never => {
    this.wasChanged = true
    throw new TypeError('a reader must not change the state')
  }

  readonly #traps: ProxyHandler<object> = {
    get: (target, key) => (key === targetKey ? target : this.of(Reflect.get(target, key))),
    getOwnPropertyDescriptor: (target, key) => {
      const found = Reflect.getOwnPropertyDescriptor(target, key)
      return found && 'value' in found ? { ...found, value: this.of(found.value) } : found
    },
    set: this.#refuse,
    defineProperty: this.#refuse,
    deleteProperty: this.#refuse,
    setPrototypeOf: this.#refuse,
    preventExtensions: this.#refuse,
  }

  readonly #collectionTraps: ProxyHandler<Map<unknown, unknown> | Set<unknown>> = {
    ...this.#traps,
    get: (target, key) => (key === targetKey ? target : this.#memberOf(target, key)),
  }

  #viewOf(object: object): object {
    // A shortcut for the records, of which a large state has many.
    if (Object.getPrototypeOf(object) === Object.prototype && Object.isExtensible(object))
      return new Proxy(object, this.#traps)
    if (types.isMap(object) || types.isSet(object)) return new Proxy(object, this.#collectionTraps)
    const hasInternalSlots =
      ArrayBuffer.isView(object) || Object.prototype.toString.call(object) !== '[object Object]'
    // The methods of a Date or a Buffer refuse a proxy. A change to a copy does no harm.
    if (hasInternalSlots && !Array.isArray(object)) {
      this.#countRead(((object as Partial<Uint8Array>).byteLength ?? 0) / bytesPerRead)
      return copyOf(object)
    }
    if (Object.isExtensible(object)) return new Proxy(object, this.#traps)
    // A proxy must give out the properties of a frozen object as they are.
    const copy = Array.isArray(object) ? object.slice() : { ...object }
    this.#originals.set(copy, object)
    return new Proxy(copy, this.#traps)
  }

  #memberOf(collection: Map<unknown, unknown> | Set<unknown>, key: PropertyKey): unknown {
    const member = Reflect.get(collection, key)
    if (typeof member !== 'function' || key === 'constructor') return this.of(member)
    if (changingMethods.has(key)) return this.#refuse
    if (key === 'forEach')
      return (visit: (...given: unknown[]) => void, self: unknown) =>
        member.call(collection, (...given: unknown[]) => visit.apply(self, given.map(this.of)))
    return (...given: unknown[]) => {
      const result = member.apply(collection, given.map(this.#keyOf))
      if (!(types.isMapIterator(result) || types.isSetIterator(result))) return this.of(result)
      // A Map's default iterator is its method `entries`.
      return member === collection.entries
        ? this.#eachEntry(result as Iterable<[unknown, unknown]>)
        : this.#each(result as Iterable<unknown>)
    }
  }

  /** A key may also be the copy of a Date or a Buffer. */
  readonly #keyOf = (key: unknown): unknown => {
    if (!isObject(key) || types.isProxy(key)) return this.real(key)
    for (const [object, view] of this.#views) if (view === key) return object
    return key
  };

  *#each(items: Iterable<unknown>): Generator<unknown, void> {
    for (const item of items) yield this.of(item)
  }

  /** Each pair is new, and needs no view of its own. */
  *#eachEntry(entries: Iterable<[unknown, unknown]>): Generator<unknown, void> {
    for (const [key, value] of entries) yield [this.of(key), this.of(value)]
  }
}
