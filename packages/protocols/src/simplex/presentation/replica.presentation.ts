import type { LogSummary, MessageSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { batchCell } from '@quorate/state-machines/command-cell'
import { type Block, dummy, type ReplicaMessage } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'
import { replicaCaption } from './replica.caption.ts'
import { recentViews, tallyOf } from './replica.picture.ts'

/** @param normalCase how the protocol commits a block, for the caption of a run without faults */
export function replicaPresentation(normalCase: string): Presentation<Replica> {
  return {
    summary,
    log,
    message: (message) => messageSummary(message as ReplicaMessage),
    picture: { kind: 'views', items: recentViews },
    caption: (nodes, faults) => replicaCaption(nodes, faults, normalCase),
  }
}

function summary(node: Replica): NodeSummary {
  const { view, host } = node
  const common = { period: { name: 'view', number: view }, timer: 'view' }
  if (node.hasSigned('nullify', view)) {
    const needed = node.signaturesNeeded('nullification')
    const tally = {
      what: 'nullify messages',
      from: tallyOf(node, view, 'nullify', dummy).from,
      needed,
    }
    return { status: 'candidate', role: `nullifies view ${view}`, tally, ...common }
  }
  const block = node.blocks.get(view)
  const needed = node.signaturesNeeded('notarisation')
  const voting = block && {
    value: batchCell(block.requests),
    tally: {
      what: `votes in view ${view}`,
      from: tallyOf(node, view, 'vote', block.id).from,
      needed,
    },
  }
  const leader = node.leaderOf(view)
  if (leader === host.self) return { status: 'leader', role: 'leads', ...voting, ...common }
  return { status: 'follower', role: 'follows', follows: leader, ...voting, ...common }
}

/** The executed blocks since the checkpoint, and the latest notarised branch that extends them. */
function log(node: Replica): LogSummary {
  const { executed } = node
  let view = node.view - 1
  while (view > executed.view && node.notarisedIn(view) === undefined) view -= 1
  const open = [...node.branch(node.notarisedIn(view) ?? executed, executed.view)]
  const ahead = open.at(-1)?.parent.view === executed.view ? open : []
  const branch = [...ahead, ...node.branch(executed, 0)]
  const lastIndex = executed.height + ahead.length
  return {
    firstIndex: lastIndex - branch.length + 1,
    lastIndex,
    committedIndex: executed.height,
    cell(height) {
      const block = branch[lastIndex - height] as Block
      return { period: block.view, text: batchCell(block.requests) }
    },
  }
}

function messageSummary(message: ReplicaMessage): MessageSummary {
  const about = (kind: NonNullable<MessageSummary['kind']>, view: number, text: string) => ({
    kind,
    period: view,
    text: `${text} view ${view}`,
  })
  switch (message.kind) {
    case 'propose': {
      const { view, parent, requests } = message.block
      const text = `proposes ${batchCell(requests)} in view ${view}, on the block of view ${parent.view}`
      return { kind: 'data', period: view, text }
    }
    case 'vote':
      return about('vote', message.view, 'votes for the block of')
    case 'nullify':
      return about('request', message.view, 'votes to nullify')
    case 'finalize':
      return about('vote', message.view, 'votes to finalise the block of')
    case 'certificate':
      return about('response', message.certificate.view, `sends a ${message.certificate.kind} of`)
    case 'status':
      return about('heartbeat', message.view, 'is in')
    case 'fetchCertificates':
      return about('request', message.view, 'asks for the certificates of')
    case 'fetchBlocks':
      return about('request', message.view, 'asks for the block of')
    case 'blocks':
      return { kind: 'data', text: 'sends missing blocks' }
    case 'snapshot':
      return {
        kind: 'data',
        text: `sends the state after block ${message.checkpoint.position}`,
      }
    case 'checkpointVote':
      return { kind: 'vote', text: `signs its state after block ${message.position}` }
  }
}
