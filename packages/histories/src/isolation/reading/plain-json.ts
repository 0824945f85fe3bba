import { type EventFields, emptyEvent, setField, wordAt } from './event-words.ts'
import type { ScannedText } from './scanned-text.ts'

/** Deeper values are left to the full parser. */
const maxDepth = 8

const anyNumber = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const longInteger = /^\d{16,40}$/

/**
 * A fast path for the JSON that nearly all events use: an object on one line, with numbers, null, arrays,
 * and strings without escapes. It leaves everything else, errors included, to `JSON.parse`, which is slower
 * on such short texts and cannot tell where one ends.
 */
export class PlainJson {
  /** The position after the last event that was parsed. */
  position = 0
  private readonly scanned: ScannedText

  constructor(scanned: ScannedText) {
    this.scanned = scanned
  }

  /** Parses the object at a position, if it is plain. */
  eventAt(position: number): EventFields | undefined {
    this.position = position
    const event = emptyEvent(false)
    let next = 0
    do {
      this.position++
      const name = this.peek() === 0x22 ? this.string() : undefined
      if (name === undefined || this.peek() !== 0x3a) return undefined
      this.position++
      const value = this.value(0)
      if (value === undefined || !setField(event, name, value)) return undefined
      next = this.peek()
    } while (next === 0x2c)
    this.position++
    return next === 0x7d ? event : undefined
  }

  private peek(): number {
    const { codes } = this.scanned
    let code = codes[this.position] as number
    while (code === 0x20) code = codes[++this.position] as number
    return code
  }

  private value(depth: number): unknown {
    const code = this.peek()
    if (code === 0x2d || (code >= 0x30 && code <= 0x39)) {
      const start = this.position
      const number = this.number()
      if (Math.abs(number ?? 0) <= Number.MAX_SAFE_INTEGER) return number
      // Times in nanoseconds are that large, and rounding them would make different times equal.
      const written = this.scanned.text.slice(start, this.position)
      return longInteger.test(written) ? BigInt(written) : undefined
    }
    if (code === 0x22) return this.string()
    if (code === 0x5b && depth === 1) return this.microOperation()
    if (code === 0x5b) return depth < maxDepth ? this.array(depth) : undefined
    if (!this.scanned.text.startsWith('null', this.position)) return undefined
    this.position += 4
    return null
  }

  /** An array literal is much cheaper than an array that grows. */
  private microOperation(): unknown[] | undefined {
    this.position++
    const f = this.peek() === 0x22 ? this.string() : undefined
    if (f === undefined || this.peek() !== 0x2c) return undefined
    this.position++
    const key = this.value(2)
    if (key === undefined || this.peek() !== 0x2c) return undefined
    this.position++
    const value = this.value(2)
    if (value === undefined || this.peek() !== 0x5d) return undefined
    this.position++
    return [f, key, value]
  }

  private array(depth: number): unknown[] | undefined {
    const items: unknown[] = []
    this.position++
    let next = this.peek()
    while (next !== 0x5d) {
      const item = this.value(depth + 1)
      if (item === undefined) return undefined
      items.push(item)
      next = this.peek()
      if (next === 0x2c) this.position++
      else if (next !== 0x5d) return undefined
    }
    this.position++
    return items
  }

  private number(): number | undefined {
    const { codes } = this.scanned
    const start = this.position
    let value = 0
    let at = start
    let code = codes[at] as number
    for (; code >= 0x30 && code <= 0x39; code = codes[++at] as number)
      value = value * 10 + (code - 0x30)
    const hasLeadingZero = at - start > 1 && (codes[start] as number) === 0x30
    if ((code === 0x2c || code === 0x5d || code === 0x7d) && !hasLeadingZero) {
      this.position = at
      return value
    }
    anyNumber.lastIndex = start
    if (!anyNumber.test(this.scanned.text)) return undefined
    this.position = anyNumber.lastIndex
    return Number(this.scanned.text.slice(start, this.position))
  }

  private string(): string | undefined {
    const { codes } = this.scanned
    const start = this.position + 1
    let at = start
    for (let code = codes[at] as number; code !== 0x22; code = codes[++at] as number) {
      if (code < 0x20 || code === 0x5c) return undefined
    }
    this.position = at + 1
    return wordAt(this.scanned, start, at)
  }
}
