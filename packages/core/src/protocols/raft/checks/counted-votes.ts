import type { Invariant } from '../../../model/index.ts'
import type { Raft } from '../raft.ts'

/**
 * A candidate counts no vote of an earlier term (§3.4). Such a vote would need more elections than a small
 * world has to produce two leaders in one term.
 */
export const countedVotes: Invariant<Raft> = {
  property: 'counted votes are current',
  broken(nodes) {
    for (const [id, { role, votes, currentTerm }] of nodes) {
      if (role !== 'candidate' && role !== 'leader') continue
      for (const voterId of votes) {
        const voter = nodes.get(voterId)
        if (!voter || voter.currentTerm >= currentTerm) continue
        const message = `node ${id} counts a vote of node ${voterId}, which has not reached term ${currentTerm}`
        return { nodes: [id, voterId], message }
      }
    }
    return undefined
  },
}
