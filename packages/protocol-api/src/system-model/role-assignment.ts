import type { NodeId, Protocol } from '../contract/index.ts'
import type { Role, Roles } from '../contract/roles.ts'

type Declaration = Partial<Pick<Protocol, 'nodeRoles'>>

/** For each number of nodes that the roles allow, the role of each node. The default size comes first. */
type Assignments = ReadonlyMap<number, readonly string[]>

const cache = new WeakMap<Roles, Assignments>()

export function countsOf({ count = 1 }: Role): readonly number[] {
  return typeof count === 'number' ? [count] : count
}

/** @throws RangeError if two combinations of counts have the same total, since a run states only its total */
export function assignmentsOf(roles: Roles): Assignments {
  const known = cache.get(roles)
  if (known) return known
  let combinations: string[][] = [[]]
  for (const [name, role] of Object.entries(roles))
    combinations = combinations.flatMap((earlier) =>
      countsOf(role).map((count) => [...earlier, ...Array<string>(count).fill(name)]),
    )
  const assignments = new Map<number, readonly string[]>()
  for (const combination of combinations) {
    const other = assignments.get(combination.length)
    if (other)
      throw new RangeError(
        `roles: ${combination.length} nodes could mean ${countsText(other)} or ${countsText(combination)}: choose counts whose totals differ`,
      )
    assignments.set(combination.length, Object.freeze(combination))
  }
  cache.set(roles, assignments)
  return assignments
}

/**
 * The role of each node. Undefined if the protocol declares no roles with counts.
 * @throws RangeError if the counts do not add up to this number of nodes
 */
export function rolesOfNodes(
  { nodeRoles }: Declaration,
  nodes: number,
): readonly string[] | undefined {
  if (!nodeRoles) return undefined
  const assignments = assignmentsOf(nodeRoles)
  const roles = assignments.get(nodes)
  if (roles) return roles
  const allowed = [...assignments].map(([size, one]) => `${size} (${countsText(one)})`)
  throw new RangeError(
    `the protocol's roles need ${allowed.join(' or ')} nodes, not ${nodes}: to allow other sizes, list a role's counts, as in count: [3, 5]`,
  )
}

/** The nodes to which clients send this kind of command. Undefined if any node may get it. */
export function serversOf(
  protocol: Declaration,
  nodes: number,
  kind: string,
): readonly NodeId[] | undefined {
  const servers = rolesOfNodes(protocol, nodes)?.flatMap((role, node) =>
    protocol.nodeRoles?.[role]?.commands?.includes(kind) ? [node] : [],
  )
  return servers?.length ? servers : undefined
}

/** Such as `controller: 1, store: 3`. */
function countsText(roles: readonly string[]): string {
  return [...new Set(roles)]
    .map((name) => `${name}: ${roles.filter((role) => role === name).length}`)
    .join(', ')
}
