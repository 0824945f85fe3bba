import type {
  Caption,
  FaultState,
  MessageSummary,
  NodeId,
  NodeSummary,
  Presentation,
} from '@quorate/protocol-api'
import type { Choice, PopulationItem } from '@quorate/protocol-api/contract/pictures/population'
import { confidenceOf } from '../snowflake-tree.ts'
import type { SnowmanMessage } from '../snowman.messages.ts'
import type { Snowman } from '../snowman.ts'
import { populationItems } from './population.ts'
import { stallCaption } from './stall.ts'

export const snowmanPresentation: Presentation<Snowman> = {
  summary,
  blockName: (id) => nameOf(id),
  message: (message) => messageSummary(message as SnowmanMessage),
  picture: { kind: 'population', items },
  caption,
}

const nameOf = (id: string) => id.slice(-4)

function choiceOf(id: string): Choice {
  return { name: nameOf(id), hue: 1 + (Number.parseInt(nameOf(id), 16) || 0) }
}

/** The block that a node is deciding: the preferred child of the accepted block, or else that block itself. */
function candidateOf({ activeChain, finalisedHeight }: Snowman): { id: string; height: number } {
  const height = Math.min(finalisedHeight + 1, activeChain.length - 1)
  return { id: activeChain[height] as string, height }
}

/** Nodes may be polling about different heights, and those blocks do not compete. */
function choiceAt(height: number, id: string): Choice {
  return { ...choiceOf(id), name: `block ${height} (${nameOf(id)})` }
}

function items(node: Snowman): PopulationItem[] {
  const { id, height } = candidateOf(node)
  const instance = node.instances.get(node.accepted.id)
  const opinion = {
    choice: choiceAt(height, id),
    confidence: instance ? confidenceOf(instance) : 0,
    isDecided: height === node.finalisedHeight,
  }
  // A vote for a block is a vote for its ancestor at the height in question.
  return populationItems(node, opinion, (choice) => {
    let block = node.blockOf(choice)
    while (block && block.height > height) block = node.blockOf(block.parent)
    return block && choiceAt(block.height, block.id)
  })
}

function summary(node: Snowman): NodeSummary {
  const { id, height } = candidateOf(node)
  const { name, hue } = choiceOf(id)
  const isAccepted = height === node.finalisedHeight
  return {
    status: isAccepted ? 'decided' : 'follower',
    role: isAccepted ? 'accepted' : 'polls',
    period: { name: 'block', number: height, hue },
    value: name,
  }
}

function messageSummary(message: SnowmanMessage): MessageSummary {
  switch (message.kind) {
    case 'block':
      return {
        kind: 'data',
        text: `proposes block ${nameOf(message.block.id)} in slot ${message.block.slot}`,
      }
    case 'query':
      return { kind: 'request', text: 'asks for its preferred block' }
    case 'chits':
      return {
        kind: 'vote',
        period: choiceOf(message.preferred).hue,
        text: `votes for block ${nameOf(message.preferred)} and its ancestors`,
      }
    case 'getBlocks':
      return { kind: 'request', text: `asks for the blocks above height ${message.above}` }
    case 'blocks':
      return { kind: 'response', text: 'sends the blocks that it prefers' }
    case 'transaction':
      return { kind: 'data', text: 'relays a transaction' }
  }
}

function caption(nodes: ReadonlyMap<NodeId, Snowman>, faults: FaultState): Caption {
  const { byzantine } = faults
  const correct = [...nodes].filter(([id]) => !byzantine.includes(id)).map(([, node]) => node)
  const [slowest] = correct.toSorted((left, right) => left.finalisedHeight - right.finalisedHeight)
  if (slowest === undefined)
    return { title: 'No correct node is up.', reason: 'Nobody polls, and nobody answers.' }
  const { k, alphaConfidence, beta } = slowest.parameters
  const height = slowest.finalisedHeight + 1
  const candidates = new Set(correct.flatMap(({ activeChain }) => activeChain[height] ?? []))
  if (candidates.size === 0) {
    const title =
      height === 1
        ? 'No block has been proposed yet.'
        : `Every node that is up has accepted ${height - 1} ${height === 2 ? 'block' : 'blocks'}.`
    return {
      title,
      reason:
        'The proposer of each slot is drawn by stake. It builds on the block that it prefers.',
    }
  }
  const undecided = correct.filter(({ finalisedHeight }) => finalisedHeight < height)
  const rule = `A node accepts a block once ${alphaConfidence} of a sample of ${k} vote for it, ${beta} times in a row.`
  const repeats = k >= slowest.host.nodes.length ? ' A sample can draw a node several times.' : ''
  const title =
    candidates.size === 1
      ? `Nodes are polling about block ${height}.`
      : `Nodes prefer ${candidates.size} different blocks at height ${height}.`
  return stallCaption(undecided, faults) ?? { title, reason: rule + repeats }
}
