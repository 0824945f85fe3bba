import type { Caption, FaultState, NodeId } from '@quorate/protocol-api'
import {
  capitalize,
  listText,
  nodesText,
  numberInWords,
  reachableFrom,
} from '@quorate/protocol-api/text/caption-text'
import { isQuorum, majorityOf } from '../quorum.ts'
import type { Raft } from '../raft.ts'

type Server = readonly [id: NodeId, node: Raft]

/**
 * The caption, from the view of an observer of all servers and the network. It omits anything that changes
 * with every heartbeat or entry.
 */
export function raftCaption(nodes: ReadonlyMap<NodeId, Raft>, faults: FaultState): Caption {
  const caption = honestCaption([...nodes], faults)
  const { byzantine } = faults
  if (byzantine.length === 0) return caption
  const who = `${capitalize(servers(byzantine))} ${byzantine.length === 1 ? 'does' : 'do'} not follow the protocol`
  return { ...caption, reason: `${caption.reason} ${who}, and Raft has no defence against that.` }
}

function honestCaption(living: readonly Server[], faults: FaultState): Caption {
  if (living.length === 0)
    return { title: 'Every server is down.', reason: 'What was committed is safe on their disks.' }
  const unpaused = living.filter(([id]) => !faults.paused.includes(id))
  const reachesQuorum = ([id, { configuration }]: Server) =>
    !faults.paused.includes(id) && isQuorum(configuration, new Set(reachableFrom(id, faults)))
  const leaders = living
    .filter(([, { role }]) => role === 'leader')
    .sort(([, left], [, right]) => right.currentTerm - left.currentTerm)
  const leader = leaders.find(reachesQuorum)
  const other = leaders.find((server) => server !== leader)
  if (leader) return other ? twoLeaders(leader, other, faults) : oneLeader(leader, faults)
  const withQuorum = unpaused.filter(reachesQuorum)
  const standing = election(withQuorum)
  if (standing) {
    return other
      ? { ...standing, reason: `${standing.reason} ${stranded(other, faults)}` }
      : standing
  }
  if (other) {
    const next =
      withQuorum.length > 0 ? ' The others will soon time out and elect a new leader.' : ''
    const title = faults.paused.includes(other[0])
      ? 'The leader is paused.'
      : 'The leader has lost its majority.'
    return { title, reason: `${stranded(other, faults)}${next}` }
  }
  return withQuorum.length > 0 ? nobodyLeads(withQuorum) : noMajority(living)
}

function twoLeaders(leader: Server, other: Server, faults: FaultState): Caption {
  const [id, { currentTerm, configuration }] = leader
  if (currentTerm === other[1].currentTerm) {
    return {
      title: 'Two leaders in one term.',
      reason: `Servers ${id} and ${other[0]} both lead term ${currentTerm}. Raft must never allow that.`,
    }
  }
  const isCutOff = !isQuorum(configuration, new Set(reachableFrom(other[0], faults)))
  if (isCutOff || faults.paused.includes(other[0])) {
    return {
      title: 'Two leaders, one majority.',
      reason: `Server ${id} commits in term ${currentTerm}. ${stranded(other, faults)}`,
    }
  }
  // They can reach each other, so the leader of the lower term is about to learn of the higher one.
  const [newer, older] = currentTerm > other[1].currentTerm ? [leader, other] : [other, leader]
  return {
    title: 'Two servers lead, in different terms.',
    reason: `Server ${newer[0]} leads term ${newer[1].currentTerm}. Server ${older[0]} still leads term ${older[1].currentTerm}, until it learns of the newer term. Servers that know that term reject its messages.`,
  }
}

/** Describes a leader that cannot commit. */
function stranded([id, node]: Server, faults: FaultState): string {
  const still = `Server ${id} still leads term ${node.currentTerm}`
  if (faults.paused.includes(id)) return `${still}, as far as it knows.`
  const { voters } = node.configuration
  const reached = reachableFrom(id, faults).filter((other) => voters.includes(other))
  return `${still}, but can reach only ${numberInWords(reached.length)} of ${numberInWords(voters.length)}: nothing it writes can commit.`
}

