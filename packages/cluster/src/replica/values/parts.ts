import { inspect, isDeepStrictEqual, types } from 'node:util'
import { itemsPerStep, type Steps } from './steps.ts'
import { ForeignUrl } from './url.ts'

// What counts as plain data, and how an object is taken apart.

/** The kinds of object. Files and hashes have their indexes, so a new kind goes at the end. */
// biome-ignore format: grouped as they are below
export const kinds = [
  'Object', 'null', 'Array', 'sparse', 'Map', 'Set',
  'Date', 'RegExp', 'URL', 'URLSearchParams', 'Number', 'String', 'Boolean', 'BigInt',
  'Duration', 'Instant', 'PlainDate', 'PlainTime', 'PlainDateTime', 'PlainMonthDay', 'PlainYearMonth', 'ZonedDateTime',
  'Buffer', 'ArrayBuffer', 'DataView', 'Int8Array', 'Uint8Array', 'Uint8ClampedArray', 'Int16Array', 'Uint16Array', 'Int32Array',
  'Uint32Array', 'Float16Array', 'Float32Array', 'Float64Array', 'BigInt64Array', 'BigUint64Array',
] as const
export type Kind = (typeof kinds)[number]
export const kindIndexes = Object.fromEntries(kinds.map((kind, i) => [kind, i])) as Record<
  Kind,
  number
>

/** An object taken apart. */
export interface Parts {
  readonly object: object
  /** `null` is an object without a prototype, and `sparse` an array with holes or named properties. */
  readonly kind: Kind
  /** The names of the items, if they are properties. */
  readonly keys: readonly string[] | undefined
  /** A Map has all keys, then all values. A Date or the like has the primitives that it can be made from. */
  readonly items: readonly unknown[]
  readonly bytes: Uint8Array | undefined
  /** The index of the next item to visit. */
  next: number
}

/** The parts of an object, or what the object is if it is not plain data. A large object is listed in steps. */
export type Listing = Parts | string | Steps<Parts | string>

export const replacedPrototype = 'an object whose prototype was replaced'
const hiddenKey = 'an object with a symbol or a hidden property as a key'

/**
 * V8 lists the keys of an object in one call, and takes three times as long if the list includes the keys that are
 * not enumerable. A larger object is therefore not searched for those.
 */
const maxKeysToFindHidden = 20_000

const none: readonly never[] = []

export function partsOf(object: object): Listing {
  if (typeof object !== 'object') return `a ${typeof object}`
  if (types.isProxy(object)) return 'a Proxy'
  const prototype = Object.getPrototypeOf(object)
  const kind = kindOf(prototype)
  if (kind === undefined)
    return isData(prototype)
      ? replacedPrototype
      : `an instance of ${prototype.constructor?.name || 'a class'}`
  if (kind === 'Object' || kind === 'null') return propertiesOf(object, kind)
  try {
    return kind === 'Array' ? elementsOf(object as unknown[]) : contentsOf(object, kind)
  } catch (error) {
    // The object has only the prototype of its kind, or its memory was transferred.
    if ((error as Error).name === 'TypeError') return `a detached or imitated ${kind}`
    throw error
  }
}

/** Whether a prototype is an ordinary value, and not the prototype of a class. */
function isData(prototype: object): boolean {
  const isOfClass = prototype.constructor?.prototype === prototype
  return !isOfClass && kindOf(Object.getPrototypeOf(prototype)) !== undefined
}

function unnamed(object: object, kind: Kind, items: Parts['items'], bytes?: Uint8Array): Parts {
  return { object, kind, keys: undefined, items, bytes, next: 0 }
}

export function named(object: object, kind: Kind, keys: string[], items: unknown[]): Parts {
  return { object, kind, keys, items, bytes: undefined, next: 0 }
}

function contentsOf(object: object, kind: Kind): Listing {
  if (ArrayBuffer.isView(object)) {
    const bytes = new Uint8Array(object.buffer, object.byteOffset, object.byteLength)
    const isBare =
      kind === 'DataView' || isDeepStrictEqual(object, (object as Uint8Array).subarray())
    return isBare ? unnamed(object, kind, none, bytes) : `a ${kind} with properties`
  }
  if (
    kind !== 'String' &&
    Reflect.ownKeys(object).length > (kind === 'RegExp' ? 1 : 0) &&
    !kind.startsWith('URL')
  )
    return `a ${kind} with properties`
  if (kind === 'ArrayBuffer')
    return unnamed(object, kind, none, new Uint8Array(object as ArrayBuffer))
  if ((kind === 'Map' || kind === 'Set') && (object as Set<unknown>).size > itemsPerStep)
    return listingEntries(object as Set<unknown>, kind)
  return unnamed(object, kind, itemsOf(object, kind))
}

function itemsOf(object: object, kind: Kind): unknown[] {
  if (kind === 'Map')
    return [...(object as Map<unknown, unknown>).keys()].concat([
      ...(object as Map<unknown, unknown>).values(),
    ])
  if (kind === 'Set') return [...(object as Set<unknown>)]
  if (kind === 'RegExp')
    return [
      (object as RegExp).source,
      (object as RegExp).flags,
      Number((object as RegExp).lastIndex),
    ]
  const hasValue = ['Date', 'Number', 'String', 'Boolean', 'BigInt'].includes(kind)
  return [hasValue ? object.valueOf() : (object as URL).toString()]
}

