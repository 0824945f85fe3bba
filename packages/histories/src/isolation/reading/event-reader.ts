import { shortened } from '@quorate/primitives/shortened-text'
import { HistoryError } from '@quorate/properties/history'
import { plainDatum } from '../../readers/datum.ts'
import { EdnReader } from '../../readers/edn-syntax.ts'
import { jepsenEventIn } from '../../readers/jepsen-log.ts'
import { jsonMistakeOf, parsedOrError } from '../../readers/json-values.ts'
import type { TransactionEvent } from '../event-recorder.ts'
import { PlainEdn } from './plain-edn.ts'
import { PlainJson } from './plain-json.ts'
import { ScannedText } from './scanned-text.ts'

/** The notation of a history. `json` includes JSON Lines, and `jepsen` is the log of a Jepsen test. */
export type EventFormat = 'edn' | 'json' | 'jepsen'

const maxEventLength = 64 * 2 ** 20

const tag = /#[a-zA-Z][^\s,;"()[\]{}]*/y
/** A comment begins with `//`, `;` or `#`, but not with a tag or another form of EDN. */
const commentStart = /\/\/|;|#(?![_{(]|[a-zA-Z][^\s,;"()[\]{}]*[ \t,]*[{[(#])/y
const firstField = /\{\s*(\S)/y

/**
 * Parses a history that arrives as pieces of text. A piece may end anywhere, even within an event. The history is a
 * sequence of EDN maps or of JSON objects, with or without brackets around it, or the log of a Jepsen test. A line
 * that begins with `#`, `//` or `;` is a comment.
 */
export class EventReader {
  /** The format of the history. If no format was given, it is undefined until the first event has been read. */
  format: EventFormat | undefined
  private readonly onEvent: (event: TransactionEvent, line: number) => void
  private readonly scanned = new ScannedText()
  private readonly plainEdn = new PlainEdn(this.scanned)
  private readonly plainJson = new PlainJson(this.scanned)
  private text = ''
  private position = 0
  private line = 1
  /** The line on which the last event ended. */
  private lastEventLine = 0
  /** The length that the text must reach before an unfinished event is tried again. */
  private retryLength = 0
  private stage: 'start' | 'events' | 'closed' = 'start'
  /** The bracket that ends the history, if it began with one. */
  private closing = ''
  /** Why the text is neither EDN nor JSON. It may still be a log, whose first event can come much later. */
  private formatError: HistoryError | undefined

  /** @param format the format of the history (default: detected from the first event) */
  constructor(onEvent: (event: TransactionEvent, line: number) => void, format?: EventFormat) {
    this.onEvent = onEvent
    this.format = format
  }

  /** @throws HistoryError that names the line */
  write(piece: string): void {
    this.text += piece
    if (this.text.length >= this.retryLength) this.read(false)
  }

  /** @throws HistoryError if the history is cut off */
  end(): void {
    this.read(true)
    if (this.formatError && this.format === undefined) throw this.formatError
    if (this.closing !== '' && this.stage !== 'closed') {
      throw this.error(`ends before the history does, with ${this.closing}`)
    }
  }

  private read(isLast: boolean): void {
    this.scanned.set(this.text)
    this.position = 0
    while (this.position < this.text.length && this.step(isLast));
    this.text = this.text.slice(this.position)
    // Waiting for twice the text keeps the time for one long event linear.
    this.retryLength = this.text.length * 2
    if (this.text.length > maxEventLength) {
      throw this.error(`begins an event that is not closed within ${maxEventLength / 2 ** 20} MB`)
    }
  }

  /** Reads an event or what lies between events. Returns false if it needs more text. */
  private step(isLast: boolean): boolean {
    if (this.format === 'jepsen' || this.formatError) return this.logLine(isLast)
    const { text, position } = this
    const next = text.charAt(position)
    if (next === '{' && this.stage !== 'closed') return this.event(isLast)
    const isEdnComment = next === ';' && this.format !== 'json'
    if (isEdnComment || this.isAtCommentLine()) {
      const end = this.endOfLine()
      if (end === text.length && !isLast) return false
      this.position = end
      return true
    }
    if (next === '/' && position === text.length - 1 && !isLast) return false
    if (next === '#' && this.format !== 'json') {
      // Jepsen prints records with a tag: #jepsen.history.Op{…}.
      tag.lastIndex = position
      const end = tag.test(text) ? tag.lastIndex : position + 1
      if (end === text.length && !isLast) return false
      if (end === position + 1) throw this.unexpected()
      this.position = end
      return true
    }
    if (next === '\n') this.line++
    else if (this.stage === 'start' && (next === '[' || next === '(')) {
      this.closing = next === '[' ? ']' : ')'
      this.stage = 'events'
    } else if (this.stage === 'events' && next === this.closing) this.stage = 'closed'
    else if (!/[\s,]/.test(next)) return this.tryAsLog()
    this.position++
    return true
  }

  private tryAsLog(): true {
    if (this.format !== undefined) throw this.unexpected()
    this.formatError = this.unexpected()
    // An opening bracket belonged to the logger's prefix.
    this.closing = ''
    return true
  }

  private logLine(isLast: boolean): boolean {
    const end = this.endOfLine()
    if (end === this.text.length && !isLast) return false
    const content = this.text.slice(this.position, end).trim()
    commentStart.lastIndex = 0
    const event = commentStart.test(content) ? undefined : jepsenEventIn(content, this.line)
    if (event !== undefined) {
      const { type, f, isClient, process, value = null, time } = event
      // Part of an EDN event, such as `:type :info :f`, can look like an event of the nemesis.
      if (isClient) this.format = 'jepsen'
      this.onEvent(
        {
          type,
          f,
          process: isClient ? Number(process) : process,
          value: plainDatum(value),
          ...(time !== undefined && { time, isTimeAdvisory: true }),
        },
        this.line,
      )
    }
    this.position = end + 1
    this.line++
    return true
  }

  private event(isLast: boolean): boolean {
    const { text, position, line } = this
    this.stage = 'events'
    if (this.format === undefined) {
      firstField.lastIndex = position
      const first = firstField.exec(text)?.[1]
      if (first === undefined && !isLast) return false
      this.format = first === '"' ? 'json' : 'edn'
    }
    const plain = this.format === 'json' ? this.plainJson : this.plainEdn
    let event: unknown = plain.eventAt(position)
    if (event !== undefined) this.position = plain.position
    else {
      const end = endOfEvent(text, position, this.format)
      if (end < 0 && !isLast) return false
      if (end < 0) throw this.error('begins an event that is never closed; is the file cut off?')
      const source = text.slice(position, end)
      event = this.format === 'json' ? this.jsonEvent(source) : this.ednEvent(source)
      for (let at = source.indexOf('\n'); at >= 0; at = source.indexOf('\n', at + 1)) this.line++
      this.position = end
    }
    this.lastEventLine = this.line
    this.onEvent(event as TransactionEvent, line)
    return true
  }

  private jsonEvent(source: string): unknown {
    const parsed = parsedOrError(source)
    if (!(parsed instanceof Error)) return parsed.value
    const { what } = jsonMistakeOf(parsed)
    throw this.error(
      parsed instanceof RangeError ? 'is nested too deeply' : `is not valid JSON: ${what}`,
    )
  }

  private ednEvent(source: string): unknown {
    const fields = plainDatum(new EdnReader(source, this.line).read()) as object
    return { ...fields, isTimeAdvisory: true }
  }

  private isAtCommentLine(): boolean {
    if (this.line === this.lastEventLine) return false
    commentStart.lastIndex = this.position
    return commentStart.test(this.text)
  }

  private endOfLine(): number {
    const found = this.text.indexOf('\n', this.position)
    return found < 0 ? this.text.length : found
  }

  private unexpected(): HistoryError {
    if (this.stage === 'closed') return this.error('continues after the end of the history')
    const found = shortened(this.text.slice(this.position, this.endOfLine()).trim(), 30)
    return this.error(
      `has ${JSON.stringify(found)}; expected an event in EDN or JSON, such as {"type":"invoke","process":0,"value":[["r",1,null]]}${this.format === undefined ? ', or a Jepsen log' : ''}`,
    )
  }

  private error(what: string): HistoryError {
    return new HistoryError(`line ${this.line} ${what}`)
  }
}

/** The position after the brace that closes the one at `start`, or -1 if the text ends first. */
function endOfEvent(text: string, start: number, format: EventFormat): number {
  let depth = 0
  let isInString = false
  for (let at = start; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === 0x5c) at++
    else if (code === 0x22) isInString = !isInString
    else if (isInString) continue
    else if (code === 0x7b) depth++
    else if (code === 0x7d && --depth === 0) return at + 1
    else if (code === 0x3b && format === 'edn') {
      at = text.indexOf('\n', at)
      if (at < 0) break
    }
  }
  return -1
}
