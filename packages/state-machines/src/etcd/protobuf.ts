import { isUtf8, readUtf8 } from '@quorate/primitives/utf8'
import { naturalSize, Writer } from '@quorate/protocol-api/contract/schema/writer'
import { ProtobufError, ProtobufReader } from './protobuf-reader.ts'

/**
 * A proto3 codec, driven by a table of fields. `bytes` fields are byte strings, with one character per
 * byte: they take no more memory, and `<` orders them bytewise.
 */

/**
 * The type of a field, for mappings such as JSON. `whole` is `int64`, `id` is `bigInt64` and `choice` is
 * `enumeration`.
 */
export type FieldType =
  | { readonly kind: 'flag' | 'whole' | 'id' | 'bytes' | 'text' }
  | { readonly kind: 'choice'; readonly names: readonly string[] }
  | { readonly kind: 'nested'; message(): Message<unknown> }

/** One kind of field: its wire type, and how its value is written and read. */
interface Kind<T> {
  readonly type: FieldType
  /** The wire type: 0 is a varint, 2 is length-delimited. */
  readonly wire: 0 | 2
  /** The default value, which is not encoded. */
  readonly initial: T
  write(writer: Writer, value: T): void
  read(reader: ProtobufReader): T
}

export interface Field<T> extends Kind<T> {
  readonly number: number
  readonly isRepeated: boolean
}

type ValueOf<F> = F extends Field<infer T> ? T : never

/** The content of a message, with every field. */
export type MessageOf<M> = M extends Message<infer T> ? T : never

export interface Message<T> {
  /** Omitted fields get their default values. */
  encode(value: Partial<T>): Uint8Array
  /** @throws ProtobufError */
  decode(bytes: Uint8Array): T
  write(writer: Writer, value: Partial<T>): void
  readonly read: (reader: ProtobufReader) => T
  readonly fields: { readonly [name: string]: Field<unknown> }
}

export const flag = (number: number): Field<boolean> => single(number, flags)
/** An int64 varint as a number, limited to 53 bits: a revision or a count. */
export const int64 = (number: number): Field<number> => single(number, int64s)
/** An int64 varint as a bigint: a lease or member id. */
export const bigInt64 = (number: number): Field<bigint> => single(number, bigInt64s)
export const bytes = (number: number): Field<string> => single(number, byteStrings)
export const text = (number: number): Field<string> => single(number, texts)
/** An enum whose values are the indexes of these names. */
export const enumeration = (number: number, names: readonly string[]): Field<number> =>
  single(number, { ...int64s, type: { kind: 'choice', names } })

/** @param message a function where two kinds of messages contain each other */
export function nested<T>(
  number: number,
  message: Message<T> | (() => Message<T>),
): Field<T | undefined> {
  const inner = typeof message === 'function' ? message : () => message
  return single(number, {
    type: { kind: 'nested', message: inner },
    wire: 2,
    initial: undefined as T | undefined,
    write: (writer, value) => {
      writer.byte(0)
      const start = writer.length
      inner().write(writer, value as Partial<T>)
      insertLength(writer, start)
    },
    read: (reader) => reader.within(inner().read),
  })
}

/** Inserts the length prefix before `start`, where one byte was reserved for it. */
function insertLength(writer: Writer, start: number): void {
  const length = writer.length - start
  const extra = naturalSize(length) - 1
  if (extra > 0) reserve(writer, extra).copyWithin(start + extra, start, start + length)
  writer.length = start - 1
  writer.natural(length)
  writer.length += length
}

/** The writer's buffer, with room for `count` more bytes. */
export function reserve(writer: Writer, count: number): Uint8Array {
  if (writer.length + count > writer.buffer.length) {
    const larger = new Uint8Array(Math.max(2 * writer.buffer.length, writer.length + count))
    larger.set(writer.buffer.subarray(0, writer.length))
    writer.buffer = larger
  }
  return writer.buffer
}

/** Creating a writer costs more than encoding a small message, so one is reused. */
// oxlint-disable-next-line quorate/plain-state -- it is emptied before each use, so it carries no state
let spareWriter: Writer | undefined

export const noBytes = new Uint8Array()

