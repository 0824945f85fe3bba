import { HistoryError } from '@quorate/properties/history'
import { isEventTime, plainName } from '../readers/field-names.ts'
import { timeInText } from '../readers/time-text.ts'
import { excerpt, type TransactionEvent } from './event-recorder.ts'

/** Reads the times of a history's events. The first event says what their field is called. */
export class EventTimes {
  /** Whether the times give the order of the events. Other times can only contradict the order of the lines. */
  readonly giveOrder: boolean
  private readonly name: string
  private readonly firstLine: number
  /** Subtracted from all times, so that a number holds nanoseconds since 1970 without rounding. */
  private readonly origin: bigint

  constructor(first: TransactionEvent, line: number) {
    const names = Object.keys(first).filter(
      (name) => isEventTime(name) && fieldOf(first, name) !== null,
    )
    const time = names.find((name) => plainName(name) === 'time')
    this.name = time ?? names[0] ?? 'time'
    this.giveOrder = time !== undefined && first.isTimeAdvisory !== true
    this.firstLine = line
    const origin = parsed(fieldOf(first, this.name))
    this.origin = typeof origin === 'bigint' ? origin : 0n
  }

  /**
   * Returns NaN for an event without a time.
   * @throws HistoryError if only some events have a time that would order them
   */
  of(event: TransactionEvent, line: number): number {
    const written = fieldOf(event, this.name)
    const time = parsed(written)
    if (this.giveOrder && time === undefined) {
      if (written === null) throw onlySomeTimes(line, this.firstLine)
      throw new HistoryError(
        `line ${line} has the "time" ${excerpt(written)}; expected a number or a date such as "2026-01-31T12:00:00.123Z"`,
      )
    }
    if (!this.giveOrder && event.isTimeAdvisory !== true && (event.time ?? null) !== null) {
      throw onlySomeTimes(this.firstLine, line)
    }
    if (typeof time === 'bigint') return Number(time - this.origin)
    return time === undefined ? Number.NaN : time - Number(this.origin)
  }
}

function fieldOf(event: TransactionEvent, name: string): unknown {
  return event[name as keyof TransactionEvent] ?? null
}

function parsed(time: unknown): number | bigint | undefined {
  if (typeof time === 'string') return timeInText(time)
  return typeof time === 'bigint' || Number.isFinite(time) ? (time as number | bigint) : undefined
}

function onlySomeTimes(lineWithout: number, lineWith: number): HistoryError {
  return new HistoryError(
    `line ${lineWithout} has no "time", but line ${lineWith} has one: all need one, or none`,
  )
}
