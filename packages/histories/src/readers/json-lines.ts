import { HistoryError } from '@quorate/properties/history'
import type { Datum } from './datum.ts'
import { eventFields, eventTime, isErrorField } from './event-fields.ts'
import { isMetadata, mayBeReturnTime, plainName } from './field-names.ts'
import { goStructsIn, looksLikeGo } from './go-structs.ts'
import { type Fields, type JsonObject, jsonValuesIn } from './json-values.ts'
import {
  fieldsOfOperation,
  isPorcupineEvent,
  isPorcupineOperation,
  operationsOfEvents,
} from './porcupine-rows.ts'
import {
  type EventType,
  eventTypeOf,
  type Field,
  isClientName,
  type RecordedEvent,
  type RecordedFile,
  type WholeOperation,
  withoutColon,
} from './recorded-event.ts'
import { timeInText } from './time-text.ts'

// Examples for error messages.
const event = '{"process":0,"type":"invoke","f":"write","value":3}'
const whole = '{"process":0,"f":"write","value":3,"call":1,"return":2}'
const maxDepth = 200

// The fields that are interpreted here. Those that name the process count as metadata.
const eventNames = ['process', 'type', 'f', 'key', 'value', 'time', 'index']
const answerNames = [...eventNames, 'result']
const operationNames = [
  'process',
  'type',
  'ok',
  'f',
  'key',
  'value',
  'result',
  'call',
  'start',
  'return',
  'end',
]
const porcupineNames = ['input', 'output', 'call', 'return']
/** These fields count as metadata, but they decide who ran an operation and in which order. */
const orderNames = ['process', 'client', 'clientid', 'time', 'index']

/**
 * Reads a history from JSON: a sequence of objects, or one array of them. Field names and types are
 * case-insensitive. An object is one of these:
 * - an event in Jepsen's style: `process` (a number or a name), `type` (`invoke`, `ok`, `fail`, `info`), `f`,
 *   `value` (a completion may also have `result`), and optionally `key`, `error`, `time`;
 * - a whole operation: `process`, `f`, `value`, `key`, the times `call` and `return` (absent if there was no
 *   response), `type` (default: `ok`), and `result` (a read may use `value` instead);
 * - an Operation or Event of the Go library porcupine, which may also be printed with `%+v`.
 *
 * Events are ordered by time if all have one, and otherwise by line.
 * @throws HistoryError at the first invalid line
 */
export function readJsonLines(text: string): RecordedFile {
  const events: RecordedEvent[] = []
  const operations: WholeOperation[] = []
  const porcupineEvents: JsonObject[] = []
  let timed: JsonObject | undefined
  let untimed: JsonObject | undefined
  for (const object of objectsIn(text)) {
    const { fields } = object
    if (isPorcupineOperation(fields)) operations.push(porcupineOperation(object))
    else if (isPorcupineEvent(fields)) porcupineEvents.push(object)
    else if ('call' in fields || 'start' in fields) operations.push(plainOperation(object))
    else {
      events.push(eventFrom(object))
      if ((fields.time ?? null) === null) untimed ??= object
      else timed ??= object
    }
  }
  const [porcupineEvent] = porcupineEvents
  if (porcupineEvent !== undefined && events.length + operations.length > 0) {
    throw new HistoryError(
      `line ${porcupineEvent.line} is a porcupine Event, which has no time, and line ${(events[0] ?? operations[0])?.line} is not: use one form in a file`,
    )
  }
  for (const operation of operationsOfEvents(porcupineEvents))
    operations.push(porcupineOperation(operation))
  if (untimed && (timed || operations.length > 0)) {
    throw new HistoryError(
      `line ${untimed.line} has no "time", but ${timed ? `line ${timed.line} has one` : 'others have times'}: all need one, or none`,
    )
  }
  return { events, operations, isTimed: untimed === undefined }
}

function* objectsIn(text: string): Generator<JsonObject> {
  const values = looksLikeGo(text) ? goStructsIn(text) : jsonValuesIn(text)
  for (const { line, value } of values) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw new HistoryError(`line ${line} is not an object; expected ${event} or ${whole}`)
    }
    yield { line, fields: withPlainNames(value as Fields, line), written: value as Fields }
  }
}

