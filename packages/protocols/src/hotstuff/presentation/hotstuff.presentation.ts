import type { LogSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { Block } from '../hotstuff.messages.ts'
import type { HotStuff } from '../hotstuff.ts'
import { hotStuffCaption } from './hotstuff.caption.ts'
import { hotStuffMessageSummary } from './hotstuff.message-summary.ts'
import { hotStuffVotes } from './hotstuff.votes-summary.ts'

export const hotStuffPresentation: Presentation<HotStuff> = {
  summary,
  log,
  message: hotStuffMessageSummary,
  votes: hotStuffVotes,
  caption: hotStuffCaption,
}

function summary(node: HotStuff): NodeSummary {
  const { curView, quorum } = node
  const { nodes, self } = node.host
  const period = { name: 'view', number: curView }
  const timer = 'view'
  if (node.interrupted) {
    const from = nodes.filter((id) => node.newViews.get(id)?.view === curView)
    const tally = { what: 'timeouts', from, needed: quorum }
    return { status: 'candidate', role: `timed out in view ${curView}`, period, tally, timer }
  }
  const block = node.tree.get(curView)
  const value = block && { value: batchCell(block.requests) }
  const leader = node.leaderOf(curView)
  if (leader === self) return { status: 'leader', role: 'leads', period, ...value, timer }
  if (node.leaderOf(curView + 1) !== self) {
    return { status: 'follower', role: 'follows', period, follows: leader, ...value, timer }
  }
  const from = nodes.filter((id) => node.votes.get(id)?.view === curView)
  const tally = { what: `votes in view ${curView}`, from, needed: quorum }
  return {
    status: 'follower',
    role: 'leads next',
    period,
    follows: leader,
    tally,
    ...value,
    timer,
  }
}

/** The branch that the next leader extends. What came before the checkpoint is not kept. */
function log(node: HotStuff): LogSummary {
  const branch: Block[] = []
  let block = node.blockOf(node.genericQC)
  while (block !== undefined) {
    branch.push(block)
    block = node.blockOf(block.justify)
  }
  const firstIndex = node.checkpoint.height + 1
  return {
    firstIndex,
    lastIndex: node.checkpoint.height + branch.length,
    committedIndex: node.executed.height,
    cell(height) {
      const { requests, view } = branch[branch.length - 1 - (height - firstIndex)] as Block
      return { period: view, text: batchCell(requests) }
    },
  }
}
