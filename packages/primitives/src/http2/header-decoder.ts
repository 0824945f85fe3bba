// Decodes the header compression of HTTP/2 (HPACK, RFC 7541).

import { equalBytes } from '../equal-bytes.ts'
import { type HeaderField, huffmanLengths, staticFields } from './hpack-tables.ts'

interface Limits {
  /** The largest dynamic table that the sender may ask for. */
  readonly maxTableBytes: number
  /** For the decoded fields of one block. */
  readonly maxHeaderBytes: number
}

export class HpackError extends Error {
  readonly kind: 'malformed' | 'tooLong'

  constructor(kind: HpackError['kind'], message: string) {
    super(message)
    this.kind = kind
  }
}

const firstTableBytes = 4_096
const maxCodeBits = 30

/** The canonical Huffman code: for each code length, its symbols in code order. */
const bytesByLength = Array.from({ length: maxCodeBits + 1 }, (_, bits) =>
  [...huffmanLengths.keys()].filter((byte) => huffmanLengths[byte] === bits),
)

const malformed = (what: string) => new HpackError('malformed', what)
const sizeOf = (field: HeaderField) => field[0].length + field[1].length + 32

/** Decodes the header blocks of one connection, which must be given in order. */
export class HeaderDecoder {
  readonly #limits: Limits
  /** The dynamic table, newest entry first. */
  readonly #table: HeaderField[] = []
  #tableBytes = 0
  #capacityBytes = firstTableBytes
  #block: Uint8Array = new Uint8Array(0)
  #position = 0
  /** The last block, unless it changed the table. Most calls of a client have the same headers. */
  #last: { readonly block: Uint8Array; readonly fields: HeaderField[] } | undefined
  #hasTableChanged = false

  constructor(limits: Limits) {
    this.#limits = limits
  }

  /**
   * A repeated block returns the identical array.
   * @throws HpackError
   */
  decode(block: Uint8Array): readonly HeaderField[] {
    if (this.#last && equalBytes(this.#last.block, block)) return this.#last.fields
    this.#hasTableChanged = false
    const fields = this.#fieldsOf(block)
    this.#last = this.#hasTableChanged ? undefined : { block: new Uint8Array(block), fields }
    return fields
  }

  #fieldsOf(block: Uint8Array): HeaderField[] {
    this.#block = block
    this.#position = 0
    const fields: HeaderField[] = []
    let bytes = 0
    while (this.#position < block.length) {
      const first = block[this.#position] as number
      if (first >> 5 === 1) {
        this.#capacityBytes = this.#integer(5)
        if (fields.length > 0 || this.#capacityBytes > this.#limits.maxTableBytes)
          throw malformed('an invalid dynamic table size update')
        this.#evict()
        continue
      }
      const field = first & 0x80 ? this.#at(this.#integer(7)) : this.#literal((first & 0x40) !== 0)
      bytes += sizeOf(field)
      if (bytes > this.#limits.maxHeaderBytes)
        throw new HpackError('tooLong', 'the headers are too long')
      fields.push(field)
    }
    return fields
  }

  #literal(isIndexed: boolean): HeaderField {
    const index = this.#integer(isIndexed ? 6 : 4)
    const field = [index === 0 ? this.#text() : this.#at(index)[0], this.#text()] as const
    if (isIndexed) {
      this.#table.unshift(field)
      this.#tableBytes += sizeOf(field)
      this.#evict()
    }
    return field
  }

  /** Must be called after every change to the dynamic table or its capacity. */
  #evict(): void {
    this.#hasTableChanged = true
    while (this.#tableBytes > this.#capacityBytes)
      this.#tableBytes -= sizeOf(this.#table.pop() as HeaderField)
  }

  #at(index: number): HeaderField {
    const field =
      index > staticFields.length
        ? this.#table[index - staticFields.length - 1]
        : staticFields[index - 1]
    if (field === undefined) throw malformed(`the table has no field ${index}`)
    return field
  }

  #byte(): number {
    const byte = this.#block[this.#position]
    if (byte === undefined) throw malformed('the headers are cut off')
    this.#position += 1
    return byte
  }

  #integer(prefixBits: number): number {
    const full = (1 << prefixBits) - 1
    let value = this.#byte() & full
    if (value < full) return value
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.#byte()
      value += (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    throw malformed('a number is too large')
  }

  #text(): string {
    const isCoded = (this.#block[this.#position] ?? 0) >= 0x80
    const length = this.#integer(7)
    const start = this.#position
    this.#position += length
    if (this.#position > this.#block.length) throw malformed('the headers are cut off')
    return isCoded
      ? huffmanText(this.#block, start, this.#position)
      : latin1Text(this.#block.subarray(start, this.#position))
  }
}

function huffmanText(block: Uint8Array, start: number, end: number): string {
  let text = ''
  let bits = 0
  let code = 0
  /** The smallest code of `bits` bits. */
  let first = 0
  for (let index = 8 * start; index < 8 * end; index += 1) {
    code = (code << 1) | (((block[index >> 3] as number) >> (7 - (index & 7))) & 1)
    bits += 1
    const candidates = bytesByLength[bits] as number[]
    if (code - first < candidates.length) {
      text += String.fromCharCode(candidates[code - first] as number)
      bits = 0
      code = 0
      first = 0
    } else if (bits === maxCodeBits) throw malformed('a Huffman string contains EOS')
    else first = (first + candidates.length) << 1
  }
  if (bits > 7 || code !== (1 << bits) - 1) throw malformed('a Huffman string has invalid padding')
  return text
}

function latin1Text(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) text += String.fromCharCode(byte)
  return text
}
