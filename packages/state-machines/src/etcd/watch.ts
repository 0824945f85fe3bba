import { withoutPauses } from '../pieces.ts'
import { type Change, valueBytesOf } from './change.ts'
import { isWithin, type KeyRange, overlap } from './key-range.ts'
import { type Event, eventTypes } from './messages.ts'
import type { MvccHistory } from './mvcc-history.ts'

/** The range and the position of a watch. Nothing else is kept for it, however far behind it is. */
export interface WatchCursor {
  readonly range: KeyRange
  /** The first revision that it has not received. */
  next: number
  readonly prevKv?: boolean
  /** The types of events that it does not want. */
  readonly filters?: readonly number[]
}

/** The approximate number of bytes that one call scans. */
const stepBytes = 1 << 20
/** The cost of scanning one change, expressed in bytes. */
const changeBytes = 64
const changesPerPause = 4_000

/**
 * Returns the next events of a watch, and moves its cursor past them. The events of one revision stay
 * together. There may be more while the cursor has not passed the history's revision.
 */
export function nextEvents(history: MvccHistory, cursor: WatchCursor): Event[] | 'compacted' {
  return withoutPauses(gatheringEvents(history, cursor))
}

/** The same, with pauses within a large revision. The store may change during a pause. */
export function* gatheringEvents(
  history: MvccHistory,
  cursor: WatchCursor,
): Generator<void, Event[] | 'compacted'> {
  if (cursor.next < history.compacted) return 'compacted'
  const { revision } = history
  let seen = 0
  const events: Event[] = []
  let bytes = 0
  for (const change of history.from(cursor.next, (span) => overlap(span, cursor.range))) {
    seen += 1
    if (seen % changesPerPause === 0) yield
    if (bytes > stepBytes && change.modRevision >= cursor.next) return events
    cursor.next = change.modRevision + 1
    bytes += changeBytes + change.key.length
    const type = change.version > 0 ? eventTypes.put : eventTypes.delete
    if (!isWithin(change.key, cursor.range) || cursor.filters?.includes(type)) continue
    const event = {
      type,
      kv: change,
      prevKv: cursor.prevKv ? previous(history, change) : undefined,
    }
    events.push(event)
    bytes += eventBytes(event)
  }
  cursor.next = Math.max(cursor.next, revision + 1)
  return events
}

/** Returns the key's version one revision earlier. A transaction may have put it, and then deleted it. */
function previous(history: MvccHistory, change: Change): Change | undefined {
  if (change.modRevision <= history.compacted || change.version === 1) return undefined
  let before = history.before(change)
  while (before?.modRevision === change.modRevision) before = history.before(before)
  return before && before.version > 0 ? before : undefined
}

/** About how long an event is on the wire. */
export function eventBytes({ kv, prevKv }: Event): number {
  return [kv, prevKv].reduce(
    (sum, pair) => sum + (pair ? pair.key.length + valueBytesOf(pair) + 32 : 0),
    0,
  )
}