function* listingEntries(
  collection: Map<unknown, unknown> | Set<unknown>,
  kind: 'Map' | 'Set',
): Steps<Parts> {
  const lists = kind === 'Map' ? [collection.keys(), collection.values()] : [collection.values()]
  const items = new Array<unknown>(lists.length * collection.size)
  let count = 0
  for (const list of lists) {
    for (const item of list) {
      items[count++] = item
      if (count % itemsPerStep === 0) yield
    }
  }
  return unnamed(collection, kind, items)
}

/** The own properties of an object, whatever its prototype is. */
export function propertiesOf(object: object, kind: Kind): Listing {
  const keys = Object.keys(object)
  if (keys.length > itemsPerStep) return listingProperties(object, kind, keys)
  if (hasHiddenKey(object, kind, keys)) return hiddenKey
  const parts = named(object, kind, keys, new Array(keys.length))
  return readProperties(parts, 0, keys.length) ?? parts
}

function* listingProperties(object: object, kind: Kind, keys: string[]): Steps<Parts | string> {
  if (hasHiddenKey(object, kind, keys)) return hiddenKey
  yield
  const isFrozen = Object.isFrozen(object)
  const parts = named(object, kind, keys, new Array(keys.length))
  for (let start = 0; start < keys.length; start += itemsPerStep) {
    yield
    const end = Math.min(keys.length, start + itemsPerStep)
    const problem = readProperties(parts, start, end, isFrozen)
    if (problem) return problem
  }
  return parts
}

function hasHiddenKey(object: object, kind: Kind, keys: readonly string[]): boolean {
  if (Object.getOwnPropertySymbols(object).length > 0) return true
  if (keys.length > maxKeysToFindHidden) return false
  return Object.getOwnPropertyNames(object).length > keys.length + (kind === 'sparse' ? 1 : 0)
}

/** Fills in a range of the items. @returns what the object is, if it is not plain data */
function readProperties(
  { object, keys = none, items }: Parts,
  start: number,
  end: number,
  knownAsFrozen = false,
): string | undefined {
  let isFrozen = knownAsFrozen
  const values = items as unknown[]
  for (let i = start; i < end; i += 1) {
    const key = keys[i] as string
    const { value, writable } = Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor
    // The test for a frozen object reads all of its properties.
    if (!writable) isFrozen ||= Object.isFrozen(object)
    if (!writable && (writable === undefined || !isFrozen))
      return `an object whose ${key} is a getter or read-only`
    values[i] = value
  }
  return undefined
}

function elementsOf(array: unknown[]): Listing {
  if (array.length > itemsPerStep) return listingElements(array)
  return isDense(array) ? unnamed(array, 'Array', array) : propertiesOf(array, 'sparse')
}

/** Listing the keys of a long array would make a string of each index. */
function isDense(array: unknown[]): boolean {
  if (array.length > 8 && !array.includes(undefined)) return isDeepStrictEqual(array, array.slice())
  const keys = Reflect.ownKeys(array)
  return keys.length === array.length + 1 && keys[array.length] === 'length'
}

function* listingElements(array: unknown[]): Steps<Parts | string> {
  let end = 0
  while (end < array.length) {
    const start = end
    end = firstHole(array, start, Math.min(array.length, start + 16 * itemsPerStep))
    yield
    if (end === start) break
  }
  if (end === array.length && (showsOnlyElements(array) || isDense(array)))
    return unnamed(array, 'Array', array)
  const keys = Object.keys(array)
  yield
  return yield* listingProperties(array, 'sparse', keys)
}

/** @returns `end` if there is no hole before it */
function firstHole(array: unknown[], start: number, end: number): number {
  let index = start
  while (index < end && (array[index] !== undefined || index in array)) index += 1
  return index
}

/** `inspect` is the only public way to find the named properties of an array without a pass over its elements. */
function showsOnlyElements(array: unknown[]): boolean {
  const shown = inspect(array, { maxArrayLength: 0, depth: 0, customInspect: false, colors: false })
  return shown === `[ ... ${array.length} more items ]`
}

const kindsByPrototype = new Map<object | null, Kind | undefined>([
  [null, 'null'],
  [Buffer.prototype, 'Buffer'],
  [URL.prototype, 'URL'],
  [ForeignUrl.prototype, 'URL'],
  [URLSearchParams.prototype, 'URLSearchParams'],
])

/** Goes by the name of a built-in class, since a test runner may have its own copy of each. */
function kindOf(prototype: object | null): Kind | undefined {
  const known = kindsByPrototype.get(prototype)
  if (known || !prototype || !Object.hasOwn(prototype, 'constructor')) return known
  const { constructor: type } = prototype
  const isBuiltIn =
    typeof type === 'function' &&
    type.prototype === prototype &&
    /\{\s*\[native code\]\s*\}$/.test(String(type))
  const kind = isBuiltIn ? kinds.find((name) => name === type.name) : undefined
  if (kind) kindsByPrototype.set(prototype, kind)
  return kind
}
