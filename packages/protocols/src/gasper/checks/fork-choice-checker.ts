import { blockText } from '@quorate/properties/chain/block-text'
import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Attestation, GasperRecord, Root } from '../gasper.messages.ts'
import type { BlockEntry } from '../gasper.state.ts'
import type { Gasper } from '../gasper.ts'

/** The check walks the whole tree, so it pauses in a long inactivity leak. */
const maxBlocks = 128

/**
 * Whenever a node accepts a block or attests, it has counted the last slot's votes, and its head is the one
 * that LMD-GHOST gives. The checker computes that by the definition, with none of the node's shortcuts.
 */
export class FollowsForkChoice implements Checker<Gasper> {
  readonly property = 'fork choice'
  readonly kind = 'safety'
  violation: Violation | undefined
  private isDue = false

  recorded(_id: NodeId, { kind }: GasperRecord): void {
    if (kind === 'block' || kind === 'attested') this.isDue = true
  }

  stepped(id: NodeId, node: Gasper, { event }: Moment): void {
    const isDue = this.isDue
    this.isDue = false
    if (!isDue) return
    const hasNoChoice = node.leaves.size === 1 && node.leaves.has(node.head)
    if (hasNoChoice || node.blocks.size > maxBlocks) return
    const message = ignoredVoteText(id, node) ?? wrongHeadText(id, node)
    if (message)
      this.violation ??= { property: this.property, message, nodes: [id], events: [event] }
  }
}

/** A valid vote is its validator's latest, unless it has a later one, or the node knows that it equivocated. */
function ignoredVoteText(id: NodeId, node: Gasper): string | undefined {
  for (const vote of node.attestationPool.get(node.slot - 1) ?? []) {
    const ignored = vote.validators.find((index) => {
      const latest = node.latestMessages[index]
      const isCounted =
        latest && (latest.head === vote.head || latest.target.epoch > vote.target.epoch)
      return !isCounted && !node.equivocatingIndices.has(index)
    })
    if (ignored === undefined || !isValid(node, vote)) continue
    return `in slot ${node.slot} node ${id} ignores the vote of validator ${ignored} for block ${blockText(vote.head)}`
  }
  return undefined
}

function isValid(node: Gasper, { slot, head, target }: Attestation): boolean {
  const entry = node.blocks.get(head)
  if (entry === undefined || entry.block.slot > slot) return false
  const epoch = Math.floor(slot / node.parameters.slotsPerEpoch)
  return target.epoch === epoch && checkpointOf(node, entry, epoch) === target.root
}

function checkpointOf(
  { blocks, parameters }: Gasper,
  tip: BlockEntry,
  epoch: number,
): Root | undefined {
  let entry: BlockEntry | undefined = tip
  while (entry && entry.block.slot > epoch * parameters.slotsPerEpoch)
    entry = blocks.get(entry.block.parent)
  return entry?.block.id
}

function wrongHeadText(id: NodeId, node: Gasper): string | undefined {
  const head = expectedHead(node)
  if (head === node.head) return undefined
  const name = (root: Root) =>
    `block ${blockText(root)} of slot ${node.blocks.get(root)?.block.slot}`
  const boost = head === node.proposerBoostRoot ? ', which has the proposer boost' : ''
  return `in slot ${node.slot} the head of node ${id} is ${name(node.head)}, but LMD-GHOST leads to ${name(head)}${boost}`
}

function expectedHead(node: Gasper): Root {
  const weights = weightsOf(node)
  const children = new Map<Root, BlockEntry[]>()
  for (const entry of node.blocks.values()) {
    children.set(entry.block.parent, [...(children.get(entry.block.parent) ?? []), entry])
  }
  const heaviestFirst = ({ block: a }: BlockEntry, { block: b }: BlockEntry) =>
    (weights.get(b.id) ?? 0) - (weights.get(a.id) ?? 0) || (a.id < b.id ? 1 : -1)
  const search = (entry: BlockEntry): Root | undefined => {
    const below = children.get(entry.block.id)
    if (below === undefined) return isViable(node, entry) ? entry.block.id : undefined
    for (const child of below.sort(heaviestFirst)) {
      const leaf = search(child)
      if (leaf !== undefined) return leaf
    }
    return undefined
  }
  return search(node.entryOf(node.justified.root)) ?? node.justified.root
}

function weightsOf(node: Gasper): Map<Root, number> {
  const own = new Map<Root, number>()
  const add = (to: Map<Root, number>, root: Root, weight: number) =>
    to.set(root, (to.get(root) ?? 0) + weight)
  let total = 0
  for (const [
    index,
    { effectiveBalance, exitEpoch, slashed },
  ] of node.justifiedState.validators.entries()) {
    if (exitEpoch !== undefined && exitEpoch <= node.justified.epoch) continue
    total += effectiveBalance
    const vote = node.latestMessages[index]
    if (vote && !slashed && !node.equivocatingIndices.has(index))
      add(own, vote.head, effectiveBalance)
  }
  const { slotsPerEpoch, proposerScoreBoost } = node.parameters
  add(
    own,
    node.proposerBoostRoot,
    Math.floor((Math.floor(total / slotsPerEpoch) * proposerScoreBoost) / 100),
  )
  const weights = new Map<Root, number>()
  for (const [root, weight] of own) {
    for (let entry = node.blocks.get(root); entry; entry = node.blocks.get(entry.block.parent)) {
      add(weights, entry.block.id, weight)
    }
  }
  return weights
}

function isViable(node: Gasper, leaf: BlockEntry): boolean {
  const { justified, finalized, parameters } = node
  const epoch = Math.floor(node.slot / parameters.slotsPerEpoch)
  const isPulledUp = leaf.block.slot < epoch * parameters.slotsPerEpoch
  const source = isPulledUp ? leaf.unrealizedJustified : leaf.state.currentJustified
  const isRecent =
    justified.epoch === 0 || source.epoch === justified.epoch || epoch - source.epoch <= 2
  return isRecent && checkpointOf(node, leaf, finalized.epoch) === finalized.root
}
