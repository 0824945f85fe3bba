import type { Invariant, NodeId } from '@quorate/protocol-api'
import { Configuration } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'

/** A server uses the latest configuration in its log, committed or not (§4.1). */
const latestConfiguration: Invariant<Raft> = {
  property: 'the latest configuration is used',
  broken(nodes) {
    for (const [id, server] of nodes) {
      const { configuration } = server
      const latest = loggedConfiguration(server, server.lastIndex)
      if (Configuration.equal(configuration, latest)) continue
      const message = `node ${id} uses ${membersText(configuration)}, but its log ends with ${membersText(latest)}`
      return { nodes: [id], message }
    }
    return undefined
  },
}

/** A snapshot holds the latest configuration as of its last entry, which is committed (§5.1). */
const snapshotConfiguration: Invariant<Raft> = {
  property: 'snapshots match the log',
  broken(nodes) {
    for (const [id, { snapshot }] of nodes) {
      if (!snapshot) continue
      const { index, term, configuration } = snapshot
      for (const [otherId, other] of nodes) {
        // Logs with the same entry agree on all entries before it.
        if (index < other.snapshotIndex || other.termAt(index) !== term) continue
        const logged = loggedConfiguration(other, index)
        if (Configuration.equal(configuration, logged)) continue
        const message = `the snapshot of node ${id} at index ${index} has ${membersText(configuration)}, but the log of node ${otherId} has ${membersText(logged)} there`
        return { nodes: [id, otherId], message }
      }
    }
    return undefined
  },
}

/** The configuration at an index, read from the entries and not from the server's own list of them. */
function loggedConfiguration(server: Raft, index: number): Configuration {
  for (let at = index; at > server.snapshotIndex; at -= 1) {
    const { content } = server.entryAt(at)
    if (content.kind === 'configuration') return content.configuration
  }
  return server.snapshot?.configuration ?? server.initialConfiguration()
}

export function membersText({ voters, oldVoters, learners }: Configuration): string {
  return Object.entries({ voters, 'old voters': oldVoters, learners })
    .filter(([, members]) => members.length > 0)
    .map(([role, members]) => `${role} ${members.join(', ')}`)
    .join(' and ')
}

/**
 * No server that lacks a committed entry could win an election in its own configuration (§3.6.1, §4.1).
 * This breaks at the commit, a whole election before leader completeness does, so smaller worlds show it.
 */
export const electableLogs: Invariant<Raft> = {
  property: 'electable logs are complete',
  broken(nodes) {
    for (const [id, candidate] of nodes) {
      if (!candidate.isVoter(id)) continue
      const [witnessId, witness] =
        [...nodes].find(([, other]) => lacksCommitted(candidate, other)) ?? []
      if (witnessId === undefined || !witness) continue
      const electorate = [...nodes]
        .filter(([, voter]) => isUpToDate(candidate, voter))
        .map(([voter]) => voter)
      const { voters, oldVoters } = candidate.configuration
      if (!isMajority(electorate, voters)) continue
      if (oldVoters.length > 0 && !isMajority(electorate, oldVoters)) continue
      const message = `node ${id} lacks entry ${witness.commitIndex}, which node ${witnessId} has committed, but ${electorate.join(', ')} could elect it with ${membersText(candidate.configuration)}`
      return { nodes: [witnessId, id], message }
    }
    return undefined
  },
}

function lacksCommitted(server: Raft, other: Raft): boolean {
  const { commitIndex } = other
  return (
    commitIndex > server.discardedIndex && server.termAt(commitIndex) !== other.termAt(commitIndex)
  )
}

// The invariant has its own quorum formula, so that a bug in the protocol's cannot hide itself.
function isUpToDate(candidate: Raft, voter: Raft): boolean {
  return candidate.lastTerm === voter.lastTerm
    ? candidate.lastIndex >= voter.lastIndex
    : candidate.lastTerm > voter.lastTerm
}

function isMajority(group: readonly NodeId[], voters: readonly NodeId[]): boolean {
  return 2 * voters.filter((voter) => group.includes(voter)).length > voters.length
}

export const configurationInvariants: readonly Invariant<Raft>[] = [
  latestConfiguration,
  snapshotConfiguration,
  electableLogs,
]
