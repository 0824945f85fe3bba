import { defaultDeployment } from '../harness/role-faults.ts'
import type { HostDeployment } from '../messages/workload.ts'
import type { HostContext, Role, SystemDefinition } from '../system/index.ts'
import { persistenceOf } from './redis-persistence.ts'

/** What the role of a host says about its crashes and restarts. */
export function deploymentOf(role: Role, { server }: HostContext): HostDeployment {
  const { crashes, restart, gracePeriodMicros } = defaultDeployment
  return {
    crashes: role.crashes ?? crashes,
    maxFaulty: maxFaultyOf(role),
    restart: role.restart ?? restart,
    gracePeriodMicros:
      role.gracePeriodMs === undefined ? gracePeriodMicros : 1_000 * role.gracePeriodMs,
    maxOutageMicros: role.maxOutageMs && 1_000 * role.maxOutageMs,
    hasStart: role.start !== undefined,
    takesSnapshots: role.service === 'redis' && persistenceOf(role.config).mode === 'snapshots',
    hasSessions: role.service === 'postgres',
    server: server.name,
  }
}

function maxFaultyOf({ maxFaulty = 0, count = 1 }: Role): number {
  return typeof maxFaulty === 'function' ? maxFaulty(count) : maxFaulty
}

/** Why the crashes and restarts that a system declares do not fit together, if they do not. */
export function deploymentProblem(
  { roles }: SystemDefinition,
  clients: readonly HostContext[],
): string | undefined {
  for (const [name, role] of Object.entries(roles)) {
    const servers = clients.flatMap(({ server }) => (server.role === name ? server.name : []))
    const problem =
      restartProblem(role) ?? crashProblem(role) ?? clientProblem(role, new Set(servers).size)
    if (problem !== undefined) return `the role ${name} ${problem}`
  }
  return undefined
}

/** @param servers how many of the role's hosts have a client, or are the `server` of one */
function clientProblem(role: Role, servers: number): string | undefined {
  const maxFaulty = maxFaultyOf(role)
  if (servers === 0 || servers > maxFaulty) return undefined
  const remedy =
    maxFaulty < (role.count ?? 1)
      ? `give at least ${maxFaulty + 1} clients`
      : 'lower it, or list another role first'
  return `has maxFaulty ${maxFaulty}, but a client whose server stays down sends no final requests, so no client might be left: ${remedy}`
}

function restartProblem(role: Role): string | undefined {
  const own = (['restart', 'gracePeriodMs'] as const).find((member) => role[member] !== undefined)
  if (role.service && own)
    return `has both service and ${own}: Quorate stops and restarts a service itself`
  if (role.gracePeriodMs !== undefined && (role.crashes ?? 'recover') !== 'recover')
    return `has gracePeriodMs, but crashes: '${role.crashes}' rules out shutdowns: remove one of them`
  return undefined
}

function crashProblem(role: Role): string | undefined {
  const { crashes, count = 1 } = role
  let maxFaulty: unknown
  try {
    maxFaulty = maxFaultyOf(role)
  } catch (error) {
    return `has a function maxFaulty that throws ${String(error).split('\n', 1)[0]}`
  }
  if (typeof maxFaulty !== 'number' || !Number.isInteger(maxFaulty) || maxFaulty < 0)
    return `has maxFaulty ${typeof maxFaulty === 'string' ? `'${maxFaulty}'` : String(maxFaulty)}: it must be a whole number, or a function of the count that returns one`
  if (maxFaulty > count) return `has maxFaulty ${maxFaulty}, but a count of only ${count}`
  if (crashes === 'never' && maxFaulty > 0)
    return `has maxFaulty ${maxFaulty}, but crashes: 'never': remove one of them`
  if (crashes === 'stop' && maxFaulty === 0)
    return "has crashes: 'stop', so it needs maxFaulty, which says how many of its hosts may stop"
  return undefined
}
