// How the lab draws your nodes. You need not read or change this file.

import type { Infer, MessageSummary, Presentation } from 'quorate'
import type { RaftNode } from '../node.ts'

type Message = Infer<(typeof RaftNode)['schema']['message']>

const labels = { follower: 'follows', candidate: 'asks for votes', leader: 'leads' }

export const presentation: Presentation<RaftNode> = {
  summary: (node) => ({
    status: node.role,
    role: labels[node.role],
    period: { name: 'term', number: node.currentTerm },
    ...(node.leaderId !== undefined && { follows: node.leaderId }),
    ...(node.role === 'candidate' && {
      tally: { what: 'votes', from: [...node.votes], needed: node.majority() },
    }),
  }),
  log: ({ log, commitIndex }) => ({
    firstIndex: 1,
    lastIndex: log.length,
    committedIndex: Math.min(commitIndex, log.length),
    cell(index) {
      const { term = 0, body = new Uint8Array() } = log[index - 1] ?? {}
      // The model checker's commands are single letters. The simulator's are too long for a cell.
      return { period: term, text: body.length === 1 ? String.fromCharCode(body[0] ?? 0) : '' }
    },
  }),
  message: (message) => summaryOf(message as Message),
  caption(nodes) {
    const leaders = [...nodes].filter(([, { role }]) => role === 'leader')
    const titles = leaders.map(([id, node]) => `Node ${id} leads term ${node.currentTerm}.`)
    return { title: titles.join(' ') || 'There is no leader.', reason: '' }
  },
}

function summaryOf(message: Message): MessageSummary {
  const period = message.term
  switch (message.kind) {
    case 'requestVote': {
      const last = `the last entry has index ${message.lastLogIndex} and term ${message.lastLogTerm}`
      return { kind: 'request', period, text: `a request for a vote in term ${period}; ${last}` }
    }
    case 'requestVoteReply':
      return message.voteGranted
        ? { kind: 'vote', period, text: `a vote in term ${period}` }
        : { kind: 'response', period, text: `a refusal to vote in term ${period}` }
    case 'appendEntries': {
      const { entries, prevLogIndex, prevLogTerm, leaderCommit } = message
      const what = entries.length === 1 ? '1 entry' : `${entries.length} entries`
      const text = `${what} after index ${prevLogIndex} of term ${prevLogTerm}; leaderCommit is ${leaderCommit}`
      return { kind: entries.length === 0 ? 'heartbeat' : 'data', period, text }
    }
    case 'appendEntriesReply': {
      const text = message.success
        ? `success, with matchIndex ${message.matchIndex}`
        : 'a rejection of the entries'
      return { kind: 'response', period, text }
    }
  }
}
