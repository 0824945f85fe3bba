import { HistoryError } from '@quorate/properties/history'
import { type Datum, datumText } from './datum.ts'
import { checkLineOrder, repeatedIndexError } from './line-order.ts'
import {
  type Field,
  type RecordedEvent,
  type RecordedFile,
  type WholeOperation,
  withoutColon,
} from './recorded-event.ts'

/** An operation as it appears in the file. */
export interface RecordedOperation {
  readonly process: string
  /** The number of its process. */
  readonly client: number
  readonly f: string
  readonly key: Datum | undefined
  /** Its argument. */
  readonly value: Datum
  /** Whether the file gives one; otherwise `value` is nil. */
  readonly hasValue: boolean
  /** `info`: the outcome is unknown, and the operation stays pending. */
  readonly outcome: 'ok' | 'fail' | 'info'
  /** Its result. */
  readonly result: Datum
  /** Whether the file gives one, as the value or in a separate field; otherwise `result` is nil. */
  readonly resultIn: 'value' | 'answer' | undefined
  readonly hasError: boolean
  readonly callLine: number
  readonly returnLine: number | undefined
  /** Positions in the order of all events. Events with the same time share a position. */
  readonly call: number
  readonly return: number | undefined
  /** An operation of the Go library porcupine: `value` is its Input, `result` its Output. */
  readonly isPorcupine?: boolean
  /**
   * The fields of the invocation and the response that the reader did not interpret, without metadata such as
   * timestamps. A custom model receives them; a built-in model rejects those that it does not know.
   */
  readonly fields?: readonly Field[]
  readonly resultFields?: readonly Field[]
  /** In a store with versions: the version that a put expects, or that a get returned. */
  readonly version?: number
  /** Why the operation failed, if its error code says so. */
  readonly rejection?: 'noKey' | 'wrongVersion'
}

/** Something done by a process that is not a client, such as Jepsen's nemesis. */
export interface RecordedFault {
  readonly process: string
  readonly f: string
  readonly value: Datum
  readonly line: number
  /** Its position in the order of all events. */
  readonly place: number
}

/** A history read from a file, before a model interprets it. See `readHistory` and `objectHistory`. */
export interface RecordedHistory {
  /**
   * The operations, sorted by the time of their calls. Operations of one process with the same time are in program
   * order.
   */
  readonly operations: readonly RecordedOperation[]
  /** The events of processes that are not clients, such as Jepsen's nemesis. */
  readonly faults: readonly RecordedFault[]
  /** The names of the processes, by client number. */
  readonly clients: readonly string[]
}

type Time = number | bigint

/** An operation that may still complete. */
type Begun = { -readonly [Field in keyof RecordedOperation]: RecordedOperation[Field] }

/**
 * Pairs invocations with completions. A process has one operation at a time. An operation whose outcome is
 * unknown (`info`), or that never completes, stays pending, and its process may start another.
 * @throws HistoryError if a process invokes an operation before the previous one completes, or completes one
 *   that it did not invoke
 */
export function recordedHistory(file: RecordedFile): RecordedHistory {
  const events = inOrder(file)
  if (!file.isTimed) checkLineOrder(events, areIndexed(events))
  const times = new Positions(file, events)
  const pairing = new Pairing(file.isTimed)
  for (const [index, event] of events.entries()) pairing.event(event, times.ofEvent(event, index))
  for (const operation of file.operations) {
    const end = operation.return === undefined ? undefined : times.of(operation.return)
    pairing.whole(operation, times.of(operation.call), end)
  }
  const operations = pairing.operations.sort(
    (a, b) => a.call - b.call || Number(takesTime(a)) - Number(takesTime(b)),
  )
  return { operations, faults: pairing.faults, clients: [...pairing.clients.keys()] }
}

export function areIndexed(events: readonly RecordedEvent[]): boolean {
  return events.every(({ index }) => index !== undefined && index !== -1)
}

/**
 * Whether an operation has a nonzero duration. Of those that a process called at the same time, only the last
 * can.
 */
function takesTime({ call, return: returned }: RecordedOperation): boolean {
  return returned !== undefined && returned > call
}

/** Sorts events by time, and then by index if all have one. Remaining ties stay in line order. */
function inOrder({ events, isTimed }: RecordedFile): readonly RecordedEvent[] {
  const numbered = events.every(({ index }) => index !== undefined)
  if (isTimed) {
    return [...events].sort(
      (a, b) =>
        comparison(a.time as Time, b.time as Time) ||
        (numbered ? (a.index as number) - (b.index as number) : 0),
    )
  }
  // Jepsen gives events the index -1 until it numbers them.
  if (!numbered || events.every(({ index }) => index === -1)) return events
  const sorted = [...events].sort((a, b) => (a.index as number) - (b.index as number))
  for (const [position, { index, line }] of sorted.entries()) {
    const before = sorted[position - 1]
    if (before !== undefined && before.index === index)
      throw repeatedIndexError(index as number, line, before.line)
  }
  return sorted
}

function comparison(a: Time, b: Time): number {
  if (a < b) return -1
  return a > b ? 1 : 0
}

/** Maps a time to its position in the order of all events. */
class Positions {
  private readonly positions = new Map<Time, number>()
  private readonly isTimed: boolean

