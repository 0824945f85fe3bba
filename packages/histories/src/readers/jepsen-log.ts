import { shortened } from '@quorate/primitives/shortened-text'
import { HistoryError } from '@quorate/properties/history'
import type { Datum } from './datum.ts'
import { EdnReader } from './edn-syntax.ts'
import { eventFields } from './event-fields.ts'
import { isMetadata } from './field-names.ts'
import {
  type EventType,
  eventTypeOf,
  type Field,
  type RecordedEvent,
  type RecordedFile,
} from './recorded-event.ts'
import { timeInText } from './time-text.ts'

/**
 * A process, a type, a function, and what follows, wherever in the line they begin. Processes that
 * are not clients, such as `:nemesis`, have only `:info`.
 */
const eventLine =
  /(?:^|\s)(?:(\d+|:nemesis)\s+:(invoke|ok|fail|info)|(:[a-z][\w-]*)\s+:(info))\s+:(\S+)(?:\s+(\S.*)|\s*)$/i
/** Lines that look like an event of a client, but are not valid. Skipping one would lose an event. */
const nearlyEvents = [
  /(?:^|\bjepsen\.util\b.*)\s*\b\d+\s+:[a-zA-Z]\S*(?:\s|$)/,
  // The type is unknown, or a colon is missing. `0 :f :txn` is part of an EDN map instead.
  /(?:^|\s)\d+\s+(?::(?!f\s)[a-z]\S*|invoke|ok|fail|info)\s+:?(?:read|write|cas|get|put|append|delete|txn)(?:\s|$)/,
  // The process is not a number.
  /\S(?<!:type)\s+:(?:invoke|ok|fail)\s+:[a-z]/,
  // The line is cut off after the type.
  /\s\d+\s+:(?:invoke|ok|fail|info)\s*$/,
]
/** The timestamp in a logger's prefix. Without a time zone, it counts as UTC. */
const loggerTime = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:[+-]\d\d:?\d\d)?/
const example = 'INFO  jepsen.util - 0\t:invoke\t:write\t3'

/** Whether some line of a text is an event of a Jepsen log. */
export function hasJepsenEvent(text: string): boolean {
  return new RegExp(eventLine, 'im').test(text)
}

/**
 * Reads the log of a Jepsen test, with or without a logger's prefix on each line. An event has a process, a type
 * (`:invoke`, `:ok`, `:fail`, `:info`), a function and a value. An error may follow or replace the value.
 * Other lines are skipped.
 * @throws HistoryError at the first line that looks like an event but is invalid
 */
export function readJepsenLog(text: string): RecordedFile {
  const events: RecordedEvent[] = []
  let line = 0
  for (const content of text.split('\n')) {
    line++
    const event = jepsenEventIn(content, line)
    if (event !== undefined) events.push(event)
  }
  if (!events.some(({ isClient }) => isClient)) {
    throw new HistoryError(
      `the log has no client events; expected lines such as ${JSON.stringify(example)}`,
    )
  }
  return { events, operations: [], isTimed: false }
}

/**
 * The event on one line of a log, if there is one.
 * @throws HistoryError if the line looks like an event but is invalid
 */
export function jepsenEventIn(content: string, line: number): RecordedEvent | undefined {
  const found = eventLine.exec(content)
  const [, client, clientType, other, otherType, f, rest] = found ?? []
  const process = client ?? other
  const type = eventTypeOf(clientType ?? otherType ?? '')
  if (process === undefined || type === undefined || f === undefined) {
    if (!nearlyEvents.some((pattern) => pattern.test(content))) return undefined
    throw new HistoryError(
      `line ${line}: ${JSON.stringify(shortened(content, 100))} is not an event; expected a line such as ${JSON.stringify(example)}`,
    )
  }
  const isClient = !process.startsWith(':')
  if (type === 'ok' && rest === undefined) {
    throw new HistoryError(`line ${line}: the ${f} is :ok and has no value; nil is a value too`)
  }
  const { value, others } = isClient
    ? valueIn(rest, type, line)
    : { value: rest ?? null, others: [] }
  return {
    line,
    process,
    isClient,
    type,
    f,
    key: undefined,
    value,
    ...eventFields(others, type),
    time: timeInText(loggerTime.exec(content.slice(0, found?.index))?.[0] ?? ''),
    index: undefined,
  }
}

/**
 * The value, and the fields that follow it. If the operation failed, a keyword instead of the value is its
 * error (`:timed-out`).
 */
function valueIn(
  text: string | undefined,
  type: EventType,
  line: number,
): { readonly value: Datum | undefined; readonly others: readonly Field[] } {
  if (text === undefined) return { value: undefined, others: [] }
  const reader = new EdnReader(text, line)
  const value = reader.read()
  const isKeyword = typeof value === 'object' && value !== null && value.kind === 'keyword'
  const wentWrong = type === 'fail' || type === 'info'
  if (isKeyword && wentWrong) return { value: undefined, others: [['error', value]] }
  return { value, others: fieldsAfterValue(reader.rest.trim(), type, line) }
}

/** A value is followed either by fields, such as `:hint 2`, or by the error. */
function fieldsAfterValue(text: string, type: EventType, line: number): readonly Field[] {
  if (text === '') return []
  if (/^(?::\S+\s+\S+(?:\s+|$))+$/.test(text)) {
    const pairs = [...text.matchAll(/:(\S+)\s+(\S+)/g)]
    const fields = pairs.map(([, name, value]): Field => [name as string, value as string])
    if (type === 'invoke' || type === 'ok' || fields.every(([name]) => isMetadata(name)))
      return fields
  }
  if (type !== 'invoke') return [['error', text]]
  throw new HistoryError(
    `line ${line} has ${JSON.stringify(shortened(text, 100))} after its value; several values go into brackets, such as [key value]`,
  )
}
