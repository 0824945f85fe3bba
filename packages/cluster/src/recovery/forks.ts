import { lacksRequests } from '@quorate/state-machines/lost-sessions'
import { isLastCopy } from '../members/last-copy.ts'
import type { EntryId } from '../storage/file-label.ts'
import type { DirectoryContents } from './directory-contents.ts'
import { type FoundEntry, haveSameWrite } from './log-rules.ts'
import { raftRules } from './raft-rules.ts'
import type { SalvagedNode } from './salvaged-node.ts'

/**
 * Two histories of one cluster. A member that was started from an old copy of its directory can help to elect a leader
 * that lacks committed entries, and that leader commits others in their place.
 */
export interface Fork {
  /** An entry that both histories are known to have; 0 if there is none. */
  readonly sharedIndex: number
  /** A node that has committed nothing after the fork is on neither side. */
  readonly sides: readonly [SalvagedNode[], SalvagedNode[]]
}

export function findFork(nodes: readonly SalvagedNode[]): Fork | undefined {
  return forkBy(nodes, contradicts) ?? forkBy(nodes, mayHideLoss)
}

function forkBy(
  nodes: readonly SalvagedNode[],
  test: (own: SalvagedNode, other: SalvagedNode) => boolean,
): Fork | undefined {
  const conflictsWith = (other: SalvagedNode) => (node: SalvagedNode) =>
    node !== other && (test(node, other) || test(other, node))
  for (const left of nodes) {
    const right = nodes.find(conflictsWith(left))
    if (right === undefined) continue
    const ofLeft = nodes.filter(conflictsWith(right))
    const ofRight = nodes.filter((node) => !ofLeft.includes(node)).filter(conflictsWith(left))
    // If the snapshots differ, equal entries after them do not show that the histories are the same.
    const differInSnapshot =
      isMissingFromSnapshot(left, right) || isMissingFromSnapshot(right, left)
    const sharedIndex = differInSnapshot
      ? Math.max(lastWriteInSnapshot(left, right), lastWriteInSnapshot(right, left))
      : lastSharedWrite(left.contents, right.contents)
    return { sharedIndex, sides: [ofLeft, ofRight] }
  }
  return undefined
}

/** Whether one node has committed something that cannot be in the other's history. */
function contradicts(own: SalvagedNode, other: SalvagedNode): boolean {
  const theirs = new Map(other.contents.committed.map((entry) => [entry.index, entry]))
  return (
    own.contents.committed.some(
      (entry) => !haveSameWrite(entry, theirs.get(entry.index) ?? entry),
    ) ||
    (own.contents.rules === raftRules && hasLaterTermEarlier(own.contents, other.contents)) ||
    isMissingFromSnapshot(own, other)
  )
}

/** Raft's terms never decrease along a log. */
function hasLaterTermEarlier(own: DirectoryContents, other: DirectoryContents): boolean {
  const committedIds = ({ named, committed }: DirectoryContents): EntryId[] => [
    ...named.slice(-1),
    ...committed,
  ]
  const termEnds = [...new Map(committedIds(other).map(({ index, term }) => [term, index]))]
  return committedIds(own).some(({ index, term }) =>
    termEnds.some(([otherTerm, lastIndex]) => term > otherTerm && index <= lastIndex),
  )
}

/** A snapshot has no entries to compare, but it has a session for each client that has written. */
function isMissingFromSnapshot(own: SalvagedNode, other: SalvagedNode): boolean {
  // Only a client's first request is sure to run. A later one is refused if its session has expired.
  const firstRequests = own.contents.committed.flatMap(({ index, write }) =>
    write?.request.sequence === 1
      ? [[write.request.client, { sequence: 1, lastUsed: index }] as const]
      : [],
  )
  const snapshot = { sessions: other.snapshotSessions, index: other.ownLog.snapshotIndex }
  return lacksRequests(snapshot, [...own.snapshotSessions, ...firstRequests])
}

/** A running node has seen a fork, and the other node's snapshot does not show that it has that node's last write. */
function mayHideLoss(own: SalvagedNode, other: SalvagedNode): boolean {
  const isCompacted = other.ownLog.snapshotIndex >= own.contents.commitIndex
  if (!isLastCopy(own.directory) || isLastCopy(other.directory) || !isCompacted) return false
  const last = own.contents.committed.findLast(({ write }) => write)
  return last === undefined || !isConfirmedBy(other, last)
}

/** A later request of the same client confirms nothing, since that client may have gone on in the other history. */
function isConfirmedBy({ snapshotSessions }: SalvagedNode, { index, write }: FoundEntry): boolean {
  const session = write && snapshotSessions.get(write.request.client)
  return session?.lastUsed === index && session.sequence === write?.request.sequence
}

/** The index of one node's last committed write that a session in the other node's snapshot confirms. */
function lastWriteInSnapshot(own: SalvagedNode, other: SalvagedNode): number {
  // At the snapshot's own index, the other node would seem to have written nothing since.
  const isInSnapshot = (entry: FoundEntry) =>
    isConfirmedBy(other, entry) && entry.index < other.ownLog.snapshotIndex
  return own.contents.committed.findLast(isInSnapshot)?.index ?? 0
}

/** The last write before the first difference that both logs have. */
function lastSharedWrite(left: DirectoryContents, right: DirectoryContents): number {
  const theirs = new Map(right.committed.map((entry) => [entry.index, entry]))
  let shared = 0
  for (const entry of left.committed) {
    const other = theirs.get(entry.index)
    if (other && !haveSameWrite(entry, other)) break
    if (other?.write) shared = entry.index
  }
  return shared
}
