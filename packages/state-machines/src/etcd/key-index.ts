import { byteString, compareBytes, copyBytes } from './protobuf.ts'

/** A page is split in two once it has more keys or bytes than this. */
const maxKeys = 128
const maxBytes = 16 << 10
/** `moving` yields after this many keys, which take a few milliseconds. */
const keysPerStep = 8_192

/**
 * A sorted map from keys to numbers. It is a list of pages, each of which packs its keys into one buffer.
 * A million keys are therefore few objects for the garbage collector, and a change moves at most one page.
 */
export class KeyIndex {
  private pages = [new Page(new Uint8Array(), [], [])]
  /** A key belongs in the last page whose bound is not above it. The first page has no bound that counts. */
  private bounds = ['']
  // Caches the last search, because a put looks up the same key three times.
  private sought: string | undefined = undefined
  private pageNumber = 0
  private slot = 0
  private isFound = false

  get(key: string): number | undefined {
    const page = this.seek(key)
    return this.isFound ? page.values[this.slot] : undefined
  }

  set(key: string, value: number): void {
    const page = this.seek(key)
    if (this.isFound) {
      page.values[this.slot] = value
      return
    }
    this.sought = undefined
    page.insert(this.slot, key, value)
    if (!page.isOverfull) return
    const upper = page.split()
    this.pages.splice(this.pageNumber + 1, 0, upper)
    this.bounds.splice(this.pageNumber + 1, 0, upper.keyAt(0))
  }

  /** Adds a key that comes after all others, given as bytes. It leaves room in each page for later keys. */
  push(from: Uint8Array, start: number, end: number, value: number): void {
    this.sought = undefined
    let page = this.pages[this.pages.length - 1] as Page
    if (page.length >= 0.75 * maxKeys || page.usedBytes >= 0.75 * maxBytes) {
      page = new Page(new Uint8Array(Math.min(maxBytes, Math.ceil(page.usedBytes / 0.75))), [], [])
      this.pages.push(page)
      this.bounds.push(byteString(from, start, end))
    }
    page.push(from, start, end, value)
  }

  delete(key: string): void {
    const page = this.seek(key)
    if (!this.isFound) return
    this.sought = undefined
    page.remove(this.slot)
    if (page.length > 0 || this.pages.length === 1) return
    this.pages.splice(this.pageNumber, 1)
    this.bounds.splice(this.pageNumber, 1)
  }

  /** The entries from the key `start` on, ascending. No key may be added or removed during the iteration. */
  *from(start: string): Generator<[key: string, value: number], void> {
    this.seek(start)
    for (let { pageNumber, slot } = this; pageNumber < this.pages.length; pageNumber += 1) {
      const page = this.pages[pageNumber] as Page
      for (; slot < page.length; slot += 1) yield [page.keyAt(slot), page.values[slot] as number]
      slot = 0
    }
  }

  /** How many keys there are from `start` on, and before `end` if that is given. */
  count(start: string, end?: string): number {
    const upToEnd = end === undefined ? this.keysInPages(this.pages.length) : this.keysBefore(end)
    return upToEnd - this.keysBefore(start)
  }

  /**
   * Moves keys of a range to another index, which must have none of them. It rebuilds whole pages, which is
   * much faster than moving the keys one by one. Neither index changes until the returned function is called, and
   * nothing else may change them meanwhile.
   * @param move is called for each key in ascending order, and returns its new value, or undefined to leave it
   */
  *moving(
    target: KeyIndex,
    start: string,
    end: string | undefined,
    move: (keys: Uint8Array, start: number, end: number, value: number) => number | undefined,
  ): Generator<void, () => void> {
    const own = this.cursorOver(start, end)
    const other = target.cursorOver(start, end)
    const first = this.keysBefore(start) - this.keysInPages(own.firstPage)
    const last = first + this.count(start, end)
    const kept = new KeyIndex()
    const merged = new KeyIndex()
    for (let index = 0; own.page; index += 1, own.advance()) {
      if (index % keysPerStep === keysPerStep - 1) yield
      const { bytes } = own.page
      const value =
        index >= first && index < last ? move(bytes, own.start, own.end, own.value) : undefined
      if (value === undefined) {
        kept.push(bytes, own.start, own.end, own.value)
        continue
      }
      for (; other.page && other.isBefore(own); other.advance())
        merged.push(other.page.bytes, other.start, other.end, other.value)
      merged.push(bytes, own.start, own.end, value)
    }
    for (; other.page; other.advance())
      merged.push(other.page.bytes, other.start, other.end, other.value)
    return () => {
      this.replacePages(own, kept)
      target.replacePages(other, merged)
    }
  }

  /** A cursor over all pages that may have keys of a range. */
  private cursorOver(start: string, end: string | undefined): PageCursor {
    this.seek(start)
    const firstPage = this.pageNumber
    if (end !== undefined) this.seek(end)
    return new PageCursor(
      this.pages,
      firstPage,
      end === undefined ? this.pages.length : this.pageNumber + 1,
    )
  }

