import { isUtf8 } from 'node:buffer'
import { DecodeError, Reader } from '@quorate/protocol-api'
import { encoding, locks, tags } from './encode.ts'
import { type Kind, kindIndexes, kinds } from './parts.ts'
import { bytesPerStep, copyingBytes, itemsPerStep, type Steps } from './steps.ts'
import { urlOf } from './url.ts'
import { minNativeTextLength } from './value-writer.ts'

/** An object whose items are being read. */
interface Frame {
  readonly object: object
  readonly kind: Kind
  readonly count: number
  readonly lock: number
  /** A given object may inherit setters, which must not run. */
  readonly isGiven: boolean
  /** The names of its properties, or the keys of a Map as far as they have been read. */
  readonly keys: unknown[]
  /** How many names are still to be read. They come before the items. */
  unreadKeys: number
  next: number
}

const constants = [undefined, null, false, true]

/**
 * @param given by their number in the encoding: objects to fill in place of new ones
 * @throws DecodeError
 */
export function* decoding(
  bytes: Uint8Array,
  given?: ReadonlyMap<number, object>,
): Generator<void, unknown> {
  const decoder = new Decoder(bytes, given)
  while (decoder.step()) yield
  return decoder.root
}

/** `decoding` without pauses, and without the cost of a generator. @throws DecodeError */
export function decodeValue(bytes: Uint8Array): unknown {
  const decoder = new Decoder(bytes)
  while (decoder.step());
  return decoder.root
}

/** @throws BadRequestError if the value is not plain data */
export function* copying<T>(
  value: T,
  name: string,
  resolve?: (object: object) => object,
): Generator<void, T> {
  return (yield* decoding(yield* encoding(value, name, resolve))) as T
}

function add(frame: Frame, value: unknown): void {
  const { object, kind, keys, count } = frame
  const index = frame.next++
  if (kind === 'Array') (object as unknown[]).push(value)
  else if (kind === 'Set') (object as Set<unknown>).add(value)
  else if (kind === 'Map' && index < count / 2) keys.push(value)
  else if (kind === 'Map') (object as Map<unknown, unknown>).set(keys[index - count / 2], value)
  else if (keys[index] !== '__proto__' && !frame.isGiven)
    (object as Record<string, unknown>)[keys[index] as string] = value
  else
    Object.defineProperty(object, keys[index] as string, {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    })
}

class Decoder {
  root: unknown
  #hasBegun = false
  readonly #stack: Frame[] = []
  readonly #bytes: Buffer
  readonly #reader: Reader
  readonly #given: ReadonlyMap<number, object> | undefined
  readonly #objects: object[] = []
  readonly #keys: string[] = []
  /** By id: where a binary array lies that shares its memory. */
  #locations: Map<number, { readonly memory: ArrayBuffer; readonly offset: number }> | undefined
  /** What is left to do for one large value. */
  #unfinished: Steps | undefined

