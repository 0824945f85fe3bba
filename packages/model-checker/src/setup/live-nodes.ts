import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from './search-setup.ts'

/**
 * The nodes that a property sees: the correct nodes that are up.
 * @param localOf returns the local state in a slot
 */
export function liveNodes<N extends AnyNode>(
  { world, byzantine, nodes }: SearchSetup<N>,
  localOf: (slot: number) => number | undefined,
): Map<NodeId, N> {
  const live = new Map<NodeId, N>()
  for (const self of world.nodes) {
    const node = !byzantine.includes(self) && nodes[self]?.inspected(localOf(self) as number)
    if (node) live.set(self, node)
  }
  return live
}
