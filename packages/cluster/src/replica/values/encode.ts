import { withoutPauses } from '@quorate/state-machines/pieces'
import { KeyNumbering } from './key-numbering.ts'
import { Numbering } from './numbering.ts'
import { ObjectNumbering } from './object-numbering.ts'
import { kindIndexes, type Parts } from './parts.ts'
import { bytesPerStep, forEachInSteps, itemsPerStep, piecesOfText, type Steps } from './steps.ts'
import { ValueWriter } from './value-writer.ts'
import { minLargeObjects, type Visitor, Walk } from './walk.ts'

// An encoding is the values in the order of a walk, each behind a tag, and then the binary arrays that share memory.
// It ends with the length of that list, in four bytes.

// biome-ignore format: one line
export const tags = { undefined: 0, null: 1, false: 2, true: 3, natural: 4, float: 5, bigint: 6, text: 7, utf16: 8, repeat: 9, firstKind: 16 }
/** In the two top bits of an object's tag. */
export const locks = [undefined, Object.preventExtensions, Object.seal, Object.freeze]

/** @throws BadRequestError if the value is not plain data */
export function* encoding(
  value: unknown,
  name: string,
  resolve?: (object: object) => object,
): Generator<void, Uint8Array> {
  return yield* (yield* capturing(value, name, resolve)).finishing()
}

/** The part of `encoding` during which the value must not change. @throws BadRequestError */
export function* capturing(
  value: unknown,
  name: string,
  resolve?: (object: object) => object,
): Steps<Encoder> {
  const encoder = new Encoder()
  for (const walk = new Walk(value, name, encoder, resolve); walk.step(); ) yield
  return encoder
}

/** `encoding` without pauses, and without the cost of a generator. @throws BadRequestError */
export function encodeValue(value: unknown, name: string): Uint8Array {
  const encoder = new Encoder()
  for (const walk = new Walk(value, name, encoder); walk.step(); );
  return encoder.finish()
}

/** A binary array, and the part of its buffer that it covers. */
interface View {
  readonly id: number
  readonly start: number
  readonly end: number
}

export class Encoder implements Visitor {
  readonly #writer = new ValueWriter()
  readonly #objects = new ObjectNumbering()
  readonly #keys = new KeyNumbering()
  /** The binary arrays, by the number of their buffer. */
  #views: { readonly buffers: Numbering<ArrayBufferLike>; readonly lists: View[][] } | undefined
  #isBufferShared = false

  /** Also the number that the next object gets. */
  protected get objectCount(): number {
    return this.#objects.size
  }

  primitive(value: unknown): Steps | undefined {
    if (typeof value === 'string' && value.length > bytesPerStep) return this.#longText(value)
    this.#primitive(value)
    return undefined
  }

