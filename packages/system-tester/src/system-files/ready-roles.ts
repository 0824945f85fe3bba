import { fileURLToPath } from 'node:url'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import type { Host, HostContext, Role, SystemDefinition } from '../system/index.ts'
import { keepAliveWords } from './postgres-keep-alives.ts'
import { persistenceWords } from './redis-persistence.ts'

/** The ports of etcd's own example of a cluster on one machine. A member listens for its peers on the next port. */
const etcdPorts = [2379, 22_379, 32_379]
const firstPorts = { redis: 6379, postgres: 5432 }

/** What a report must say about a system's ready roles. */
export function readyRoleNotes({ roles }: SystemDefinition): string[] {
  return Object.entries(roles).flatMap(([name, { service, config, crashes }]) => {
    if (service === 'etcd') return ["The service etcd is Quorate's own store, not etcd's code."]
    if (service === 'postgres') return [`The role ${name} ${keepAliveWords(config)}.`]
    if (service !== 'redis') return []
    return [`The role ${name} ${crashes === 'never' ? 'never crashes' : persistenceWords(config)}.`]
  })
}

/** The port on which a host of a ready role serves, or undefined for a host of another role. */
export function servicePortOf(
  { roles }: SystemDefinition,
  { role, index }: Pick<Host, 'role' | 'index'>,
): number | undefined {
  const { service } = roles[role] ?? {}
  if (service === undefined || service === 'etcd') return service && etcdPorts[index]
  const names = Object.keys(roles)
  const earlier = names.slice(0, names.indexOf(role)).map((name) => roles[name] as Role)
  const taken = earlier.reduce(
    (sum, one) => sum + (one.service === service ? (one.count ?? 1) : 0),
    0,
  )
  return firstPorts[service] + taken + index
}

/** The script and the arguments of a member of the ready role `etcd`. */
export function etcdCommandOf({ role, index, port, servers }: HostContext): (string | number)[] {
  const members = servers.filter((host) => host.role === role)
  return [
    fileURLToPath(siblingModule(import.meta.url, 'etcd-member-worker')),
    '--protocol=raft',
    `--id=${index}`,
    `--nodes=${members.map((member) => `127.0.0.1:${member.port + 1}`).join()}`,
    `--client-port=${port}`,
    '--data=data',
    '--allowed-hosts=*',
  ]
}

/** Why a system's ready roles cannot run, if they cannot. */
export function readyRoleProblem({ roles, clients }: SystemDefinition): string | undefined {
  for (const [name, role] of Object.entries(roles)) {
    const { service, config, schema, count = 1 } = role
    if (config && service !== 'redis' && service !== 'postgres')
      return `the role ${name} has config, which only the services redis and postgres take`
    if (schema !== undefined && service !== 'postgres')
      return `the role ${name} has schema, which only the service postgres takes`
    if (!service) continue
    // A function that sets up a schema may need variables and files.
    const ofPrograms = typeof schema === 'function' ? [] : (['env', 'files'] as const)
    const own = (['command', 'start', ...ofPrograms] as const).find((member) => role[member])
    if (own) return `the role ${name} has both service and ${own}: Quorate starts a service itself`
    if (clients === name)
      return `clients is '${name}', but no client can run inside ${service}: name a role of your own`
    if (service === 'etcd' && count !== 1 && count !== etcdPorts.length)
      return `the role ${name} has ${count} members, but etcd runs with 1 or ${etcdPorts.length}`
  }
  const clusters = Object.keys(roles).filter((name) => roles[name]?.service === 'etcd')
  return clusters.length > 1
    ? `the roles ${clusters.join(' and ')} are both etcd, but a system may have only one cluster. For three members, give count: 3`
    : undefined
}