/** The bytes that `write` writes. */
export function written(write: (writer: Writer) => void): Uint8Array {
  const writer = spareWriter ?? new Writer()
  spareWriter = undefined
  writer.reset()
  write(writer)
  if (writer.buffer.length <= 4 << 20) spareWriter = writer
  return writer.length === 0 ? noBytes : writer.finish()
}

/** A repeated field. */
export function list<T>(field: Field<T>): Field<readonly NonNullable<T>[]> {
  return { ...field, initial: [], isRepeated: true } as unknown as Field<readonly NonNullable<T>[]>
}

export function message<F extends { readonly [name: string]: Field<never> | Field<unknown> }>(
  fields: F,
): Message<{ readonly [K in keyof F]: ValueOf<F[K]> }> {
  type Content = { readonly [K in keyof F]: ValueOf<F[K]> }
  const table = fields as unknown as Record<string, Field<unknown>>
  const entries = Object.entries(table).map(([name, field]) => ({ name, field }))
  const byNumber = new Map(entries.map((entry) => [entry.field.number, entry]))
  const initial = Object.fromEntries(entries.map(({ name, field }) => [name, field.initial]))
  const write = (writer: Writer, value: Record<string, unknown>) => {
    for (const { name, field } of entries) {
      const content = value[name]
      if (content === undefined || content === field.initial) continue
      if (field.isRepeated) for (const item of content as unknown[]) writeField(writer, field, item)
      else writeField(writer, field, content)
    }
  }
  const read = (reader: ProtobufReader) => {
    const content: Record<string, unknown> = { ...initial }
    while (!reader.isAtEnd) {
      const tag = reader.int64()
      const known = byNumber.get(Math.floor(tag / 8))
      if (known === undefined) reader.skip(tag % 8)
      else content[known.name] = readField(reader, known.field, tag % 8, content[known.name])
    }
    return content as Content
  }
  return {
    fields: table,
    write,
    read,
    encode: (value) => written((writer) => write(writer, value)),
    decode: (encoded) => read(new ProtobufReader(encoded)),
  }
}

export function writeField(writer: Writer, field: Field<unknown>, value: unknown): void {
  writer.natural(field.number * 8 + field.wire)
  field.write(writer, value)
}

function readField(
  reader: ProtobufReader,
  field: Field<unknown>,
  wire: number,
  soFar: unknown,
): unknown {
  const isPacked = field.isRepeated && field.wire === 0 && wire === 2
  if (wire !== field.wire && !isPacked) {
    throw new ProtobufError(`field ${field.number} has wire type ${wire}, and not ${field.wire}`)
  }
  if (!field.isRepeated) return field.read(reader)
  const items = soFar === field.initial ? [] : (soFar as unknown[])
  if (isPacked) {
    reader.within(() => {
      while (!reader.isAtEnd) items.push(field.read(reader))
    })
  } else items.push(field.read(reader))
  return items
}

function single<T>(number: number, kind: Kind<T>): Field<T> {
  return { ...kind, number, isRepeated: false }
}

const flags: Kind<boolean> = {
  type: { kind: 'flag' },
  wire: 0,
  initial: false,
  write: (writer, value) => writer.byte(value ? 1 : 0),
  read: (reader) => reader.int64() !== 0,
}

const int64s: Kind<number> = {
  type: { kind: 'whole' },
  wire: 0,
  initial: 0,
  write: (writer, value) => {
    if (value >= 0) writer.natural(value)
    else writeVarint64(writer, BigInt(value))
  },
  read: (reader) => reader.int64(),
}

const bigInt64s: Kind<bigint> = {
  type: { kind: 'id' },
  wire: 0,
  initial: 0n,
  write: writeVarint64,
  read: (reader) => reader.integer(),
}

const byteStrings: Kind<string> = {
  type: { kind: 'bytes' },
  wire: 2,
  initial: '',
  write: writeByteString,
  read: (reader) => reader.bytesAs(byteString),
}

const texts: Kind<string> = {
  type: { kind: 'text' },
  wire: 2,
  initial: '',
  write: (writer, value) => writer.text(value),
  read: (reader) => {
    const found = reader.bytes()
    if (!isUtf8(found, 0, found.length)) throw new ProtobufError('a text is not UTF-8')
    return readUtf8(found, 0, found.length)
  },
}

