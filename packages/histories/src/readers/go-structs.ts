import { HistoryError } from '@quorate/properties/history'
import { fieldNames, plainName } from './field-names.ts'
import type { JsonValue } from './json-values.ts'

/**
 * Matches the start of a struct that Go printed with `%+v`: a name without quotes, a colon, and right after
 * it the value.
 */
const beginning = /^[\s\ufeff[]*&?\{\w+:\S/
/** A value that is not a struct. It goes up to the next name, or to the end of its struct. */
const plainValue = /[^{}\n]*?(?=\s\w+:|[}\n]|$)/y
const integer = /^(?:0|-?[1-9]\d*)$/
const address = /^0x[\da-f]{10,12}$/
/** The fields that hold what is written and read. Their values are compared, so they need one type. */
const dataNames = new Set<string>([
  ...fieldNames.value,
  ...fieldNames.expected,
  ...fieldNames.next,
  'output',
  'result',
])

const printAdvice = 'print it with %+v, or write JSON'

/** @throws HistoryError if the text has structs as Go prints them with `%v` or `%#v` */
export function refuseOtherGoFormats(text: string): void {
  const start = text.trimStart().slice(0, 1000)
  const line = text.slice(0, text.length - text.trimStart().length).split('\n').length
  if (/^\[?&?\{\d+ (?:&?\{|true |false )/.test(start)) {
    throw new HistoryError(
      `line ${line} has a Go struct printed with %v, which leaves out the field names; ${printAdvice}`,
    )
  }
  if (/^(?:\[\])?&?\w+\.\w+\{/.test(start)) {
    throw new HistoryError(`line ${line} has a Go struct printed with %#v; ${printAdvice}`)
  }
}

export function looksLikeGo(text: string): boolean {
  return beginning.test(text.trimStart().slice(0, 1000))
}

/**
 * Parses structs that Go printed with `%+v`, in sequence or in a slice: `{ClientId:0 Input:{Op:1 Key:a}
 * Call:1 Output:{Value:x} Return:5}`. The text shows no types, so a field is a number if it is one in all
 * structs, and otherwise a string. All fields that hold the object's values share one type.
 * @throws HistoryError with the line of a struct that is unterminated, or has different fields from earlier
 *   ones
 */
export function* goStructsIn(text: string): Generator<JsonValue> {
  const reader = new GoReader()
  const structs = text.split('\n').flatMap((content, index) => reader.structsIn(content, index + 1))
  for (const { line, value } of structs) yield { line, value: reader.typed(value, '') }
}

type Printed = string | { readonly [name: string]: Printed }

class GoReader {
  private text = ''
  private line = 0
  private offset = 0
  /** The names of the fields of the struct at each path. */
  private readonly names = new Map<string, string>()
  /** Whether all values are integers, by the result of `typeOf`. */
  private readonly areIntegers = new Map<string, boolean>()

  structsIn(text: string, line: number): { readonly line: number; readonly value: Printed }[] {
    this.text = text
    this.line = line
    this.offset = 0
    const structs: { readonly line: number; readonly value: Printed }[] = []
    for (;;) {
      this.skip(/[\s[\],&]*/y)
      if (this.offset === text.length) return structs
      if (text.charAt(this.offset) !== '{') throw this.error('has no struct such as {ClientId:0 …}')
      structs.push({ line, value: this.value('', '') })
    }
  }

  /** The value with its numbers, now that all structs are known. */
  typed(value: Printed, name: string): unknown {
    if (typeof value === 'object') {
      return Object.fromEntries(
        Object.entries(value).map(([field, own]) => [field, this.typed(own, field)]),
      )
    }
    const word = value.trim()
    if (word === '<nil>') return null
    if (word === 'true' || word === 'false') return word === 'true'
    const type = typeOf(name)
    // Spaces at the end of a value matter, since more text may be appended to it.
    if (!this.areIntegers.get(type)) return type === 'value' ? value : word
    return Number.isSafeInteger(Number(word)) ? Number(word) : BigInt(word)
  }

  private value(name: string, path: string): Printed {
    this.skip(/&(?=\{)/y)
    if (this.text.charAt(this.offset) === '{') return this.struct(path)
    const value = this.skip(plainValue)
    const word = value.trim()
    const type = typeOf(name)
    if (type === 'value' && address.test(word)) {
      throw this.error(
        `has a pointer, ${word}, in the field ${name}; record its value, or use JSON`,
      )
    }
    if (!['<nil>', 'true', 'false'].includes(word)) {
      this.areIntegers.set(type, integer.test(word) && (this.areIntegers.get(type) ?? true))
    }
    return value
  }

  private struct(path: string): Printed {
    const fields = new Map<string, Printed>()
    this.offset++
    for (;;) {
      this.skip(/\s*/y)
      if (this.text.charAt(this.offset) === '}') break
      const name = this.skip(/\w+(?=:)/y)
      if (name === '') throw this.error(this.withoutName())
      if (fields.has(name)) throw this.error(`has the field ${name} twice`)
      this.offset++
      // The `Value` of an Event is an input or an output, depending on its `Kind`.
      const isReturn = path === '' && fields.get('Kind') === 'true'
      fields.set(name, this.value(name, `${isReturn ? 'return' : path}.${name}`))
    }
    this.offset++
    const names = [...fields.keys()].join()
    const before = this.names.get(path) ?? names
    this.names.set(path, before)
    if (names !== before) {
      throw this.error(
        `has a struct with the fields ${names}, and others have ${before}: if a value has a colon, only JSON tells them apart`,
      )
    }
    return Object.fromEntries(fields)
  }

  private withoutName(): string {
    return this.offset === this.text.length
      ? 'has a Go struct that does not end with }'
      : `has a Go struct without field names; ${printAdvice}`
  }

  private skip(pattern: RegExp): string {
    pattern.lastIndex = this.offset
    const found = pattern.exec(this.text)?.[0] ?? ''
    this.offset += found.length
    return found
  }

  private error(what: string): HistoryError {
    return new HistoryError(`line ${this.line} ${what}`)
  }
}

/** A name for the type of a field, which all fields that hold the object's values share. */
function typeOf(name: string): string {
  const plain = plainName(name)
  return dataNames.has(plain) ? 'value' : plain
}
