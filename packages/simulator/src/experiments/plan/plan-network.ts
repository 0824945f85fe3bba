import type { Protocol } from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { parseNetwork } from '../../simulation/network/network-file.ts'
import { type NetworkProfile, profileNamed } from '../../simulation/network/profiles.ts'
import { inRegions, parseRegions, totalNodes } from '../../simulation/network/regions.ts'
import { withoutUnmeasuredPairs } from '../../simulation/network/unmeasured-pairs.ts'
import { parseBandwidth } from '../../simulation/sizes.ts'
import { type Scenario, ScenarioError, within } from '../scenario/scenario.ts'
import { isBitcoinLike } from './bitcoin-like.ts'

interface Cluster {
  readonly nodes: number
  readonly network: NetworkProfile
}

/**
 * The number of nodes and their network, with the scenario's regions and bandwidth.
 * @throws ScenarioError, also if a pair of the regions in use is unmeasured
 */
export function networkOf(
  scenario: Scenario,
  protocol: Protocol & { readonly defaultNodes: number },
): Cluster {
  const { nodes, network } = clusterOf(scenario, protocol)
  within('nodes: ', () => rolesOfNodes(protocol, nodes))
  // Built-in networks have no gaps.
  if (typeof scenario.network !== 'object') return { nodes, network }
  return {
    nodes,
    network: within('network: ', () => withoutUnmeasuredPairs(network)),
  }
}

function clusterOf(
  scenario: Scenario,
  protocol: Protocol & { readonly defaultNodes: number },
): Cluster {
  const { regions, bandwidth } = scenario
  let network = wholeNetworkOf(scenario, protocol)
  if (bandwidth !== undefined) {
    const nodeBitsPerSecond = within('bandwidth: ', () => parseBandwidth(bandwidth))
    network = { ...network, nodeBitsPerSecond }
  }
  if (regions === undefined) return { nodes: scenario.nodes ?? protocol.defaultNodes, network }
  const counts = within('regions: ', () => parseRegions(regions))
  checkNodeCount(scenario.nodes, regions)
  return {
    nodes: totalNodes(counts),
    network: within('regions: ', () => inRegions(network, counts)),
  }
}

/** @throws ScenarioError if both settings are given, and the regions have another number of nodes */
export function checkNodeCount(nodes: Scenario['nodes'], regions: Scenario['regions']): void {
  if (nodes === undefined || regions === undefined) return
  const total = totalNodes(within('regions: ', () => parseRegions(regions)))
  if (nodes !== total)
    throw new ScenarioError(
      `regions: they have ${total} nodes in all, but nodes is ${nodes}: leave nodes out`,
    )
}

/**
 * The scenario's network with all its regions. The mean latency of an unmeasured pair is NaN.
 * @throws ScenarioError
 */
export function wholeNetworkOf(scenario: Scenario, protocol: Protocol): NetworkProfile {
  return within('', () => profileOf(scenario, protocol))
}

function profileOf({ network }: Scenario, protocol: Protocol): NetworkProfile {
  const hasStake = protocol.family === 'proof-of-stake'
  const defaultName = isBitcoinLike(protocol) ? 'bitcoin' : hasStake ? 'wan' : 'lan'
  const profile =
    typeof network === 'object' ? parseNetwork(network) : profileNamed(network ?? defaultName)
  // Voting protocols need a full mesh. A sparse graph is enough only for gossip.
  const votes = protocol.shape === 'decision' || protocol.shape === 'log' || hasStake
  return votes ? { ...profile, topology: { kind: 'mesh' } } : profile
}
