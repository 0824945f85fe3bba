import { Writer } from '@quorate/protocol-api/contract/schema/writer'
import { reserve } from './protobuf.ts'

/** Ranges of up to this many keys use insertion sort. */
const fewKeys = 12
/** The sort yields after this many keys. */
const keysPerStep = 20_000

/**
 * A digit is a byte plus one, or 0 after the end of its key. Reading a key is a cache miss, so three are
 * fetched at once.
 */
const digitsAtOnce = 3
const digitBits = 9
const digitMask = (1 << digitBits) - 1

/** Keys from `start` to before `end` in the order so far, which share their first `depth` bytes. */
type Unsorted = readonly [start: number, end: number, depth: number]

/**
 * Collects keys and sorts them, with an MSD radix sort. For a million keys that is several times as fast
 * as putting each into an index, where most of the time goes to waiting for memory.
 */
export class KeySort {
  private readonly keys = new Writer()
  /** Where each key begins in `bytes`, and where the last one ends. */
  private starts = new Uint32Array(16)
  private length = 0
  /** The length of the prefix that all keys have. */
  private sharedBytes = 0
  private order = new Uint32Array()
  /** The next digits of the key at each index of `order`, the very next in the lowest bits. */
  private digits = new Int32Array()
  /** Scratch space for `order` and `digits`. */
  private spare = new Int32Array()
  private readonly counts = new Uint32Array(257)
  // The range of the digits that were counted.
  private lowest = this.counts.length
  private highest = 0

  get bytes(): Uint8Array {
    return this.keys.buffer
  }

  /** Keys are numbered from 0, in the order in which they are added. */
  add(from: Uint8Array, start: number, end: number): void {
    const bytes = reserve(this.keys, end - start)
    const shift = this.keys.length - start
    for (let at = start; at < end; at += 1) bytes[shift + at] = from[at] as number
    this.keys.length += end - start
    const max = this.length === 0 ? end - start : Math.min(this.sharedBytes, end - start)
    let shared = 0
    while (shared < max && bytes[shared] === from[start + shared]) shared += 1
    this.sharedBytes = shared
    this.length += 1
    if (this.length === this.starts.length) {
      const larger = new Uint32Array(2 * this.length)
      larger.set(this.starts)
      this.starts = larger
    }
    this.starts[this.length] = this.keys.length
  }

  startOf(key: number): number {
    return this.starts[key] as number
  }

  /** Negative if the first comes first, 0 if they are equal. Their first `depth` bytes are known to be equal. */
  compare(one: number, other: number, depth = 0): number {
    const { bytes } = this
    const oneEnd = this.startOf(one + 1)
    const otherEnd = this.startOf(other + 1)
    let i = this.startOf(one) + depth
    let j = this.startOf(other) + depth
    for (; i < oneEnd && j < otherEnd; i += 1, j += 1)
      if (bytes[i] !== bytes[j]) return (bytes[i] as number) - (bytes[j] as number)
    return oneEnd - i - (otherEnd - j)
  }

  /** The numbers of the keys in ascending order. Equal keys stay in the order in which they were added. */
  *sorting(): Generator<void, Uint32Array> {
    const { length } = this
    this.order = new Uint32Array(length)
    this.spare = new Int32Array(2 * length)
    this.digits = new Int32Array(length)
    for (let key = 0; key < length; key += 1) this.order[key] = key
    const left: Unsorted[] = [[0, length, this.sharedBytes]]
    let lookedAt = 0
    for (let range = left.pop(); range !== undefined; range = left.pop()) {
      lookedAt += range[1] - range[0]
      if (lookedAt > keysPerStep) {
        lookedAt = 0
        yield
      }
      const [start, end, depth] = range
      for (let from = start; from < end; from += keysPerStep) {
        if (from > start) yield
        this.count(from, Math.min(end, from + keysPerStep), depth)
      }
      this.distribute(range, left)
    }
    return this.order
  }

  private digitsOf(key: number, depth: number): number {
    const start = this.startOf(key) + depth
    let digits = 0
    for (let at = Math.min(this.startOf(key + 1), start + digitsAtOnce) - 1; at >= start; at -= 1)
      digits = (digits << digitBits) | ((this.bytes[at] as number) + 1)
    return digits
  }

  /** Counts the digits of some keys at one depth. */
  private count(start: number, end: number, depth: number): void {
    const { order, spare, digits, counts } = this
    // A separate loop lets the processor overlap the cache misses.
    if ((depth - this.sharedBytes) % digitsAtOnce === 0)
      for (let index = start; index < end; index += 1)
        digits[index] = this.digitsOf(order[index] as number, depth)
    for (let index = start; index < end; index += 1) {
      const next = digits[index] as number
      const digit = next & digitMask
      spare[2 * index] = order[index] as number
      spare[2 * index + 1] = next
      ;(counts[digit] as number) += 1
      if (digit < this.lowest) this.lowest = digit
      if (digit > this.highest) this.highest = digit
    }
  }

  /** Sorts by the digits that were counted, and adds to `left` what is still unsorted then. */
  private distribute([start, end, depth]: Unsorted, left: Unsorted[]): void {
    const { order, spare, digits, counts, lowest, highest } = this
    this.lowest = counts.length
    this.highest = 0
    // Each count becomes the next free index for its digit.
    for (let digit = lowest, index = start; digit <= highest; digit += 1) {
      const count = counts[digit] as number
      counts[digit] = index
      index += count
    }
    for (let from = start; from < end; from += 1) {
      const key = spare[2 * from] as number
      const next = spare[2 * from + 1] as number
      const to = (counts[next & digitMask] as number)++
      order[to] = key
      digits[to] = next >> digitBits
    }
    for (let digit = lowest, from = start; digit <= highest; digit += 1) {
      const to = counts[digit] as number
      if (digit > 0 && to - from > fewKeys) left.push([from, to, depth + 1])
      else if (digit > 0) this.sortFew(from, to, depth + 1)
      counts[digit] = 0
      from = to
    }
  }

  private sortFew(start: number, end: number, depth: number): void {
    const { order } = this
    for (let next = start + 1; next < end; next += 1) {
      const key = order[next] as number
      let index = next
      for (; index > start && this.compare(order[index - 1] as number, key, depth) > 0; index -= 1)
        order[index] = order[index - 1] as number
      order[index] = key
    }
  }
}
