import { maxBlockWeight } from '@quorate/bitcoin-rules'
import { feeFor } from '../policy/fees.ts'
import type { Entry, Mempool } from '../policy/mempool.ts'
import { parentsFirst } from '../policy/mempool-graph.ts'

/** A block's capacity after its header and coinbase. */
const blockLimits = { weight: maxBlockWeight - 4_000, signatureCost: 80_000 - 400 } as const

/**
 * Selects the next block's transactions by ancestor fee rate, so that a child can pay for its parent
 * (CPFP). A parent does not pay for its child. Fees include the deltas of `prioritisetransaction`.
 */
export function selectByFeeRate(mempool: Mempool): Entry[] {
  if (mempool.pool.size === 0) return []
  const rateOf = (entries: readonly Entry[]) => {
    const { fee, size } = mempool.total(entries)
    return fee / size
  }
  const packages = Array.from(mempool.pool.values(), (entry) => {
    const members = mempool.withAncestors(entry)
    return { members, rate: Math.min(rateOf([entry]), rateOf(members)) }
  })
  const chosen = new Set<Entry>()
  let used = { weight: 0, signatureCost: 0 }
  for (const { members } of packages.sort((one, other) => other.rate - one.rate)) {
    const added = members.filter((member) => !chosen.has(member))
    const { fee, size } = mempool.total(added)
    if (fee < feeFor(size, mempool.policy.blockMinFeeRate)) continue
    const weight = added.reduce((sum, one) => sum + one.weight, used.weight)
    const signatureCost = added.reduce((sum, one) => sum + one.signatureCost, used.signatureCost)
    if (weight > blockLimits.weight || signatureCost > blockLimits.signatureCost) continue
    used = { weight, signatureCost }
    for (const member of parentsFirst(mempool, added)) chosen.add(member)
  }
  return [...chosen]
}
