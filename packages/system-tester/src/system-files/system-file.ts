import { dirname, resolve } from 'node:path'
import { readText } from '@quorate/jobs/input/text-file'
import { checkDeclared, type JsonShape } from '@quorate/primitives/json-shape'
import { refuseRemovedMembers } from '@quorate/primitives/removed-members'
import { UsageError, withUsageErrors } from '@quorate/primitives/usage-error'
import { catalogue } from '@quorate/protocols'
import { randomFaultsOf } from '@quorate/simulator/simulation/faults/fault-names'
import { isFile } from '@quorate/user-code/loader/complete-specifier'
import { defaultExportOf } from '@quorate/user-code/loader/default-export'
import { fileHint } from '@quorate/user-code/loader/file-hint'
import { isSourceCode } from '@quorate/user-code/loader/file-kinds'
import { exportsOf } from '@quorate/user-code/loader/user-protocol'
import type { ScriptLaunch } from '../adapters/launch/launch.ts'
import type { HostLaunch } from '../adapters/lockstep/adapter.ts'
import { registerWorkload } from '../harness/settings.ts'
import type { FaultKind } from '../index.ts'
import { faultKindsNamed } from '../job/fault-list.ts'
import { guardOf } from '../job/user-workload.ts'
import type { Leases } from '../messages/workload.ts'
import type { Host, HostContext, Role, SystemDefinition } from '../system/index.ts'
import { deploymentOf, deploymentProblem } from './deployments.ts'
import { importWithoutWrites } from './guarded-import.ts'
import { type PostgresHost, postgresHostOf } from './postgres-hosts.ts'
import { etcdCommandOf, readyRoleNotes, readyRoleProblem, servicePortOf } from './ready-roles.ts'
import { parseRoleCommand } from './role-command.ts'
import { linkedFilesOf } from './role-files.ts'
import { systemWorkload } from './system-workload.ts'

/** A system's file, once it is loaded and checked. */
export interface LoadedSystem {
  /** The kinds of fault that a search draws, if the file lists them. */
  readonly randomFaults: readonly FaultKind[] | undefined
  readonly hostNames: readonly string[]
  /** By name: how the process of each host starts, if Node.js runs it. */
  readonly hosts: ReadonlyMap<string, HostLaunch>
  /** By name: the hosts of the ready role `redis`. */
  readonly redisHosts: ReadonlyMap<string, RedisHost>
  /** By name: the hosts of the ready role `postgres`. */
  readonly postgresHosts: ReadonlyMap<string, PostgresHost>
  /** What a report must say about the system's ready roles. */
  readonly notes: readonly string[]
}

export interface RedisHost {
  readonly port: number
  readonly config: NonNullable<Role['config']>
}

const defaultClients = 3
const maxHosts = 100
const firstPort = 8000

const callback = { type: 'function' } as const
const count = { type: 'integer', minimum: 1, maximum: maxHosts } as const
const leaseMs = { type: 'integer', minimum: 1, maximum: 3_600_000 } as const
const closed = { type: 'object', additionalProperties: false } as const

const systemShape: JsonShape = {
  ...closed,
  required: ['roles'],
  properties: {
    roles: {
      type: 'object',
      additionalProperties: {
        ...closed,
        properties: {
          count,
          command: callback,
          env: callback,
          start: callback,
          files: { type: 'array', items: { type: 'string' } },
          service: { enum: ['etcd', 'redis', 'postgres'] },
          schema: {},
          config: { type: 'object', additionalProperties: { type: ['string', 'number'] } },
          crashes: { enum: ['recover', 'stop', 'never'] },
          maxFaulty: {},
          restart: { enum: ['always', 'on-failure', 'no'] },
          gracePeriodMs: { type: 'integer', minimum: 1, maximum: 3_600_000 },
          maxOutageMs: { type: 'integer', minimum: 1, maximum: 3_600_000 },
        } satisfies { [Name in keyof Role]-?: JsonShape },
      },
    },
    clients: { ...count, type: ['integer', 'string'] },
    client: callback,
    requests: callback,
    readOnly: { type: 'array', items: { type: 'string' } },
    finalRequests: { type: 'array' },
    model: {
      ...closed,
      required: ['step'],
      properties: { initial: {}, step: callback, partition: callback },
    },
    converges: { type: 'boolean' },
    properties: { type: 'object', additionalProperties: callback },
    lock: {
      ...closed,
      required: ['leaseMs'],
      properties: {
        leaseMs,
        eventuallyAcquired: { type: 'boolean' },
        unfenced: { type: 'boolean' },
      },
    },
    election: { ...closed, required: ['leaseMs'], properties: { leaseMs } },
    faults: { type: 'array', items: { enum: randomFaultsOf('harness') } },
    timeoutMs: { type: 'integer', minimum: 1, maximum: 3_600_000 },
    settleMs: { type: 'integer', minimum: 0, maximum: 86_400_000 },
  } satisfies { [Name in keyof SystemDefinition]-?: JsonShape },
}

