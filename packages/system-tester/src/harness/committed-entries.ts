// Raft's Leader Completeness, as far as the ends of the logs show it: a later term neither lacks nor replaces a committed entry.

/** The last entry of a log. */
export interface LogEnd {
  readonly index: bigint
  readonly term: bigint
}

/** A node has reported that its log is committed up to this index. */
interface Commit {
  readonly node: string
  readonly index: bigint
  /** The term of the entry at that index, if the node's log ended there. */
  readonly term: bigint | undefined
}

/**
 * No fact says in which term an entry was committed, and that may be later than the entry's own (Figure 8 of the Raft
 * paper). The leaders between the two may rightly lack it. So a commit only binds the terms that nobody had reported yet.
 */
export class CommittedEntries {
  #highestTerm = 0n
  /** The furthest commit, by the highest term that was known when it was reported. */
  readonly #commits = new Map<bigint, Commit>()
  /** By term: the lowest index that is known to hold an entry of that term. */
  readonly #firstIndexes = new Map<bigint, bigint>()
  /** By term: the furthest index that was committed in that very term. No leader may replace such an entry. */
  readonly #ownCommits = new Map<bigint, bigint>()

  /** @param index at most that of `end` */
  noteCommit(node: string, index: bigint, end: LogEnd): void {
    if (end.term === this.#highestTerm && index > (this.#ownCommits.get(end.term) ?? 0n))
      this.#ownCommits.set(end.term, index)
    if (index <= (this.#commits.get(this.#highestTerm)?.index ?? 0n)) return
    const term = index === end.index ? end.term : undefined
    this.#commits.set(this.#highestTerm, { node, index, term })
  }

  noteStored({ index, term }: LogEnd): void {
    this.noteTerm(term)
    const first = this.#firstIndexes.get(term)
    if (index > 0n && (first === undefined || index < first)) this.#firstIndexes.set(term, index)
  }

  noteTerm(term: bigint): void {
    if (term > this.#highestTerm) this.#highestTerm = term
  }

  isOld(term: bigint): boolean {
    return term < this.#highestTerm
  }

  /** Once a node has lost its disk, the others cannot know that they lack an entry. */
  clear(): void {
    this.#commits.clear()
    this.#ownCommits.clear()
  }

  /** The last committed entry of a log that ends like this, if that entry is known to have the log's last term. */
  lastIn({ index: endIndex, term }: LogEnd): LogEnd | undefined {
    const committed = this.#ownCommits.get(term) ?? 0n
    const index = committed < endIndex ? committed : endIndex
    const first = this.#firstIndexes.get(term)
    return first !== undefined && index >= first ? { index, term } : undefined
  }

  /** A committed entry at or before this index, whose term is later than this one. */
  laterThan(term: bigint, maxIndex: bigint): LogEnd | undefined {
    for (const [later, committed] of this.#ownCommits) {
      const index = later > term ? this.#firstIndexes.get(later) : undefined
      if (index !== undefined && index <= committed && index <= maxIndex)
        return { index, term: later }
    }
    return undefined
  }

  /** The furthest commit that the leader of this term must have. */
  before(term: bigint): Commit | undefined {
    let furthest: Commit | undefined
    for (const [knownTerm, commit] of this.#commits)
      if (knownTerm < term && commit.index > (furthest?.index ?? 0n)) furthest = commit
    return furthest
  }
}

/** Why a log that ends like this cannot have the committed entry; undefined if it may. */
export function whyMissing(commit: Commit, end: LogEnd): string | undefined {
  const { node, index, term } = commit
  if (end.index < index)
    return `its log ends at index ${end.index}, and ${node} had committed index ${index}`
  return term !== undefined && end.term < term
    ? `its log ends in term ${end.term}, and ${node} had committed index ${index} of term ${term}`
    : undefined
}