  constructor(bytes: Uint8Array, given?: ReadonlyMap<number, object>) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    this.#given = given
    const end = bytes.length - 4
    const start = end < 0 ? -1 : end - this.#bytes.readUInt32LE(end)
    if (start < 0) throw new DecodeError('a value is cut short')
    this.#reader = new Reader(bytes, 0, start)
    if (start < end) this.#unfinished = this.#sharedMemory(new Reader(bytes, start, end))
  }

  *#sharedMemory(reader: Reader): Steps {
    this.#locations = new Map()
    while (reader.left > 0) {
      const size = reader.natural()
      if (size > this.#bytes.length + 8)
        throw new DecodeError('a binary array is larger than its value')
      const memory = new ArrayBuffer(size)
      for (let views = reader.natural(); views > 0; views -= 1) {
        this.#locations.set(reader.natural(), { memory, offset: reader.natural() })
        if (this.#locations.size % itemsPerStep === 0) yield
      }
    }
  }

  /** Reads the next few items of the open objects, and returns whether any are left. */
  step(): boolean {
    if (this.#unfinished) {
      if (this.#unfinished.next().done) this.#unfinished = undefined
      return true
    }
    if (!this.#hasBegun) this.#item(undefined)
    this.#hasBegun = true
    const stack = this.#stack
    const reader = this.#reader
    const end = reader.position + bytesPerStep
    for (let count = 0; stack.length > 0 && !this.#unfinished; count += 1) {
      if (count === itemsPerStep || reader.position > end) return true
      const top = stack[stack.length - 1] as Frame
      if (top.unreadKeys > 0) top.keys[top.count - top.unreadKeys--] = this.#key()
      else if (top.next < top.count) this.#item(top)
      else {
        locks[top.lock]?.(top.object)
        stack.pop()
      }
    }
    return this.#unfinished !== undefined
  }

  /** Reads the next item of an object, or the root. */
  #item(frame: Frame | undefined): void {
    if (this.#isAtLongText()) this.#unfinished = this.#longText(frame)
    else this.#deliver(frame, this.#value())
  }

  #deliver(frame: Frame | undefined, value: unknown): void {
    if (frame) add(frame, value)
    else this.root = value
  }

  #isAtLongText(): boolean {
    const reader = this.#reader
    if (reader.left <= bytesPerStep) return false
    const { position } = reader
    const tag = reader.byte()
    const isLong = (tag === tags.text || tag === tags.utf16) && reader.natural() > bytesPerStep
    reader.position = position
    return isLong
  }

  *#longText(frame: Frame | undefined): Steps {
    const reader = this.#reader
    const isUtf16 = reader.byte() === tags.utf16
    const { buffer, byteOffset, length } = reader.bytes()
    const bytes = Buffer.from(buffer, byteOffset, length)
    let text = ''
    for (let start = 0, end = 0; start < length; start = end) {
      end = start + bytesPerStep
      // A piece of UTF-8 must not end inside a character, which has up to three continuation bytes.
      for (let i = 0; !isUtf16 && i < 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80; i += 1) end += 1
      const piece = bytes.subarray(start, end)
      if (!(isUtf16 || isUtf8(piece))) throw new DecodeError('a text is not UTF-8')
      text += piece.toString(isUtf16 ? 'utf16le' : 'utf8')
      yield
    }
    this.#deliver(frame, text)
  }

  /** An object with items is returned empty, and its frame is pushed. */
  #value(): unknown {
    const reader = this.#reader
    const tag = reader.byte()
    if (tag <= tags.true) return constants[tag]
    if (tag === tags.natural) return reader.natural()
    if (tag === tags.text) return this.#text()
    if (tag === tags.float) return Buffer.from(reader.raw(8)).readDoubleLE()
    if (tag === tags.bigint) return BigInt(reader.text())
    if (tag === tags.utf16) return Buffer.from(reader.bytes()).toString('utf16le')
    const object = tag === tags.repeat ? this.#objects[reader.natural()] : this.#object(tag)
    if (object === undefined)
      throw new DecodeError(`a value has the unknown tag ${tag}, or refers to nothing`)
    return object
  }

  /** `Reader.text` joins short pieces, which would stay in the state and take several times the memory. */
  #text(): string {
    const reader = this.#reader
    const { position } = reader
    const length = reader.count(1)
    if (length >= minNativeTextLength) {
      const start = reader.position
      reader.position += length
      const text = this.#bytes.toString('utf8', start, start + length)
      // Invalid UTF-8 has become this character, and only the reader refuses it.
      if (!text.includes('\ufffd')) return text
    }
    reader.position = position
    return reader.text()
  }

  #object(tag: number): object | undefined {
    const reader = this.#reader
    const index = (tag & 0x3f) - tags.firstKind
    const kind = kinds[index]
    if (kind === undefined) return undefined
    const isContainer = index <= kindIndexes.Set
    const count = index < kindIndexes.Buffer ? reader.count(1) : 0
    const given = this.#given?.get(this.#objects.length)
    const object = isContainer
      ? (given ?? emptyOf(kind, kind === 'sparse' ? reader.natural() : 0))
      : count > 0
        ? fromPrimitives(
            kind,
            Array.from({ length: count }, () => this.#value()),
          )
        : this.#binary(kind)
    const hasKeys = kind === 'Object' || kind === 'null' || kind === 'sparse'
    const keys = hasKeys ? new Array<unknown>(count) : []
    this.#objects.push(object)
    this.#stack.push({
      object,
      kind,
      count: isContainer ? count : 0,
      lock: tag >> 6,
      isGiven: given !== undefined,
      keys,
      unreadKeys: keys.length,
      next: 0,
    })
    return object
  }

  #key(): string {
    const index = this.#reader.natural()
    if (index === this.#keys.length) this.#keys.push(String(this.#value()))
    return this.#keys[index] ?? ''
  }

  #binary(kind: Kind): object {
    const bytes = this.#reader.bytes()
    const location = this.#locations?.get(this.#objects.length)
    const isLong = bytes.length > bytesPerStep
    if (kind === 'Buffer' && !location && !isLong) return Buffer.from(bytes)
    const { memory, offset } = location ?? { memory: new ArrayBuffer(bytes.length), offset: 0 }
    if (isLong) this.#unfinished = copyingBytes(bytes, new Uint8Array(memory), offset)
    else new Uint8Array(memory).set(bytes, offset)
    if (kind === 'ArrayBuffer') return memory
    if (kind === 'Buffer') return Buffer.from(memory, offset, bytes.length)
    const View = Reflect.get(globalThis, kind)
    return new View(memory, offset, bytes.length / (View.BYTES_PER_ELEMENT ?? 1))
  }
}

function emptyOf(kind: Kind, length: number): object {
  if (kind === 'Object') return {}
  if (kind === 'null') return Object.create(null)
  if (kind === 'Map') return new Map()
  if (kind === 'Set') return new Set()
  const array: unknown[] = []
  if (length === 0) return array
  // Setting `length` would allocate memory for every hole.
  array[length - 1] = undefined
  Reflect.deleteProperty(array, length - 1)
  return array
}

function fromPrimitives(kind: Kind, [value, flags, lastIndex]: unknown[]): object {
  if (kind === 'RegExp')
    return Object.assign(new RegExp(value as string, flags as string), { lastIndex })
  if (kind === 'URL') return urlOf(value as string)
  if (kindIndexes[kind] >= kindIndexes.Duration) return temporalOf(kind, value as string)
  return kindIndexes[kind] >= kindIndexes.Number
    ? Object(value)
    : new (Reflect.get(globalThis, kind))(value)
}

function temporalOf(kind: Kind, text: string): object {
  const type = Reflect.get(globalThis, 'Temporal')[kind]
  try {
    return type.from(text)
  } catch (error) {
    if (kind !== 'ZonedDateTime') throw error
    // The writer's time zone database gave another offset. The instant is what must survive.
    return type.from(text, { offset: 'use' })
  }
}
