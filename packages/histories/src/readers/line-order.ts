import { HistoryError } from '@quorate/properties/history'
import type { RecordedEvent } from './recorded-event.ts'

type LineEvent = Pick<RecordedEvent, 'line' | 'process' | 'isClient' | 'type' | 'f' | 'time'>
type Timed = LineEvent & { readonly time: number | bigint }

/** An operation that has returned. */
interface Returned {
  readonly end: Timed
  /** The time halfway between its invocation and its completion. */
  readonly middle: number
}

/**
 * Rejects events whose timestamps contradict their order, as in concatenated logs. A recorder takes a timestamp shortly
 * before it writes the line, and may stall in between, so an invocation can be older than the lines before it. A stall
 * does not explain these two cases, which are rejected:
 *
 * - An operation that is recorded wholly after another has ended first.
 * - The lines hide more overlaps than they show, as when a recorder writes both lines of an operation at its end. An
 *   overlap counts as hidden if it covers more than half of the earlier operation.
 * @param events in the order of their indexes if `areIndexed`, and otherwise of their lines
 * @throws HistoryError that names two operations
 */
export function checkLineOrder(events: Iterable<LineEvent>, areIndexed: boolean): void {
  let latest: Returned | undefined
  const pending = new Map<string, { readonly call: Timed; readonly before: Returned | undefined }>()
  let shownOverlaps = 0
  let hiddenOverlaps = 0
  let firstHidden: HistoryError | undefined
  for (const event of events) {
    if (!event.isClient || !isTimed(event)) continue
    if (event.type === 'invoke') {
      if (pending.size > 0) shownOverlaps += 1
      if (latest && Number(event.time) < latest.middle) {
        hiddenOverlaps += 1
        firstHidden ??= contradiction(event, latest.end, areIndexed)
      }
      pending.set(event.process, { call: event, before: latest })
      continue
    }
    const operation = pending.get(event.process)
    pending.delete(event.process)
    if (operation === undefined || event.type === 'info') continue
    const { call, before } = operation
    if (before && event.time < before.end.time) throw contradiction(event, before.end, areIndexed)
    if (!latest || event.time > latest.end.time)
      latest = { end: event, middle: (Number(call.time) + Number(event.time)) / 2 }
  }
  if (firstHidden && hiddenOverlaps > shownOverlaps) throw firstHidden
}

function isTimed(event: LineEvent): event is Timed {
  return event.time !== undefined
}

/** The message advises JSON, because sorting the lines can swap a process's events that have equal timestamps. */
function contradiction(event: Timed, end: Timed, areIndexed: boolean): HistoryError {
  const earlier = `the ${end.f} of line ${end.line}`
  const relation =
    event.type === 'invoke' ? `began before ${earlier} ended` : `ended before ${earlier} did`
  const order = areIndexed ? 'indexes' : 'lines'
  return new HistoryError(
    `line ${event.line}: by its timestamp the ${event.f} ${relation}, but its ${order} come later; write the events as JSON with a "time" field, or remove the timestamps if the clocks disagree`,
  )
}

export function repeatedIndexError(index: number, line: number, otherLine: number): HistoryError {
  return new HistoryError(
    `line ${line} has the index ${index}, as has line ${otherLine}: each event needs one of its own, or none`,
  )
}
