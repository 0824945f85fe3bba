import { mixFully } from './murmur.ts'
import { Numbering } from './numbering.ts'
import type { Parts } from './parts.ts'

/** A table that grows moves all of its entries in one step, so there are many small tables. */
const tableBits = 8
const firstSlots = 16
/** Texts that differ, such as ids, mostly differ at their end. */
const sampledCharacters = 8

/**
 * Numbers the objects of a walk from 0, and finds those that repeat. To keep a million objects in Maps would take a third
 * of the walk's time. So a small object is looked up by a fingerprint of its primitives, and goes into a Map only if an
 * earlier object has the same fingerprint.
 */
export class ObjectNumbering {
  size = 0
  readonly #inMaps = new Numbering<object>()
  /** By the number in `#inMaps`. The two numbers are equal until there are fingerprints. */
  #numbers: number[] | undefined
  #fingerprints: FingerprintTable | undefined
  /** The object whose fingerprint was found to be new, and which `add` is about to get. */
  #fingerprinted: object | undefined

  /** @returns -1 if the object is new, or if only `numberOfSmall` can tell */
  numberOf(object: object): number {
    const index = this.#inMaps.numberOf(object)
    return index < 0 ? index : (this.#numbers?.[index] ?? index)
  }

  /** For a small object that `numberOf` does not know. @returns -1 if it is new, and then `add` must follow */
  numberOfSmall({ object, items }: Parts): number {
    this.#fingerprints ??= new FingerprintTable()
    this.#numbers ??= Array.from({ length: this.size }, (_, number) => number)
    const number = this.#fingerprints.claim(fingerprintOf(items), object, this.size)
    if (number !== this.size) return number
    this.#fingerprinted = object
    return -1
  }

  /** @returns the number of the object, which must be new */
  add(object: object): number {
    if (object !== this.#fingerprinted) {
      this.#inMaps.add(object)
      this.#numbers?.push(this.size)
    }
    return this.size++
  }
}

/** Has the first object with each fingerprint. */
class FingerprintTable {
  /** Open addressing. A slot is a fingerprint, and then 1 + the index of its object. */
  readonly #tables = Array.from({ length: 1 << tableBits }, () => new Int32Array(2 * firstSlots))
  readonly #sizes = new Int32Array(1 << tableBits)
  readonly #objects: object[] = []
  readonly #numbers: number[] = []

  /** @returns the object's number, which is `next` if it is new; -1 if the fingerprint belongs to another object */
  claim(fingerprint: number, object: object, next: number): number {
    const which = fingerprint >>> (32 - tableBits)
    const table = this.#tables[which] as Int32Array
    const slot = slotOf(table, fingerprint)
    const index = (table[slot + 1] as number) - 1
    if (index >= 0) return this.#objects[index] === object ? (this.#numbers[index] as number) : -1
    table[slot] = fingerprint
    table[slot + 1] = this.#objects.push(object)
    this.#numbers.push(next)
    const size = (this.#sizes[which] as number) + 1
    this.#sizes[which] = size
    if (3 * size > table.length) this.#tables[which] = grown(table)
    return next
  }
}

/** The slot that has the fingerprint, or else the free slot where it belongs. */
function slotOf(table: Int32Array, fingerprint: number): number {
  const mask = table.length - 1
  let slot = (fingerprint << 1) & mask
  while (table[slot + 1] !== 0 && table[slot] !== fingerprint) slot = (slot + 2) & mask
  return slot
}

function grown(table: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * table.length)
  for (let from = 0; from < table.length; from += 2) {
    if (table[from + 1] === 0) continue
    const slot = slotOf(larger, table[from] as number)
    larger[slot] = table[from] as number
    larger[slot + 1] = table[from + 1] as number
  }
  return larger
}

function fingerprintOf(items: readonly unknown[]): number {
  let sum = 0
  for (let index = 0; index < items.length; index += 1) {
    const item = items[index]
    if (typeof item === 'number') sum = Math.imul(sum ^ item, 0x01000193)
    else if (typeof item === 'string')
      for (let i = Math.max(0, item.length - sampledCharacters); i < item.length; i += 1)
        sum = Math.imul(sum ^ item.charCodeAt(i), 0x01000193)
  }
  return mixFully(sum, 0)
}
