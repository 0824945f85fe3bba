import { types } from 'node:util'
import { encodeValue, tags } from './encode.ts'
import { kindIndexes, partsOf } from './parts.ts'
import { ValueWriter } from './value-writer.ts'

// Every replica encodes the result of every command. Most results are a primitive or a small record of primitives, and
// for those this file writes the bytes of `encodeValue({ result })` without setting up a walk.

const maxFields = 16
const maxTextLength = 1_024
/** An encoding ends with the length of its list of shared memory. */
const emptyList = new Uint8Array(4)
/** What precedes the result. The tag of `undefined` is one byte. */
const wrapper = Uint8Array.from(
  encodeValue({ result: undefined }, '').subarray(0, -1 - emptyList.length),
)

/** @returns `prefix` and then the encoding of `{ result }`; undefined if the result needs the general encoder */
export function encodeSmallResult(prefix: Uint8Array, result: unknown): Uint8Array | undefined {
  const writer = new ValueWriter()
  writer.raw(prefix)
  writer.raw(wrapper)
  const isObject = typeof result === 'object' && result !== null
  if (!(isObject ? writeRecord(writer, result) : writePrimitive(writer, result))) return undefined
  writer.raw(emptyList)
  return writer.written
}

function writeRecord(writer: ValueWriter, record: object): boolean {
  if (types.isProxy(record) || Object.getPrototypeOf(record) !== Object.prototype) return false
  const parts = partsOf(record)
  if (typeof parts === 'string' || !('kind' in parts) || !Object.isExtensible(record)) return false
  const { keys = [], items } = parts
  if (keys.length > maxFields) return false
  writer.byte(tags.firstKind + kindIndexes.Object)
  writer.natural(keys.length)
  for (let i = 0; i < keys.length; i += 1) {
    // Keys are numbered as they appear, and the wrapper's key has the number 0.
    writer.natural(i + 1)
    if (keys[i] === 'result' || !writePrimitive(writer, keys[i])) return false
  }
  for (const item of items) if (!writePrimitive(writer, item)) return false
  return true
}

function writePrimitive(writer: ValueWriter, value: unknown): boolean {
  if (typeof value === 'string') {
    if (writer.shortAscii(tags.text, value)) return true
    if (value.length > maxTextLength || !value.isWellFormed()) return false
    writer.byte(tags.text)
    writer.text(value)
  } else if (typeof value === 'number') {
    if (!Number.isSafeInteger(value) || value < 0 || Object.is(value, -0)) return false
    writer.byte(tags.natural)
    writer.natural(value)
  } else if (value === undefined || value === null || typeof value === 'boolean')
    writer.byte(tags[String(value) as 'null'])
  else return false
  return true
}