/** @throws HistoryError if two names differ only in their spelling */
function withPlainNames(written: Fields, line: number): Fields {
  const names = Object.keys(written)
  if (names.every((name) => plainName(name) === name)) return written
  const fields = new Map<string, unknown>()
  for (const name of names) {
    const plain = plainName(name)
    // Names such as `_id` and `id` often occur together, and neither is read.
    if (fields.has(plain) && (!isMetadata(name) || orderNames.includes(plain))) {
      throw new HistoryError(`line ${line} has the field ${JSON.stringify(name)} twice`)
    }
    fields.set(plain, written[name])
  }
  return Object.fromEntries(fields)
}

/** The fields with unknown names. `op` is an alias of `f`. */
function otherFields({ line, fields, written }: JsonObject, known: readonly string[]): Field[] {
  const isFunction = (name: string) => name === 'op' && (fields.f ?? fields.op) === fields.op
  return Object.keys(written)
    .filter((name) => !known.includes(plainName(name)) && !isFunction(plainName(name)))
    .map((name) => [name, datumFrom(written[name], line, JSON.stringify(name))])
}

function eventFrom(object: JsonObject): RecordedEvent {
  const { line, fields } = object
  const type = typeof fields.type === 'string' ? eventTypeOf(fields.type) : undefined
  if (type === undefined) {
    throw new HistoryError(
      fields.type === undefined
        ? `line ${line} has neither "type" nor "call"; expected ${event} or ${whole}`
        : `line ${line} has the "type" ${JSON.stringify(fields.type)}; expected "invoke", "ok", "fail" or "info"`,
    )
  }
  const { process, isClient } = processIn(fields, line)
  const { index, result } = fields
  const isResultRead = type !== 'invoke' || result === null
  const others = otherFields(object, isResultRead ? answerNames : eventNames)
  return {
    line,
    process,
    isClient,
    type,
    f: functionIn(fields, line),
    key: keyIn(fields, line),
    value: valueIn(fields, line),
    ...(type === 'invoke' ? {} : answerIn(fields, line)),
    ...eventFields(others, type),
    time: timeIn(fields, ['time'], line) ?? eventTime(others),
    index: typeof index === 'number' ? index : undefined,
  }
}

function valueIn({ value }: Fields, line: number): Datum | undefined {
  return value === undefined ? undefined : datumFrom(value, line, '"value"')
}

/** The result may be in a separate field, next to the argument. */
function answerIn({ result }: Fields, line: number): { readonly answer?: Datum } {
  return result === undefined ? {} : { answer: datumFrom(result, line, '"result"') }
}

function plainOperation(object: JsonObject): WholeOperation {
  return wholeOperation(object.fields, otherFields(object, operationNames), object.line)
}

function porcupineOperation(object: JsonObject): WholeOperation {
  const others = otherFields(object, porcupineNames)
  const operation = wholeOperation(fieldsOfOperation(object.fields), others, object.line)
  return { ...operation, isPorcupine: true }
}

function wholeOperation(fields: Fields, others: readonly Field[], line: number): WholeOperation {
  const { process } = processIn(fields, line)
  const call = timeIn(fields, ['call', 'start'], line)
  const end = timeIn(fields, ['return', 'end'], line)
  if (call === undefined) throw new HistoryError(`line ${line} has no time as its "call"`)
  if (end !== undefined && end < call) {
    throw new HistoryError(`line ${line} returns at ${end}, before its call at ${call}`)
  }
  const type = outcomeOf(fields, end !== undefined, line)
  if ([fields.return, fields.end, fields.type].every((field) => field === undefined)) {
    refuseOtherReturnTime(others, line)
  }
  // Without a type, the error code has to say what happened.
  const { hasError, fields: unread } = eventFields(others, fields.type === undefined ? 'ok' : type)
  return {
    line,
    process,
    f: functionIn(fields, line),
    key: keyIn(fields, line),
    value: valueIn(fields, line),
    call,
    return: end,
    type,
    ...answerIn(fields, line),
    hasError,
    fields: unread.filter((field) => !isErrorField(field)),
    resultFields: unread.filter(isErrorField),
  }
}

