import { repeatedKey } from '@quorate/primitives/repeated-key'
import { HistoryError } from '@quorate/properties/history'
import { exactInteger } from './edn-syntax.ts'

export interface JsonValue {
  /** The line on which the value begins. */
  readonly line: number
  readonly value: unknown
}

/** The fields of an object, by their names. */
export type Fields = { readonly [name: string]: unknown }

export interface JsonObject {
  readonly line: number
  /** By their plain names. */
  readonly fields: Fields
  /** By their names as the file spells them. */
  readonly written: Fields
}

/** Separators between values: any white space, and commas inside an array. */
const between = /[\s,\ufeff]*/y
const textOrBracket = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]/gs
/**
 * Matches white space that JSON does not allow, such as a no-break space, and strings, in which it is
 * allowed.
 */
const otherSpace = /("[^"\\]*(?:\\.[^"\\]*)*")|[^\S\t\n\r ]|\ufeff/gs

/**
 * Parses a sequence of JSON values, or the elements of one array. A value may span lines. Integers that a
 * number cannot hold become bigints.
 * @throws HistoryError that names the line
 */
export function* jsonValuesIn(text: string): Generator<JsonValue> {
  let offset = skipped(text, 0)
  const isArray = text.charAt(offset) === '['
  if (isArray) offset = skipped(text, offset + 1)
  const lines = new Lines(text)
  for (; offset < text.length; offset = skipped(text, offset)) {
    if (isArray && text.charAt(offset) === ']') {
      const rest = skipped(text, offset + 1)
      if (rest === text.length) return
      throw new HistoryError(`line ${lines.at(rest)} continues after the end of the history`)
    }
    const line = lines.at(offset)
    const { value, end } = valueAt(text, offset, line)
    const repeated = repeatedKey(text.slice(offset, end), value)
    if (repeated !== undefined)
      throw new HistoryError(`line ${line} has the field ${repeated} twice`)
    yield { line, value }
    offset = end
  }
  if (isArray) {
    throw new HistoryError(`line ${lines.at(text.length)} ends before the history does, with ]`)
  }
}

function skipped(text: string, from: number): number {
  between.lastIndex = from
  between.test(text)
  return between.lastIndex
}

/** Counts lines while a text is read from its beginning to its end. */
class Lines {
  private readonly text: string
  private line = 1
  private next: number

  constructor(text: string) {
    this.text = text
    this.next = text.indexOf('\n')
  }

  /** The line number at an offset. Offsets must not decrease. */
  at(offset: number): number {
    for (
      ;
      this.next >= 0 && this.next < offset;
      this.next = this.text.indexOf('\n', this.next + 1)
    ) {
      this.line++
    }
    return this.line
  }
}

function valueAt(
  text: string,
  offset: number,
  line: number,
): { readonly value: unknown; readonly end: number } {
  const newline = text.indexOf('\n', offset)
  const endOfLine = newline < 0 ? text.length : newline
  // Fast path for the common case of one object per line.
  const whole = parsedOrError(text.slice(offset, endOfLine).replace(/[\s,]+$/, ''))
  if (!(whole instanceof Error)) return { value: whole.value, end: endOfLine }
  const end = endOfValue(text, offset) ?? endOfLine
  const own = parsedOrError(text.slice(offset, end))
  if (!(own instanceof Error)) return { value: own.value, end }
  if (own instanceof RangeError) throw new HistoryError(`line ${line} is nested too deeply`)
  const { what, lineWithin } = jsonMistakeOf(own)
  throw new HistoryError(`line ${line + lineWithin - 1} is not valid JSON: ${what}`)
}

/** An error of `JSON.parse` without its position, and the line of the parsed text that it names. */
export function jsonMistakeOf({ message }: Error): { what: string; lineWithin: number } {
  // oxlint-disable-next-line error-text/no-matching -- V8 gives the position only in its message
  const [before = '', line = 1, after = ''] = message.split(/ \(line (\d+) column \d+\)/)
  return { what: before + after, lineWithin: Number(line) }
}

/** The end of the object or array at an offset. For any other value, the next comma or bracket. */
function endOfValue(text: string, offset: number): number | undefined {
  textOrBracket.lastIndex = offset
  let depth = 0
  for (let found = textOrBracket.exec(text); found !== null; found = textOrBracket.exec(text)) {
    const [token] = found
    if (token === '{' || token === '[') depth++
    else if (token === '}' || token === ']') depth--
    if (depth < 0) return found.index
    if (depth === 0) return textOrBracket.lastIndex
  }
  return undefined
}

/** Like `JSON.parse`, but integers that a number cannot hold become bigints. */
export function parsedOrError(text: string): { readonly value: unknown } | Error {
  const parse = (json: string) => {
    const value: unknown = JSON.parse(json)
    return { value: /\d{16}/.test(json) ? withExactIntegers(json) : value }
  }
  try {
    return parse(text)
  } catch (error) {
    const plain = text.replace(otherSpace, (_, quoted: string | undefined) => quoted ?? ' ')
    if (error instanceof SyntaxError && plain !== text) return parsedOrError(plain)
    return error as Error
  }
}

const textOrLongInteger = /"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\d.eE+-])(-?\d{16,1000})(?![\d.eE])/gs
const integerKey = '\uffffinteger'

/**
 * Parses valid JSON without rounding its integers. They pass through `JSON.parse` as strings, because Node.js
 * 20 does not give a reviver the source text of a number.
 */
function withExactIntegers(json: string): unknown {
  const wrapped = json.replace(textOrLongInteger, (token, digits: string | undefined) =>
    digits === undefined ? token : `{"${integerKey}":"${digits}"}`,
  )
  return unwrapped(JSON.parse(wrapped))
}

function unwrapped(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  const fields = value as Record<string, unknown>
  const digits = fields[integerKey]
  if (typeof digits === 'string' && /^-?\d+$/.test(digits)) return exactInteger(BigInt(digits))
  for (const key of Object.keys(fields)) fields[key] = unwrapped(fields[key])
  return value
}
