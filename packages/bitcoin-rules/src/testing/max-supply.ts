import type { ChainParameters } from '../chain-parameters.ts'
import { subsidyAt } from '../subsidy.ts'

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
