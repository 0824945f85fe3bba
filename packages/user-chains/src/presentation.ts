import { blockText as blockName } from '@quorate/properties/chain/block-text'
import type {
  BlockSummary,
  Caption,
  FaultState,
  MessageSummary,
  NodeId,
  Presentation,
} from '@quorate/protocol-api'
import { reversalSummaryOf } from './double-spend/reversal-summary.ts'
import { type ChainMessage, idOf, type NodeBlock } from './messages.ts'
import { Miner } from './miner.ts'
import type { RulesNode } from './rules-node.ts'
import { contentsOf } from './state/block-contents.ts'
import type { StateNode } from './state/state-node.ts'

export const chainPresentation: Presentation<RulesNode> = {
  summary(node) {
    const { head } = node
    const block = extendedBy(node)
    const verb = node instanceof Miner ? `mines on${block === head ? '' : ' its own'}` : 'is at'
    const value = blockName(idOf(block))
    const period = { name: 'block', number: block.height, hue: Number.parseInt(value, 16) || 1 }
    return { role: `${verb} block ${block.height}`, period, value }
  },
  chain: (node) => ({
    tip: summaryOf(node, node.head),
    minesOn: summaryOf(node, extendedBy(node)),
  }),
  // A signed chain has no hash power, and an attacker with all of it has nobody to race.
  reversal: (node, hashShare) =>
    node instanceof Miner && hashShare < 0.999
      ? reversalSummaryOf(node.rules, hashShare)
      : undefined,
  blockName,
  message,
  caption,
}

const extendedBy = (node: RulesNode) => (node instanceof Miner ? node.minesOn : node.head)

/** The lab takes a new summary for a new block. */
const summaries = new WeakMap<NodeBlock, BlockSummary>()

function summaryOf(node: RulesNode, block: NodeBlock): BlockSummary {
  const summary = summaries.get(block) ?? {
    id: idOf(block),
    height: block.height,
    shownFields: {
      difficulty: block.difficulty,
      timeMs: block.timeMs,
      uncles: block.uncles.map((uncle) => ({ id: idOf(uncle), height: uncle.height })),
      ...('stateAfter' in node && { contents: contentsOf(node as StateNode, block) }),
    },
    get parent() {
      return block.height > 0 ? summaryOf(node, block.parent) : undefined
    },
  }
  summaries.set(block, summary)
  return summary
}

function message(given: unknown): MessageSummary {
  const sent = given as ChainMessage
  switch (sent.kind) {
    case 'publish':
    case 'fetched': {
      const names = sent.blocks.map(({ id }) => blockName(id))
      return {
        text: names.length === 1 ? `sends block ${names[0]}` : `sends ${names.length} blocks`,
      }
    }
    case 'announce':
      return { kind: 'vote', text: `has block ${blockName(sent.id)}` }
    case 'head':
      return { kind: 'heartbeat', text: `is at block ${blockName(sent.id)}` }
    case 'fetch':
      return { kind: 'request', text: `asks for block ${blockName(sent.id)}` }
    case 'transaction':
      return { text: 'relays a transaction' }
  }
}

function caption(nodes: ReadonlyMap<NodeId, RulesNode>, { byzantine }: FaultState): Caption {
  const heads = [...nodes].flatMap(([id, node]) => (byzantine.includes(id) ? [] : [node.head]))
  const [best] = heads.sort((left, right) => right.height - left.height)
  if (!best) return { title: 'No honest node is up.', reason: 'Their blocks are on their disks.' }
  const [attacker] = [...nodes].find(([, node]) => extendedBy(node) !== node.head) ?? []
  const reason =
    attacker === undefined
      ? 'Each node extends the head that the fork choice gives it.'
      : `Node ${attacker} mines on a branch of its own.`
  const other = heads.find((head) => !head.leadsTo(best))
  if (other)
    return { title: `The chain forks after block ${best.commonAncestor(other).height}.`, reason }
  if (heads.some((head) => head !== best))
    return { title: `Block ${best.height} has not reached all nodes.`, reason }
  return { title: `All nodes agree up to block ${best.height}.`, reason }
}
