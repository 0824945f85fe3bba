import type { ChainParameters } from './chain-parameters.ts'

/**
 * The block subsidy at this height, in satoshis. Bitcoin Core's GetBlockSubsidy stops at 64 halvings
 * because it shifts; this divides, and reaches zero long before.
 */
export function subsidyAt(height: number, parameters: ChainParameters): number {
  const halvings = Math.floor(height / parameters.halvingInterval)
  return Math.floor(parameters.initialSubsidy / 2 ** halvings)
}
