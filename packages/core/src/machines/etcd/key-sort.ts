import { Writer } from '../../model/schema/writer.ts'

/** So few keys are sorted by insertion. */
const fewKeys = 12
/** The sort pauses after it has looked at so many keys. */
const keysPerStep = 20_000

/** Keys from `start` to before `end` in the order so far, which share their first `depth` bytes. */
type Unsorted = readonly [start: number, end: number, depth: number]

/**
 * Collects keys and sorts them, by a radix sort from the first byte on. For a million keys that is several times as
 * fast as putting each into an index, where most of the time goes to waiting for memory.
 */
export class KeySort {
  private readonly keys = new Writer()
  /** Where each key begins in `bytes`, and where the last one ends. */
  private starts = new Uint32Array(16)
  private length = 0
  private order = new Uint32Array()
  private spare = new Uint32Array()
  private digits = new Uint16Array()
  private readonly counts = new Uint32Array(257)
  // The range of the digits that were counted.
  private lowest = this.counts.length
  private highest = 0

  get bytes(): Uint8Array {
    return this.keys.buffer
  }

  /** Keys are numbered from 0, in the order in which they are added. */
  add(from: Uint8Array, start: number, end: number): void {
    for (let at = start; at < end; at += 1) this.keys.byte(from[at] as number)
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
    this.spare = new Uint32Array(length)
    this.digits = new Uint16Array(length)
    for (let key = 0; key < length; key += 1) this.order[key] = key
    const left: Unsorted[] = [[0, length, 0]]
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

  /** Notes and counts the digits of keys at one depth. Digit 0 is that of a key that has ended. */
  private count(start: number, end: number, depth: number): void {
    const { order, spare, digits, counts, bytes } = this
    for (let place = start; place < end; place += 1) {
      const key = order[place] as number
      const at = this.startOf(key) + depth
      const digit = at < this.startOf(key + 1) ? (bytes[at] as number) + 1 : 0
      digits[place] = digit
      spare[place] = key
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
    // Each count becomes the next free place for its digit.
    for (let digit = lowest, place = start; digit <= highest; digit += 1) {
      const count = counts[digit] as number
      counts[digit] = place
      place += count
    }
    if (lowest === highest) counts[lowest] = end
    else
      for (let place = start; place < end; place += 1)
        order[(counts[digits[place] as number] as number)++] = spare[place] as number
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
      let place = next
      for (; place > start && this.compare(order[place - 1] as number, key, depth) > 0; place -= 1)
        order[place] = order[place - 1] as number
      order[place] = key
    }
  }
}
