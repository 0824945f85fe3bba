import type { Raft } from '@quorate/protocols/raft/raft'
import type { Entry, RaftRecord, Snapshot } from '@quorate/protocols/raft/raft.messages'
import { entriesAfter, type FoundEntry, type LogRules, type NamedSnapshot } from './log-rules.ts'

/** The end of a possible log. */
interface LogEnd {
  readonly term: number
  readonly entry?: FoundEntry
  readonly previous?: LogEnd
}

/**
 * By the Log Matching Property, an index and a term identify an entry and all entries before it (dissertation, §3.5). So
 * parts of different logs can be joined wherever an entry's predecessor is known. Of the logs that result, the most
 * up-to-date one is taken, as in an election (§3.6.1).
 */
export const raftRules: LogRules = {
  truncates: true,
  isCompleteWithQuorum: true,

  read({ node, lastEntry, records }) {
    const entries: FoundEntry[] = []
    const snapshots: NamedSnapshot[] = []
    /** By index, the term that was written last. */
    const terms = new Map(lastEntry && [[lastEntry.index, lastEntry.term]])
    const addEntries = (first: number, added: readonly Entry[]) => {
      for (const [offset, { term, content }] of added.entries()) {
        const index = first + offset
        const write = content.kind === 'write' ? content : undefined
        entries.push({ index, term, write, previousTerm: terms.get(index - 1) })
        terms.set(index, term)
      }
    }
    const addSnapshot = ({ index, term, content }: Snapshot) => {
      snapshots.push({ index, term, handle: content })
      terms.set(index, term)
    }
    if (node !== undefined) {
      const { snapshot, discardedIndex, discardedTerm, log } = node as Raft
      terms.set(discardedIndex, discardedTerm)
      addEntries(discardedIndex + 1, log)
      if (snapshot) addSnapshot(snapshot)
    }
    for (const record of records as Iterable<RaftRecord>) {
      if (record.kind === 'append') addEntries(record.index, record.entries)
      if (record.kind === 'snapshot') addSnapshot(record.snapshot)
    }
    return { entries, snapshots }
  },

  follow(base, runs, { hasOneMember }) {
    const byIndex = entriesAfter(base.index, runs)
    let best: LogEnd = { term: base.term }
    let ends = [best]
    for (let index = base.index + 1; ends.length > 0; index += 1) {
      const longer: LogEnd[] = []
      const found = byIndex.get(index) ?? []
      // An entry of a later term can lose to a committed one (§3.6.2, figure 3.7).
      const committed = found.find(({ isCommitted }) => isCommitted)
      for (const entry of found) {
        if (committed && entry.term !== committed.term) continue
        const { term, previousTerm } = entry
        // Two entries of one term come from one leader, which only appends to its log.
        const previous = ends.find((end) =>
          previousTerm === undefined
            ? end.term === term || hasOneMember
            : end.term === previousTerm,
        )
        if (previous && !longer.some((end) => end.term === term))
          longer.push({ term, entry, previous })
      }
      for (const end of longer) if (committed || end.term >= best.term) best = end
      ends = longer
    }
    const entries: FoundEntry[] = []
    for (let end: LogEnd | undefined = best; end?.entry; end = end.previous) entries.push(end.entry)
    return entries.reverse()
  },
}
