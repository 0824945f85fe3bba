import type { LogCell, LogSummary, NodeId, NodeSummary, Presentation } from '@quorate/protocol-api'
import { commandCell } from '@quorate/state-machines/command-cell'
import { majorityOf } from '../quorum.ts'
import type { Raft } from '../raft.ts'
import { raftCaption } from './raft.caption.ts'
import { raftMessageSummary } from './raft.message-summary.ts'

export const raftPresentation: Presentation<Raft> = {
  summary,
  log,
  message: raftMessageSummary,
  caption: raftCaption,
}

function summary(node: Raft): NodeSummary {
  const { currentTerm, leader, host, configuration } = node
  const period = { name: 'term', number: currentTerm }
  const needed = majorityOf(configuration.voters.length)
  switch (node.role) {
    case 'leader': {
      // Until it commits an entry, the votes are all that it has received from the others.
      const tally = node.hasCommittedInTerm()
        ? { what: 'acknowledgements', from: answering(node), needed }
        : { what: 'votes', from: [...node.votes], needed }
      return { status: 'leader', role: 'leads', period, tally, timer: 'heartbeat' }
    }
    case 'candidate': {
      const tally = { what: 'votes', from: [...node.votes], needed }
      return { status: 'candidate', role: 'asks for votes', period, tally, timer: 'election' }
    }
    case 'preCandidate': {
      const tally = { what: 'would vote for it', from: [...node.votes], needed }
      return { status: 'candidate', role: 'asks if it could win', period, tally, timer: 'election' }
    }
    case 'follower': {
      const known = leader === undefined ? {} : { follows: leader }
      const learns = configuration.learners.includes(host.self)
      const role = learns ? 'learns' : leader === undefined ? 'waits' : 'follows'
      return { status: 'follower', role, period, ...known, timer: 'election' }
    }
  }
}

/** The nodes that acknowledged one of the leader's recent heartbeat rounds. */
function answering({ acknowledgedRound, members, round }: Raft): NodeId[] {
  const recentRound = Math.max(1, round - 2)
  return members.filter((id) => (acknowledgedRound[id] ?? 0) >= recentRound)
}

function log(node: Raft): LogSummary {
  return {
    firstIndex: node.discardedIndex + 1,
    lastIndex: node.lastIndex,
    committedIndex: node.commitIndex,
    cell: (index) => cell(node, index),
  }
}

function cell(node: Raft, index: number): LogCell {
  const { term, content } = node.entryAt(index)
  switch (content.kind) {
    case 'noOp':
      return { period: term, text: 'no-op' }
    case 'write':
      return { period: term, text: commandCell(content.body) }
    case 'configuration':
    case 'addressBook':
      return { period: term, text: 'members' }
  }
}
