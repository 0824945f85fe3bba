import type { NodeId } from '@quorate/protocol-api'
import type { Plan } from './plan/plan.ts'

/** Whether reports say where the nodes are. They need not if the network has only one region. */
export function reportsPlacement({ network, scenario }: Plan): boolean {
  return network.regions.length > 1 || scenario.regions !== undefined
}

/** The name of each node's region. */
export function regionNames(
  { network, nodes }: Plan,
  regionOf: (node: NodeId) => number,
): string[] {
  return Array.from({ length: nodes }, (_, node) => network.regions[regionOf(node)] as string)
}
