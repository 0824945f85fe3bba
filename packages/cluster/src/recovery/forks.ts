import type { EntryId } from '../storage/file-label.ts'
import type { DirectoryContents } from './directory-contents.ts'
import { haveSameWrite } from './log-rules.ts'
import { raftRules } from './raft-rules.ts'
import type { SalvagedNode } from './salvaged-node.ts'

/**
 * Two histories of one cluster. A member that was started from an old copy of its directory can help to elect a leader
 * that lacks committed entries, and that leader commits others in their place.
 */
export interface Fork {
  /** The first index at which the histories are known to differ. */
  readonly index: number
  /** A node that has committed nothing after the fork is on neither side. */
  readonly sides: readonly [SalvagedNode[], SalvagedNode[]]
}

export function findFork(nodes: readonly SalvagedNode[]): Fork | undefined {
  const conflictsWith = (other: SalvagedNode) => (node: SalvagedNode) =>
    firstConflict(node.contents, other.contents) !== undefined
  for (const [rank, left] of nodes.entries()) {
    for (const right of nodes.slice(rank + 1)) {
      const index = firstConflict(left.contents, right.contents)
      if (index === undefined) continue
      const ofLeft = nodes.filter(conflictsWith(right))
      const ofRight = nodes.filter((node) => !ofLeft.includes(node)).filter(conflictsWith(left))
      return { index, sides: [ofLeft, ofRight] }
    }
  }
  return undefined
}

/** The first index at which two nodes have committed entries that cannot be of one log. */
function firstConflict(left: DirectoryContents, right: DirectoryContents): number | undefined {
  const theirs = new Map(right.committed.map((entry) => [entry.index, entry]))
  const differing = left.committed.find(
    (entry) => !haveSameWrite(entry, theirs.get(entry.index) ?? entry),
  )
  const byTerm =
    left.rules === raftRules ? [firstLaterTerm(left, right), firstLaterTerm(right, left)] : []
  return [differing, ...byTerm].flatMap((entry) => entry?.index ?? []).sort((a, b) => a - b)[0]
}

/** Raft's terms never decrease along a log. This finds an entry whose term is later than that of a later entry. */
function firstLaterTerm(own: DirectoryContents, other: DirectoryContents): EntryId | undefined {
  const lastIndexes = new Map(committedIds(other).map(({ index, term }) => [term, index]))
  const termEnds = [...lastIndexes]
  return committedIds(own).find(({ index, term }) =>
    termEnds.some(([otherTerm, lastIndex]) => term > otherTerm && index <= lastIndex),
  )
}

/** In ascending order. */
function committedIds({ named, committed }: DirectoryContents): EntryId[] {
  return [...named.slice(-1), ...committed]
}
