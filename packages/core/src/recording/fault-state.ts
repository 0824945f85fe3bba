import type { NodeId, FaultState } from '../model/index.ts'
import type { World } from '../simulator/world.ts'

/**
 * What the nodes of a world cannot know of it, and who watches can.
 * @param isCut whether any link may be cut: to look for sides takes long where there are many nodes
 */
export function faultStateOf(world: World, isCut = true): FaultState {
  const { hosts, options, nowMicros } = world
  return {
    sides: isCut ? sidesOf(world) : [hosts.map(({ self }) => self)],
    down: hosts.filter(({ node }) => node === undefined).map(({ self }) => self),
    paused: hosts.filter(({ paused }) => paused).map(({ self }) => self),
    byzantine: [...options.byzantine]
      .filter(([, { sinceMicros = 0 }]) => sinceMicros <= nowMicros)
      .map(([byzantineNode]) => byzantineNode),
  }
}

/** The groups of nodes that reach each other, both ways. They may overlap. */
function sidesOf({ hosts, network }: World): readonly (readonly NodeId[])[] {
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
