import type { MessageSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import { blockBy } from '../dag.ts'
import type { MysticetiMessage } from '../mysticeti.messages.ts'
import type { Mysticeti } from '../mysticeti.ts'
import { mysticetiCaption } from './mysticeti.caption.ts'
import { dagItems } from './mysticeti.picture.ts'

export const mysticetiPresentation: Presentation<Mysticeti> = {
  summary,
  message: (message) => messageSummary(message as MysticetiMessage),
  picture: { kind: 'dag', items: dagItems },
  caption: mysticetiCaption,
}

function summary(node: Mysticeti): NodeSummary {
  const { dag, host, quorum, hasEntered } = node
  // A node stays in the round of its latest block until it holds a quorum of that round.
  const round = hasEntered ? node.round : node.round - 1
  const period = { name: 'round', number: round }
  if (!node.isActive) return { status: 'follower', role: 'idle', period }
  if (hasEntered) {
    return { status: 'follower', role: 'waits for a leader', period, timer: 'leader' }
  }
  const from = host.nodes.filter((author) => blockBy(dag, author, round) !== undefined)
  const tally = { what: `blocks of round ${round}`, from, needed: quorum }
  return node.commitRule().leaderOf(round) === host.self
    ? { status: 'leader', role: 'leads', period, tally }
    : { status: 'follower', role: 'proposes', period, tally }
}

function messageSummary(message: MysticetiMessage): MessageSummary {
  switch (message.kind) {
    case 'block': {
      const { round, requests } = message.block
      return requests.length > 0
        ? {
            kind: 'data',
            period: round,
            text: `proposes ${batchCell(requests)} in round ${round}`,
          }
        : { kind: 'vote', period: round, text: `sends an empty block of round ${round}` }
    }
    case 'fetch':
      return { kind: 'request', text: 'asks for the blocks that it lacks' }
    case 'blocks':
      return { kind: 'data', text: 'sends missing blocks' }
    case 'checkpointVote':
      return { kind: 'vote', text: `signs its state after round ${message.position}` }
    case 'snapshot':
      return {
        kind: 'data',
        text: `sends the state after round ${message.checkpoint.position}`,
      }
  }
}
