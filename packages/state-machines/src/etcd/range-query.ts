import { withoutPauses } from '../pieces.ts'
import type { Change } from './change.ts'
import type { Cost } from './cost.ts'
import { isWithin, type KeyRange, rangeOf } from './key-range.ts'
import {
  type KeyValue,
  type RangeRequest,
  type RangeResponse,
  sortOrders,
  sortTargets,
} from './messages.ts'
import type { MvccHistory } from './mvcc-history.ts'
import { refusal } from './refusal.ts'
import { SortedSelection } from './sorted-selection.ts'

/** A scan pauses after this much work, counted in keys. */
const keysPerStep = 1_000

/** @throws Refusal if the revision is compacted or in the future */
export function checkRevision(
  history: MvccHistory,
  { revision }: RangeRequest,
  present = history.revision,
): void {
  if (revision <= 0) return
  if (revision > present) throw refusal('futureRevision')
  if (revision < history.compacted) throw refusal('compacted')
}

/** The keys of a range, as they are now or were at a revision that `checkRevision` allows. */
export function range(history: MvccHistory, request: RangeRequest, cost: Cost): RangeResponse {
  return withoutPauses(readingRange(history, request, cost))
}

/**
 * The same, with pauses. The store may change during a pause, if `revision` is positive and the history
 * retains it.
 */
export function* readingRange(
  history: MvccHistory,
  request: RangeRequest,
  cost: Cost,
  revision = request.revision,
): Generator<void, RangeResponse> {
  const { key, rangeEnd, countOnly, keysOnly } = request
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY
  const order = orderOf(request)
  const needsFullScan =
    request.sortTarget !== sortTargets.key || order !== undefined || isFiltered(request)
  const needed = needsFullScan ? Number.POSITIVE_INFINITY : limit + 1
  const selection = new SortedSelection(order, limit)
  const count = yield* scanning(
    history,
    { key, rangeEnd, revision },
    countOnly ? 0 : needed,
    cost,
    (change) => {
      if (request.sortTarget === sortTargets.value) cost.touch(change.valueBytes >> 10)
      if (!countOnly && passes(request, change)) selection.add(change)
    },
  )
  const kvs: KeyValue[] = yield* selection.finishing()
  for (let index = 0; index < kvs.length; index += 1) {
    if (keysOnly) kvs[index] = withoutValue(kvs[index] as KeyValue)
    cost.answerWith(kvs[index] as KeyValue)
    if ((index + 1) % (8 * keysPerStep) === 0) yield
  }
  return { header: undefined, kvs, more: kvs.length < selection.offered, count }
}

function withoutValue({ key, createRevision, modRevision, version, lease }: KeyValue): KeyValue {
  return { key, createRevision, modRevision, version, value: '', lease }
}

/**
 * Visits the first `needed` keys of a range in ascending order, with pauses.
 * @returns how many keys the whole range has
 */
export function* scanning(
  history: MvccHistory,
  request: Pick<RangeRequest, 'key' | 'rangeEnd' | 'revision'>,
  needed: number,
  cost: Cost,
  visit: (change: Change) => void,
): Generator<void, number> {
  const revision = request.revision > 0 ? request.revision : Number.POSITIVE_INFINITY
  if (request.rangeEnd === '') {
    const change = versionAt(history, history.latest(request.key), revision, cost)
    if (change) visit(change)
    return change ? 1 : 0
  }
  const keys = rangeOf(request)
  let found = 0
  // The index may change during a pause, so each step looks up its first key again.
  for (let next: string | undefined = keys.start; next !== undefined; ) {
    const isPast = revision < history.newest
    const step = history.latestFrom(next, isPast ? 'live or deleted' : 'live')
    const pauseAt = cost.keys + keysPerStep
    let seen = 0
    next = undefined
    for (const latest of step) {
      if (keys.end !== undefined && latest.key >= keys.end) break
      seen += 1
      if (seen > keysPerStep || cost.keys > pauseAt) {
        next = latest.key
        break
      }
      const change = versionAt(history, latest, revision, cost)
      if (change === undefined) continue
      if (found >= needed) {
        const count = history.live.count(keys.start, keys.end)
        return isPast ? count - (yield* addedSince(history, keys, revision, cost)) : count
      }
      found += 1
      visit(change)
    }
    if (next !== undefined) yield
  }
  return found
}

/** The cost of skipping one version, as a fraction of a key lookup. */
const skipCost = 1 / 4

function versionAt(
  history: MvccHistory,
  latest: Change | undefined,
  revision: number,
  cost: Cost,
): Change | undefined {
  let change = latest
  // Replicas remove compacted tombstones at different times, so these must not count.
  if (change && (change.version > 0 || change.modRevision > history.compacted)) cost.touch(1)
  for (; change && change.modRevision > revision; change = history.before(change))
    cost.touch(skipCost)
  return change && change.version > 0 ? change : undefined
}

/** How many more keys a range has now than it had at a revision. */
function* addedSince(
  history: MvccHistory,
  keys: KeyRange,
  revision: number,
  cost: Cost,
): Generator<void, number> {
  let added = 0
  let seen = 0
  for (const { key, version } of history.from(revision + 1)) {
    cost.touch(skipCost)
    if (version <= 1 && isWithin(key, keys)) added += version === 1 ? 1 : -1
    seen += 1
    if (seen % keysPerStep === 0) yield
  }
  return added
}

/** The keys that a deletion is about, as they are now. */
export function currentIn(
  history: MvccHistory,
  keys: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  cost: Cost,
): Change[] {
  const { key, rangeEnd } = keys
  const found: Change[] = []
  withoutPauses(
    scanning(history, { key, rangeEnd, revision: 0 }, Number.POSITIVE_INFINITY, cost, (change) =>
      found.push(change),
    ),
  )
  return found
}

function isFiltered(request: RangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request
  return [minModRevision, maxModRevision, minCreateRevision, maxCreateRevision].some(
    (bound) => bound !== 0,
  )
}

function passes(request: RangeRequest, { modRevision, createRevision }: KeyValue): boolean {
  return (
    isBetween(modRevision, request.minModRevision, request.maxModRevision) &&
    isBetween(createRevision, request.minCreateRevision, request.maxCreateRevision)
  )
}

/** A bound of 0 is none. */
function isBetween(revision: number, min: number, max: number): boolean {
  return (min === 0 || revision >= min) && (max === 0 || revision <= max)
}

const sortFields = ['key', 'version', 'createRevision', 'modRevision', 'value'] as const

/** Undefined for ascending keys, which is the order of a scan. */
function orderOf({
  sortTarget,
  sortOrder,
}: RangeRequest): ((left: Change, right: Change) => number) | undefined {
  const field = sortFields[sortTarget] ?? 'key'
  const sign = sortOrder === sortOrders.descending ? -1 : 1
  if (field === 'key' && sign === 1) return undefined
  return (left, right) => {
    if (left[field] === right[field]) return 0
    return left[field] < right[field] ? -sign : sign
  }
}
