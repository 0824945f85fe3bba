import type { Random } from '@quorate/primitives/random'
import { type Membership, membersOf, type NodeId } from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Simulator } from '../simulator.ts'
import type { MemberGroup, Side, Target } from './fault.ts'

/**
 * Resolves a target to nodes.
 * @param it the node that fired the fault's trigger, if it has one
 * @param free the nodes to choose from
 */
export function nodesOf(
  simulator: Simulator,
  target: Target,
  it: NodeId | undefined,
  free: readonly NodeId[] = simulator.hosts.map((host) => host.self),
): readonly NodeId[] {
  const { hosts, faultRandom } = simulator
  const among = (nodes: readonly NodeId[]) => nodes.filter((node) => free.includes(node))
  switch (target.kind) {
    case 'it':
      return among(it === undefined ? [] : [it])
    case 'non-leader': {
      const leader = leaderOf(simulator)
      const others = free.filter((node) => node !== leader)
      return drawNodes({ kind: 'random' }, others, hosts.length, faultRandom)
    }
    case 'members':
      return among(groupOf(membershipOf(simulator, it), target.group))
    case 'role':
      return among(nodesWithRole(simulator, target.role))
    case 'random': {
      const candidates = target.role ? among(nodesWithRole(simulator, target.role)) : free
      return drawNodes(target, candidates, hosts.length, faultRandom)
    }
    default:
      return drawNodes(target, free, hosts.length, faultRandom)
  }
}

/** A role with a count keeps its nodes while they are down. Any other role is read from the nodes' states. */
function nodesWithRole(simulator: Simulator, role: string): readonly NodeId[] {
  const roles = rolesOfNodes(simulator.options.protocol, simulator.hosts.length)
  return roles?.includes(role) ? membersOf({ roles }, role) : nodesPlaying(simulator, role)
}

function nodesPlaying({ hosts, options }: Simulator, role: string): readonly NodeId[] {
  return hosts.flatMap(({ self, node }) =>
    node && options.protocol.roleOf(node) === role ? [self] : [],
  )
}

/** A target that does not depend on the nodes' states. */
export type StatelessTarget = Exclude<Target, { kind: 'it' | 'non-leader' | 'members' | 'role' }>

/** @param free the nodes to choose from, out of `total` */
export function drawNodes(
  target: StatelessTarget,
  free: readonly NodeId[],
  total: number,
  random: Random,
): readonly NodeId[] {
  const drawn = (count: number) =>
    random
      .shuffle([...free])
      .slice(0, count)
      .sort(ascending)
  switch (target.kind) {
    case 'nodes':
      return target.nodes.filter((node) => free.includes(node))
    case 'all':
    case 'rest':
      return free
    case 'random':
      return free.length === 0 ? [] : [random.pick(free)]
    case 'majority':
      return drawn(Math.floor(total / 2) + 1)
    case 'minority':
      return drawn(Math.floor((total - 1) / 2))
    case 'some':
      return drawn(random.below(Math.ceil(total / 2)))
  }
}

/** The nodes on each side of a partition or a cut. A node is on the first side that names it. */
export function sidesOf(
  sides: readonly Side[],
  all: readonly NodeId[],
  resolve: (target: Target, free: readonly NodeId[]) => readonly NodeId[],
): NodeId[][] {
  let free = all
  const take = (target: Target) => {
    const taken = resolve(target, free)
    free = free.filter((node) => !taken.includes(node))
    return taken
  }
  const isRest = ({ kind }: Target) => kind === 'rest'
  const named = sides.map((side) => side.filter((target) => !isRest(target)).flatMap(take))
  return sides.map((side, i) =>
    [...(named[i] as NodeId[]), ...side.filter(isRest).flatMap(take)].sort(ascending),
  )
}

/** A current leader, if there is one. */
export function leaderOf(simulator: Simulator): NodeId | undefined {
  const { leader } = simulator.options.protocol
  if (leader === undefined) return undefined
  return nodesPlaying(simulator, leader)[0]
}

/**
 * The current configuration. Nodes may disagree about it, so this asks `it` if that node is up, else the
 * leader, else the first node that is up.
 */
export function membershipOf(simulator: Simulator, it: NodeId | undefined): Membership | undefined {
  const alive = simulator.alive()
  const node = alive.get(it ?? -1) ?? alive.get(leaderOf(simulator) ?? -1) ?? [...alive.values()][0]
  return node && simulator.options.protocol.membershipOf?.(node)
}

function groupOf(membership: Membership | undefined, group: MemberGroup): readonly NodeId[] {
  if (!membership) return []
  const { voters, learners, oldVoters } = membership
  if (group === 'learners') return learners
  return group === 'old-voters' && oldVoters.length > 0 ? oldVoters : voters
}

function ascending(left: NodeId, right: NodeId): number {
  return left - right
}
