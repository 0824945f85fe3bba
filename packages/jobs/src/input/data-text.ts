import { firstLine } from '@quorate/primitives/error-text'
import { repeatedKey } from '@quorate/primitives/repeated-key'
import { UsageError } from '@quorate/primitives/usage-error'
import { isNode, LineCounter, parseDocument } from 'yaml'
import { withoutRows, withRows } from './number-rows.ts'

/** A text of this length takes the YAML parser noticeably long. */
const longText = 100_000
/** A text of this length takes the YAML parser seconds; a longer one may take minutes. */
const maxYamlLength = 5_000_000
/** Deeper JSON is left to the YAML parser, which rejects data that would overflow the stack. */
const maxJsonDepth = 1_000

/**
 * Parses a text in YAML, which includes JSON.
 * @throws UsageError with one line that says what is wrong, and in which line of the text
 */
export function dataIn(typed: string): unknown {
  // Neither JSON nor YAML has comments that begin like this, and editors write them.
  const text = typed.replace(/^[ \t]*\/\/.*$/gm, '')
  const json = jsonIn(text) ?? jsonIn(withoutComments(typed))
  if (json) return json.data
  if (text.length < longText) return yamlIn(text)
  const taken = withoutRows(text)
  if (taken.text.length > maxYamlLength)
    throw new UsageError(`it has more than ${maxYamlLength / 1e6} MB of YAML: write it as JSON`)
  return (taken.rows.size > 0 && withRows(quietly(taken.text), taken)) || yamlIn(text)
}

/**
 * Parses JSON. Undefined if the text is not JSON, or has a key twice: `JSON.parse` would hide that, and
 * YAML reports it.
 */
function jsonIn(text: string): { readonly data: unknown } | undefined {
  if (!/^\s*[{[]/.test(text)) return undefined
  try {
    const data: unknown = JSON.parse(text)
    return repeatedKey(text, data) || isDeeperThan(data, maxJsonDepth) ? undefined : { data }
  } catch {
    return undefined
  }
}

/** Strings are matched too, because they may contain what looks like a comment. */
function withoutComments(json: string): string {
  if (!/^\s*[{[/]/.test(json)) return json
  return json.replace(/"(?:\\.|[^"\\\n])*"|\/\/.*|\/\*[\s\S]*?\*\//g, (found) =>
    found.startsWith('"') ? found : ' ',
  )
}

function isDeeperThan(data: unknown, depth: number): boolean {
  if (typeof data !== 'object' || data === null) return false
  return depth === 0 || Object.values(data).some((value) => isDeeperThan(value, depth - 1))
}

function yamlIn(text: string): unknown {
  const document = parseDocument(withPlainSpaces(text))
  const [fault] = [...document.errors, ...document.warnings]
  if (fault) throw new UsageError(faultText(fault))
  try {
    return document.toJS()
  } catch (error) {
    throw new UsageError(faultText(error))
  }
}

/** Parser messages that only programmers understand, and their replacements for users. */
const plainFaults = [
  [/^Maximum call stack size exceeded/, 'it is nested too deeply'],
  [
    /^Source contains multiple documents;.*\(\)/,
    'it has more than one document: a second one begins',
  ],
] as const

/** An error of the YAML parser, as one line for users. */
export function faultText(fault: unknown): string {
  return plainFaults.reduce((text, [said, meant]) => text.replace(said, meant), firstLine(fault))
}

/**
 * People indent with tabs, and some editors write other characters that look like spaces. YAML accepts
 * neither.
 */
function withPlainSpaces(text: string): string {
  return text
    .replace(/^[\p{Zs}\t]+/gmu, (indent) => indent.replaceAll('\t', '  ').replace(/\p{Zs}/gu, ' '))
    .replace(/(?<=[:-])\p{Zs}+/gu, (spaces) => ' '.repeat(spaces.length))
}

/** Parses YAML; undefined if it has an error. */
function quietly(text: string): unknown {
  try {
    return yamlIn(text)
  } catch {
    return undefined
  }
}

/**
 * The line of a YAML text that a message is about: the line with the words that the message quotes, or
 * with the setting that it names. Undefined if there is neither.
 */
export function lineMeant(message: string, text: string): number | undefined {
  const lines = text.split(/\r\n|\r|\n/)
  if (lines.length === 1 || text.length > longText) return undefined
  // oxlint-disable error-text/no-matching -- the names in a message only choose the line that it cites
  const [, name = '', indexes = ''] = /^'?([\w$]+)((?:\[\d+\])+)/.exec(message) ?? []
  const inside = name === '' ? undefined : lineOfPath(text, [name, ...numbersIn(indexes)])
  if (inside !== undefined) return inside
  const quoted = [...message.matchAll(/'([^']+)'/g)].map(([, words]) => words as string)
  const named = (message.match(/[\w$-]+/g) ?? []).map((word) => `${word}:`)
  // oxlint-enable error-text/no-matching
  for (const words of [...quoted, ...named]) {
    const index = lines.findIndex((line) => plain(line).includes(plain(words)))
    if (index !== -1) return index + 1
  }
  return undefined
}

function numbersIn(indexes: string): number[] {
  return (indexes.match(/\d+/g) ?? []).map(Number)
}

function lineOfPath(text: string, path: readonly (string | number)[]): number | undefined {
  const lineCounter = new LineCounter()
  const node = parseDocument(text, { lineCounter }).getIn(path, true)
  return isNode(node) && node.range ? lineCounter.linePos(node.range[0]).line : undefined
}

/** A text without spaces, quotes and capitals, for comparing: people vary these. */
function plain(text: string): string {
  return text.replace(/[\s"']/g, '').toLowerCase()
}
