import type { Checker, Moment, NodeId, Violation } from '../../model/index.ts'
import type { Raft } from './raft.ts'

/**
 * Once an entry is committed, no server that lacks it can win an election, under whichever
 * configuration that server has (dissertation, §3.6.3, §4.2). Leader completeness shows the same
 * mistake only if such a server does stand, and wins, before the leader has reached it.
 *
 * The violation is reported when the run ends, so that a run in which the election does take place
 * goes on to show it.
 */
export class CommitsAreFinal implements Checker<Raft> {
  readonly property = 'commits are final'
  readonly kind = 'safety'
  violation: Violation | undefined
  private found: Violation | undefined
  /** The servers that are up. */
  private readonly servers: (Raft | undefined)[] = []
  private commitIndex = 0

  stepped(id: NodeId, server: Raft, moment: Moment): void {
    if (this.servers[id] !== server) this.servers[id] = server
    if (server.commitIndex > this.commitIndex) this.committed(id, server, moment)
  }

  crashed(id: NodeId): void {
    this.servers[id] = undefined
  }

  finished(): void {
    this.violation = this.found
  }

  private committed(id: NodeId, leader: Raft, { event }: Moment): void {
    const before = this.commitIndex
    const index = leader.commitIndex
    this.commitIndex = index
    // Within one term and one configuration, `QuorumOnDisk` already implies the property.
    if (this.found || (before >= leader.termStart && before >= leader.configurationIndex)) return
    const term = leader.termAt(index)
    for (const [rival, server] of this.servers.entries()) {
      if (!server || index <= server.snapshotIndex || server.termAt(index) === term) continue
      const votes = this.votesFor(server)
      if (!wins(rival, server, votes)) continue
      const message = `node ${id} committed entry ${index} of term ${term}, but node ${rival}, which lacks it, could still be elected by ${votes.join(', ')}`
      this.found = { property: this.property, message, nodes: [id, rival], events: [event] }
      return
    }
  }

  /** The servers whose logs are no more up-to-date than the candidate's (§3.6.1). */
  private votesFor({ lastTerm, lastIndex }: Raft): NodeId[] {
    return this.servers.flatMap((voter, id) => {
      if (!voter) return []
      const isAhead =
        voter.lastTerm === lastTerm ? voter.lastIndex > lastIndex : voter.lastTerm > lastTerm
      return isAhead ? [] : [id]
    })
  }
}

function wins(id: NodeId, { configuration }: Raft, votes: readonly NodeId[]): boolean {
  const { voters, oldVoters } = configuration
  const hasMajority = (group: readonly NodeId[]) =>
    2 * group.filter((voter) => votes.includes(voter)).length > group.length
  const isVoter = voters.includes(id) || oldVoters.includes(id)
  return isVoter && hasMajority(voters) && (oldVoters.length === 0 || hasMajority(oldVoters))
}
