import { DecodeError, Reader } from '@quorate/core/model'
import { encoding, locks, tags } from './encode.ts'
import { type Kind, kindIndexes, kinds } from './parts.ts'
import { urlOf } from './url.ts'
import { minNativeTextLength } from './value-writer.ts'

/** An object whose items are being read. */
interface Frame {
  readonly object: object
  readonly kind: Kind
  readonly count: number
  readonly lock: number
  /** The names of its properties, or the keys of a Map as far as they have been read. */
  readonly keys: unknown[]
  next: number
}

const valuesPerStep = 2_048
const constants = [undefined, null, false, true]

/** @throws DecodeError */
export function* decoding(bytes: Uint8Array): Generator<void, unknown> {
  const decoder = new Decoder(bytes)
  const root = decoder.value()
  while (decoder.step()) yield
  return root
}

/** `decoding` without pauses, and without the cost of a generator. @throws DecodeError */
export function decodeValue(bytes: Uint8Array): unknown {
  const decoder = new Decoder(bytes)
  const root = decoder.value()
  while (decoder.step());
  return root
}

/** @throws BadRequestError if the value is not plain data */
export function* copying<T>(
  value: T,
  name: string,
  resolve?: (object: object) => object,
): Generator<void, T> {
  return (yield* decoding((yield* encoding(value, name, resolve)).bytes)) as T
}

function add(frame: Frame, value: unknown): void {
  const { object, kind, keys, count } = frame
  const index = frame.next++
  if (kind === 'Array') (object as unknown[]).push(value)
  else if (kind === 'Set') (object as Set<unknown>).add(value)
  else if (kind === 'Map' && index < count / 2) keys.push(value)
  else if (kind === 'Map') (object as Map<unknown, unknown>).set(keys[index - count / 2], value)
  else if (keys[index] !== '__proto__')
    (object as Record<string, unknown>)[keys[index] as string] = value
  else
    Object.defineProperty(object, '__proto__', {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    })
}

class Decoder {
  readonly #stack: Frame[] = []
  readonly #bytes: Buffer
  readonly #reader: Reader
  readonly #objects: object[] = []
  readonly #keys: string[] = []
  /** By id: where a binary array lies that shares its memory. */
  readonly #locations:
    | Map<number, { readonly memory: ArrayBuffer; readonly offset: number }>
    | undefined

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
    const end = bytes.length - 4
    const start = end < 0 ? -1 : end - this.#bytes.readUInt32LE(end)
    if (start < 0) throw new DecodeError('a value is cut short')
    this.#reader = new Reader(bytes, 0, start)
    if (start === end) return
    this.#locations = new Map()
    for (const reader = new Reader(bytes, start, end); reader.left > 0; ) {
      const size = reader.natural()
      if (size > bytes.length + 8) throw new DecodeError('a binary array is larger than its value')
      const memory = new ArrayBuffer(size)
      for (let views = reader.natural(); views > 0; views -= 1)
        this.#locations.set(reader.natural(), { memory, offset: reader.natural() })
    }
  }

  /** Reads the next few items of the open objects, and returns whether any are left. */
  step(): boolean {
    const stack = this.#stack
    for (let count = 0; count < valuesPerStep && stack.length > 0; count += 1) {
      const top = stack[stack.length - 1] as Frame
      if (top.next < top.count) add(top, this.value())
      else {
        locks[top.lock]?.(top.object)
        stack.pop()
      }
    }
    return stack.length > 0
  }

  /** An object with items is returned empty, and its frame is pushed. */
  value(): unknown {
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
    const object = isContainer
      ? emptyOf(kind, kind === 'sparse' ? reader.natural() : 0)
      : count > 0
        ? fromPrimitives(
            kind,
            Array.from({ length: count }, () => this.value()),
          )
        : this.#binary(kind)
    const hasKeys = kind === 'Object' || kind === 'null' || kind === 'sparse'
    const keys = hasKeys ? new Array<unknown>(count) : []
    for (let i = 0; i < keys.length; i += 1) keys[i] = this.#key()
    this.#objects.push(object)
    this.#stack.push({
      object,
      kind,
      count: isContainer ? count : 0,
      lock: tag >> 6,
      keys,
      next: 0,
    })
    return object
  }

  #key(): string {
    const index = this.#reader.natural()
    if (index === this.#keys.length) this.#keys.push(String(this.value()))
    return this.#keys[index] ?? ''
  }

  #binary(kind: Kind): object {
    const bytes = this.#reader.bytes()
    const location = this.#locations?.get(this.#objects.length)
    if (kind === 'Buffer' && !location) return Buffer.from(bytes)
    const { memory, offset } = location ?? { memory: new ArrayBuffer(bytes.length), offset: 0 }
    new Uint8Array(memory).set(bytes, offset)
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
  return length === 0 ? [] : Object.assign([], { length })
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
