import { didYouMean } from '@quorate/primitives/nearest-name'
import type { AnyNode, Protocol } from '@quorate/protocol-api'
import { type Role, type Roles, roleOf } from '@quorate/protocol-api/contract/roles'
import { maxFaultyOf } from '@quorate/protocol-api/system-model/node-faults'
import { assignmentsOf, countsOf } from '@quorate/protocol-api/system-model/role-assignment'
import { listText } from '@quorate/protocol-api/text/caption-text'

type Declaration = Partial<Omit<Protocol, 'roles'>> & Pick<Protocol, 'family' | 'node'>

/** These words already name the targets of faults. */
const reservedNames = 'all it majority minority non-leader quorum random rest some'.split(' ')
/** More nodes than this cannot be simulated in a reasonable time. */
const maxCount = 10_000

/**
 * The members of a protocol that follow from its roles.
 * @throws RangeError if the roles contradict each other or the rest of the declaration
 */
export function membersFromRoles(
  roles: Roles,
  declaration: Declaration,
): Pick<Protocol, 'nodeRoles' | 'roles' | 'roleOf' | 'resilience' | 'defaultNodes'> {
  const names = Object.keys(roles)
  if (names.length === 0) throw new RangeError('roles is empty: name a role, or leave it out')
  if (declaration.family.startsWith('proof-of'))
    throw new RangeError(
      'roles with counts need a fault model that counts nodes: use the crash or the byzantine family',
    )
  for (const member of ['resilience', 'minNodes'] as const)
    if (declaration[member] !== undefined)
      throw new RangeError(
        `${member} follows from the roles: leave it out, and give each role its count and maxFaulty`,
      )
  for (const [name, role] of Object.entries(roles)) checkRole(name, role, declaration)
  const assignments = assignmentsOf(roles)
  const sizes = [...assignments.keys()]
  const { defaultNodes = sizes[0] as number, leader } = declaration
  if (!assignments.has(defaultNodes))
    throw new RangeError(
      `defaultNodes is ${defaultNodes}, but the roles add up to ${sizes.join(' or ')}: leave it out`,
    )
  const faultyByRole = (nodes: number) =>
    Object.entries(roles).map(([name, role]) => {
      const count = assignments.get(nodes)?.filter((one) => one === name).length ?? 0
      return { name, count, faulty: count > 0 ? maxFaultyOf(role, count) : 0 }
    })
  const tolerant = faultyByRole(defaultNodes).filter(({ faulty }) => faulty > 0)
  const limits = tolerant.map(({ name, count, faulty }) => `${faulty} of ${count} (${name})`)
  return {
    nodeRoles: roles,
    roles: leader === undefined || names.includes(leader) ? names : [...names, leader],
    roleOf: declaredRoleOf,
    defaultNodes,
    resilience: {
      bound: limits.length === 0 ? 'f = 0' : `f ≤ ${listText(limits)}`,
      maximumFaulty: (nodes) => faultyByRole(nodes).reduce((sum, { faulty }) => sum + faulty, 0),
    },
  }
}

function declaredRoleOf({ host }: AnyNode): string {
  return roleOf(host)
}

function checkRole(name: string, role: Role, declaration: Declaration): void {
  const wrong = (what: string) => new RangeError(`roles.${name}: ${what}`)
  if (!/^[a-zA-Z][\w-]*$/.test(name) || reservedNames.includes(name))
    throw wrong(`choose a name such as store, and none of ${reservedNames.join(', ')}`)
  const counts = countsOf(role)
  if (counts.length === 0 || new Set(counts).size < counts.length)
    throw wrong('count is a number, or a list of different numbers')
  if (counts.some((count) => count > maxCount)) throw wrong(`count is at most ${maxCount}`)
  const limits = counts.map((count) => {
    const limit = maxFaultyOf(role, count)
    if (Number.isInteger(limit) && limit >= 0 && limit <= count) return limit
    throw wrong(`maxFaulty is ${limit} for a count of ${count}, but must be from 0 to ${count}`)
  })
  const crashes = role.crashes ?? declaration.crashes
  const toleratesFaults = limits.some((limit) => limit > 0)
  if (role.crashes === 'stop' && !toleratesFaults)
    throw wrong(`say with maxFaulty how many of its nodes may stop, or declare crashes: 'never'`)
  if (crashes === 'never' && toleratesFaults && declaration.family !== 'byzantine')
    throw wrong(`its nodes never crash, so none can stay down: leave out maxFaulty`)
  const { kinds } = declaration.node.schema.command
  const command = role.commands?.find((kind) => !kinds.includes(kind))
  if (command !== undefined)
    throw wrong(
      `the class has no command '${command}': it has ${kinds.join(', ') || 'none'}${didYouMean(command, kinds)}`,
    )
}
