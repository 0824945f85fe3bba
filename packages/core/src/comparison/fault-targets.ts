import type { NodeId } from '../model/index.ts'
import type { Deployment } from './deployment.ts'

/** Adds a node to the last region that has one, if their number is odd. */
export function withEvenNodes(deployment: Deployment): Deployment {
  const { regionOfNode, scenario } = deployment
  if (regionOfNode.length % 2 === 0) return deployment
  return {
    ...deployment,
    scenario: { ...scenario, nodes: scenario.nodes + 1 },
    regionOfNode: [...regionOfNode, regionOfNode.reduce((last, region) => Math.max(last, region))],
  }
}

/** The nodes in the order of their regions, which unlike their numbers does not depend on where the leader is. */
export function nodesByRegion({ regionOfNode }: Deployment): NodeId[] {
  const regionOf = (node: NodeId) => regionOfNode[node] as number
  return [...regionOfNode.keys()].sort((left, right) => regionOf(left) - regionOf(right))
}

/** A partition in the syntax of a fault, without its time. */
export function partitionInto(sides: readonly (readonly NodeId[])[]): string {
  return `partition:${sides.map((side) => side.join(',')).join('|')}`
}
