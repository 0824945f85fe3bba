import type {
  Caption,
  FaultState,
  MessageSummary,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import type { SlotsItem } from '@quorate/protocol-api/contract/pictures/slots'
import { nodesText, numberInWords } from '@quorate/protocol-api/text/caption-text'
import { isOnChain } from '../../chains/active-chain.ts'
import { PrivateChain } from '../checks/praos.attacks.ts'
import type { Block, PraosMessage } from '../praos.messages.ts'
import type { Praos } from '../praos.ts'

/** The picture has this many blocks of a node's chain. */
const blocksShown = 16

export const praosPresentation: Presentation<Praos> = {
  summary,
  blockName: (id) => nameOf({ id }),
  message: (message) => messageSummary(message as PraosMessage),
  picture: { kind: 'slots', items },
  caption,
}

const nameOf = ({ id }: Pick<Block, 'id'>) => id.slice(-4)

function summary({ head: { block }, slot, host }: Praos): NodeSummary {
  const leads = block.height > 0 && block.slot === slot && block.issuer === host.self
  const hue = 1 + Number.parseInt(nameOf(block), 16)
  return {
    status: leads ? 'leader' : 'follower',
    role: leads ? 'won this slot' : `is at block ${block.height}`,
    period: { name: 'block', number: block.height, hue },
    value: nameOf(block),
    timer: 'slot',
  }
}

function messageSummary(message: PraosMessage): MessageSummary {
  switch (message.kind) {
    case 'chain': {
      const { blocks } = message
      const last = blocks.at(-1)
      const more = blocks.length > 1 ? `${blocks.length} blocks, up to ` : ''
      const text = last
        ? `sends ${more}block ${nameOf(last)} of slot ${last.slot}`
        : 'sends no block'
      return { kind: 'data', text }
    }
    case 'tip':
      return { kind: 'heartbeat', text: `has a chain of height ${message.height}` }
    case 'fetch':
      return { kind: 'request', text: `asks for a chain higher than ${message.height}` }
    case 'transaction':
      return { kind: 'data', text: 'relays a transaction' }
  }
}

function items(node: Praos): SlotsItem[] {
  const { activeChain, finalisedHeight, slot, parameters } = node
  const { id, slot: finalSlot } = node.blockOf(activeChain[finalisedHeight] as string) as Block
  const adopted = activeChain.slice(-blocksShown).map((key) => node.blockOf(key) as Block)
  const secret = node instanceof PrivateChain ? node.branch.slice(-blocksShown) : []
  const blocks = [...adopted, ...secret].map(
    ({ id: key, parent, slot, height, issuer }): SlotsItem => {
      const origin =
        height === 0 ? { parent: undefined, proposer: undefined } : { parent, proposer: issuer }
      return { key, kind: 'block', slot, height, ...origin }
    },
  )
  const position = { slot, slotsPerEpoch: parameters.epochSlots, head: node.head.block.id }
  return [
    { key: 'position', kind: 'position', ...position, finalised: { id, slot: finalSlot } },
    ...blocks,
  ]
}

function caption(nodes: ReadonlyMap<NodeId, Praos>, { byzantine, sides }: FaultState): Caption {
  const correct = [...nodes].filter(([id]) => !byzantine.includes(id))
  const [best] = correct
    .map(([, node]) => node)
    .sort((a, b) => b.head.block.height - a.head.block.height)
  if (best === undefined) {
    return {
      title: 'No correct node is up.',
      reason: 'Slots pass, and nobody draws their lottery.',
    }
  }
  const { block } = best.head
  const conflicting = correct.filter(([, node]) => !isOnChain(best, node.head.block))
  if (conflicting.length > 0) return forkCaption(best, conflicting, sides.length > 1)
  if (block.height === 0) {
    return {
      title: 'Nobody has won a slot yet.',
      reason:
        'In each slot, every node draws a secret number. It leads the slot if that number is low enough for its stake.',
    }
  }
  const behind = correct.filter(([, node]) => node.head.block.id !== block.id).length
  return {
    title: `Node ${block.issuer} won slot ${block.slot}, and made block ${block.height}.`,
    reason:
      behind === 0
        ? 'Nobody could know the winner in advance. Each later block makes this one less likely to be undone.'
        : `The block carries the proof of its lottery. It has yet to reach ${numberInWords(behind)} of the nodes that are up.`,
  }
}

function forkCaption(best: Praos, conflicting: [NodeId, Praos][], isPartitioned: boolean): Caption {
  const isLasting = conflicting.some(([, { activeChain, finalisedHeight }]) => {
    const height = Math.min(finalisedHeight, best.head.block.height)
    return activeChain[height] !== best.activeChain[height]
  })
  if (isLasting) {
    return {
      title: 'The chain has split for good.',
      reason: `The fork is more than k = ${best.parameters.k} blocks deep, and no node undoes that many, even for a longer chain.`,
    }
  }
  const ids = conflicting.map(([id]) => id)
  const who = ids.length > 4 ? `${ids.length} nodes` : nodesText(ids)
  return {
    title: 'The chain has forked.',
    reason: isPartitioned
      ? 'Each side of the partition extends its own branch. When it heals, the longer branch wins, unless the fork is more than k blocks deep.'
      : `There is another branch, at ${who}. A node keeps its branch until it sees a longer one.`,
  }
}