/**
 * Loads a system, and registers its workload under the name of its file.
 * @throws UsageError if the file describes none, or a wrong one
 */
export async function loadSystem(file: string): Promise<LoadedSystem> {
  const advice =
    "export default defineSystem({ ... }). A node that speaks Maelstrom's protocol goes after --bin"
  if (!isSourceCode(file) && !isFile(file)) throw noSuchFile(file)
  // Importing a server by mistake would start it for real.
  if (!isSourceCode(file) || !/\bdefault\b|module\.exports/.test(readText(file)))
    throw new UsageError(`${file} does not describe a system: it needs ${advice}`)
  const query = environmentQuery(resolve(file))
  const load = () => exportsOf(file, { query, unusedImports: 'drop' })
  const system = defaultExportOf(await importWithoutWrites(file, load)) as
    | SystemDefinition
    | undefined
  if (typeof system !== 'object' || system === null)
    throw new UsageError(`${file} does not describe a system: it needs ${advice}`)
  withUsageErrors(() => checkSystem(file, system))
  const contexts = hostContextsOf(system)
  const hosts = {
    roles: new Map(contexts.map(({ name, role }) => [name, role])),
    servers: contexts[0]?.servers.map(({ name }) => name) ?? [],
    clients: contexts.filter((host) => isClient(system, host)).map(({ name }) => name),
    services: contexts.filter(({ role }) => system.roles[role]?.service).map(({ name }) => name),
    leases: leasesOf(system),
    settleMicros: system.settleMs === undefined ? undefined : 1_000 * system.settleMs,
    deployments: new Map(
      contexts.map((host) => [host.name, deploymentOf(system.roles[host.role] ?? {}, host)]),
    ),
  }
  registerWorkload(file, systemWorkload(file, system, hosts))
  const roleOf = ({ role }: Host) => system.roles[role] ?? {}
  const byName = <Value>(services: Role['service'][], describe: (host: HostContext) => Value) =>
    new Map(
      contexts
        .filter((host) => services.includes(roleOf(host).service))
        .map((host) => [host.name, describe(host)]),
    )
  const launch = (host: HostContext) => hostLaunchOf(file, system, host, contexts)
  return {
    randomFaults: system.faults && faultKindsNamed(system.faults, 'faults'),
    hostNames: contexts.map(({ name }) => name),
    hosts: byName([undefined, 'etcd'], launch),
    redisHosts: byName(['redis'], (host) => ({
      port: host.port,
      config: roleOf(host).config ?? {},
    })),
    postgresHosts: byName(['postgres'], (host) =>
      guardOf(file)(`schema of ${host.role}`, () =>
        postgresHostOf(roleOf(host), host, dirname(resolve(file)), () => launch(host)),
      ),
    ),
    notes: readyRoleNotes(system),
  }
}

function isClient({ clients }: SystemDefinition, { role }: Host): boolean {
  return role === (typeof clients === 'string' ? clients : 'client')
}

function hostLaunchOf(
  file: string,
  system: SystemDefinition,
  context: HostContext,
  all: readonly Host[],
): HostLaunch {
  const given = system.roles[context.role] ?? {}
  const role = given.service === 'etcd' ? { ...given, command: etcdCommandOf } : given
  const settings = {
    context,
    hosts: all.map(({ name }) => name),
    file: resolve(file),
    links: guardOf(file)(`files of ${context.role}`, () =>
      Object.fromEntries(linkedFilesOf(role.files ?? [], dirname(resolve(file)))),
    ),
    hasStart: role.start !== undefined || typeof role.schema === 'function',
    hasScript: role.command !== undefined,
    isClient: isClient(system, context),
    isSupervised: (role.restart ?? 'no') !== 'no',
    leasesMs: { lock: system.lock?.leaseMs, election: system.election?.leaseMs },
    readyPort: role.service && context.port,
  }
  return { launch: launchOf(file, role, context), settings }
}

function noSuchFile(name: string): UsageError {
  const ofProtocol = `To check the built-in protocol, write quorate check ${name}`
  const isBuiltIn = catalogue.some((protocol) => protocol.name === name)
  const hint = fileHint(name, 'system') ?? (isBuiltIn ? ofProtocol : undefined)
  const advice = hint === undefined ? ": give the system's file with its extension" : `. ${hint}`
  return new UsageError(`there is no file '${name}'${advice}`)
}

function leasesOf({ lock, election }: SystemDefinition): Leases | undefined {
  if (!lock && !election) return undefined
  return {
    lock: lock && {
      leaseMicros: 1_000 * lock.leaseMs,
      isEventuallyAcquired: lock.eventuallyAcquired ?? false,
      isUnfenced: lock.unfenced ?? false,
    },
    election: election && { leaseMicros: 1_000 * election.leaseMs },
  }
}

/** By path: the variables with which a system was first loaded, and each other set since. */
const environmentsOf = new Map<string, string[]>()

/** A system's file may read variables, which one test sets and the next changes. The hosts would see the change, so this process must too. */
function environmentQuery(path: string): string {
  const environments = environmentsOf.get(path) ?? []
  environmentsOf.set(path, environments)
  const text = JSON.stringify(process.env)
  if (!environments.includes(text)) environments.push(text)
  return text === environments[0] ? '' : `&environment=${environments.indexOf(text)}`
}

