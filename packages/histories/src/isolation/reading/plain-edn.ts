import { type EventFields, emptyEvent, setField, wordAt } from './event-words.ts'
import type { ScannedText } from './scanned-text.ts'

/** Deeper values are left to the full parser, which has a limit and a message for them. */
const maxDepth = 8

/**
 * A fast path for the EDN that nearly all events use: a map on one line, with keywords, natural numbers,
 * nil and vectors. It builds plain data directly, and leaves everything else, errors included, to
 * `EdnReader`.
 */
export class PlainEdn {
  /** The position after the last event that was parsed. */
  position = 0
  private readonly scanned: ScannedText

  constructor(scanned: ScannedText) {
    this.scanned = scanned
  }

  /** Parses the map at a position, if it is plain. */
  eventAt(position: number): EventFields | undefined {
    this.position = position + 1
    const event = emptyEvent(true)
    for (let next = this.peek(); next !== 0x7d; next = this.peek()) {
      const name = next === 0x3a ? this.keyword() : undefined
      if (name === undefined) return undefined
      const value = this.value(0, name !== 'time')
      if (value === undefined || !setField(event, name, value)) return undefined
    }
    this.position++
    return event
  }

  private peek(): number {
    const { codes } = this.scanned
    let code = codes[this.position] as number
    while (code === 0x20 || code === 0x2c) code = codes[++this.position] as number
    return code
  }

  private value(depth: number, mustBeExact: boolean): unknown {
    const code = this.peek()
    if (code >= 0x30 && code <= 0x39) return this.number(mustBeExact)
    if (code === 0x3a) return this.keyword()
    if (code === 0x5b) return depth < maxDepth ? this.vector(depth) : undefined
    if (!this.scanned.text.startsWith('nil', this.position)) return undefined
    this.position += 3
    return isDelimiter(this.scanned.codes[this.position] as number) ? null : undefined
  }

  private vector(depth: number): unknown[] | undefined {
    const items: unknown[] = []
    this.position++
    while (this.peek() !== 0x5d) {
      const item = this.value(depth + 1, true)
      if (item === undefined) return undefined
      items.push(item)
    }
    this.position++
    return items
  }

  private number(mustBeExact: boolean): number | undefined {
    const { codes } = this.scanned
    let value = 0
    let at = this.position
    let code = codes[at] as number
    for (; code >= 0x30 && code <= 0x39; code = codes[++at] as number)
      value = value * 10 + (code - 0x30)
    this.position = at
    return isDelimiter(code) && !(mustBeExact && value > Number.MAX_SAFE_INTEGER)
      ? value
      : undefined
  }

  private keyword(): string | undefined {
    const { codes } = this.scanned
    const start = this.position + 1
    let at = start
    let code = codes[at] as number
    while ((code >= 0x61 && code <= 0x7a) || (code >= 0x2d && code <= 0x39))
      code = codes[++at] as number
    this.position = at
    return at > start && isDelimiter(code) ? wordAt(this.scanned, start, at) : undefined
  }
}

function isDelimiter(code: number): boolean {
  return code === 0x20 || code === 0x2c || code === 0x5d || code === 0x7d
}