  constructor(file: RecordedFile, events: readonly RecordedEvent[]) {
    this.isTimed = file.isTimed
    if (!file.isTimed) return
    const times: Time[] = events.map(({ time }) => time as Time)
    for (const operation of file.operations) {
      times.push(operation.call)
      if (operation.return !== undefined) times.push(operation.return)
    }
    // A set recognises equal numbers, but not a number that equals a bigint.
    for (const time of new Set(times.sort(comparison))) {
      this.positions.set(time, this.positions.size + 1)
    }
  }

  ofEvent({ time }: RecordedEvent, index: number): number {
    return this.isTimed ? this.of(time as Time) : index + 1
  }

  of(time: Time): number {
    return this.positions.get(time) as number
  }
}

class Pairing {
  readonly operations: Begun[] = []
  readonly faults: RecordedFault[] = []
  readonly clients = new Map<string, number>()
  private readonly open = new Map<string, Begun>()
  /** A hint that is appended to errors about the order of events. */
  private readonly hint: string

  constructor(isTimed: boolean) {
    this.hint = isTimed ? '; events are in the order of their times' : ''
  }

  event(event: RecordedEvent, index: number): void {
    if (!event.isClient) {
      const { process, f, value = null, line, type } = event
      if (type !== 'info' && withoutColon(process).toLowerCase() !== 'nemesis') {
        throw new HistoryError(
          `line ${line}: process ${process} has an event of type ${type}; a client is a number or a string, and other processes, such as :nemesis, have only info events`,
        )
      }
      this.faults.push({ process, f, value, line, place: index })
    } else if (event.type === 'invoke') {
      this.begin(event, index)
    } else {
      this.end(event, event.type, index)
    }
  }

  whole(operation: WholeOperation, call: number, end: number | undefined): void {
    const { process, f, key, value, type, answer, hasError, line, isPorcupine } = operation
    const { fields, resultFields } = operation
    this.operations.push({
      process,
      client: this.client(process),
      f,
      key,
      value: value ?? null,
      hasValue: value !== undefined,
      outcome: type,
      ...resultOf(value, answer),
      hasError,
      callLine: line,
      returnLine: end === undefined ? undefined : line,
      call,
      return: type === 'info' ? undefined : end,
      ...(isPorcupine ? { isPorcupine } : {}),
      ...(fields.length > 0 ? { fields } : {}),
      ...(resultFields.length > 0 ? { resultFields } : {}),
    })
  }

  private begin({ process, f, key, value, line, fields }: RecordedEvent, index: number): void {
    const open = this.open.get(process)
    if (open !== undefined) {
      throw new HistoryError(
        `line ${line}: process ${process} invokes ${f} while its ${open.f} of line ${open.callLine} is pending; an operation that crashed must end with info${this.hint}`,
      )
    }
    const begun: Begun = {
      process,
      client: this.client(process),
      f,
      key,
      value: value ?? null,
      hasValue: value !== undefined,
      outcome: 'info',
      result: null,
      resultIn: undefined,
      hasError: false,
      callLine: line,
      returnLine: undefined,
      call: index,
      return: undefined,
    }
    if (fields.length > 0) begun.fields = fields
    this.open.set(process, begun)
    this.operations.push(begun)
  }

  private end(event: RecordedEvent, outcome: 'ok' | 'fail' | 'info', index: number): void {
    const { process, f, key, value, answer, line, hasError } = event
    const open = this.open.get(process)
    if (open === undefined) {
      throw new HistoryError(
        `line ${line}: process ${process} ends ${f} and has no pending operation; an invoke must come first${this.hint}`,
      )
    }
    if (open.f !== f) {
      throw new HistoryError(
        `line ${line}: process ${process} ends ${f}, but its pending operation from line ${open.callLine} is ${open.f}`,
      )
    }
    if (key !== undefined && (open.key === undefined || datumText(open.key) !== datumText(key))) {
      const other = open.key === undefined ? 'no key' : `the key ${datumText(open.key)}`
      throw new HistoryError(
        `line ${line}: process ${process} ends ${f} with the key ${datumText(key)}, but invoked it in line ${open.callLine} with ${other}`,
      )
    }
    this.open.delete(process)
    open.outcome = outcome
    Object.assign(open, resultOf(value, answer))
    open.hasError = hasError
    const fields = [...event.fields, ...displacedValue(open.value, value, answer)]
    if (fields.length > 0) open.resultFields = fields
    open.returnLine = line
    if (outcome !== 'info') open.return = index
  }

  private client(process: string): number {
    const known = this.clients.get(process)
    if (known !== undefined) return known
    this.clients.set(process, this.clients.size)
    return this.clients.size - 1
  }
}

/** The `value` of an event that has a `result` too, if it repeats neither that nor the call's value. */
function displacedValue(
  called: Datum,
  value: Datum | undefined,
  answer: Datum | undefined,
): readonly Field[] {
  if (answer === undefined || value === undefined || value === null) return []
  const isRepeated = [called, answer].some((other) => datumText(other) === datumText(value))
  return isRepeated ? [] : [['value', value]]
}

/** The result is in a separate field, or replaces the value. */
function resultOf(
  value: Datum | undefined,
  answer: Datum | undefined,
): Pick<RecordedOperation, 'result' | 'resultIn'> {
  if (answer !== undefined) return { result: answer, resultIn: 'answer' }
  return { result: value ?? null, resultIn: value === undefined ? undefined : 'value' }
}
