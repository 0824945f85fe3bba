// Redis's protocol, in the versions RESP2 and RESP3. A string holds one byte in each character.

import { pluralize } from '@quorate/primitives/quantity'
import {
  copyOf,
  overlapping,
  type ProtocolReader,
  type SegmentWords,
  type Side,
  type Span,
  textOf,
} from './segment-words.ts'

/** A value without its elements, which follow it. */
interface Token {
  /** The byte with which the value begins. */
  readonly type: string
  /** The length of a string or the size of an aggregate, and otherwise the value itself. */
  readonly line: string
  /** The beginning of a string. */
  content: string
}

/** A command or a reply. */
interface Message extends Span {
  end: number
  /** Only the first ones. */
  readonly tokens: Token[]
}

const stringTypes = '$=!'
/** By the type of an aggregate: how many values follow for each of its entries. */
const valuesPerEntry: { readonly [type: string]: number } = {
  '*': 1,
  '~': 1,
  '>': 1,
  '%': 2,
  '|': 2,
}
const validLine = /^(?:[-+:,(#_]|[$=!*~>%|](?:-1|\d{1,10})$)/
/** These are enough for the words of a diagram. A trace must not keep all of a large value. */
const maxKept = { tokens: 40, bytes: 200 }
/** A longer argument is mostly a script or its hash. */
const maxValueLength = 32

/** Puts the commands and replies of Redis into words. */
export class RedisWords implements ProtocolReader {
  readonly #readers = { client: new MessageReader(), server: new MessageReader() }
  #hasBegun = false

  read(side: Side, bytes: string): boolean {
    // A connection begins with a command, which is an array.
    this.#hasBegun ||= side === 'client' && bytes.startsWith('*')
    return this.#hasBegun && this.#readers[side].read(bytes)
  }

  /** The name and the first arguments of each command that begins in the span. */
  commandsIn(span: Span): string[][] {
    return overlapping(this.#readers.client.messages, span)
      .filter(({ start }) => start >= span.start)
      .map(({ tokens }) => tokens.slice(1).map(({ content }) => content))
  }

  wordsOf(side: Side, span: Span): SegmentWords[] {
    const messages = overlapping(this.#readers[side].messages, span)
    return messages.map(({ tokens }) =>
      (side === 'client' ? commandWords : replyWords)([...tokens]),
    )
  }
}

/** Finds the messages in what one side of a connection writes. */
class MessageReader {
  /** The last one may still be incomplete. */
  readonly messages: Message[] = []
  #position = 0
  #line = ''
  #lineStart = 0
  /** How many values the last message still lacks. */
  #valuesLeft = 0
  /** The string that is being read, with the number of its bytes that are still to come, including its CRLF. */
  #string: { readonly token: Token; bytesLeft: number } | undefined

  /** @returns false if the bytes are not RESP */
  read(bytes: string): boolean {
    for (let index = 0; index < bytes.length; ) {
      const isLine = this.#string === undefined
      const end = isLine ? this.#readLine(bytes, index) : this.#readString(bytes, index)
      this.#position += end - index
      index = end
      if (isLine && bytes[end - 1] !== '\n') break
      if (isLine && !this.#endLine()) return false
      this.messages.at(-1)!.end = this.#position
    }
    return true
  }

  #readLine(bytes: string, start: number): number {
    const end = bytes.indexOf('\n', start) + 1 || bytes.length
    if (this.#line === '') this.#lineStart = this.#position
    this.#line += copyOf(bytes, start, Math.min(end - start, maxKept.bytes - this.#line.length))
    return end
  }

  #endLine(): boolean {
    const line = this.#line.replace(/\r?\n?$/, '')
    this.#line = ''
    if (!validLine.test(line)) return false
    if (this.#valuesLeft === 0) this.messages.push({ start: this.#lineStart, end: 0, tokens: [] })
    else this.#valuesLeft -= 1
    const token = { type: line[0]!, line: line.slice(1), content: '' }
    const { tokens } = this.messages.at(-1)!
    if (tokens.length < maxKept.tokens) tokens.push(token)
    // The value that attributes describe follows them.
    this.#valuesLeft += valuesIn(token) + Number(token.type === '|')
    if (stringTypes.includes(token.type) && token.line !== '-1')
      this.#string = { token, bytesLeft: Number(token.line) + 2 }
    return true
  }

  #readString(bytes: string, start: number): number {
    const string = this.#string!
    const { token } = string
    const length = Math.min(string.bytesLeft, bytes.length - start)
    const room = Math.min(Number(token.line), maxKept.bytes) - token.content.length
    token.content += copyOf(bytes, start, Math.min(length, room))
    string.bytesLeft -= length
    if (string.bytesLeft === 0) this.#string = undefined
    return start + length
  }
}

function valuesIn({ type, line }: Token): number {
  return type in valuesPerEntry ? Math.max(Number(line), 0) * valuesPerEntry[type]! : 0
}

function commandWords([, name, ...args]: Token[]): SegmentWords {
  const label = textOf(name?.content ?? '', maxValueLength)?.toUpperCase() || 'command'
  return { label, detail: args.map(stringText).join(' ') }
}

function replyWords(tokens: Token[]): SegmentWords {
  const { type, line, content } = tokens[0]!
  if (type === '-' || type === '!')
    return { label: 'error', detail: textOf(type === '-' ? line : content) ?? '' }
  const hasElements = type in valuesPerEntry && line !== '-1'
  const isString = stringTypes.includes(type) && line !== '-1'
  const text = takeValueText(tokens)
  if (hasElements || isString) return { label: type === '>' ? 'push' : 'reply', detail: text }
  return { label: text || 'reply', detail: '' }
}

/** Removes the tokens of one value. */
function takeValueText(tokens: Token[]): string {
  const token = tokens.shift()
  if (token === undefined) return '…'
  const { type, line } = token
  if (type === '_' || (line === '-1' && !':,(+-'.includes(type))) return 'nil'
  if (type === '#') return String(line === 't')
  if (stringTypes.includes(type)) return stringText(token)
  if (!(type in valuesPerEntry)) return textOf(line, maxValueLength) ?? ''
  const count = Math.min(valuesIn(token), tokens.length + 1)
  const values = Array.from({ length: count }, () => takeValueText(tokens))
  return type === '|' ? takeValueText(tokens) : `[${values.join(', ')}]`
}

function stringText({ line, content }: Token): string {
  const text = textOf(content.replace(/[\t\n\r ]+/g, ' '), maxValueLength)
  if (text === undefined) return `(${pluralize(Number(line), 'byte')})`
  return text === '' || text.includes(' ') ? `"${text}"` : text
}
