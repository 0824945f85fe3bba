import { isDeepStrictEqual, types } from 'node:util'
import {
  arrayHasProperties,
  showsOnlyElements,
  typedArrayHasProperties,
} from './named-properties.ts'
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
  /**
   * What the object is, if it has properties that these parts leave out. Such an object is not plain data. It still has
   * parts because Quorate 0.8 overlooked those properties, and stored hashes of the rest.
   */
  readonly flaw: string | undefined
  /** The index of the next item to visit. */
  next: number
}

/** The parts of an object, or what the object is if it is not plain data. A large object is listed in steps. */
export type Listing = Parts | string | Steps<Parts | string>

export const replacedPrototype = 'an object whose prototype was replaced'
export const hiddenKey = 'an object with a symbol or a hidden property as a key'

/** Quorate 0.8 overlooked the hidden properties of an object with more keys: see `Parts.flaw`. */
const maxKeysWithoutFlaw = 20_000

const maxShortLength = 8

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
  return { object, kind, keys: undefined, items, bytes, flaw: undefined, next: 0 }
}

export function named(object: object, kind: Kind, keys: string[], items: unknown[]): Parts {
  return { object, kind, keys, items, bytes: undefined, flaw: undefined, next: 0 }
}

const withProperties = (kind: Kind) => `a ${kind} with properties`

function viewOf(view: ArrayBufferView, kind: Kind): Parts | string {
  const parts = unnamed(
    view,
    kind,
    none,
    new Uint8Array(view.buffer, view.byteOffset, view.byteLength),
  )
  const array = view as Uint8Array
  if (kind === 'DataView' ? Reflect.ownKeys(view).length === 0 : !typedArrayHasProperties(array))
    return parts
  const hasEnumerable = kind !== 'DataView' && !isDeepStrictEqual(array, array.subarray())
  return hasEnumerable ? withProperties(kind) : { ...parts, flaw: withProperties(kind) }
}

function contentsOf(object: object, kind: Kind): Listing {
  if (ArrayBuffer.isView(object)) return viewOf(object, kind)
  // A String has a key for each character, and `length`. A RegExp has `lastIndex`.
  const builtInKeys =
    kind === 'String' ? (object as ArrayLike<string>).length + 1 : kind === 'RegExp' ? 1 : 0
  if (Reflect.ownKeys(object).length > builtInKeys)
    return kind === 'String' || kind.startsWith('URL')
      ? { ...unnamed(object, kind, itemsOf(object, kind)), flaw: withProperties(kind) }
      : withProperties(kind)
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
  if (Object.getOwnPropertySymbols(object).length > 0) return hiddenKey
  // For a large object, this call takes three times as long as `Object.keys`. Nothing else finds a hidden property.
  const keys = Object.getOwnPropertyNames(object)
  if (kind === 'sparse') keys.splice(keys.lastIndexOf('length'), 1)
  if (keys.length > itemsPerStep) return listingProperties(object, kind, keys)
  const parts = named(object, kind, keys, new Array(keys.length))
  return readProperties(parts, 0, keys.length) ?? parts
}

function* listingProperties(object: object, kind: Kind, keys: string[]): Steps<Parts | string> {
  const all = yield* readingProperties(object, kind, keys)
  if (all !== hiddenKey) return all
  const enumerable = Object.keys(object)
  if (enumerable.length <= maxKeysWithoutFlaw) return hiddenKey
  const rest = yield* readingProperties(object, kind, enumerable)
  return typeof rest === 'string' ? rest : { ...rest, flaw: hiddenKey }
}

function* readingProperties(object: object, kind: Kind, keys: string[]): Steps<Parts | string> {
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
    const { value, writable, enumerable } = Object.getOwnPropertyDescriptor(
      object,
      key,
    ) as PropertyDescriptor
    if (!enumerable) return hiddenKey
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
  return isDense(array) ? denseElementsOf(array) : propertiesOf(array, 'sparse')
}

function denseElementsOf(array: unknown[]): Parts {
  const parts = unnamed(array, 'Array', array)
  return array.length > maxShortLength && arrayHasProperties(array)
    ? { ...parts, flaw: hiddenKey }
    : parts
}

/** Whether an array has no holes and no named properties. Beyond `maxShortLength`, it may miss a hidden property. */
function isDense(array: unknown[]): boolean {
  if (array.length > maxShortLength && !array.includes(undefined))
    return isDeepStrictEqual(array, array.slice())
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
    return denseElementsOf(array)
  const listing = propertiesOf(array, 'sparse')
  return typeof listing === 'string' || 'kind' in listing ? listing : yield* listing
}

/** @returns `end` if there is no hole before it */
function firstHole(array: unknown[], start: number, end: number): number {
  let index = start
  while (index < end && (array[index] !== undefined || index in array)) index += 1
  return index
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
