/** The fee rates that wallets pay, in satoshis per 1,000 virtual bytes, and what unconfirmed inputs cost. */

import type { TransactionInput } from '@quorate/bitcoin-rules'
import { outpointOf } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import { compareFeeRates, feeFor } from '../policy/fees.ts'
import type { Entry, Mempool } from '../policy/mempool.ts'
import { rollingMinFeeRate } from '../policy/size-limit.ts'
import type { WalletSettings } from './wallet-settings.ts'

interface Payer {
  readonly node: RegtestNode
  readonly settings: WalletSettings
  readonly feeRate: number | undefined
}

/** The lowest rate that a caller may ask for. */
export function minFeeRateOf({ node, settings }: Payer): number {
  return Math.max(settings.minFeeRate, node.machine.mempool.policy.minRelayFeeRate)
}

/** The wallet's own rate or the node's estimate, raised to what the mempool accepts. */
export function defaultFeeRateOf({ node, feeRate }: Payer): number {
  const { mempool } = node.machine
  return Math.max(
    feeRate ?? node.feeRate,
    mempool.policy.minRelayFeeRate,
    rollingMinFeeRate(mempool),
  )
}

/**
 * What a payment must add to its fee so that its unconfirmed ancestors reach its rate too (child pays for
 * parent). Ancestors that a miner would take at that rate anyway do not change the fee.
 */
export function ancestorFeeOf(
  mempool: Mempool,
  inputs: readonly TransactionInput[],
  feeRate: number,
): number {
  const parents = inputs.flatMap(({ previousId }) => mempool.pool.get(previousId) ?? [])
  const ancestors = new Set([...new Set(parents)].flatMap((one) => mempool.withAncestors(one)))
  if (ancestors.size === 0) return 0
  // Another child may pay for an ancestor already, unless this payment replaces that child.
  const waiting = new Set([...ancestors].flatMap((one) => mempool.withDescendants(one)))
  for (const { previousId, previousIndex } of inputs) {
    const spender = mempool.spenders.get(outpointOf(previousId, previousIndex))
    const replaced = mempool.pool.get(spender ?? '')
    if (replaced) for (const entry of mempool.withDescendants(replaced)) waiting.delete(entry)
  }
  const unmined = withoutMined(mempool, waiting, feeRate).filter((entry) => ancestors.has(entry))
  const { fee, size } = mempool.total(unmined)
  return Math.max(0, feeFor(size, feeRate) - fee)
}

/** The entries that remain when a miner has taken every package that pays `feeRate`, the best first. */
function withoutMined(mempool: Mempool, entries: ReadonlySet<Entry>, feeRate: number): Entry[] {
  const families = [...entries].map((entry) => mempool.withAncestors(entry))
  const mined = new Set<Entry>()
  for (;;) {
    const packages = families
      .map((family) => family.filter((entry) => !mined.has(entry)))
      .map((members) => ({ members, ...mempool.total(members) }))
      .filter(({ fee, size }) => size > 0 && fee >= feeFor(size, feeRate))
      .sort((one, other) => compareFeeRates(other, one))
    if (packages.length === 0) return [...entries].filter((entry) => !mined.has(entry))
    // Packages without a common member do not affect each other, so one pass takes them all.
    for (const { members } of packages)
      if (!members.some((entry) => mined.has(entry))) for (const entry of members) mined.add(entry)
  }
}
