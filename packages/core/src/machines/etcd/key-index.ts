import { byteString, compareBytes, copyBytes } from './protobuf.ts'

/** A page is split in two once it has more keys or bytes than this. */
const maxKeys = 128
const mostBytes = 16 << 10

/**
 * A sorted map from keys to numbers. It is a list of pages, each with its keys side by side in one buffer. So a
 * million keys are few objects to the garbage collector, and a change moves at most one page.
 */
export class KeyIndex {
  private readonly pages = [new Page(new Uint8Array(), [], [])]
  /** A key belongs in the last page whose bound is not above it. The first page has no bound that counts. */
  private readonly bounds = ['']
  // Where the last search ended. A put asks for the same key three times.
  private sought: string | undefined = undefined
  private pageNumber = 0
  private place = 0
  private isFound = false

  get(key: string): number | undefined {
    const page = this.seek(key)
    return this.isFound ? page.values[this.place] : undefined
  }

  set(key: string, value: number): void {
    const page = this.seek(key)
    if (this.isFound) {
      page.values[this.place] = value
      return
    }
    this.sought = undefined
    page.insert(this.place, key, value)
    if (!page.isOverfull) return
    const upper = page.split()
    this.pages.splice(this.pageNumber + 1, 0, upper)
    this.bounds.splice(this.pageNumber + 1, 0, upper.keyAt(0))
  }

  /** Adds a key that comes after all others, given as bytes. It leaves room in each page for later keys. */
  push(from: Uint8Array, start: number, end: number, value: number): void {
    this.sought = undefined
    let page = this.pages[this.pages.length - 1] as Page
    if (page.length >= 0.75 * maxKeys || page.usedBytes >= 0.75 * mostBytes) {
      page = new Page(new Uint8Array(Math.min(mostBytes, Math.ceil(page.usedBytes / 0.75))), [], [])
      this.pages.push(page)
      this.bounds.push(byteString(from, start, end))
    }
    page.push(from, start, end, value)
  }

  delete(key: string): void {
    const page = this.seek(key)
    if (!this.isFound) return
    this.sought = undefined
    page.remove(this.place)
    if (page.length > 0 || this.pages.length === 1) return
    this.pages.splice(this.pageNumber, 1)
    this.bounds.splice(this.pageNumber, 1)
  }

  /** The entries from the key `start` on, ascending. No key may come or go meanwhile. */
  *from(start: string): Generator<[key: string, value: number], void> {
    this.seek(start)
    for (let { pageNumber, place } = this; pageNumber < this.pages.length; pageNumber += 1) {
      const page = this.pages[pageNumber] as Page
      for (; place < page.length; place += 1)
        yield [page.keyAt(place), page.values[place] as number]
      place = 0
    }
  }

  /** How many keys there are from `start` on, and before `end` if that is given. */
  count(start: string, end?: string): number {
    const upToEnd = end === undefined ? this.keysInPages(this.pages.length) : this.keysBefore(end)
    return upToEnd - this.keysBefore(start)
  }

  private keysBefore(key: string): number {
    this.seek(key)
    return this.keysInPages(this.pageNumber) + this.place
  }

  private keysInPages(end: number): number {
    let keys = 0
    for (let number = 0; number < end; number += 1) keys += (this.pages[number] as Page).length
    return keys
  }

  /** Finds the place where a key is, or where it would be put. */
  private seek(key: string): Page {
    if (key === this.sought) return this.pages[this.pageNumber] as Page
    let low = 0
    for (let high = this.bounds.length; high - low > 1; ) {
      const middle = (low + high) >>> 1
      if ((this.bounds[middle] as string) <= key) low = middle
      else high = middle
    }
    const page = this.pages[low] as Page
    this.sought = key
    this.pageNumber = low
    this.place = page.firstAtLeast(key)
    this.isFound = this.place < page.length && page.compare(this.place, key) === 0
    return page
  }
}

/** Some keys in ascending order, with their values. */
class Page {
  private bytes: Uint8Array
  /** Where each key ends in `bytes`. */
  private readonly ends: number[]
  readonly values: number[]

  constructor(bytes: Uint8Array, ends: number[], values: number[]) {
    this.bytes = bytes
    this.ends = ends
    this.values = values
  }

  get length(): number {
    return this.ends.length
  }

  get isOverfull(): boolean {
    return this.length > maxKeys || (this.length > 2 && this.usedBytes > mostBytes)
  }

  keyAt(place: number): string {
    return byteString(this.bytes, this.startOf(place), this.ends[place])
  }

  /** Negative if the key at this place comes before `key`, and 0 if they are equal. */
  compare(place: number, key: string): number {
    return compareBytes(this.bytes, this.startOf(place), this.ends[place] as number, key)
  }

  firstAtLeast(key: string): number {
    let low = 0
    for (let high = this.length; low < high; ) {
      const middle = (low + high) >>> 1
      if (this.compare(middle, key) < 0) low = middle + 1
      else high = middle
    }
    return low
  }

  insert(place: number, key: string, value: number): void {
    const { ends, values, usedBytes } = this
    const start = this.startOf(place)
    const { length } = key
    this.fit(usedBytes + length)
    this.bytes.copyWithin(start + length, start, usedBytes)
    copyBytes(key, this.bytes, start)
    ends.push(0)
    values.push(0)
    for (let later = ends.length - 1; later > place; later -= 1) {
      ends[later] = (ends[later - 1] as number) + length
      values[later] = values[later - 1] as number
    }
    ends[place] = start + length
    values[place] = value
  }

  push(from: Uint8Array, start: number, end: number, value: number): void {
    let at = this.usedBytes
    if (at + end - start > this.bytes.length) this.fit(at + end - start)
    const { bytes } = this
    for (let i = start; i < end; i += 1) bytes[at++] = from[i] as number
    this.ends.push(at)
    this.values.push(value)
  }

  remove(place: number): void {
    const { ends } = this
    const start = this.startOf(place)
    const length = (ends[place] as number) - start
    this.bytes.copyWithin(start, start + length, this.usedBytes)
    ends.splice(place, 1)
    this.values.splice(place, 1)
    for (let later = place; later < ends.length; later += 1) (ends[later] as number) -= length
    this.fit(this.usedBytes)
  }

  /** Gives the upper half of its keys to a new page. */
  split(): Page {
    const half = this.length >>> 1
    const start = this.startOf(half)
    const bytes = this.bytes.slice(start, this.usedBytes)
    const ends = this.ends.splice(half)
    for (let place = 0; place < ends.length; place += 1) (ends[place] as number) -= start
    this.fit(start)
    return new Page(bytes, ends, this.values.splice(half))
  }

  get usedBytes(): number {
    return this.startOf(this.length)
  }

  private startOf(place: number): number {
    return place === 0 ? 0 : (this.ends[place - 1] as number)
  }

  /** Replaces the buffer if it is too small, or far too large. */
  private fit(neededBytes: number): void {
    if (this.bytes.length >= neededBytes && this.bytes.length <= 4 * neededBytes + 64) return
    const fitting = new Uint8Array(neededBytes + Math.min(neededBytes, mostBytes))
    fitting.set(this.bytes.subarray(0, this.usedBytes))
    this.bytes = fitting
  }
}
