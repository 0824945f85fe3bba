// The evidence for a violation by a chain with a state: the transactions, and what they did to the state.

import { finality } from '@quorate/properties/standard-properties'
import type { AnyNode, NodeId, Protocol } from '@quorate/protocol-api'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { type NodeBlock, sealedOf } from '@quorate/user-chains/messages'
import type { RulesNode } from '@quorate/user-chains/rules-node'
import { differences } from '@quorate/user-chains/state/persistent-map'
import { CheckedInvariant } from '@quorate/user-chains/state/state-invariants'
import { type StateNode, stateIfAny } from '@quorate/user-chains/state/state-node'
import {
  blockAtHeight,
  changesText,
  itemsText,
  stateText,
  transactionsText,
  transactionText,
} from '@quorate/user-chains/state/state-words'
import { maxNodes } from './node-fields.ts'

/** Of the blocks with transactions that lead to a broken invariant, only the latest are listed. */
const maxBlocks = 8
const maxTransactions = 12
const maxKeys = 24

/** @returns undefined unless the protocol is a chain with a state */
export function chainStates(
  protocol: Protocol | undefined,
  property: string,
  correct: ReadonlyMap<NodeId, AnyNode>,
): string[] | undefined {
  if (!protocol || !chainStateOf(protocol)) return undefined
  const nodes = correct as unknown as ReadonlyMap<NodeId, StateNode>
  const { chain } = protocol.node as unknown as typeof RulesNode
  const declared = chain.invariants?.find((one) => one.property === property)
  if (!declared) return [...finality, 'assertion'].includes(property) ? linesOfHeads(nodes) : []
  const invariant = new CheckedInvariant(chain.name, declared)
  for (const node of nodes.values()) {
    const block = invariant.firstBrokenBlock(node)
    if (block) return linesUpTo(node, block)
  }
  return []
}

/** The blocks with transactions that lead to a block, and the state after it. */
function linesUpTo(node: StateNode, tip: NodeBlock): string[] {
  const stateLine = (block: NodeBlock) =>
    `after ${blockAtHeight(block)}, the state is: ${stateText(node.stateAfter(block), maxKeys)}`
  const all = tip
    .latest(tip.height)
    .filter((block) => block === tip || sealedOf(block).transactions.length > 0)
  const shown = all.slice(0, maxBlocks).reverse()
  const [first] = shown
  if (!first) return [stateLine(tip)]
  const lines = shown.map((block) => {
    const changes = differences(node.stateAfter(block.parent), node.stateAfter(block))
    const transactions = transactionsText(block, maxTransactions) || 'no transaction'
    return `${blockAtHeight(block)} has ${transactions} ⇒ ${changesText(changes, maxKeys) || 'no change'}`
  })
  return [stateLine(first.parent), ...lines, stateLine(tip)]
}

/** For each head: its nodes, its transactions since the fork, and its state. */
function linesOfHeads(nodes: ReadonlyMap<NodeId, StateNode>): string[] {
  const byHead = new Map<NodeBlock, NodeId[]>()
  for (const [id, { head }] of nodes) byHead.set(head, [...(byHead.get(head) ?? []), id])
  const heads = [...byHead.keys()]
  const fork = heads.reduce((common, head) => common?.commonAncestor(head), heads[0])
  return [...byHead].slice(0, maxNodes).flatMap(([head, ids]) => {
    const state = stateIfAny(nodes.get(ids[0] as NodeId) as StateNode, head)
    if (!state) return []
    const since = head.latest(head.height - (fork as NodeBlock).height).reverse()
    const transactions = since.flatMap((block) => sealedOf(block).transactions)
    const texts = itemsText(transactions, maxTransactions, transactionText) || 'no transaction'
    const branch = since.length > 0 ? `, whose branch has ${texts}` : ''
    const who = `${ids.length === 1 ? 'node' : 'nodes'} ${listText(ids.map(String))}`
    return `${who} at ${blockAtHeight(head)}${branch}: ${stateText(state.value, maxKeys)}`
  })
}
