import { percentText } from '@quorate/primitives/quantity'
import { type NodeId, stakeShare } from '@quorate/protocol-api'
import { faultyStakeBound } from '@quorate/protocol-api/system-model/assumptions'
import type { Plan } from './plan.ts'

/**
 * If these faulty nodes hold more stake than the protocol tolerates, their share as text. Undefined if they
 * hold less, or if the protocol does not count stake.
 */
export function excessStakeOf(
  { protocol, stakes }: Pick<Plan, 'protocol' | 'stakes'>,
  faulty: Iterable<NodeId>,
): string | undefined {
  const share = stakes ? stakeShare(stakes, faulty) : 0
  if (share === 0 || share < faultyStakeBound(protocol)) return undefined
  return `${percentText(share, { maxDecimals: 1 })} of the stake`
}
