import { toHex } from '@quorate/primitives/hex'
import { isMap, isSet } from '@quorate/primitives/realms'
import { withEncoding } from '../contract/schema/type.ts'
import type { Writer } from '../contract/schema/writer.ts'

const kinds = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  number: 4,
  text: 5,
  bigint: 6,
  bytes: 7,
  list: 8,
  set: 9,
  map: 10,
  object: 11,
  natural: 12,
  // UTF-8 cannot encode a lone surrogate, so such a text, or such a name of a property, is escaped as in JSON.
  escapedText: 13,
  escapedObject: 14,
} as const

const number = new DataView(new ArrayBuffer(8))

/**
 * A canonical encoding of plain data that has no schema: two values have the same bytes exactly if they are
 * equal. Property order and the insertion order of sets and maps do not matter. An undefined property counts
 * as absent.
 * @throws RangeError for a function or a symbol
 */
export function writePlain(writer: Writer, value: unknown): void {
  switch (typeof value) {
    case 'undefined':
      return writer.byte(kinds.undefined)
    case 'boolean':
      return writer.byte(value ? kinds.true : kinds.false)
    case 'number':
      if (Number.isSafeInteger(value) && value >= 0) {
        writer.byte(kinds.natural)
        return writer.natural(value)
      }
      writer.byte(kinds.number)
      number.setFloat64(0, value)
      return writer.raw(new Uint8Array(number.buffer))
    case 'string': {
      const isEscaped = !value.isWellFormed()
      writer.byte(isEscaped ? kinds.escapedText : kinds.text)
      return writer.text(isEscaped ? JSON.stringify(value) : value)
    }
    case 'bigint':
      writer.byte(kinds.bigint)
      return writer.text(value.toString(16))
    case 'object':
      return value === null ? writer.byte(kinds.null) : writeObject(writer, value)
    default:
      throw new RangeError(`a ${typeof value} is not plain data`)
  }
}

function writeObject(writer: Writer, value: object): void {
  if (value instanceof Uint8Array) {
    writer.byte(kinds.bytes)
    writer.bytes(value)
  } else if (Array.isArray(value)) {
    writer.byte(kinds.list)
    writer.natural(value.length)
    for (const element of value) writePlain(writer, element)
  } else if (isSet(value)) {
    writer.byte(kinds.set)
    writeSorted(writer, [...value])
  } else if (isMap(value)) {
    writer.byte(kinds.map)
    writeSorted(writer, [...value])
  } else {
    const fields = Object.entries(value).filter(([, content]) => content !== undefined)
    const isEscaped = fields.some(([name]) => !name.isWellFormed())
    writer.byte(isEscaped ? kinds.escapedObject : kinds.object)
    writer.natural(fields.length)
    for (const [name, content] of fields.sort(([a], [b]) => (a < b ? -1 : 1))) {
      writer.text(isEscaped ? JSON.stringify(name) : name)
      writePlain(writer, content)
    }
  }
}

/** Writes values sorted by their encoding. */
function writeSorted(writer: Writer, values: readonly unknown[]): void {
  writer.natural(values.length)
  if (values.length === 1) return writePlain(writer, values[0])
  // The end of the buffer serves as scratch space, because a new writer costs more than most values.
  const start = writer.length
  const written = values.map((value) => {
    writePlain(writer, value)
    const bytes = writer.buffer.slice(start, writer.length)
    writer.length = start
    return bytes
  })
  for (const bytes of written.sort(compareBytes)) writer.raw(bytes)
}

function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shorter = Math.min(left.length, right.length)
  for (let i = 0; i < shorter; i += 1) {
    const difference = (left[i] as number) - (right[i] as number)
    if (difference !== 0) return difference
  }
  return left.length - right.length
}

const plain = { write: writePlain }

/** A text that two values share exactly if they have the same contents, in whatever order. See also `exactKey`. */
export function plainKey(value: unknown): string {
  return withEncoding(plain, value, ({ buffer, length }) => toHex(buffer.subarray(0, length)))
}

/**
 * A deep copy of plain data. As with `structuredClone`, parts that are the same object stay the same object.
 * @throws RangeError for a function, a symbol or an instance of a class
 */
export function copyPlain<T>(value: T): T {
  return copyWith(value, refuse)
}

/**
 * Like `copyPlain`, but each reference to an object gets a copy of its own. An author who writes `Array(3).fill([])`
 * means three lists, and one who writes `saved: state.items` in a model means the items as they are now.
 */
export function copyWithoutAliases<T>(value: T): T {
  return copyWith(value, refuse, false)
}

function refuse(what: string): never {
  throw new RangeError(`${what} is not plain data`)
}

/** Like `copyPlain`, but the copy shares the parts that are not plain data. */
export function copyPlainParts<T>(value: T): T {
  return copyWith(value, () => {})
}

function copyWith<T>(value: T, onOther: (what: string) => void, keepsAliases = true): T {
  let copies: Map<object, object> | undefined
  const copy = (part: unknown): unknown => {
    if (typeof part === 'function' || typeof part === 'symbol') onOther(`a ${typeof part}`)
    if (typeof part !== 'object' || part === null) return part
    const copied = copies?.get(part) ?? copyObject(part)
    if (keepsAliases && part !== value) copies = (copies ?? new Map()).set(part, copied)
    return copied
  }
  const copyObject = (object: object): object => {
    if (Array.isArray(object)) return object.map(copy)
    // The `slice` of a Buffer does not copy.
    if (object instanceof Uint8Array) return Uint8Array.prototype.slice.call(object)
    if (isSet(object)) return new Set([...object].map(copy))
    if (isMap(object)) {
      const map = new Map()
      for (const [key, content] of object) map.set(copy(key), copy(content))
      return map
    }
    const prototype = Object.getPrototypeOf(object)
    if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
      onOther(`an instance of ${prototype.constructor.name}`)
      return object
    }
    const fields: { [name: string]: unknown } = { ...object }
    for (const name of Object.keys(fields)) fields[name] = copy(fields[name])
    return prototype === null ? Object.setPrototypeOf(fields, null) : fields
  }
  return copy(value) as T
}