  private replacePages({ firstPage, endPage }: PageCursor, { pages, bounds }: KeyIndex): void {
    const isDropped = pages[0]?.length === 0 && endPage - firstPage < this.pages.length
    bounds[0] = this.bounds[firstPage] as string
    this.pages = this.pages
      .slice(0, firstPage)
      .concat(isDropped ? [] : pages, this.pages.slice(endPage))
    this.bounds = this.bounds
      .slice(0, firstPage)
      .concat(isDropped ? [] : bounds, this.bounds.slice(endPage))
    this.sought = undefined
  }

  private keysBefore(key: string): number {
    this.seek(key)
    return this.keysInPages(this.pageNumber) + this.slot
  }

  private keysInPages(end: number): number {
    let keys = 0
    for (let number = 0; number < end; number += 1) keys += (this.pages[number] as Page).length
    return keys
  }

  /** Finds the slot where a key is, or where it would be put. */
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
    this.slot = page.firstAtLeast(key)
    this.isFound = this.slot < page.length && page.compare(this.slot, key) === 0
    return page
  }
}

/** Walks over the keys of some pages, without making strings of them. */
class PageCursor {
  readonly firstPage: number
  readonly endPage: number
  /** Undefined after the last key. */
  page: Page | undefined
  /** Where the key is in the page's bytes. */
  start = 0
  end = 0
  value = 0
  private readonly pages: readonly Page[]
  private pageNumber: number
  private slot = -1

  constructor(pages: readonly Page[], firstPage: number, endPage: number) {
    this.pages = pages
    this.firstPage = firstPage
    this.endPage = endPage
    this.pageNumber = firstPage
    this.page = pages[firstPage]
    this.advance()
  }

  advance(): void {
    for (this.slot += 1; this.page && this.slot >= this.page.length; this.slot = 0) {
      this.pageNumber += 1
      this.page = this.pageNumber < this.endPage ? this.pages[this.pageNumber] : undefined
    }
    if (this.page === undefined) return
    this.start = this.page.startOf(this.slot)
    this.end = this.page.startOf(this.slot + 1)
    this.value = this.page.values[this.slot] as number
  }

  isBefore(other: PageCursor): boolean {
    const own = (this.page as Page).bytes
    const others = (other.page as Page).bytes
    let i = this.start
    let j = other.start
    for (; i < this.end && j < other.end; i += 1, j += 1)
      if (own[i] !== others[j]) return (own[i] as number) < (others[j] as number)
    return j < other.end
  }
}

/** Some keys in ascending order, with their values. */
class Page {
  bytes: Uint8Array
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
    return this.length > maxKeys || (this.length > 2 && this.usedBytes > maxBytes)
  }

  keyAt(slot: number): string {
    return byteString(this.bytes, this.startOf(slot), this.ends[slot])
  }

  /** Negative if the key in this slot comes before `key`, and 0 if they are equal. */
  compare(slot: number, key: string): number {
    return compareBytes(this.bytes, this.startOf(slot), this.ends[slot] as number, key)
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

  insert(slot: number, key: string, value: number): void {
    const { ends, values, usedBytes } = this
    const start = this.startOf(slot)
    const { length } = key
    this.fit(usedBytes + length)
    this.bytes.copyWithin(start + length, start, usedBytes)
    copyBytes(key, this.bytes, start)
    ends.push(0)
    values.push(0)
    for (let later = ends.length - 1; later > slot; later -= 1) {
      ends[later] = (ends[later - 1] as number) + length
      values[later] = values[later - 1] as number
    }
    ends[slot] = start + length
    values[slot] = value
  }

  push(from: Uint8Array, start: number, end: number, value: number): void {
    let at = this.usedBytes
    if (at + end - start > this.bytes.length) this.fit(at + end - start)
    const { bytes } = this
    for (let i = start; i < end; i += 1) bytes[at++] = from[i] as number
    this.ends.push(at)
    this.values.push(value)
  }

  remove(slot: number): void {
    const { ends } = this
    const start = this.startOf(slot)
    const length = (ends[slot] as number) - start
    this.bytes.copyWithin(start, start + length, this.usedBytes)
    ends.splice(slot, 1)
    this.values.splice(slot, 1)
    for (let later = slot; later < ends.length; later += 1) (ends[later] as number) -= length
    this.fit(this.usedBytes)
  }

  /** Gives the upper half of its keys to a new page. */
  split(): Page {
    const half = this.length >>> 1
    const start = this.startOf(half)
    const bytes = this.bytes.slice(start, this.usedBytes)
    const ends = this.ends.splice(half)
    for (let slot = 0; slot < ends.length; slot += 1) (ends[slot] as number) -= start
    this.fit(start)
    return new Page(bytes, ends, this.values.splice(half))
  }

  get usedBytes(): number {
    return this.startOf(this.length)
  }

  startOf(slot: number): number {
    return slot === 0 ? 0 : (this.ends[slot - 1] as number)
  }

  /** Replaces the buffer if it is too small, or far too large. */
  private fit(neededBytes: number): void {
    if (this.bytes.length >= neededBytes && this.bytes.length <= 4 * neededBytes + 64) return
    const fitting = new Uint8Array(neededBytes + Math.min(neededBytes, maxBytes))
    fitting.set(this.bytes.subarray(0, this.usedBytes))
    this.bytes = fitting
  }
}