const sixtyFourBits = new DataView(new ArrayBuffer(8))

/** Writes a 64-bit varint. A negative number is written in two's complement, which takes ten bytes. */
export function writeVarint64(writer: Writer, value: bigint): void {
  // Arithmetic on a bigint is slow, so it is split into two numbers first.
  sixtyFourBits.setBigInt64(0, value)
  let high = sixtyFourBits.getUint32(0)
  let low = sixtyFourBits.getUint32(4)
  for (; high > 0 || low >= 0x80; high >>>= 7) {
    writer.byte((low & 0x7f) | 0x80)
    low = ((low >>> 7) | (high << 25)) >>> 0
  }
  writer.byte(low)
}

/** The chunk size for `String.fromCharCode`: more arguments would overflow the stack. */
const charactersAtATime = 4096

/**
 * A list of each length up to 128, to pass bytes as arguments. V8 spreads a plain list several times as fast as a
 * typed array.
 */
const argumentLists = Array.from({ length: 129 }, (_, length) => new Array<number>(length).fill(0))

interface NativeBytes {
  toString(encoding: 'latin1'): string
  write(text: string, encoding: 'latin1'): number
}

interface NativeBuffer {
  from(memory: ArrayBufferLike, start: number, length: number): NativeBytes
}

/** Node.js converts long byte strings as fast as it copies memory. Browsers have no such function. */
// oxlint-disable-next-line no-restricted-globals -- a pure conversion, with the same result as the loops below
const nativeBuffer = (globalThis as { Buffer?: NativeBuffer }).Buffer

/** Converts bytes to a byte string, with one character per byte. */
export function byteString(from: Uint8Array, start = 0, end = from.length): string {
  const length = end - start
  if (length < argumentLists.length) {
    const codes = argumentLists[length] as number[]
    for (let index = 0; index < length; index += 1) codes[index] = from[start + index] as number
    return String.fromCharCode.apply(null, codes)
  }
  if (nativeBuffer)
    return nativeBuffer.from(from.buffer, from.byteOffset + start, length).toString('latin1')
  if (length <= charactersAtATime)
    return String.fromCharCode.apply(null, from.subarray(start, end) as never)
  // Join instead of concatenating: V8's rope strings are slow to read.
  const parts: string[] = []
  for (let at = start; at < end; at += charactersAtATime)
    parts.push(byteString(from, at, Math.min(end, at + charactersAtATime)))
  return parts.join('')
}

/** Negative if these bytes come before those of the byte string, and 0 if they are equal. */
export function compareBytes(bytes: Uint8Array, start: number, end: number, text: string): number {
  const shared = Math.min(end - start, text.length)
  for (let i = 0; i < shared; i += 1) {
    const difference = (bytes[start + i] as number) - text.charCodeAt(i)
    if (difference !== 0) return difference
  }
  return end - start - text.length
}

/** Converts a byte string to bytes. */
export function bytesOf(text: string): Uint8Array {
  const result = new Uint8Array(text.length)
  copyBytes(text, result, 0)
  return result
}

/** Writes the bytes of a byte string into an array. */
export function copyBytes(text: string, to: Uint8Array, start: number): void {
  if (nativeBuffer && text.length >= argumentLists.length)
    nativeBuffer.from(to.buffer, to.byteOffset + start, text.length).write(text, 'latin1')
  else
    for (let index = 0; index < text.length; index += 1) to[start + index] = text.charCodeAt(index)
}

/** Writes a byte string with its length. */
export function writeByteString(writer: Writer, text: string): void {
  writer.natural(text.length)
  copyBytes(text, reserve(writer, text.length), writer.length)
  writer.length += text.length
}

/** Writes a part of an array with its length. For a short part, a loop is faster than creating a view. */
export function writePart(writer: Writer, from: Uint8Array, start: number, end: number): void {
  writer.natural(end - start)
  if (end - start > 64) return writer.raw(from.subarray(start, end))
  const to = reserve(writer, end - start)
  let at = writer.length
  for (let index = start; index < end; index += 1) to[at++] = from[index] as number
  writer.length = at
}
