import { HistoryError } from '../../history.ts'
import type { RecordedEvent } from './recorded-event.ts'

type LineEvent = Pick<RecordedEvent, 'line' | 'process' | 'isClient' | 'type' | 'f' | 'time'>
type Timed = LineEvent & { readonly time: number | bigint }

/** Of the operations that have returned, the invocation and the completion with the latest times. */
interface Latest {
  readonly call?: Timed
  readonly end?: Timed
}

/**
 * Rejects events whose timestamps contradict their order, as in concatenated logs. A recorder takes a timestamp shortly
 * before it writes the line, so small inversions are normal. But if one operation is recorded wholly after another, it
 * cannot have ended first.
 *
 * If it began first, the recorder probably writes both lines of an operation at its end, and the lines hide an overlap.
 * A recorder that stalls looks the same, so indexes are trusted in that case.
 * @param events in the order of their indexes if `areIndexed`, and otherwise of their lines
 * @throws HistoryError that names both operations
 */
export function checkLineOrder(events: Iterable<LineEvent>, areIndexed: boolean): void {
  let latest: Latest = {}
  const open = new Map<string, { readonly call: Timed; readonly before: Latest }>()
  for (const event of events) {
    if (!event.isClient || event.time === undefined) continue
    if (event.type === 'invoke') {
      open.set(event.process, { call: event as Timed, before: latest })
      continue
    }
    const operation = open.get(event.process)
    open.delete(event.process)
    if (operation === undefined || event.type === 'info') continue
    const { call, before } = operation
    const end = event as Timed
    refuseIfEarlier(end, before.end, 'ended', areIndexed)
    if (!areIndexed) refuseIfEarlier(call, before.call, 'began', areIndexed)
    latest = { call: laterOf(call, latest.call), end: laterOf(end, latest.end) }
  }
}

function laterOf(event: Timed, other: Timed | undefined): Timed {
  return other === undefined || event.time > other.time ? event : other
}

function refuseIfEarlier(
  event: Timed,
  before: Timed | undefined,
  verb: 'began' | 'ended',
  areIndexed: boolean,
): void {
  if (before === undefined || event.time >= before.time) return
  const [order, remedy] = areIndexed
    ? ['indexes', 'number the events by time']
    : ['lines', 'sort the events by time']
  throw new HistoryError(
    `line ${event.line}: by its timestamp the ${event.f} ${verb} before the ${before.f} of line ${before.line} did, but its ${order} come later; ${remedy}, or remove the timestamps if the clocks disagree`,
  )
}

export function repeatedIndexError(index: number, line: number, otherLine: number): HistoryError {
  return new HistoryError(
    `line ${line} has the index ${index}, as has line ${otherLine}: each event needs one of its own, or none`,
  )
}
