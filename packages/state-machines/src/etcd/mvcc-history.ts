import { withoutPauses } from '../pieces.ts'
import { type Change, leaseSuffix, noChange } from './change.ts'
import { ChangeList } from './change-list.ts'
import { KeyIndex } from './key-index.ts'
import type { KeyRange } from './key-range.ts'
import type { KeyValue } from './messages.ts'
import { byteString } from './protobuf.ts'

interface BulkDeletion {
  readonly range: KeyRange
  readonly lease: bigint
  readonly steps: Generator<void, () => Change[]>
  finish: (() => Change[]) | undefined
}

/** Fewer keys are deleted one by one. */
export const minBulkKeys = 256

type IndexEntry = [key: string, serial: number]

/**
 * The multi-version concurrency control (MVCC) history: every version of every key since the last
 * compaction, in revision order. Compacted versions are removed incrementally with later writes, so that
 * no single write takes long. Until then they take memory but are invisible.
 */
export class MvccHistory {
  /** The revision of the store. An empty one has revision 1. */
  revision = 1
  /** The revision of the latest change. Inside a transaction it is already the next revision. */
  newest = 1
  /** Reads of revisions before this one are refused. */
  compacted = -1
  /** The keys that exist now, each with the serial number of its latest change. */
  readonly live = new KeyIndex()
  /** The same for deleted keys whose tombstones have not been removed yet. */
  readonly deleted = new KeyIndex()
  private changes: ChangeList
  /** The chunk to be cleared next; undefined if nothing is left to be cleared. */
  private clearing: number | undefined = undefined
  private isInheriting = false
  /** A deletion that is being prepared. Any change makes it useless. */
  private prepared: BulkDeletion | undefined = undefined
  /** The revisions that reads in progress need. */
  private readonly readers = new Set<{ readonly revision: number }>()

  constructor(changes = new ChangeList()) {
    this.changes = changes
  }

  /** About how much memory the changes take, with those that are not cleared away yet. */
  get bytes(): number {
    return this.changes.bytes
  }

  /**
   * Adds a change of the revision `revision`, which is the latest or the next. Undefined deletes.
   * @param before what the key is now, where the caller has looked it up already
   */
  add(
    key: string,
    content: { readonly value: string; readonly lease: bigint } | undefined,
    revision: number,
    before = content && this.at(key, Number.POSITIVE_INFINITY),
  ): void {
    this.sortInherited()
    this.clear()
    this.append({
      key,
      createRevision: content === undefined ? 0 : (before?.createRevision ?? revision),
      modRevision: revision,
      version: content === undefined ? 0 : (before?.version ?? 0) + 1,
      value: content?.value ?? '',
      lease: content?.lease ?? 0n,
    })
  }

  /** Whether deleting this many keys of a range is faster in bulk, which rebuilds the range in both indexes. */
  suitsBulkDeletion({ start, end }: KeyRange, keys: number): boolean {
    return (
      keys >= minBulkKeys &&
      32 * keys > this.live.count(start, end) + this.deleted.count(start, end)
    )
  }

  /**
   * Does most of the work of a coming `deleteInBulk`, without a visible effect. Call it until it returns true.
   * @param lease to delete only the keys of this lease; 0 for all keys
   */
  prepareBulkDeletion(range: KeyRange, lease: bigint): boolean {
    const deletion = this.bulkDeletionOf(range, lease)
    const step = deletion.finish ? undefined : deletion.steps.next()
    if (step?.done) deletion.finish = step.value
    return deletion.finish !== undefined
  }

  private bulkDeletionOf(range: KeyRange, lease: bigint): BulkDeletion {
    const { prepared } = this
    const isSame =
      prepared?.lease === lease &&
      prepared.range.start === range.start &&
      prepared.range.end === range.end
    if (isSame) return prepared
    this.sortInherited()
    this.prepared = { range, lease, steps: this.preparing(range, lease), finish: undefined }
    return this.prepared
  }

  private *preparing(range: KeyRange, lease: bigint): Generator<void, () => Change[]> {
    const { changes } = this
    const revision = this.revision + 1
    const tombstones = changes.continuation()
    const suffix = leaseSuffix(lease)
    const leased: Change[] = []
    const move = yield* this.live.moving(
      this.deleted,
      range.start,
      range.end,
      (keys, start, end, serial) => {
        if (!changes.hasLease(serial, suffix)) {
          if (lease !== 0n) return undefined
          leased.push(changes.get(serial, byteString(keys, start, end)) as Change)
        }
        return tombstones.appendTombstone(keys, start, end, serial, revision, range)
      },
    )
    return () => {
      move()
      changes.appendList(tombstones)
      return leased
    }
  }

