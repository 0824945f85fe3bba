import type { AnyNode, NodeId, ParameterValues, Protocol } from '../../model/index.ts'
import { mustOutlast } from '../../system-model/node-faults.ts'
import type { SharedWorld } from '../node/shared-world.ts'

/**
 * For a protocol without roles: chooses the crashed nodes that stay down while a declared goal is demanded. They are
 * as many as the protocol tolerates besides its Byzantine nodes. A search also reaches the state after each restart, so
 * it checks the goal in both cases.
 */
export function toleratedCrashesOf<N extends AnyNode>(
  protocol: Protocol<N>,
  { nodes, byzantine, stakes }: SharedWorld,
  parameters: ParameterValues,
): (down: readonly NodeId[]) => NodeId[] {
  return (down) => {
    const stopped: NodeId[] = []
    // The tolerance counts nodes, which says nothing about unequal stakes.
    for (const node of stakes ? [] : down)
      if (mustOutlast(protocol, nodes.length, [...byzantine, ...stopped, node], parameters))
        stopped.push(node)
    return stopped
  }
}
