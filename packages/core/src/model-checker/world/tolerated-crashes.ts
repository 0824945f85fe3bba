import type { AnyNode, NodeId, ParameterValues, Protocol } from '../../model/index.ts'
import { toleratedAmong } from '../../system-model/node-faults.ts'
import type { SharedWorld } from '../node/shared-world.ts'

/**
 * For a protocol without roles: chooses the crashed nodes that stay down while a declared goal is demanded. They are
 * as many as the protocol tolerates besides its Byzantine nodes, but never all. A search also reaches the state after
 * each restart, so it checks the goal in both cases.
 */
export function toleratedCrashesOf<N extends AnyNode>(
  protocol: Protocol<N>,
  { nodes, byzantine, stakes }: SharedWorld,
  parameters: ParameterValues,
): (down: readonly NodeId[]) => NodeId[] {
  const { length } = nodes
  const isTooMany = (stopped: readonly NodeId[]) =>
    byzantine.length + stopped.length >= length ||
    protocol.brokenByFaulty?.([...byzantine, ...stopped], length, parameters) !== undefined
  return (down) => {
    // The tolerance counts nodes, which says nothing about unequal stakes.
    const stopped = stakes ? [] : toleratedAmong(protocol, length, down, byzantine)
    while (stopped.length > 0 && isTooMany(stopped)) stopped.pop()
    return stopped
  }
}
