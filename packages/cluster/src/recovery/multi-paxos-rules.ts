import type { MultiPaxos, MultiPaxosRecord } from '@quorate/protocols/multi-paxos/multi-paxos'
import type { Snapshot } from '@quorate/protocols/multi-paxos/snapshots'
import {
  entriesAfter,
  type FoundEntry,
  haveSameWrite,
  type LogRules,
  type NamedSnapshot,
} from './log-rules.ts'

/**
 * Each slot is decided on its own. As in phase 1, a slot gets the value with the highest ballot, which is the chosen
 * value if a majority is asked. An entry's index is its slot, and its term is its ballot.
 */
export const multiPaxosRules: LogRules = {
  truncates: false,
  isCompleteWithQuorum: true,

  read({ node, records }) {
    const entries: FoundEntry[] = []
    const snapshots: NamedSnapshot[] = []
    /** By slot, the last accepted value that is not known to be chosen. */
    const open = new Map<number, FoundEntry>()
    const accept = (first: number, pvalues: MultiPaxos['log']) => {
      for (const [offset, pvalue] of pvalues.entries()) {
        if (pvalue === undefined) continue
        const write = pvalue.value.kind === 'write' ? pvalue.value : undefined
        open.set(first + offset, { index: first + offset, term: pvalue.ballot, write })
      }
    }
    const close = (lastSlot: number, isCommitted: boolean) => {
      for (const entry of open.values()) {
        if (entry.index > lastSlot) continue
        entries.push({ ...entry, isCommitted })
        open.delete(entry.index)
      }
    }
    const addSnapshot = ({ slot, content }: Snapshot) => {
      snapshots.push({ index: slot, term: 0, handle: content })
      // A peer's snapshot may replace values that were not chosen.
      close(slot, false)
    }
    if (node !== undefined) {
      const { snapshot, discardedSlot, settledSlot, log } = node as MultiPaxos
      accept(discardedSlot + 1, log)
      close(settledSlot, true)
      if (snapshot) addSnapshot(snapshot)
    }
    let settled = 0
    for (const record of records as Iterable<MultiPaxosRecord>) {
      if (record.kind === 'snapshot') addSnapshot(record.snapshot)
      if (record.kind !== 'accept') continue
      accept(record.slot, record.pvalues as MultiPaxos['log'])
      // A replica that waits for a missing slot may have many open ones.
      if (record.settledSlot > settled) close(record.settledSlot, true)
      settled = record.settledSlot
    }
    close(Number.POSITIVE_INFINITY, false)
    return { entries, snapshots }
  },

  follow(base, runs, { hasQuorum, hasOneMember }) {
    const bySlot = entriesAfter(base.index, runs)
    const entries: FoundEntry[] = []
    for (let slot = base.index + 1; ; slot += 1) {
      const found = (bySlot.get(slot) ?? []).sort((left, right) => right.term - left.term)
      const entry = found.find(({ isCommitted }) => isCommitted) ?? found[0]
      if (entry === undefined) return entries
      // A later leader may have replaced the previous value at other acceptors, and have had that write acknowledged.
      const previous = entries.at(-1)
      const firstBallot = found.findLast((other) => haveSameWrite(other, entry))?.term ?? 0
      const mayHaveHole =
        previous !== undefined && !previous.isCommitted && previous.term < firstBallot
      if (mayHaveHole && !(hasQuorum || hasOneMember)) return entries
      entries.push(entry)
    }
  },
}
