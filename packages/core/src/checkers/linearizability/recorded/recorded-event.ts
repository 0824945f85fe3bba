import type { Datum } from './datum.ts'

/** A field's name as the file spells it, and its value. */
export type Field = readonly [name: string, value: Datum]

/** How Jepsen's events begin and end operations. */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info'

/** The type that a text names, in any letter case and with a colon or without; undefined if it names none. */
export function eventTypeOf(text: string): EventType | undefined {
  const type = withoutColon(text.trim()).toLowerCase()
  return type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info' ? type : undefined
}

/** `:ok` and `ok` alike. */
export function withoutColon(text: string): string {
  return text.replace(/^:/, '')
}

/** Whether the name of a process is that of a client: not `:nemesis`, with the colon or without. */
export function isClientName(process: string): boolean {
  return !/^:|^nemesis$/i.test(process)
}

/**
 * An event of a recorded history: an operation begins or ends, or a process that is not a client
 * acts.
 */
export interface RecordedEvent {
  /** Where it is in the file. */
  readonly line: number
  /** A client's name or number; of others, such as `:nemesis`, with the colon. */
  readonly process: string
  readonly isClient: boolean
  readonly type: EventType
  /** The function, without a colon: `read`. */
  readonly f: string
  /** Undefined: the event names none. */
  readonly key: Datum | undefined
  /** Undefined: the event has none. */
  readonly value: Datum | undefined
  /** What was answered, if it stands beside the value. */
  readonly answer?: Datum
  /** Whether it says what went wrong. */
  readonly hasError: boolean
  /** The fields that the reader did not interpret and that are not metadata. */
  readonly fields: readonly Field[]
  /** When it happened, by the file's clock. */
  readonly time: number | bigint | undefined
  /** Its place among all events, if the file numbers them. */
  readonly index: number | undefined
}

/**
 * An operation that stands in the file as a whole: when it began and ended, and what came of it.
 */
export interface WholeOperation {
  readonly line: number
  readonly process: string
  readonly f: string
  readonly key: Datum | undefined
  /** Undefined: the file has none. */
  readonly value: Datum | undefined
  readonly call: number | bigint
  /** Undefined: it was not answered. */
  readonly return: number | bigint | undefined
  readonly type: 'ok' | 'fail' | 'info'
  /** What was answered, if it stands beside the value. */
  readonly answer?: Datum
  readonly hasError: boolean
  /** The fields that the reader did not interpret and that are not metadata. */
  readonly fields: readonly Field[]
  readonly resultFields: readonly Field[]
  /** An operation of the Go library porcupine: `value` is its Input, `answer` its Output. */
  readonly isPorcupine?: boolean
}

/** What a file has. */
export interface RecordedFile {
  readonly events: readonly RecordedEvent[]
  readonly operations: readonly WholeOperation[]
  /** Whether all events have a time, which then gives their order. */
  readonly isTimed: boolean
}
