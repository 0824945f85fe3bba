/**
 * The Golomb-coded set of BIP 158's basic filter. N items are hashed into the range [0, N × M) and
 * sorted, and the differences are written in Golomb-Rice coding. Another item matches with a probability
 * of 1/M.
 */

import { type SipKey, sipHash24, WireReader } from '@quorate/bitcoin-rules'
import { countBytes } from '../wire-bytes.ts'

/** The number of bits in a remainder. */
const P = 19
const M = 784_931n

/** @param items distinct */
export function encodeSet(key: SipKey, items: readonly Uint8Array[]): Uint8Array {
  const bytes: number[] = []
  let position = 0
  const write = (bit: number) => {
    bytes[position >> 3] = (bytes[position >> 3] ?? 0) | (bit << (7 - (position & 7)))
    position += 1
  }
  let last = 0
  for (const value of Float64Array.from(items, hashToRange(key, items.length)).sort()) {
    const delta = value - last
    last = value
    for (let quotient = Math.floor(delta / 2 ** P); quotient > 0; quotient -= 1) write(1)
    write(0)
    for (let bit = P - 1; bit >= 0; bit -= 1) write(((delta % 2 ** P) >> bit) & 1)
  }
  return Buffer.concat([countBytes(items.length), Uint8Array.from(bytes)])
}

/** Whether the set may contain one of the items. */
export function matchesAny(key: SipKey, set: Uint8Array, items: readonly Uint8Array[]): boolean {
  const reader = new WireReader(set)
  const count = reader.compactSize()
  const bytes = reader.raw(reader.left)
  let position = 0
  const read = () => {
    position += 1
    return ((bytes[(position - 1) >> 3] ?? 0) >> (7 - ((position - 1) & 7))) & 1
  }
  const wanted = new Set(items.map(hashToRange(key, count)))
  let value = 0
  for (let i = 0; i < count; i += 1) {
    while (read() === 1) value += 2 ** P
    for (let bit = P - 1; bit >= 0; bit -= 1) value += read() << bit
    if (wanted.has(value)) return true
  }
  return false
}

function hashToRange(key: SipKey, count: number): (item: Uint8Array) => number {
  const range = BigInt(count) * M
  return (item) => {
    const { low, high } = sipHash24(key, item)
    return Number((((BigInt(high) << 32n) | BigInt(low)) * range) >> 64n)
  }
}