function oneLeader([id, leader]: Server, faults: FaultState): Caption {
  const title = `Server ${id} leads term ${leader.currentTerm}.`
  return { title, reason: change(leader) ?? underLeader(id, leader, faults) }
}

/** Describes a leadership transfer or a membership change, if one is in progress. */
function change(leader: Raft): string | undefined {
  if (leader.transfer !== undefined)
    return `It is transferring leadership to server ${leader.transfer.to}, and accepts no more writes.`
  if (leader.isJoint) {
    const { oldVoters, voters } = leader.configuration
    return `The membership is changing from ${listText(oldVoters.map(String))} to ${listText(voters.map(String))}: until that is committed, both majorities must agree.`
  }
  if (leader.change !== undefined)
    return 'New members must catch up with its log before they can vote.'
  return undefined
}

function underLeader(id: NodeId, leader: Raft, faults: FaultState): string {
  const { voters } = leader.configuration
  if (voters.length === 1) return 'It is the only member: what it has on disk is committed.'
  const enough =
    voters.length === 2
      ? 'both'
      : `${numberInWords(majorityOf(voters.length))} of ${numberInWords(voters.length)}`
  if (!leader.hasCommittedInTerm())
    return `It starts with a no-op entry. Once ${enough} have that entry, all earlier entries are committed too.`
  const reached = reachableFrom(id, faults)
  const missing = voters.filter((voter) => !reached.includes(voter))
  return missing.length === 0
    ? `A write is committed once ${enough} servers have it on disk.`
    : `It continues without ${servers(missing)}: ${enough} are enough.`
}

function election(withQuorum: readonly Server[]): Caption | undefined {
  const candidates = withQuorum.filter(([, { role }]) => role === 'candidate')
  const [first] = candidates
  if (first && candidates.length > 1) {
    return {
      title: `${capitalize(servers(candidates.map(([id]) => id)))} compete for votes.`,
      reason: `Each needs ${votes(first)}. If the vote splits, they wait for a random time and try again.`,
    }
  }
  if (first) {
    const [id, { currentTerm }] = first
    const reason = `It needs ${votes(first)} to become leader.`
    return { title: `Server ${id} asks for votes in term ${currentTerm}.`, reason }
  }
  const asking = withQuorum.filter(([, { role }]) => role === 'preCandidate')
  if (asking.length === 0) return undefined
  const alone = asking.length === 1
  return {
    title: `${capitalize(servers(asking.map(([id]) => id)))} ${alone ? 'starts' : 'start'} a pre-vote.`,
    reason: `${alone ? 'It asks' : 'Each asks'} who would vote for it, and starts a new term only if a majority would.`,
  }
}

function votes([, { configuration }]: Server): string {
  const { voters } = configuration
  if (voters.length === 1) return 'the only vote'
  return `${numberInWords(majorityOf(voters.length))} of ${numberInWords(voters.length)} votes`
}

function nobodyLeads(withQuorum: readonly Server[]): Caption {
  const isNew = withQuorum.every(([, { currentTerm }]) => currentTerm === 0)
  return {
    title: isNew ? 'Nobody leads yet.' : 'Nobody leads.',
    reason: 'Each server waits for a random time. The first to time out becomes a candidate.',
  }
}

function noMajority(living: readonly Server[]): Caption {
  const [, { configuration }] = living[0] as Server
  const { voters } = configuration
  const needed = majorityOf(voters.length)
  const up = living.filter(([id]) => voters.includes(id)).length
  return {
    title: up < needed ? 'Too many servers are down.' : 'No side has a majority.',
    reason: `Without ${numberInWords(needed)} of ${numberInWords(voters.length)} that can reach each other, nobody can be elected and nothing can commit.`,
  }
}

function servers(ids: readonly NodeId[]): string {
  return nodesText(ids, 'server')
}
