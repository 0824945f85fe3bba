import type { LogSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import { Round } from '../tendermint.state.ts'
import type { Tendermint } from '../tendermint.ts'
import { tendermintCaption } from './tendermint.caption.ts'
import { tendermintMessageSummary } from './tendermint.message-summary.ts'
import { tendermintVotes, voters } from './tendermint.votes-summary.ts'

export const tendermintPresentation: Presentation<Tendermint> = {
  summary,
  log,
  message: tendermintMessageSummary,
  votes: tendermintVotes,
  caption: tendermintCaption,
}

function summary(node: Tendermint): NodeSummary {
  const { height, lockedRound, round, step } = node
  const period = { name: 'height', number: height, hue: height + 1 }
  const proposer = node.proposer(height, round)
  if (step === 'newHeight') return { status: 'follower', role: 'waits for requests', period }
  const held = node.rounds.get(round) ?? Round.initial()
  const name = step === 'precommit' ? 'precommit' : 'prevote'
  const votes = node.votesOf(held, name)
  const tally = {
    what: `${name}s`,
    from: voters(node).filter((id) => votes.byVoter.get(id)?.id !== undefined),
    needed: node.quorum,
  }
  const [first] = held.proposals
  const value = first && { value: batchCell(first.proposal.value.requests) }
  if (proposer === node.host.self) {
    return { status: 'leader', role: 'proposes', period, tally, ...value, timer: step }
  }
  const role =
    lockedRound >= 0
      ? 'is locked'
      : { propose: 'awaits a block', prevote: 'prevotes', precommit: 'precommits' }[step]
  return { status: 'follower', role, period, follows: proposer, tally, ...value, timer: step }
}

/** The decided blocks, and after them the one that is proposed. */
function log(node: Tendermint): LogSummary {
  const { discarded, height } = node
  const proposal = node.rounds.get(node.round)?.proposals[0]?.proposal
  return {
    firstIndex: discarded,
    lastIndex: proposal ? height : height - 1,
    committedIndex: height - 1,
    cell(index) {
      if (index === height && proposal) {
        return {
          period: proposal.round,
          hue: proposal.round + 1,
          text: batchCell(proposal.value.requests),
        }
      }
      const { block, certificate } = node.commitAt(index)
      return {
        period: certificate.round,
        hue: certificate.round + 1,
        text: batchCell(block.requests),
      }
    },
  }
}