  /**
   * Deletes the keys of a range in the next revision, with the same result as `add` for each of them in ascending
   * order.
   * @param lease to delete only the keys of this lease; 0 for all keys
   * @returns the deleted keys that were attached to other leases
   */
  deleteInBulk(range: KeyRange, lease: bigint): Change[] {
    const deletion = this.bulkDeletionOf(range, lease)
    const leased = (deletion.finish ?? withoutPauses(deletion.steps))()
    this.prepared = undefined
    this.newest = this.revision + 1
    return leased
  }

  private append(change: KeyValue): void {
    this.prepared = undefined
    const { key, version, modRevision } = change
    const serial = this.changes.append(change, this.serialOf(key))
    if (version > 0) {
      if (version === 1) this.deleted.delete(key)
      this.live.set(key, serial)
    } else {
      this.live.delete(key)
      this.deleted.set(key, serial)
    }
    this.newest = modRevision
  }

  /** Sets or deletes a key of revision 1, which holds the data from before there were revisions. */
  inherit(key: string, value: string | undefined): void {
    this.isInheriting = true
    this.prepared = undefined
    if (value === undefined) this.live.delete(key)
    else this.append({ key, createRevision: 1, modRevision: 1, version: 1, value, lease: 0n })
  }

  /** Leaves revision 1 with one change per key, in the order of the keys. That is the same on all replicas. */
  private sortInherited(): void {
    if (!this.isInheriting) return
    this.isInheriting = false
    const sorted = new ChangeList()
    for (const change of this.latestFrom('', 'live'))
      this.live.set(change.key, sorted.append(change, noChange))
    this.changes = sorted
  }

  private serialOf(key: string): number {
    return this.live.get(key) ?? this.deleted.get(key) ?? noChange
  }

  /** The latest change of a key, which may be its deletion. */
  latest(key: string): Change | undefined {
    return this.changes.get(this.serialOf(key), key)
  }

  /** The latest changes of the keys from `start` on, in the order of the keys. */
  *latestFrom(start: string, keys: 'live' | 'live or deleted'): Generator<Change, void> {
    const live = this.live.from(start)
    for (const [key, serial] of keys === 'live' ? live : merged(live, this.deleted.from(start)))
      yield this.changes.get(serial, key) as Change
  }

  /** The change of the same key before this one, until it is cleared away. */
  before({ before, key }: Change): Change | undefined {
    return this.changes.get(before, key)
  }

  /** Returns a key's version at a revision, or undefined if it did not exist. */
  at(key: string, revision: number): Change | undefined {
    let change = this.latest(key)
    while (change !== undefined && change.modRevision > revision) change = this.before(change)
    return change !== undefined && change.version > 0 ? change : undefined
  }

  /**
   * The changes from a revision on, up to the latest one now, whatever happens until they are read.
   * @param isWanted is asked about the ranges of bulk deletions. If it says no, some of their changes are skipped.
   */
  from(revision: number, isWanted?: (span: KeyRange) => boolean): Generator<Change, void> {
    // The contents of revision 1 predate the history, so they produce no events.
    return this.changes.walk(Math.max(2, revision), -1, isWanted)
  }

  /** The uncompacted changes, as of now. */
  kept(): Generator<Change, void> {
    this.sortInherited()
    return this.changes.walk(0, this.compacted)
  }

  /** The same as records: see `ChangeList.groups`. */
  keptRecords(groupBytes: number): Generator<Uint8Array, void> {
    this.sortInherited()
    return this.changes.groups(this.compacted, groupBytes)
  }

  /** The same in pieces of any length: see `ChangeList.runs`. */
  keptRuns(): Generator<Uint8Array, void> {
    this.sortInherited()
    return this.changes.runs(this.compacted)
  }

  compact(revision: number): void {
    while (this.changes.markSuperseded());
    this.prepared = undefined
    this.compacted = revision
    this.clearing = 0
  }

  /**
   * Keeps a revision readable, even if it is compacted meanwhile.
   * @returns a function that releases it
   */
  retain(revision: number): () => void {
    const reader = { revision }
    this.readers.add(reader)
    return () => this.readers.delete(reader)
  }

  /** Removes one chunk of compacted versions. Returns whether there was one. */
  clear(): boolean {
    if (this.prepared) return false
    if (this.changes.markSuperseded()) return true
    if (this.clearing === undefined) return false
    for (const { revision } of this.readers) if (revision < this.compacted) return false
    this.clearing = this.changes.clear(this.clearing, this.compacted, (key, serial) => {
      if (this.deleted.get(key) === serial) this.deleted.delete(key)
    })
    return this.clearing !== undefined
  }
}

/** Merges two sorted sequences. */
function* merged(
  left: Iterable<IndexEntry>,
  right: Generator<IndexEntry, void>,
): Generator<IndexEntry, void> {
  let next = right.next()
  for (const entry of left) {
    for (; !next.done && next.value[0] < entry[0]; next = right.next()) yield next.value
    yield entry
  }
  for (; !next.done; next = right.next()) yield next.value
}
