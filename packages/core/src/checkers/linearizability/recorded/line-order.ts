import { HistoryError } from '../../history.ts'
import type { RecordedEvent } from './recorded-event.ts'

type LineEvent = Pick<RecordedEvent, 'line' | 'process' | 'isClient' | 'type' | 'f' | 'time'>
type Timed = LineEvent & { readonly time: number | bigint }

/**
 * Rejects events whose timestamps contradict their line order, as in concatenated logs. A recorder takes a
 * timestamp shortly before it writes the line, so small inversions are normal. But those cannot swap two
 * whole operations.
 * @throws HistoryError that names both operations
 */
export function checkLineOrder(events: Iterable<LineEvent>): void {
  /** Of the operations that have returned, the call with the latest time. */
  let latest: Timed | undefined
  const open = new Map<string, { readonly call: Timed; readonly before: Timed | undefined }>()
  for (const event of events) {
    if (!event.isClient || event.time === undefined) continue
    if (event.type === 'invoke') {
      open.set(event.process, { call: event as Timed, before: latest })
      continue
    }
    const { call, before } = open.get(event.process) ?? {}
    open.delete(event.process)
    if (call === undefined || event.type === 'info') continue
    if (before !== undefined && event.time < before.time) {
      throw new HistoryError(
        `line ${event.line}: by its timestamp the ${event.f} ended before the ${before.f} of line ${before.line} began, but its lines come later; sort the events by time, or give each an index`,
      )
    }
    if (latest === undefined || call.time > latest.time) latest = call as Timed
  }
}
