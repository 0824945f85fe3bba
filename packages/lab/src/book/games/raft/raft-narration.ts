import type { NodeId } from '@quorate/protocol-api'
import type { Entry } from '@quorate/protocols/raft/raft.messages'
import type { Value } from '../../kit/values.ts'
import { raftRules } from './raft-rules.ts'
import { isRefusedErasure, maxTerm, parseMove, type RaftServers, writeIn } from './raft-servers.ts'
import { holdersOf, isCommitted, lostWrite } from './raft-verdicts.ts'

/** Makes a move, and says what it did. */
export function playAndNarrate(servers: RaftServers, move: string): string {
  const { cluster } = servers
  const { verb, id, other } = parseMove(move)
  const before = {
    sender: factsOf(servers, id),
    receiver: factsOf(servers, other),
    acknowledged: cluster.stateOf(id).matchIndex[other] ?? 0,
    pending: servers.writes.filter((write) => !isCommitted(servers, write)),
    lost: lostWrite(servers),
    failures: cluster.failures.length,
  }
  servers.play(move)

  const failure = cluster.failures[before.failures]
  const lost = lostWrite(servers)
  if (lost && !before.lost) return winText(servers, lost, failure?.node)
  if (failure) {
    const cause = isRefusedErasure(failure)
      ? 'is told to erase an empty entry that is committed'
      : 'hears of a second leader in its own term'
    return `Server ${failure.node} ${cause}. Correct Raft rules that out, so it {fault:stops with an error}. Restart it, and go on.`
  }
  const committed = before.pending.find((write) => isCommitted(servers, write))
  if (committed) return commitText(servers, id, other, committed)
  if (verb !== 'send') return ownMoveText(servers, move, before.sender)
  if (cluster.node(id).currentTerm > before.sender.term)
    return `Server ${other} answers that it is in term ${before.receiver.term}. Server ${id} is out of date, so it **becomes a follower**.`
  return before.sender.isLeader
    ? replicationText(servers, id, other, { ...before.receiver, acknowledged: before.acknowledged })
    : voteText(servers, id, other, before.receiver)
}

/** @param stopped the server that has stopped rather than erase the write */
function winText({ rulesOff }: RaftServers, lost: Value, stopped: NodeId | undefined): string {
  const [rule, ...others] = raftRules.filter(({ name }) => rulesOff.has(name))
  const cause =
    rule && others.length === 0
      ? rule.cause
      : 'Without these rules, the servers no longer agree on the log.'
  const effect =
    stopped === undefined
      ? `The committed write {${lost}} is lost.`
      : `Server ${stopped} is told to erase {${lost}}, and {fault:stops with an error}.`
  return `${cause} ${effect}`
}

function commitText(servers: RaftServers, leader: NodeId, follower: NodeId, write: Value): string {
  const { log, commitIndex, currentTerm } = servers.cluster.node(leader)
  const acknowledged = log[commitIndex - 1] as Entry
  const start = `Server ${follower} acknowledges ${entryText(acknowledged)}`
  if (writeIn(acknowledged) !== write)
    return `${start}. The leader now counts a majority for it, and **commits** {${write}} along with it.`
  if (acknowledged.term < currentTerm)
    return `${start}. The leader counts a majority and **commits the write**, {fault:although it is from an earlier term}.`
  const fault = !holdersOf(servers, write).includes(follower)
    ? ', {fault:although it holds another entry in that position}'
    : servers.hasUnwrittenEntries(follower)
      ? ' {fault:before its disk has it}'
      : ''
  return `${start}${fault}. The leader now counts a majority, so **the write is committed**.`
}

type Facts = ReturnType<typeof factsOf>

function factsOf(servers: RaftServers, id: NodeId) {
  const { currentTerm, votedFor, log, commitIndex } = servers.cluster.stateOf(id)
  return { term: currentTerm, votedFor, log: [...log], commitIndex, isLeader: servers.isLeader(id) }
}

function ownMoveText(servers: RaftServers, move: string, before: Facts): string {
  const { verb, id, other } = parseMove(move)
  const after = factsOf(servers, id)
  const unwritten = before.log[after.log.length]
  switch (verb) {
    case 'elect':
      return `Server ${id} times out and starts **term ${after.term}**${after.term === maxTerm ? ', the last in this figure' : ''}. It votes for itself, and asks the others for their votes.`
    case 'write':
      return `The leader adds {${servers.writes.at(-1)}} to its log. The write is not committed until a majority has it.`
    case 'read':
      return `Server ${id} does not answer yet. First it asks the others whether it is still the leader.`
    case 'cut':
      return `You {fault:cut the link} between servers ${id} and ${other}. Neither of them is told.`
    case 'heal':
      return `The link between servers ${id} and ${other} works again.`
    case 'restart':
      return `Server ${id} restarts as a follower, with the term, the vote and the log that are on its disk.`
  }
  if (unwritten)
    return `Server ${id} crashes before its disk has ${entryText(unwritten)}, and {fault:loses it}.`
  return before.votedFor === after.votedFor
    ? `Server ${id} {fault:crashes}. It loses its memory, but not its disk.`
    : `Server ${id} crashes and {fault:forgets its vote}, which was not on its disk.`
}

