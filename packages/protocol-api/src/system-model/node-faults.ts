import { pluralize } from '@quorate/primitives/quantity'
import type { NodeId, ParameterValues, Protocol } from '../contract/index.ts'
import type { Role } from '../contract/roles.ts'
import { rolesOfNodes } from './role-assignment.ts'

export type CrashModel = NonNullable<Role['crashes']>

type Declaration = Pick<Protocol, 'crashes' | 'resilience' | 'nodeRoles'>

/** How each node may crash. */
export function crashModelsOf(protocol: Declaration, nodes: number): readonly CrashModel[] {
  const { nodeRoles, crashes } = protocol
  const roles = rolesOfNodes(protocol, nodes)
  return roles?.map((role) => nodeRoles?.[role]?.crashes ?? crashes) ?? Array(nodes).fill(crashes)
}

/** The nodes that crash in this way. */
export function nodesThat(crashes: CrashModel, protocol: Declaration, nodes: number): NodeId[] {
  return crashModelsOf(protocol, nodes).flatMap((model, node) => (model === crashes ? [node] : []))
}

/** Whether the nodes of at least one role crash in this way. */
export function hasNodesThat(
  crashes: CrashModel,
  protocol: Pick<Declaration, 'crashes' | 'nodeRoles'>,
): boolean {
  const roles = protocol.nodeRoles ? Object.values(protocol.nodeRoles) : [{}]
  return roles.some((role: Role) => (role.crashes ?? protocol.crashes) === crashes)
}

export function maxFaultyOf({ maxFaulty = 0 }: Role, count: number): number {
  return typeof maxFaulty === 'number' ? maxFaulty : maxFaulty(count)
}

/** Whether the protocol keeps its promises while these nodes stay down or, in its family, are Byzantine. */
export function tolerates(protocol: Declaration, nodes: number, faulty: Iterable<NodeId>): boolean {
  return isWithinLimits(protocol, nodes, [...new Set(faulty)])
}

/**
 * Whether the protocol must reach its goals without these nodes. Its parameters may lower its tolerance, and some node
 * must be left.
 */
export function mustOutlast(
  protocol: Declaration & Pick<Protocol, 'brokenByFaulty'>,
  nodes: number,
  faulty: readonly NodeId[],
  parameters: ParameterValues,
): boolean {
  return (
    faulty.length < nodes &&
    tolerates(protocol, nodes, faulty) &&
    assumptionBrokenBy(protocol, nodes, faulty, parameters) === undefined
  )
}

/** What `brokenByFaulty` says. It is asked only about as many faulty nodes as `resilience` allows. */
export function assumptionBrokenBy(
  protocol: Pick<Protocol, 'brokenByFaulty' | 'resilience'>,
  nodes: number,
  faulty: readonly NodeId[],
  parameters: ParameterValues,
): string | undefined {
  if (faulty.length === 0 || faulty.length > protocol.resilience.maximumFaulty(nodes))
    return undefined
  return protocol.brokenByFaulty?.(faulty, nodes, parameters)
}

function isWithinLimits(protocol: Declaration, nodes: number, faulty: readonly NodeId[]): boolean {
  if (faulty.length === 0) return true
  return protocol.nodeRoles
    ? exceededRole(protocol, nodes, faulty) === undefined
    : faulty.length <= protocol.resilience.maximumFaulty(nodes)
}

/**
 * The limit of a role that these faulty nodes exceed, as the rest of "the protocol assumes that".
 * Undefined if they exceed none, or if the protocol has no roles.
 */
export function exceededRole(
  protocol: Declaration,
  nodes: number,
  faulty: readonly NodeId[],
): string | undefined {
  const roles = rolesOfNodes(protocol, nodes) ?? []
  for (const [name, role] of Object.entries(protocol.nodeRoles ?? {})) {
    const limit = maxFaultyOf(role, roles.filter((one) => one === name).length)
    if (faulty.filter((node) => roles[node] === name).length <= limit) continue
    const which = limit === 0 ? 'no node' : `at most ${pluralize(limit, 'node')}`
    return `${which} with the role ${name} ${limit > 1 ? 'are' : 'is'} faulty for good`
  }
  return undefined
}

/**
 * Takes candidates in order, as long as the protocol tolerates that they fail together.
 * @param faulty the nodes that have failed already. A candidate among them counts once more.
 */
export function toleratedAmong(
  protocol: Declaration,
  nodes: number,
  candidates: readonly NodeId[],
  faulty: readonly NodeId[] = [],
): NodeId[] {
  if (!protocol.nodeRoles)
    return candidates.slice(
      0,
      Math.max(0, protocol.resilience.maximumFaulty(nodes) - faulty.length),
    )
  const taken: NodeId[] = []
  for (const node of candidates)
    if (isWithinLimits(protocol, nodes, [...faulty, ...taken, node])) taken.push(node)
  return taken
}
