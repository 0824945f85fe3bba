import type { NodeId } from '@quorate/protocol-api'
import { type Deployment, votingNodesOf } from './deployment.ts'

/** Adds a voter to the last region that has one. */
export function withAddedVoter(deployment: Deployment): Deployment {
  const { regionOfNode, roleOfNode, scenario } = deployment
  const voters = roleOfNode.lastIndexOf('voter') + 1
  const lastRegion = regionOfNode.slice(0, voters).reduce((last, region) => Math.max(last, region))
  return {
    ...deployment,
    scenario: { ...scenario, nodes: scenario.nodes + 1 },
    regionOfNode: regionOfNode.toSpliced(voters, 0, lastRegion),
    roleOfNode: roleOfNode.toSpliced(voters, 0, 'voter'),
  }
}

/** The nodes that vote, in the order of their regions, which unlike their numbers does not depend on where the leader is. */
export function nodesByRegion(deployment: Deployment): NodeId[] {
  const regionOf = (node: NodeId) => deployment.regionOfNode[node] as number
  const nodes = Array.from({ length: votingNodesOf(deployment) }, (_, node) => node)
  return nodes.sort((left, right) => regionOf(left) - regionOf(right))
}

/** Adds the non-voters to the two sides of a partition. They join the first side only if all that vote in their region do. */
export function withNonVoters(
  { regionOfNode, roleOfNode }: Deployment,
  first: readonly NodeId[],
  second: readonly NodeId[],
): NodeId[][] {
  const hasRegionOf = (side: readonly NodeId[], node: NodeId) =>
    side.some((other) => regionOfNode[other] === regionOfNode[node])
  const nonVoters = [...roleOfNode.keys()].filter((node) => roleOfNode[node] === 'non-voter')
  const joinsFirst = (node: NodeId) => hasRegionOf(first, node) && !hasRegionOf(second, node)
  return [
    [...first, ...nonVoters.filter(joinsFirst)],
    [...second, ...nonVoters.filter((node) => !joinsFirst(node))],
  ]
}

/** A partition in the syntax of a fault, without its time. */
export function partitionInto(sides: readonly (readonly NodeId[])[]): string {
  return `partition:${sides.map((side) => side.join(',')).join('|')}`
}
