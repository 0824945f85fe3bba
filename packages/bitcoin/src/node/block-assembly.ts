import { maxBlockWeight } from '@quorate/core/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/core/bitcoin-rules/script'
import { type MempoolEntry, type Nakamoto, spendable } from '@quorate/core/protocols/nakamoto'
import { ancestorsOf, feesOf, parentsFirst } from './mempool-graph.ts'

/** A block's capacity after its header and coinbase. */
const blockLimits = { weight: maxBlockWeight - 4_000, signatureCost: 80_000 - 400 } as const

/**
 * Selects the next block's transactions by ancestor fee rate, so that a child can pay for its parent
 * (CPFP). A parent does not pay for its child.
 */
export function selectByFeeRate(node: Nakamoto): MempoolEntry[] {
  const packages = Array.from(node.pool.values(), (pooled) => {
    const members = [pooled, ...ancestorsOf(node, pooled)]
    return {
      members,
      rate: Math.min(pooled.fee / pooled.weight, feesOf(members) / weightOf(members)),
    }
  })
  const chosen = new Set<MempoolEntry>()
  let used = { weight: 0, signatureCost: 0 }
  for (const { members } of packages.sort((one, other) => other.rate - one.rate)) {
    const added = members.filter((member) => !chosen.has(member))
    const weight = used.weight + weightOf(added)
    const signatureCost = added.reduce((sum, one) => sum + costOf(node, one), used.signatureCost)
    if (weight > blockLimits.weight || signatureCost > blockLimits.signatureCost) continue
    used = { weight, signatureCost }
    for (const member of parentsFirst(node, added)) chosen.add(member)
  }
  return [...chosen]
}

function weightOf(some: readonly MempoolEntry[]): number {
  return some.reduce((sum, { weight }) => sum + weight, 0)
}

function costOf(node: Nakamoto, { transaction }: MempoolEntry): number {
  const coins = transaction.spends.flatMap((outpoint) => spendable(node, outpoint) ?? [])
  return signatureCostOf(transaction, coins, mempoolScriptFlags)
}
