import type { MessageSummary } from '@quorate/protocol-api'
import type { RaftMessage } from '../raft.messages.ts'

/** Summarises a Raft message. */
export function raftMessageSummary(given: unknown): MessageSummary {
  const message = given as RaftMessage
  const period = message.term
  switch (message.kind) {
    case 'appendEntries': {
      const { entries, prevLogIndex } = message
      if (entries.length === 0)
        return { kind: 'heartbeat', period, text: `still leads term ${period}` }
      const first = prevLogIndex + 1
      const last = prevLogIndex + entries.length
      const text = first === last ? `sends entry ${first}` : `sends entries ${first} to ${last}`
      return { kind: 'data', period, text }
    }
    case 'appendEntriesAccepted':
      return { kind: 'response', period, text: `has the log up to entry ${message.matchIndex}` }
    case 'appendEntriesRejected':
      return { kind: 'response', period, text: rejection(message) }
    case 'requestPreVote':
      return { kind: 'request', period, text: `asks who would vote for it in term ${period + 1}` }
    case 'requestPreVoteReply':
      return message.granted
        ? { kind: 'vote', period, text: 'would vote for it' }
        : { kind: 'response', period, text: 'would not vote for it' }
    case 'requestVote':
      return { kind: 'request', period, text: `asks for a vote in term ${period}` }
    case 'requestVoteReply':
      return message.granted
        ? { kind: 'vote', period, text: `votes for it in term ${period}` }
        : { kind: 'response', period, text: `does not vote for it in term ${period}` }
    case 'installSnapshot': {
      const text = `sends a chunk of the snapshot up to entry ${message.lastIncludedIndex}`
      return { kind: 'data', period, text }
    }
    case 'installSnapshotReply':
      return { kind: 'response', period, text: `has ${message.received} bytes of the snapshot` }
    case 'timeoutNow':
      return { kind: 'request', period, text: 'asks it to start an election now' }
    case 'readIndex':
      return { kind: 'request', period, text: 'asks for a read index' }
    case 'readIndexReply':
      return {
        kind: 'response',
        period,
        text: `replies with read index ${message.index}`,
      }
  }
}

function rejection({
  term,
  prevLogIndex,
  conflictTerm,
  conflictIndex,
}: Extract<RaftMessage, { kind: 'appendEntriesRejected' }>): string {
  if (prevLogIndex === 0) return `says that the current term is ${term}`
  return conflictTerm === 0
    ? `says that its log ends before entry ${conflictIndex}`
    : `says that its entry ${prevLogIndex} is from term ${conflictTerm}`
}