  *#longText(text: string): Steps {
    const writer = this.#writer
    let isWellFormed = true
    let utf8Bytes = 0
    for (const piece of piecesOfText(text)) {
      isWellFormed &&= piece.isWellFormed()
      utf8Bytes += Buffer.byteLength(piece)
      yield
    }
    writer.byte(isWellFormed ? tags.text : tags.utf16)
    writer.natural(isWellFormed ? utf8Bytes : 2 * text.length)
    for (const piece of piecesOfText(text)) {
      writer.raw(Buffer.from(piece, isWellFormed ? 'utf8' : 'utf16le'))
      yield
    }
  }

  #primitive(value: unknown): void {
    const writer = this.#writer
    if (typeof value === 'string') {
      if (writer.shortAscii(tags.text, value)) return
      const isWellFormed = value.isWellFormed()
      writer.byte(isWellFormed ? tags.text : tags.utf16)
      if (isWellFormed) writer.text(value)
      else writer.bytes(Buffer.from(value, 'utf16le'))
    } else if (typeof value === 'bigint') {
      const digits = value.toString()
      if (writer.shortAscii(tags.bigint, digits)) return
      writer.byte(tags.bigint)
      writer.text(digits)
    } else if (typeof value !== 'number') writer.byte(tags[String(value) as 'null'])
    else if (Number.isSafeInteger(value) && (value > 0 || Object.is(value, 0))) {
      writer.byte(tags.natural)
      writer.natural(value)
    } else {
      writer.byte(tags.float)
      writer.float(value)
    }
  }

  repeats(object: object): boolean {
    return this.#repeat(this.#objects.numberOf(object))
  }

  get isLarge(): boolean {
    return this.#objects.size >= minLargeObjects
  }

  smallObject(parts: Parts, isRecord: boolean): boolean {
    if (this.#repeat(this.#objects.numberOfSmall(parts))) return true
    if (!isRecord) return false
    this.open(parts)
    const { items } = parts
    for (let i = 0; i < items.length; i += 1) this.#primitive(items[i])
    return true
  }

  #repeat(id: number): boolean {
    if (id < 0) return false
    this.#writer.byte(tags.repeat)
    this.#writer.natural(id)
    return true
  }

  open({ object, kind, keys, items, bytes }: Parts): Steps | undefined {
    const writer = this.#writer
    const id = this.#objects.add(object)
    const lock = Object.isExtensible(object)
      ? 0
      : Object.isFrozen(object)
        ? 3
        : Object.isSealed(object)
          ? 2
          : 1
    writer.byte(tags.firstKind + kindIndexes[kind] + (lock << 6))
    if (bytes) return this.#binary(id, bytes)
    writer.natural(items.length)
    if (kind === 'sparse') writer.natural((object as unknown[]).length)
    if (keys && keys.length > itemsPerStep) return forEachInSteps(keys, (key) => this.#key(key))
    const numbers = keys && this.isLarge ? this.#keys.numbersOf(keys) : undefined
    if (numbers) for (let i = 0; i < numbers.length; i += 1) writer.natural(numbers[i] as number)
    else if (keys) for (const key of keys) this.#key(key)
    return undefined
  }

  close(): void {}

  #key(key: string): void {
    const index = this.#keys.numberOf(key)
    this.#writer.natural(index < 0 ? this.#keys.add(key) : index)
    if (index < 0) this.#primitive(key)
  }

  /** Only its own bytes are written: a small Buffer lies in a pool with other data. */
  #binary(id: number, bytes: Uint8Array): Steps | undefined {
    const { buffer, byteOffset: start, length } = bytes
    this.#views ??= { buffers: new Numbering(), lists: [] }
    const { buffers, lists } = this.#views
    const view = { id, start, end: start + length }
    const index = buffers.numberOf(buffer)
    if (index < 0) lists[buffers.add(buffer)] = [view]
    else lists[index]?.push(view)
    this.#isBufferShared ||= index >= 0
    if (length > bytesPerStep) return this.#longBytes(bytes)
    this.#writer.bytes(bytes)
    return undefined
  }

  *#longBytes(bytes: Uint8Array): Steps {
    this.#writer.natural(bytes.length)
    for (let start = 0; start < bytes.length; start += bytesPerStep) {
      this.#writer.raw(bytes.subarray(start, start + bytesPerStep))
      yield
    }
  }

  /** `finishing` without pauses. Most values of a command need no generator for it. */
  finish(): Uint8Array {
    if (this.#isBufferShared) return withoutPauses(this.finishing())
    this.#listLength(0)
    return this.#writer.written ?? withoutPauses(this.#writer.joining())
  }

  *finishing(): Steps<Uint8Array> {
    const writer = this.#writer
    const before = writer.length
    if (this.#views) yield* this.#sharedMemory(this.#views.lists)
    this.#listLength(writer.length - before)
    return yield* writer.joining()
  }

  #listLength(listBytes: number): void {
    for (let shift = 0; shift < 32; shift += 8) this.#writer.byte((listBytes >>> shift) & 0xff)
  }

  /** Arrays that overlap must do so after decoding too. Each gets the size of its group's memory, and its place in it. */
  *#sharedMemory(viewsByBuffer: readonly View[][]): Steps {
    const writer = this.#writer
    let groups = 0
    for (const views of viewsByBuffer) {
      views.sort((a, b) => a.start - b.start)
      for (let first = 0, last = 0; first < views.length; first = last) {
        if (++groups % itemsPerStep === 0) yield
        const { start } = views[first] as View
        let end = start + 1
        for (; last < views.length && (views[last]?.start as number) < end; last += 1)
          end = Math.max(end, views[last]?.end as number)
        if (last - first === 1) continue
        const base = start - (start % 8)
        writer.natural(end - base)
        writer.natural(last - first)
        yield* forEachInSteps(views.slice(first, last), (view) => {
          writer.natural(view.id)
          writer.natural(view.start - base)
        })
      }
    }
  }
}
