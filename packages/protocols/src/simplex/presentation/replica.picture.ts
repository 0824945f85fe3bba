import { equalBytes, type NodeId } from '@quorate/protocol-api'
import type { ViewsItem, ViewTally } from '@quorate/protocol-api/contract/pictures/views'
import { batchCell } from '@quorate/state-machines/command-cell'
import { type Block, dummy, type Statement } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'

const shownViews = 10

const outcomes = [
  ['notarisation', 'notarised'],
  ['finalisation', 'final'],
  ['nullification', 'nullified'],
] as const

/** The items of the picture `views`: the current view and those before it. */
export function recentViews(node: Replica): ViewsItem[] {
  const { finalisation } = node
  const first = Math.max(1, node.view - shownViews + 1)
  const final = [...node.branch(finalisation, first - 1)]
  // Below this view the node lacks the final blocks, so it cannot tell which views they skip.
  const known = final.at(-1)?.parent.view ?? finalisation.view - 1
  const items: ViewsItem[] = []
  for (let view = Math.max(first, known + 1); view <= node.view; view += 1) {
    const isOpen = view > finalisation.view
    const notarised = node.notarisedIn(view)
    const proposal = notarised ? node.blockOf(notarised) : node.blocks.get(view)
    const isFinal = view === finalisation.view || final.some((block) => block.view === view)
    items.push({
      key: String(view),
      view,
      leader: node.leaderOf(view),
      current: view === node.view,
      ...(proposal && { block: blockOf(proposal) }),
      notarised: isFinal || notarised !== undefined,
      nullified: isOpen ? node.isNullified(view) : !isFinal,
      final: isFinal,
      tallies: [...new Set(['vote', node.finalisedBy, 'nullify'] as const)].map((name) =>
        tallyOf(node, view, name, name === 'nullify' ? dummy : (notarised?.block ?? proposal?.id)),
      ),
    })
  }
  return items
}

function blockOf({ requests, parent }: Block): NonNullable<ViewsItem['block']> {
  return { text: batchCell(requests), parentView: parent.view }
}

/** @param block the block whose supporters are counted; by default, the one that the lowest sender named */
export function tallyOf(
  node: Replica,
  view: number,
  name: Statement['kind'],
  block: Uint8Array | undefined,
): ViewTally {
  const signed = [...signersOf(node, view, name)].sort(([left], [right]) => left - right)
  const counted = block ?? signed[0]?.[1] ?? dummy
  const senders = (agree: boolean) =>
    signed.filter(([, own]) => equalBytes(own, counted) === agree).map(([id]) => id)
  return {
    name,
    from: senders(true),
    conflicting: senders(false),
    thresholds: outcomes
      .filter(([kind]) => node.statementIn(kind) === name)
      .map(([kind, outcome]) => ({ count: node.signaturesNeeded(kind), outcome })),
  }
}

/** The block that each node has signed for, from its own message or from a certificate. */
function signersOf(node: Replica, view: number, kind: Statement['kind']): Map<NodeId, Uint8Array> {
  const signed = new Map<NodeId, Uint8Array>()
  for (const [id, { block }] of node.tallies.get(view)?.[kind] ?? []) signed.set(id, block)
  const { finalisation } = node
  const certificates = view === finalisation.view ? [finalisation] : node.certificates.get(view)
  for (const certificate of certificates?.toReversed() ?? []) {
    if (node.statementIn(certificate.kind) !== kind) continue
    for (const { node: id } of certificate.signatures) signed.set(id, certificate.block)
  }
  return signed
}
