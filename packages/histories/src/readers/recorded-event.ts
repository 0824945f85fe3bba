import type { Datum } from './datum.ts'

/** A field's name as the file spells it, and its value. */
export type Field = readonly [name: string, value: Datum]

/** The types of Jepsen's events, which begin and end operations. */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info'

/** Parses an event type, ignoring case and a leading colon. Undefined if the text is not one. */
export function eventTypeOf(text: string): EventType | undefined {
  const type = withoutColon(text.trim()).toLowerCase()
  return type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info' ? type : undefined
}

/** `:ok` and `ok` alike. */
export function withoutColon(text: string): string {
  return text.replace(/^:/, '')
}

/** Whether a process is a client, rather than `:nemesis` (with or without the colon). */
export function isClientName(process: string): boolean {
  return !/^:|^nemesis$/i.test(process)
}

/**
 * An event of a recorded history: an invocation, a completion, or an action of a process that is not a
 * client.
 */
export interface RecordedEvent {
  /** The line number in the file. */
  readonly line: number
  /** A client's name or number. Other processes, such as `:nemesis`, keep their colon. */
  readonly process: string
  readonly isClient: boolean
  readonly type: EventType
  /** The function, without a colon: `read`. */
  readonly f: string
  /** Undefined if the event names none. */
  readonly key: Datum | undefined
  /** Undefined if the event has none. */
  readonly value: Datum | undefined
  /** The result, if it is separate from the value. */
  readonly answer?: Datum
  /** Whether it has an error. */
  readonly hasError: boolean
  /** The fields that the reader did not interpret and that are not metadata. */
  readonly fields: readonly Field[]
  /** When it happened, by the file's clock. */
  readonly time: number | bigint | undefined
  /** Its index among all events, if the file numbers them. */
  readonly index: number | undefined
}

/** An operation that the file gives as a whole, with its call time, return time and outcome. */
export interface WholeOperation {
  readonly line: number
  readonly process: string
  readonly f: string
  readonly key: Datum | undefined
  /** Undefined if the file has none. */
  readonly value: Datum | undefined
  readonly call: number | bigint
  /** Undefined if there was no response. */
  readonly return: number | bigint | undefined
  readonly type: 'ok' | 'fail' | 'info'
  /** The result, if it is separate from the value. */
  readonly answer?: Datum
  readonly hasError: boolean
  /** The fields that the reader did not interpret and that are not metadata. */
  readonly fields: readonly Field[]
  readonly resultFields: readonly Field[]
  /** An operation of the Go library porcupine: `value` is its Input, `answer` its Output. */
  readonly isPorcupine?: boolean
}

/** The contents of a file. */
export interface RecordedFile {
  readonly events: readonly RecordedEvent[]
  readonly operations: readonly WholeOperation[]
  /** Whether all events have a time, which then gives their order. */
  readonly isTimed: boolean
}
