import type { NodeId } from '@quorate/core/model'
import type { FaultInterval } from '@quorate/core/recording'

/**
 * The order of the nodes in the ring and in the lanes. Nodes on the same side of a partition are adjacent,
 * so that one line can separate the sides.
 */
export function nodeOrder(nodes: number, cut: FaultInterval | undefined): readonly NodeId[] {
  const all = Array.from({ length: nodes }, (_, node) => node)
  const sides = cut?.sides ?? []
  const sideOf = (node: NodeId) => sides.findIndex((side) => side.includes(node))
  const borders = all.filter((node) => sideOf(node) !== sideOf((node + 1) % nodes))
  // Keep the natural order if the sides are already arcs of the ring.
  return borders.length <= sides.length ? all : [...new Set([...sides.flat(), ...all])]
}
