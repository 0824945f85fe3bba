import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText, nameOf } from './datum.ts'
import { EdnReader } from './edn-syntax.ts'
import { eventFields, eventTime } from './event-fields.ts'
import { plainName } from './field-names.ts'
import {
  eventTypeOf,
  type Field,
  isClientName,
  type RecordedEvent,
  type RecordedFile,
  withoutColon,
} from './recorded-event.ts'

const example = '{:process 0, :type :invoke, :f :write, :value 3}'
const knownNames = ['process', 'type', 'f', 'key', 'value', 'result', 'time', 'index']

/**
 * Reads a history in the format of Jepsen's history.edn: one map per event, in sequence or in one vector,
 * with `:process`, `:type`, `:f`, `:value`, and optionally `:key`, `:result`, `:error`, `:time` and `:index`.
 * @throws HistoryError at the first invalid line
 */
export function readEdnHistory(text: string): RecordedFile {
  const reader = new EdnReader(text)
  const events: RecordedEvent[] = []
  reader.skipTag()
  const close = reader.enter('[') ? ']' : reader.enter('(') ? ')' : ''
  for (;;) {
    const next = reader.peek()
    if (next === close) break
    if (next === '') throw reader.error(`ends before the history does, with ${close}`)
    reader.skipTag()
    const line = reader.lineNumber
    if (reader.peek() !== '{') {
      throw new HistoryError(`line ${line} has no map; expected an event such as ${example}`)
    }
    events.push(eventFrom(reader.read(), line))
  }
  if (close !== '') {
    reader.enter(close)
    if (reader.peek() !== '') throw reader.error('continues after the end of the history')
  }
  return { events, operations: [], isTimed: false }
}

function eventFrom(map: Datum, line: number): RecordedEvent {
  const fields = new Map<string, Datum>()
  const others: Field[] = []
  if (typeof map === 'object' && map !== null && map.kind === 'map') {
    for (const [key, value] of map.entries) {
      const name = plainName(nameOf(key))
      if (fields.has(name)) throw new HistoryError(`line ${line} has :${nameOf(key)} twice`)
      fields.set(name, value)
      if (!knownNames.includes(name)) others.push([nameOf(key), value])
    }
  }
  const required = (name: string): Datum => {
    const value = fields.get(name)
    if (value !== undefined) return value
    throw new HistoryError(`line ${line} has no :${name}; expected an event such as ${example}`)
  }
  const { process, isClient } = processIn(required('process'), line)
  const written = nameIn(required('type'))
  const type = eventTypeOf(written)
  if (type === undefined) {
    throw new HistoryError(
      `line ${line} has the :type ${written}; expected :invoke, :ok, :fail or :info`,
    )
  }
  const answer = fields.get('result')
  if (type === 'invoke' && (answer ?? null) !== null) others.push(['result', answer as Datum])
  const index = fields.get('index')
  return {
    line,
    process,
    isClient,
    type,
    f: nameIn(required('f')),
    key: fields.get('key'),
    value: fields.get('value'),
    ...(answer === undefined ? {} : { answer }),
    ...eventFields(others, type),
    time: eventTime([['time', fields.get('time') ?? null], ...others]),
    index: typeof index === 'number' ? index : undefined,
  }
}

function processIn(
  process: Datum,
  line: number,
): { readonly process: string; readonly isClient: boolean } {
  if (process === null || typeof process === 'boolean' || process === '') {
    throw new HistoryError(
      `line ${line} has the :process ${datumText(process)}; expected a number or a name`,
    )
  }
  if (typeof process === 'string') return { process, isClient: isClientName(process) }
  return { process: datumText(process), isClient: typeof process !== 'object' }
}

/** A keyword, or a string or symbol used as one. */
function nameIn(datum: Datum): string {
  if (typeof datum === 'string') return withoutColon(datum)
  if (typeof datum !== 'object' || datum === null || !('text' in datum)) return datumText(datum)
  return datum.text
}