/** An operation without a `return` stays pending, which is wrong if another field says when it ended. */
function refuseOtherReturnTime(others: readonly Field[], line: number): void {
  const [name] = others.find(([one, value]) => value !== null && mayBeReturnTime(one)) ?? []
  if (name === undefined) return
  throw new HistoryError(
    `line ${line} has the field ${JSON.stringify(name)} but no "return"; give the time of the answer as "return", or "type":"info" if there was none`,
  )
}

/** The outcome of a whole operation: its type, or a boolean `ok`. */
function outcomeOf(
  { type: written, ok }: Fields,
  isAnswered: boolean,
  line: number,
): Exclude<EventType, 'invoke'> {
  if (ok !== undefined && ok !== null && typeof ok !== 'boolean') {
    throw new HistoryError(`line ${line} has an "ok" that is neither true nor false`)
  }
  if (written === undefined) {
    if (!isAnswered) return 'info'
    return ok === false ? 'fail' : 'ok'
  }
  const type = typeof written === 'string' ? eventTypeOf(written) : undefined
  if (type === undefined || type === 'invoke') {
    throw new HistoryError(
      `line ${line} has the "type" ${JSON.stringify(written)}; expected "ok", "fail" or "info"`,
    )
  }
  if (typeof ok === 'boolean' && ok !== (type === 'ok')) {
    throw new HistoryError(`line ${line} has the "type" "${type}", but its "ok" is ${ok}`)
  }
  if (type === 'ok' && !isAnswered) {
    throw new HistoryError(`line ${line} is "ok" and has no "return"`)
  }
  return type
}

function processIn(
  fields: Fields,
  line: number,
): { readonly process: string; readonly isClient: boolean } {
  const process = fields.process ?? fields.client ?? fields.clientid
  if (typeof process === 'number' || typeof process === 'bigint') {
    return { process: String(process), isClient: true }
  }
  if (typeof process === 'string' && process.trim() !== '') {
    return { process: process.trim(), isClient: isClientName(process.trim()) }
  }
  throw new HistoryError(`line ${line} has no "process" (or "client"), a number or a name`)
}

function functionIn({ f: short, op }: Fields, line: number): string {
  const f = short ?? op
  if (typeof f === 'string' && f.trim() !== '') return withoutColon(f.trim())
  throw new HistoryError(`line ${line} has no "f", such as "read" or "write"`)
}

function keyIn({ key }: Fields, line: number): Datum | undefined {
  return key === undefined ? undefined : datumFrom(key, line, '"key"')
}

function timeIn(
  fields: Fields,
  names: readonly string[],
  line: number,
): number | bigint | undefined {
  const [name, other] = names.filter((known) => (fields[known] ?? null) !== null)
  if (name === undefined) return undefined
  if (other !== undefined && fields[other] !== fields[name]) {
    throw new HistoryError(`line ${line} has both "${name}" and "${other}", which differ: keep one`)
  }
  const time = fields[name]
  if (typeof time === 'bigint' || (typeof time === 'number' && Number.isFinite(time))) return time
  const inText = typeof time === 'string' ? timeInText(time) : undefined
  if (inText !== undefined) return inText
  throw new HistoryError(
    `line ${line} has the "${name}" ${typeof time === 'number' ? time : JSON.stringify(time)}; expected a number`,
  )
}

function datumFrom(value: unknown, line: number, what: string, depth = 0): Datum {
  if (depth > maxDepth) throw new HistoryError(`line ${line} nests its ${what} too deeply`)
  const next = (item: unknown) => datumFrom(item, line, what, depth + 1)
  switch (typeof value) {
    case 'string':
    case 'number':
    case 'bigint':
    case 'boolean':
      return value
    default:
      if (value === null || value === undefined) return null
      if (Array.isArray(value)) return { kind: 'vector', items: value.map(next) }
      return { kind: 'map', entries: Object.entries(value).map(([key, item]) => [key, next(item)]) }
  }
}

/** Whether a text starts like JSON rather than EDN: with an object that has a quoted name and a colon. */
export function looksLikeJson(text: string): boolean {
  // A thousand characters are enough for the first name, and not too many for a regular expression.
  return /^[\s\ufeff]*\[?\s*\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\})/.test(text.trimStart().slice(0, 1000))
}
