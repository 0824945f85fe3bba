import type { NodeId } from '@quorate/core/model'
import type { FaultInterval } from '@quorate/core/recording'

/**
 * The order in which the nodes stand, in the ring and as lanes. Nodes on the same side of a cut are
 * neighbours, so that one line can part them.
 */
export function nodeOrder(nodes: number, cut: FaultInterval | undefined): readonly NodeId[] {
  const all = Array.from({ length: nodes }, (_, node) => node)
  const sides = cut?.sides ?? []
  const sideOf = (node: NodeId) => sides.findIndex((side) => side.includes(node))
  const borders = all.filter((node) => sideOf(node) !== sideOf((node + 1) % nodes))
  // Nodes keep their places if the sides are arcs of the ring already.
  return borders.length <= sides.length ? all : [...new Set([...sides.flat(), ...all])]
}