function voteText(servers: RaftServers, candidate: NodeId, voter: NodeId, before: Facts): string {
  const { currentTerm, votes } = servers.cluster.node(candidate)
  const hasVoted = before.term === currentTerm && before.votedFor !== undefined
  if (!votes.has(voter)) {
    if (!hasVoted || servers.rulesOff.has('two-votes-in-a-term'))
      return `Server ${voter} **refuses its vote**, because its own log is more up to date than the candidate’s.`
    const choice = before.votedFor === voter ? 'itself' : `server ${before.votedFor}`
    return `Server ${voter} **refuses**. It has one vote in term ${currentTerm}, and has voted for ${choice}.`
  }
  const vote = `Server ${voter} votes ${hasVoted ? '{fault:a second time}, now ' : ''}for server ${candidate}.`
  if (!servers.isLeader(candidate)) return vote
  const otherLeader = [...servers.cluster.living].find(
    ([id, node]) => id !== candidate && node.role === 'leader' && node.currentTerm === currentTerm,
  )
  if (otherLeader)
    return `${vote} Now **term ${currentTerm} has two leaders**. What if each gets a write?`
  const missing = servers.writes.find(
    (write) => isCommitted(servers, write) && !holdersOf(servers, write).includes(candidate),
  )
  return missing
    ? `${vote} The new leader {fault:does not have} {${missing}}, which is committed.`
    : `${vote} That is a majority, so **server ${candidate} leads term ${currentTerm}**. It starts the term with an empty entry.`
}

function replicationText(
  servers: RaftServers,
  leader: NodeId,
  follower: NodeId,
  before: Facts & { readonly acknowledged: number },
) {
  const { cluster } = servers
  const { log, commitIndex } = cluster.node(follower)
  const added = log.find((entry, index) => entry !== before.log[index])
  const replaced = before.log.find((entry, index) => entry !== log[index])
  const leaderLog = cluster.node(leader).log
  const acknowledged = log.slice(0, cluster.node(leader).matchIndex[follower])
  const kept = acknowledged.find(
    (entry, index) =>
      entry.term !== leaderLog[index]?.term ||
      writeIn(entry) !== writeIn(leaderLog[index] as Entry),
  )
  if (added && replaced)
    return `Server ${follower}’s log conflicts with the leader’s, so it **replaces** ${entryText(replaced)} with ${entryText(added)}.`
  if (kept)
    return `The leader believes that their logs match, but server ${follower} {fault:still holds} ${entryText(kept)}.`
  if (added && servers.hasUnwrittenEntries(follower))
    return `Server ${follower} acknowledges ${entryText(added)} {fault:before its disk has it}.`
  if (added) {
    const { currentTerm, commitIndex: committed } = cluster.node(leader)
    const isHeldBack = added.term < currentTerm && log.indexOf(added) >= committed
    return `Server ${follower} writes ${entryText(added)} to its disk, and acknowledges it.${isHeldBack ? ' It is from an earlier term, so the leader **does not commit it yet**.' : ''}`
  }
  if (log.length < (cluster.node(leader).matchIndex[follower] as number))
    return `Server ${follower} {fault:has lost an entry that it acknowledged}. The leader trusts the acknowledgement, and does not send the entry again.`
  if (acknowledged.length > before.acknowledged)
    return `Server ${follower} already has ${entryText(acknowledged.at(-1) as Entry)}, and acknowledges it.`
  return commitIndex > before.commitIndex
    ? `The leader’s heartbeat tells server ${follower} how far the log is committed.`
    : `Server ${follower} answers the leader’s heartbeat.`
}

function entryText(entry: Entry): string {
  const value = writeIn(entry)
  return value ? `{${value}}` : `the empty entry of term ${entry.term}`
}

/** What one server knows. */
export function viewText(servers: RaftServers, id: NodeId): string {
  const node = servers.cluster.living.get(id)
  if (node === undefined) return `Server ${id} is down, and sees nothing.`
  const vote =
    node.votedFor === undefined
      ? 'it remembers no vote'
      : `it voted for ${node.votedFor === id ? 'itself' : `server ${node.votedFor}`}`
  return `**Server ${id} knows only its own state.** It is a ${node.role} in term ${node.currentTerm}, and ${vote}. It cannot tell a cut link from a crashed or a slow server.`
}
