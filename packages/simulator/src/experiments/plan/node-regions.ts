import { Random } from '@quorate/primitives/random'
import { NodeRegions } from '../../simulation/faults/region-targets.ts'
import { placed } from '../../simulation/network/placement.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Plan } from './plan.ts'
import { wholeNetworkOf } from './plan-network.ts'

/** Where a run will place its nodes. */
export function nodeRegionsOf(
  scenario: Scenario,
  { protocol, nodes, network }: Pick<Plan, 'protocol' | 'nodes' | 'network'>,
): NodeRegions {
  // A placement by shares is drawn, so this must be the stream that the simulator gives its network.
  const random = new Random(scenario.seed ?? 1).split('network').split('placement')
  const indexes = placed(network, nodes, nodes, random)
  return new NodeRegions(
    wholeNetworkOf(scenario, protocol).regions,
    Array.from(indexes, (region) => network.regions[region] as string),
  )
}
