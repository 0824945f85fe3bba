import type { NodeId } from '@quorate/protocol-api'
import { isQuorum } from './quorum.ts'
import type { Message } from './raft.messages.ts'
import type { Raft } from './raft.ts'

/**
 * PreVote (dissertation, §9.6): before a server campaigns, it asks whether a majority would vote for it. No
 * term or vote changes, so a server that was partitioned does not disrupt the others.
 */
export function startPreVote(raft: Raft): void {
  raft.role = 'preCandidate'
  raft.votes.clear()
  raft.votes.add(raft.host.self)
  raft.awaitElection()
  if (isQuorum(raft.configuration, raft.votes)) {
    raft.startElection(false)
    return
  }
  const request = {
    kind: 'requestPreVote',
    term: raft.currentTerm,
    lastLogIndex: raft.lastIndex,
    lastLogTerm: raft.lastTerm,
  } as const
  // A pre-vote promises nothing, so neither the request nor the reply waits for the disk.
  for (const voter of raft.otherVoters()) raft.host.sendEagerly(voter, request)
}

export function onRequestPreVote(
  raft: Raft,
  from: NodeId,
  { term, lastLogIndex, lastLogTerm }: Message<'requestPreVote'>,
): void {
  const granted = term === raft.currentTerm && raft.isUpToDate(lastLogIndex, lastLogTerm)
  raft.host.sendEagerly(from, { kind: 'requestPreVoteReply', term: raft.currentTerm, granted })
}

export function onRequestPreVoteReply(
  raft: Raft,
  from: NodeId,
  { term, granted }: Message<'requestPreVoteReply'>,
): void {
  if (raft.role !== 'preCandidate' || term !== raft.currentTerm || !granted) return
  raft.votes.add(from)
  if (isQuorum(raft.configuration, raft.votes)) raft.startElection(false)
}