function checkSystem(file: string, system: SystemDefinition): void {
  const refuse = (why: string): never => {
    throw new RangeError(`${file}: ${why}`)
  }
  try {
    refuseRemovedMembers('system', system)
    checkDeclared(system, systemShape, 'the system')
  } catch (error) {
    refuse((error as Error).message)
  }
  const {
    roles,
    clients = defaultClients,
    model,
    converges,
    properties = {},
    finalRequests = [],
  } = system
  const names = Object.keys(roles)
  const hasLeases = leasesOf(system) !== undefined
  const problem = clientProblem(system, hasLeases) ?? readyRoleProblem(system)
  if (problem) refuse(problem)
  if (names.length === 0) refuse('roles is empty: say how to start at least one server')
  if (names.includes('client'))
    refuse("the role 'client' is that of the clients' own hosts: choose another name")
  if (typeof clients === 'string' && !names.includes(clients))
    refuse(`clients is '${clients}': it must be a number, or one of the roles ${names.join(', ')}`)
  for (const [name, { command, start, service }] of Object.entries(roles)) {
    if (command && start) refuse(`the role ${name} has both command and start: give one of them`)
    if (!command && !start && !service && clients !== name)
      refuse(`the role ${name} needs command or start`)
  }
  const hosts = hostContextsOf(system)
  if (hosts.length > maxHosts) refuse(`a system may have at most ${maxHosts} hosts`)
  const ofClients = hosts.filter((host) => isClient(system, host))
  const ofDeployment = deploymentProblem(system, ofClients)
  if (ofDeployment) refuse(ofDeployment)
  if (!hasLeases && !model && !converges && Object.keys(properties).length === 0)
    refuse(
      'nothing would be checked: give a model, converges: true, properties, a lock or an election',
    )
  if (converges && finalRequests.length === 0)
    refuse("converges compares the replies to finalRequests, so give one, such as { type: 'read' }")
}

/** Only a lock or an election can be checked without any request. */
function clientProblem(system: SystemDefinition, hasLeases: boolean): string | undefined {
  const needClient = [
    'requests',
    'clients',
    'finalRequests',
    'readOnly',
    'model',
    'converges',
    'properties',
  ] as const
  if (system.client)
    return system.requests ? undefined : 'the system has a client, so it needs requests too'
  const member = needClient.find((name) => system[name] !== undefined)
  if (member) return `the system has ${member}, so it needs a client too`
  if (!hasLeases) return 'the system needs client and requests, or else a lock or an election'
  return Object.values(system.roles).every(({ service }) => service)
    ? 'nothing would use the lock service: add a role with command or start, or a client'
    : undefined
}

function hostContextsOf(system: SystemDefinition): HostContext[] {
  const { roles, clients = system.client ? defaultClients : 0 } = system
  const counts = Object.entries(roles).map(([role, { count: hosts = 1 }]) => [role, hosts] as const)
  const all = [...counts, ['client', typeof clients === 'number' ? clients : 0] as const]
    .flatMap(([role, length]) => Array.from({ length }, (_, index) => ({ role, index })))
    .map(
      (host, number): Host => ({
        name: `n${number}`,
        ...host,
        port: servicePortOf(system, host) ?? firstPort + number,
      }),
    )
  const servers = all.filter(({ role }) => role !== 'client')
  const ofFirstRole = servers.filter(({ role }) => role === servers[0]?.role)
  return all.map((host) => ({
    ...host,
    peers: all.filter((other) => other.role === host.role && other !== host),
    servers,
    server: host.role === 'client' ? (ofFirstRole[host.index % ofFirstRole.length] as Host) : host,
  }))
}

/** A host without a script runs the system's file. */
function launchOf(file: string, role: Role, context: HostContext): ScriptLaunch {
  const guarded = guardOf(file)
  const env = guarded(`env of ${context.role}`, () => {
    const variables = Object.entries(role.env?.(context) ?? {})
    return Object.fromEntries(variables.map(([name, value]) => [name, wordOf(value, name)]))
  })
  const folder = dirname(resolve(file))
  const launch = { kind: 'javascript', interpreter: process.execPath, folder, env } as const
  const { command } = role
  if (!command) return { ...launch, options: [], script: resolve(file), args: [] }
  return guarded(`command of ${context.role}`, () => {
    const given = command.call(role, context)
    if (!Array.isArray(given))
      throw new Error("it must return a list, such as ['./server.js', port]")
    const words = given.map((word, index) => wordOf(word, `item ${index}`))
    const parsed = parseRoleCommand(words, folder)
    return { ...launch, ...parsed, env: { ...parsed.env, ...env } }
  })
}

function wordOf(value: unknown, name: string): string {
  if (typeof value === 'string' || typeof value === 'number') return String(value)
  throw new Error(`${name} is ${JSON.stringify(value)}, but it must be a string or a number`)
}
