import type { LogCell, LogSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { hashName } from '@quorate/protocol-api/text/caption-text'
import { batchCell } from '@quorate/state-machines/command-cell'
import type { Pbft } from '../pbft.ts'
import { pbftCaption } from './pbft.caption.ts'
import { pbftMessageSummary } from './pbft.message-summary.ts'
import { pbftVotes, votesOn } from './pbft.votes-summary.ts'

export const pbftPresentation: Presentation<Pbft> = {
  summary,
  log,
  message: pbftMessageSummary,
  votes: pbftVotes,
  caption: pbftCaption,
}

function summary(node: Pbft): NodeSummary {
  const { view, quorum } = node
  const timer = 'viewChange'
  const period = { name: 'view', number: view, hue: view + 1 }
  if (node.changing) {
    const from = node.host.nodes.filter((id) => node.viewChanges[id]?.view === view)
    const tally = { what: 'view changes', from, needed: quorum }
    return { status: 'candidate', role: `wants view ${view}`, period, tally, timer }
  }
  const role = node.isPrimary
    ? ({ status: 'leader', role: 'primary' } as const)
    : ({ status: 'follower', role: 'backup', follows: node.primaryOf(view) } as const)
  const sequence = node.executed + 1
  const proposal = node.log.get(sequence)?.prePrepare
  if (proposal?.view !== view) return { ...role, period, timer }
  const [, prepare, commit] = votesOn(node, sequence)?.phases ?? []
  const phase = prepare?.outcome === undefined ? prepare : commit
  const name = hashName(proposal.digest)
  const from = phase?.speakers.filter((_, index) => phase.said[index] === name) ?? []
  const tally = { what: `${phase?.name} ${sequence}`, from, needed: quorum }
  return { ...role, period, tally, value: cell(node, sequence).text, timer }
}

function log(node: Pbft): LogSummary {
  let lastIndex = Math.max(node.lowWatermark, node.executed)
  while (node.log.get(lastIndex + 1)?.prePrepare !== undefined) lastIndex += 1
  return {
    firstIndex: node.lowWatermark + 1,
    lastIndex,
    committedIndex: node.executed,
    cell: (sequence) => cell(node, sequence),
  }
}

function cell(node: Pbft, sequence: number): LogCell {
  const entry = node.log.get(sequence)
  const proposal = entry?.committed ?? entry?.prePrepare
  if (entry === undefined || proposal === undefined) return { period: 0, text: 'gap' }
  const batch = node.batchOf(entry, proposal.digest)
  return {
    period: proposal.view,
    hue: proposal.view + 1,
    text: batch ? batchCell(batch.requests) : hashName(proposal.digest),
  }
}
