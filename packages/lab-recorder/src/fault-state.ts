import type { FaultState, NodeId } from '@quorate/protocol-api'
import type { Simulator } from '@quorate/simulator/simulation/simulator'

/**
 * The faults that are currently in effect in a simulation.
 * @param isCut pass false if no link is cut, because finding the partitions is slow with many nodes
 */
export function faultStateOf(simulator: Simulator, isCut = true): FaultState {
  const { hosts, options, nowMicros } = simulator
  return {
    sides: isCut ? sidesOf(simulator) : [hosts.map(({ self }) => self)],
    down: hosts.filter(({ node }) => node === undefined).map(({ self }) => self),
    paused: hosts.filter(({ paused }) => paused).map(({ self }) => self),
    byzantine: [...options.byzantine]
      .filter(([, { sinceMicros = 0 }]) => sinceMicros <= nowMicros)
      .map(([byzantineNode]) => byzantineNode),
  }
}

/** The groups of nodes that can reach each other in both directions. Groups may overlap. */
function sidesOf({ hosts, network }: Simulator): readonly (readonly NodeId[])[] {
  const nodes = hosts.map(({ self }) => self)
  const sides = new Map<string, readonly NodeId[]>()
  for (const node of nodes) {
    const side = nodes.filter(
      (other) => network.connected(node, other) && network.connected(other, node),
    )
    sides.set(side.join(), side)
  }
  return [...sides.values()]
}
