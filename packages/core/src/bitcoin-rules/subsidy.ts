import type { ChainParameters } from './chain-parameters.ts'

/**
 * The block subsidy at this height, in satoshis. Bitcoin Core's GetBlockSubsidy stops at 64 halvings
 * because it shifts; this divides, and reaches zero long before.
 */
export function subsidyAt(height: number, parameters: ChainParameters): number {
  const halvings = Math.floor(height / parameters.halvingInterval)
  return Math.floor(parameters.initialSubsidy / 2 ** halvings)
}

/** The maximum supply at this height. It excludes the genesis block's output, which was never spendable. */
export function maxSupplyAt(height: number, parameters: ChainParameters): number {
  let supply = 0
  let from = 1
  while (from <= height) {
    const subsidy = subsidyAt(from, parameters)
    if (subsidy === 0) break
    const nextHalving =
      (Math.floor(from / parameters.halvingInterval) + 1) * parameters.halvingInterval
    const until = Math.min(height + 1, nextHalving)
    supply += subsidy * (until - from)
    from = until
  }
  return supply
}
