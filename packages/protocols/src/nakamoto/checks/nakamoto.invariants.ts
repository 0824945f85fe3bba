import { blockText } from '@quorate/properties/chain/block-text'
import { CommonPrefix, commonPrefixNow } from '@quorate/properties/chain/common-prefix'
import type { Checker, CheckerContext, Invariant } from '@quorate/protocol-api'
import type { NakamotoParameters } from '../nakamoto.parameters.ts'
import { Nakamoto } from '../nakamoto.ts'
import { BlockValidity } from './block-validity.ts'
import { ChainAuditor } from './chain-auditor.ts'
import { ChainQuality } from './chain-quality.ts'
import { FinalPayments } from './final-payments.ts'
import { NoHonestPeerIsBanned } from './honest-peers.ts'
import { faultOfWallet, MoneyConservation } from './money-conservation.ts'
import { MostWork } from './most-work.ts'

const otherRulesHint =
  '. These are Bitcoin’s rules: if your class has others, declare your own checkers'

/**
 * Creates the checkers for one run. The first has the auditor validate the blocks that the others look
 * up.
 */
export function nakamotoCheckers({
  nodes,
  parameters,
  byzantine,
  honestClass = Nakamoto,
}: CheckerContext): Checker<Nakamoto>[] {
  const { confirmations } = parameters as NakamotoParameters
  // A subclass with its own difficulty rule has no second implementation to be checked against.
  const checksDifficulty = honestClass.prototype.requiredBits === Nakamoto.prototype.requiredBits
  const auditor = new ChainAuditor(parameters, checksDifficulty)
  const count = nodes.length
  return [
    new BlockValidity(auditor, honestClass === Nakamoto ? '' : otherRulesHint),
    new MostWork(count, auditor),
    new CommonPrefix(count, confirmations, auditor.genesis.id),
    new FinalPayments(count, confirmations, auditor),
    new MoneyConservation(auditor),
    new NoHonestPeerIsBanned(byzantine),
    new ChainQuality(byzantine),
  ]
}

/** An invariant of individual nodes. `fault` describes the violation, if there is one. */
function ofEachNode(
  property: string,
  fault: (node: Nakamoto) => string | undefined,
): Invariant<Nakamoto> {
  return {
    property,
    broken(nodes) {
      for (const [id, node] of nodes) {
        const message = fault(node)
        if (message !== undefined) return { nodes: [id], message: `node ${id} ${message}` }
      }
      return undefined
    },
  }
}

const commonPrefix: Invariant<Nakamoto> = {
  property: 'common prefix',
  broken(nodes) {
    const [first] = nodes.values()
    return first && commonPrefixNow(nodes, first.parameters.confirmations)
  },
}

const mostWork = ofEachNode('most work', (node) => {
  const { tip } = node
  for (const { id } of node.blocks) {
    const entry = node.entry(id)
    if (node.marks.has(id) || entry.chainWork <= tip.chainWork) continue
    return `stays on block ${blockText(tip.id)}, though block ${blockText(id)} has more work`
  }
  return undefined
})

const unbrokenChain = ofEachNode('blocks link to their parents', (node) => {
  const { activeChain, activeTip, index } = node
  for (const [height, id] of activeChain.entries()) {
    const parent = height === 0 ? undefined : activeChain[height - 1]
    if (node.entry(id).parent?.id !== parent) {
      return `has block ${blockText(id)} at height ${height}, which does not follow what is below`
    }
  }
  const recorded = node.blocks.length === 0 ? index.genesis.id : activeTip
  if (activeChain[activeChain.length - 1] !== recorded) {
    return 'has recorded another tip than it has'
  }
  return undefined
})

const conservation = ofEachNode('conservation of money', (node) => {
  const auditor = new ChainAuditor(node.parameters)
  let tip = auditor.genesis
  for (const id of node.activeChain.slice(1)) {
    const block = node.blockOf(id)
    if (block === undefined) return `has connected block ${blockText(id)}, which it has not`
    tip = auditor.audit(block)
    if (tip.fault !== undefined) return `has connected an invalid block: ${tip.fault}`
  }
  const lost = faultOfWallet(node)
  if (lost !== undefined) return lost
  const right = auditor.coinsAfter(tip)
  if (right.size !== node.coins.size) return `has ${node.coins.size} coins, not ${right.size}`
  for (const [outpoint, { value }] of right) {
    if (node.coins.get(outpoint)?.value !== value) return `lacks the coin ${outpoint}`
  }
  return undefined
})

/** The invariants, as pure predicates over the running nodes. */
export const nakamotoInvariants: readonly Invariant<Nakamoto>[] = [
  commonPrefix,
  mostWork,
  unbrokenChain,
  conservation,
]
