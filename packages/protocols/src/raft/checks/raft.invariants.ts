import { logsAreCompacted, replicatedStateAgrees } from '@quorate/properties/replicated-state'
import type { Goal, Invariant, NodeId } from '@quorate/protocol-api'
import { option } from '@quorate/protocol-api'
import { AddressBook, type Configuration, Entry } from '../raft.messages.ts'
import type { Raft } from '../raft.ts'
import { configurationInvariants } from './configuration-invariants.ts'

const electionSafety: Invariant<Raft> = {
  property: 'election safety',
  broken(nodes) {
    const leaders = new Map<number, NodeId>()
    for (const [id, node] of nodes) {
      if (node.role !== 'leader') continue
      const other = leaders.get(node.currentTerm)
      if (other !== undefined) {
        const message = `nodes ${other} and ${id} both lead term ${node.currentTerm}`
        return { nodes: [other, id], message }
      }
      leaders.set(node.currentTerm, id)
    }
    return undefined
  },
}

/**
 * A candidate counts no vote of an earlier term (§3.4). Such a vote would need more elections than a small
 * world has to produce two leaders in one term.
 */
const countedVotes: Invariant<Raft> = {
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

/** A property of every pair of logs. The callback returns the index of a violation, if any. */
function forEveryPair(
  property: string,
  brokenAt: (left: Raft, right: Raft) => number | undefined,
  message: string,
): Invariant<Raft> {
  return {
    property,
    broken(nodes) {
      const living = [...nodes]
      for (const [i, [leftId, left]] of living.entries()) {
        for (const [rightId, right] of living.slice(i + 1)) {
          const index = brokenAt(left, right)
          if (index !== undefined) {
            return {
              nodes: [leftId, rightId],
              message: `nodes ${leftId} and ${rightId} ${message} ${index}`,
            }
          }
        }
      }
      return undefined
    },
  }
}

/** The first index up to `last` at which two logs hold different entries, of those that both hold. */
function firstDifference(left: Raft, right: Raft, last: number): number | undefined {
  for (
    let index = Math.max(left.discardedIndex, right.discardedIndex) + 1;
    index <= last;
    index += 1
  ) {
    if (!Entry.equal(left.entryAt(index), right.entryAt(index))) return index
  }
  return undefined
}

const logMatching = forEveryPair(
  'log matching',
  (left, right) => {
    let last = Math.min(left.lastIndex, right.lastIndex)
    while (last > 0 && left.termAt(last) !== right.termAt(last)) last -= 1
    return firstDifference(left, right, last)
  },
  'have logs that agree further on, but not at index',
)

const committedPrefixesAgree = forEveryPair(
  'committed prefixes agree',
  (left, right) => firstDifference(left, right, Math.min(left.commitIndex, right.commitIndex)),
  'have committed different entries at index',
)

/**
 * Does a server's disk hold the entry that a leader has at an index? An entry that either has compacted was
 * committed, and counts as held.
 */
function holds(server: Raft, leader: Raft, index: number): boolean {
  if (index <= server.discardedIndex) return true
  if (server.writes.length > 0 && server.durableIndex < index) return false
  if (index <= leader.discardedIndex) return true
  return index <= leader.lastIndex && server.termAt(index) === leader.termAt(index)
}

/**
 * An entry that a leader counts towards a commit is on that server's disk (§3.5, §3.8, §10.2.1). The leader
 * must have been notified that its own entries of this term are durable. Another server's log is inspected
 * unless it is in a later term, because a later leader may have truncated it.
 */
const acknowledgementsAreDurable: Invariant<Raft> = {
  property: 'acknowledgements are durable',
  broken(nodes) {
    for (const [id, leader] of nodes) {
      if (leader.role !== 'leader') continue
      for (const [server, node] of nodes) {
        const counted = leader.matchIndex[server] ?? 0
        if (counted === 0 || node.currentTerm > leader.currentTerm) continue
        const isWritten =
          server === id
            ? counted <= leader.lastIndex &&
              !leader.writes.some(({ index }) => index >= leader.termStart && index <= counted)
            : holds(node, leader, counted)
        if (isWritten) continue
        const message = `node ${id} counts entry ${counted} of node ${server}, whose disk does not hold it`
        return { nodes: [id, server], message }
      }
    }
    return undefined
  },
}

/**
 * A majority of the voters has every committed entry on disk. The disks of crashed servers are unknown, so
 * this is violated only if at least half of the voters are up and lack the entry.
 */
const quorumOnDisk: Invariant<Raft> = {
  property: 'quorum on disk',
  broken(nodes) {
    for (const [id, node] of nodes) {
      const { commitIndex } = node
      if (commitIndex === 0) continue
      const lacks = (voter: NodeId) => {
        const other = nodes.get(voter)
        return other !== undefined && !holds(other, node, commitIndex)
      }
      const lacksMajority = (voters: readonly NodeId[]) =>
        voters.length > 0 && 2 * voters.filter(lacks).length >= voters.length
      const [voters, ...others] = committingConfigurations(node).map(({ voters, oldVoters }) =>
        [voters, oldVoters].find(lacksMajority),
      )
      if (!voters || others.includes(undefined)) continue
      const lacking = voters.filter(lacks)
      const message = `node ${id} has committed entry ${commitIndex}, which the disks of ${lacking.join(', ')} do not hold, of the voters ${voters.join(', ')}`
      return { nodes: [id, ...lacking.filter((other) => other !== id)], message }
    }
    return undefined
  },
}

/**
 * The configurations under which a server's last committed entry may have been committed: the one in force
 * at that entry, or the next, which a leader uses as soon as it has appended it (§4.1).
 */
function committingConfigurations(server: Raft): Pick<Configuration, 'voters' | 'oldVoters'>[] {
  const { commitIndex, snapshotIndex, configurations } = server
  const configuration = server.configurationAt(commitIndex)
  // The next one is appended only after this one is committed.
  const isChange =
    commitIndex > snapshotIndex && configurations.some(({ index }) => index === commitIndex)
  if (isChange) return [configuration]
  const next = configurations.find(({ index }) => index > commitIndex)
  // A follower may not have the next one yet. After C_old,new it is known to be C_new (§4.3).
  return [{ voters: configuration.voters, oldVoters: [] }, ...(next ? [next.configuration] : [])]
}

/** The leader of a term has in its log what any server of that term, or of an earlier one, has committed (figure 3.2). */
const leaderCompleteness: Invariant<Raft> = {
  property: 'leader completeness',
  broken(nodes) {
    for (const [id, leader] of nodes) {
      if (leader.role !== 'leader') continue
      for (const [server, node] of nodes) {
        const { commitIndex } = node
        if (commitIndex <= leader.discardedIndex || node.currentTerm > leader.currentTerm) continue
        const term = node.termAt(commitIndex)
        if (commitIndex <= leader.lastIndex && leader.termAt(commitIndex) === term) continue
        const message = `node ${id} leads term ${leader.currentTerm} without entry ${commitIndex} of term ${term}, which node ${server} has committed`
        return { nodes: [server, id], message }
      }
    }
    return undefined
  },
}

/** A read that waits for a read index would wait forever if its server had no ReadIndex request to repeat. */
const noStrandedReads: Invariant<Raft> = {
  property: 'no stranded reads',
  broken(nodes) {
    for (const [id, { reads, readAsked }] of nodes) {
      if (readAsked || reads.every(({ index }) => index !== undefined)) continue
      return {
        nodes: [id],
        message: `node ${id} has a read without a read index, and no ReadIndex request pending`,
      }
    }
    return undefined
  },
}

const OptionalAddressBook = option(AddressBook)

/**
 * Raft's safety properties as predicates over one state, for the model checker. Simulated runs use
 * `raftCheckers`.
 */
export const raftInvariants: readonly Invariant<Raft>[] = [
  electionSafety,
  logMatching,
  committedPrefixesAgree,
  acknowledgementsAreDurable,
  quorumOnDisk,
  leaderCompleteness,
  countedVotes,
  noStrandedReads,
  ...configurationInvariants,
  replicatedStateAgrees<Raft>(
    ({ lastApplied }) => lastApplied,
    (left, right) =>
      !OptionalAddressBook.equal(left.addressBook, right.addressBook) && 'address books',
  ),
  logsAreCompacted<Raft>(
    ({ lastApplied, snapshotIndex }) => lastApplied - snapshotIndex,
    ({ parameters }) => parameters.snapshotEntries,
  ),
]

/** Infinitely often, a leader commits in its own term and all other members learn of it. */
export const raftProgress: Goal<Raft> = {
  property: 'progress',
  reached(nodes) {
    const leader = [...nodes.values()].find(({ role }) => role === 'leader')
    if (leader === undefined) return false
    return [...nodes].every(
      ([id, { commitIndex }]) => commitIndex >= leader.termStart || !leader.members.includes(id),
    )
  },
}
