import { Numbering } from './numbering.ts'
import type { Parts } from './parts.ts'
import { minNativeTextLength } from './value-writer.ts'

/** Adds up about as many bytes as the encoder would write. */
export class SizeEstimate {
  bytes = 0
  readonly #keys = new Numbering<string>()

  primitive(value: unknown): void {
    this.bytes += 1
    if (typeof value === 'string') this.bytes += sizeWithLength(utf8Size(value))
    else if (typeof value === 'bigint') this.bytes += sizeWithLength(value.toString().length)
    else if (typeof value === 'number')
      this.bytes += Number.isSafeInteger(value) && value >= 0 ? varintSize(value) : 8
  }

  repeat(id: number): void {
    this.bytes += 1 + varintSize(id)
  }

  /** Without its keys and items. */
  object({ items, bytes }: Parts): void {
    this.bytes += 1 + (bytes ? sizeWithLength(bytes.length) : varintSize(items.length))
  }

  key(key: string): void {
    const index = this.#keys.numberOf(key)
    this.bytes += varintSize(index < 0 ? this.#keys.add(key) : index)
    if (index < 0) this.primitive(key)
  }
}

const sizeWithLength = (length: number) => varintSize(length) + length

function varintSize(value: number): number {
  let size = 1
  for (let limit = 0x80; value >= limit; limit *= 0x80) size += 1
  return size
}

function utf8Size(text: string): number {
  if (text.length >= minNativeTextLength) return Buffer.byteLength(text)
  for (let i = 0; i < text.length; i += 1)
    if (text.charCodeAt(i) >= 0x80) return Buffer.byteLength(text)
  return text.length
}
