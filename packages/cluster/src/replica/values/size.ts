import { KeyNumbering } from './key-numbering.ts'
import { Numbering } from './numbering.ts'
import type { Parts } from './parts.ts'
import { minNativeTextLength } from './value-writer.ts'

/** One in this many leaves is remembered. */
const samplingInterval = 16
const recentSlots = 4_096
/** A tag and the number of an object, in a large state. */
const repeatBytes = 4

/** Adds up about as many bytes as the encoder would write. */
export class SizeEstimate {
  bytes = 0
  readonly #keys = new KeyNumbering()
  readonly #sampledLeaves = new Numbering<object>()
  /** To compare a leaf that is no longer in the processor's cache is slow, so the hashes are compared first. */
  #recent: { readonly hashes: Int32Array; readonly leaves: unknown[] } | undefined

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

  /**
   * Corrects the count for a leaf that is visited wherever it repeats, since the encoder writes it only once. A cache
   * finds the leaves that repeat often, and a sample finds the others.
   * @param startBytes the count before the leaf was opened
   */
  leaf(leaf: object, hash: number, startBytes: number): void {
    const excess = this.bytes - startBytes - repeatBytes
    const slot = (hash >>> 16) & (recentSlots - 1)
    this.#recent ??= {
      hashes: new Int32Array(recentSlots),
      leaves: Array.from({ length: recentSlots }),
    }
    const { hashes, leaves } = this.#recent
    if (hashes[slot] === hash && leaves[slot] === leaf) this.bytes -= excess
    else if ((hash & (samplingInterval - 1)) === 0) {
      if (this.#sampledLeaves.numberOf(leaf) < 0) this.#sampledLeaves.add(leaf)
      else this.bytes -= samplingInterval * excess
    }
    hashes[slot] = hash
    leaves[slot] = leaf
  }

  /** All of a record, which is a leaf. */
  record(parts: Parts, hash: number): void {
    const startBytes = this.bytes
    this.object(parts)
    const { keys = [], items } = parts
    const numbers = this.#keys.numbersOf(keys)
    for (let i = 0; i < items.length; i += 1) {
      if (numbers) this.bytes += varintSize(numbers[i] as number)
      else this.key(keys[i] as string)
      this.primitive(items[i])
    }
    this.leaf(parts.object, hash, startBytes)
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

/** A short text counts as ASCII if it begins and ends so. */
function utf8Size(text: string): number {
  const { length } = text
  if (length === 0) return 0
  const isAscii =
    length < minNativeTextLength && (text.charCodeAt(0) | text.charCodeAt(length - 1)) < 0x80
  return isAscii ? length : Buffer.byteLength(text)
}
