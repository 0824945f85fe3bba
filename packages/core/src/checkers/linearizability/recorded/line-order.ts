import { HistoryError } from '../../history.ts'
import type { RecordedEvent } from './recorded-event.ts'

type LineEvent = Pick<RecordedEvent, 'line' | 'process' | 'isClient' | 'type' | 'f' | 'time'>
type Timed = LineEvent & { readonly time: number | bigint }

/**
 * Rejects events whose timestamps contradict their line order, as in concatenated logs. A recorder takes a
 * timestamp shortly before it writes the line, so small inversions are normal. But an operation begins only after
 * its invocation has been written, so it cannot end before an operation whose completion was written earlier.
 * @throws HistoryError that names both operations
 */
export function checkLineOrder(events: Iterable<LineEvent>): void {
  /** Of the operations that have returned, the completion with the latest time. */
  let latest: Timed | undefined
  /** By process with an open operation, what `latest` was at its invocation. */
  const open = new Map<string, Timed | undefined>()
  for (const event of events) {
    if (!event.isClient || event.time === undefined) continue
    if (event.type === 'invoke') {
      open.set(event.process, latest)
      continue
    }
    const before = open.get(event.process)
    if (!open.delete(event.process) || event.type === 'info') continue
    if (before !== undefined && event.time < before.time) {
      throw new HistoryError(
        `line ${event.line}: by its timestamp the ${event.f} ended before the ${before.f} of line ${before.line} did, but its lines come later; sort the events by time, or give each an index that follows real time`,
      )
    }
    if (latest === undefined || event.time > latest.time) latest = event as Timed
  }
}
