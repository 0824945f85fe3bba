import { addVote } from './ballots.ts'
import { newViewContent } from './new-view-content.ts'
import type { Ballot } from './pbft.state.ts'
import type { Pbft } from './pbft.ts'

/**
 * Crash recovery: rebuilds the volatile state from the disk. The paper's replicas keep everything in memory,
 * and recover from their peers.
 */
export function recoverFromDisk(replica: Pbft): void {
  replica.restoreStable()
  replica.highest = replica.lowWatermark
  for (const sequence of replica.log.keys()) replica.highest = Math.max(replica.highest, sequence)
  replica.executeCommitted(false)
  replica.assigned = replica.lowWatermark
  const { newView } = replica
  if (newView !== undefined) replica.adoptNewView(newViewContent(newView.viewChanges))
  if (replica.changing) replica.announceViewChange()
  else recoverVotes(replica)
}

/** Restores this replica's votes in its view. They still count, and others may have missed them. */
function recoverVotes(replica: Pbft): void {
  const { view, host } = replica
  for (let n = replica.lowWatermark + 1; n <= replica.highest; n += 1) {
    const entry = replica.log.get(n)
    if (entry?.prePrepare?.view !== view) continue
    const { digest } = entry.prePrepare
    replica.assigned = Math.max(replica.assigned, n)
    const again = (kind: 'prepare' | 'commit'): Ballot => {
      const signature = replica.sign({ kind, view, sequence: n, digest })
      return { view, digest, signature }
    }
    if (!replica.isPrimary) addVote(replica, 'prepare', host.self, n, again('prepare'))
    if (entry.prepared?.prePrepare.view === view) {
      addVote(replica, 'commit', host.self, n, again('commit'))
    }
    replica.considerPrepared(n)
    replica.considerCommitted(n)
  }
}
