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

/** @throws Refusal if the revision is compacted or in the future */
export function checkRevision(history: MvccHistory, { revision }: RangeRequest): void {
  if (revision <= 0) return
  if (revision > history.revision) throw refusal('futureRevision')
  if (revision < history.compacted) throw refusal('compacted')
}

/** The keys of a range, as they are now or were at a revision that `checkRevision` allows. */
export function range(history: MvccHistory, request: RangeRequest, cost: Cost): RangeResponse {
  const { limit, countOnly, keysOnly } = request
  const needsFullScan =
    request.sortTarget !== sortTargets.key || request.sortOrder === sortOrders.descending
  const needed =
    limit > 0 && !needsFullScan && !isFiltered(request) ? limit + 1 : Number.POSITIVE_INFINITY
  const { found, count } = find(history, request, countOnly ? 0 : needed, cost)
  if (request.sortTarget === sortTargets.value) for (const { value } of found) cost.compare(value)
  const wanted = countOnly
    ? []
    : sorted(
        request,
        found.filter((change) => passes(request, change)),
      )
  const kept = limit > 0 ? wanted.slice(0, limit) : wanted
  const kvs = keysOnly ? kept.map(withoutValue) : kept
  for (const pair of kvs) cost.answerWith(pair)
  return { header: undefined, kvs, more: kept.length < wanted.length, count }
}

function withoutValue({ key, createRevision, modRevision, version, lease }: KeyValue): KeyValue {
  return { key, createRevision, modRevision, version, value: '', lease }
}

interface Found {
  /** The first of them, in the order of keys. */
  readonly found: Change[]
  readonly count: number
}

function find(
  history: MvccHistory,
  request: Pick<RangeRequest, 'key' | 'rangeEnd' | 'revision'>,
  needed: number,
  cost: Cost,
): Found {
  const revision = request.revision > 0 ? request.revision : Number.POSITIVE_INFINITY
  if (request.rangeEnd === '') {
    const change = versionAt(history, history.latest(request.key), revision, cost)
    return change ? { found: [change], count: 1 } : { found: [], count: 0 }
  }
  const keys = rangeOf(request)
  const { start, end } = keys
  const isPast = revision < history.newest
  const found: Change[] = []
  for (const latest of history.latestFrom(start, isPast ? 'live or deleted' : 'live')) {
    if (end !== undefined && latest.key >= end) break
    const change = versionAt(history, latest, revision, cost)
    if (change === undefined) continue
    if (found.length >= needed) {
      const added = isPast ? addedSince(history, keys, revision, cost) : 0
      return { found, count: history.live.count(start, end) - added }
    }
    found.push(change)
  }
  return { found, count: found.length }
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
function addedSince(history: MvccHistory, keys: KeyRange, revision: number, cost: Cost): number {
  let added = 0
  for (const { key, version } of history.from(revision + 1)) {
    cost.touch(skipCost)
    if (version <= 1 && isWithin(key, keys)) added += version === 1 ? 1 : -1
  }
  return added
}

/** The keys that a deletion or a comparison is about, as they are now. */
export function currentIn(
  history: MvccHistory,
  keys: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  cost: Cost,
): Change[] {
  const { key, rangeEnd } = keys
  return find(history, { key, rangeEnd, revision: 0 }, Number.POSITIVE_INFINITY, cost).found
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

function sorted({ sortTarget, sortOrder }: RangeRequest, found: Change[]): Change[] {
  const fields = {
    0: 'key',
    1: 'version',
    2: 'createRevision',
    3: 'modRevision',
    4: 'value',
  } as const
  const field = fields[sortTarget as keyof typeof fields] ?? 'key'
  const sign = sortOrder === sortOrders.descending ? -1 : 1
  if (field === 'key' && sign === 1) return found
  return found.sort((left, right) => {
    if (left[field] === right[field]) return 0
    return left[field] < right[field] ? -sign : sign
  })
}
