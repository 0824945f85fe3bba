import { channelFaultsOf } from '../contract/channels.ts'
import type { NodeId, Protocol } from '../contract/index.ts'
import { hasDelayBound } from './delay-bound.ts'
import { hasNodesThat, nodesThat, toleratedAmong } from './node-faults.ts'
import { rolesOfNodes } from './role-assignment.ts'

export type FaultDeclaration = Pick<
  Protocol,
  'channels' | 'crashes' | 'resilience' | 'nodeRoles' | 'synchrony' | 'shape'
>

/** The faults that a world of the model checker or the deep search may contain. */
export interface WorldFaults {
  /** Whether any number of crashes is allowed, because nodes restart from their disks. */
  readonly restarts: boolean
  /** How many nodes may crash for good, besides those that restart. */
  readonly stops: number
  readonly losses: boolean
  readonly duplications: boolean
}

/** @param byzantine these nodes use up a part of the tolerated faults */
export function worldFaultsOf(
  protocol: FaultDeclaration,
  nodes: number,
  byzantine: readonly NodeId[] = [],
): WorldFaults {
  // In lockstep, a node that restarts has missed rounds. So it stays faulty, unless its role says that it recovers.
  const staysFaulty = hasDelayBound(protocol) && !protocol.nodeRoles
  const { lose, duplicate } = channelFaultsOf(protocol)
  const crashModels = staysFaulty ? (['stop', 'recover'] as const) : (['stop'] as const)
  const candidates = crashModels
    .flatMap((crashes) => nodesThat(crashes, protocol, nodes))
    .filter((node) => !byzantine.includes(node))
  return {
    restarts: !staysFaulty && hasNodesThat('recover', protocol),
    stops: toleratedAmong(protocol, nodes, candidates, byzantine).length,
    losses: lose,
    duplications: duplicate,
  }
}

/**
 * The nodes that are worth making Byzantine one at a time: the first of each role that tolerates it. Without roles
 * they are nodes 0 and 1, one of which is the first leader of most protocols.
 */
export function byzantineCandidates(protocol: FaultDeclaration, nodes: number): NodeId[] {
  const roles = rolesOfNodes(protocol, nodes)
  const firsts = roles ? [...new Set(roles)].map((role) => roles.indexOf(role)) : [0]
  const tolerated = firsts.filter((node) => toleratedAmong(protocol, nodes, [node]).length > 0)
  const [first] = tolerated
  const hasSecond = tolerated.length === 1 && first !== undefined && first + 1 < nodes
  return hasSecond && roles?.[first] === roles?.[first + 1] ? [first, first + 1] : tolerated
}
