import { HistoryError } from '@quorate/properties/history'
import { readEdnHistory } from './edn-history.ts'
import { looksLikeGo, refuseOtherGoFormats } from './go-structs.ts'
import { hasJepsenEvent, readJepsenLog } from './jepsen-log.ts'
import { looksLikeJson, readJsonLines } from './json-lines.ts'
import type { RecordedFile } from './recorded-event.ts'
import { areIndexed, type RecordedHistory, recordedHistory } from './recorded-history.ts'
import { mayBeSorted } from './sorted-lines.ts'

/** The supported formats: the log of a Jepsen test, its history.edn, and JSON lines. */
export const historyFormats = ['jepsen', 'edn', 'jsonl'] as const
/** A history file format: `jepsen` (the log of a Jepsen test), `edn` (its history.edn) or `jsonl`. */
export type HistoryFormat = (typeof historyFormats)[number]

const readers: Readonly<Record<HistoryFormat, (text: string) => RecordedFile>> = {
  jepsen: readJepsenLog,
  edn: readEdnHistory,
  jsonl: readJsonLines,
}

/** A line that begins with `//`, `;` or `#`, but not with a tag or another form of EDN. */
const comment = /[ \t]*(?:\/\/|;|#(?![_{(]|[\w./-]+ ?[{[(]|\d+\s)).*/
const commentLines = new RegExp(`^${comment.source}`, 'gm')
const commentOrBlank = new RegExp(`(?:${comment.source}|[ \\t]*)\\n`, 'y')

/**
 * Parses a recorded history in one of the supported formats.
 * @throws HistoryError with the line, what is wrong there, and what was expected
 */
export function readHistory(text: string, format: HistoryFormat): RecordedHistory {
  try {
    const history = recordedHistory(readFile(text, format))
    // An empty history is trivially linearizable, which would hide a failure to record.
    if (history.operations.length === 0) {
      throw new HistoryError('the history has no client operations')
    }
    return history
  } catch (error) {
    // Thrown by the engine: the text is too deeply nested, or simply too long, for a regular
    // expression.
    if (error instanceof RangeError) throw new HistoryError(`line 1 and on: ${error.message}`)
    throw error
  }
}

/** The history in the order of its timestamps, if its lines may have been sorted by them: see `sorted-lines.ts`. */
export function readSortedHistory(
  text: string,
  format: HistoryFormat,
): RecordedHistory | undefined {
  const file = readFile(text, format)
  if (file.isTimed || areIndexed(file.events) || !mayBeSorted(file.events)) return undefined
  return recordedHistory({ ...file, isTimed: true })
}

function readFile(text: string, format: HistoryFormat): RecordedFile {
  const plain = plainText(text)
  refuseOtherGoFormats(plain)
  // EDN has its own comments, and its strings may span lines.
  return readers[format](format === 'edn' ? plain : plain.replaceAll(commentLines, ''))
}

/** Normalizes line endings, and removes a byte order mark, Markdown code fences and leading comments. */
function plainText(text: string): string {
  const marked = text.startsWith('\ufeff') ? text.slice(1) : text
  const content = /^\s*```/.test(marked) ? marked.replaceAll(/^\s*```.*$/gm, '') : marked
  return withoutHeader(content.includes('\r') ? content.replaceAll(/\r\n?/g, '\n') : content)
}

/** Empties the comment lines at the top, so that the other lines keep their numbers. */
function withoutHeader(text: string): string {
  let lines = 0
  let end = 0
  for (commentOrBlank.lastIndex = 0; commentOrBlank.test(text); lines++)
    end = commentOrBlank.lastIndex
  return '\n'.repeat(lines) + text.slice(end)
}

/**
 * Detects the format of a text.
 * @throws HistoryError if it is not a supported one
 */
export function guessedFormat(written: string): HistoryFormat {
  const text = plainText(written)
  if (looksLikeJson(text) || looksLikeGo(text)) return 'jsonl'
  refuseOtherGoFormats(text)
  if (/^[\s[]*\{'/.test(text)) {
    throw new HistoryError('line 1 is a Python dict; expected JSON, which json.dumps writes')
  }
  // A log may begin with a bracket, but not with a brace.
  if (!/^[\s,\ufeff]*\{/.test(text) && hasJepsenEvent(text)) return 'jepsen'
  if (/^[\s,\ufeff]*(?:[[({]|[;#])/.test(text)) return 'edn'
  const start = text.search(/\S/)
  if (start < 0) throw new HistoryError('the file is empty: a history has at least one event')
  const line = text.slice(0, start).split('\n').length
  const [beginning] = text.slice(start, start + 40).split('\n')
  throw new HistoryError(
    `this is not a history: line ${line} begins with ${JSON.stringify(beginning)}; expected a Jepsen log, EDN ({:process 0, :type :invoke, :f :read, :value nil}) or JSON lines ({"process":0,"type":"invoke","f":"read"})`,
  )
}
