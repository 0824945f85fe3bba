import type { Random } from '@quorate/primitives/random'
import { type Micros, minOf, type NodeId } from '@quorate/protocol-api'
import { type HostDeployment, servicesOf } from '../messages/workload.ts'
import { hostsOf, nodeRolesOf, numberOf, type TestSettings, workloadNamed } from './settings.ts'
import { aimsAtHolder, isOnNetwork, parseTestFault, type TestFault } from './test-fault.ts'

// Which crashes the roles of a system allow. The words are those of a protocol's roles.

export const defaultDeployment: HostDeployment = {
  crashes: 'recover',
  maxFaulty: 0,
  restart: 'no',
  gracePeriodMicros: 30_000_000,
  takesSnapshots: false,
}

export function deploymentOf({ workload }: TestSettings, host: string): HostDeployment {
  return workloadNamed(workload).system?.deployments?.get(host) ?? defaultDeployment
}

/** The hosts of the role that this host has, including the host itself. */
export function hostsInRoleOf({ workload, nodeIds }: TestSettings, host: string): string[] {
  const roles = workloadNamed(workload).system?.roles
  return nodeIds.filter((other) => roles?.get(other) === roles?.get(host))
}

/**
 * These hosts, grouped by role. Ready roles come last, since a restart of their clients would undo what a fault of theirs has
 * done. A program that is not a system has no roles.
 */
export function hostsByRole(settings: TestSettings, hosts: readonly string[]): string[][] {
  const { roles, services = [] } = workloadNamed(settings.workload).system ?? {}
  const isService = ([host = '']: string[]) => Number(services.includes(host))
  return [...new Set(roles?.values())]
    .map((role) => hosts.filter((host) => roles?.get(host) === role))
    .filter(({ length }) => length > 0)
    .sort((one, other) => isService(one) - isService(other))
}

/** The hosts that a search aims its faults at. With a lock or an election, the clients are among them. */
export function victimHosts(settings: TestSettings): readonly string[] {
  const { leases } = workloadNamed(settings.workload).system ?? {}
  return leases ? settings.nodeIds : hostsOf(settings).servers
}

/** The victims that a search may kill or shut down, and then restart. */
export function restartableHosts(settings: TestSettings): string[] {
  return victimHosts(settings).filter((host) => mayRestart(settings, host))
}

/** The victims that run the user's code. */
export function hostsToStrike(settings: TestSettings): string[] {
  const services = servicesOf(workloadNamed(settings.workload))
  return victimHosts(settings).filter((host) => !services.includes(host))
}

export function hostsToCrash(settings: TestSettings): string[] {
  return hostsToStrike(settings).filter((host) => mayRestart(settings, host))
}

/** Whether a system has an SQL database. */
export function hasSessions(settings: TestSettings): boolean {
  return settings.nodeIds.some((host) => deploymentOf(settings, host).hasSessions)
}

export function crashKindsOf({ randomFaults }: TestSettings): ('kill' | 'power-loss')[] {
  return (['kill', 'power-loss'] as const).filter((kind) => randomFaults.includes(kind))
}

type Untimed = Pick<TestFault, 'action' | 'forMicros'>

export function endsProcess({ action: { kind } }: Pick<TestFault, 'action'>): boolean {
  return kind === 'crash' || kind === 'disk-loss' || kind === 'shutdown'
}

/** Whether it is a crash that restarts nobody by itself. */
export function isLastingCrash(fault: Untimed): boolean {
  return endsProcess(fault) && fault.action.kind !== 'shutdown' && fault.forMicros === undefined
}

export function mayRestart(settings: TestSettings, host: string): boolean {
  return deploymentOf(settings, host).crashes === 'recover'
}

/** Whether a host's role lets it stay down beside the hosts that are down already. */
export function mayStayDown(
  settings: TestSettings,
  host: string,
  down: ReadonlySet<string>,
): boolean {
  const { length } = hostsInRoleOf(settings, host).filter((other) => down.has(other))
  return length < deploymentOf(settings, host).maxFaulty
}

/** Whether a host's role lets this fault strike it. */
export function roleAllows(settings: TestSettings, fault: Untimed, host: string): boolean {
  const { crashes } = deploymentOf(settings, host)
  if (fault.action.kind === 'restart') return crashes !== 'stop'
  if (!endsProcess(fault) || crashes === 'recover') return true
  return crashes === 'stop' && isLastingCrash(fault)
}

export function allowedNodes(
  settings: TestSettings,
  fault: Untimed,
  nodes: readonly NodeId[],
): NodeId[] {
  return nodes.filter((node) => roleAllows(settings, fault, `n${node}`))
}

/** A drawn fault without the hosts that it may not strike, and no longer than their roles allow. It is left out if no host remains. */
export function withinRoles(settings: TestSettings, drawn: TestFault): TestFault[] {
  const { action, forMicros } = drawn
  const fault = {
    ...drawn,
    forMicros: forMicros && Math.min(forMicros, maxOutageMicrosOf(settings, drawn)),
  }
  if (!endsProcess(fault) || !('target' in action) || action.target.kind !== 'nodes') return [fault]
  const nodes = allowedNodes(settings, fault, action.target.nodes)
  const target = { kind: 'nodes', nodes } as const
  return nodes.length > 0 ? [{ ...fault, action: { ...action, target } }] : []
}

/** The least `maxOutageMs` of the hosts that a fault may put out of reach. A cut does that to the hosts on both sides. */
export function maxOutageMicrosOf(
  settings: TestSettings,
  fault: Pick<TestFault, 'action'>,
): Micros {
  const limits = hostsConcerned(settings, fault).map(
    (host) => deploymentOf(settings, host).maxOutageMicros ?? Number.POSITIVE_INFINITY,
  )
  return minOf(limits)
}

function hostsConcerned(
  settings: TestSettings,
  fault: Pick<TestFault, 'action'>,
): readonly string[] {
  const { action } = fault
  const named = (nodes: readonly NodeId[]) => nodes.map((node) => `n${node}`)
  if (action.kind === 'partition' && !action.sides) {
    const services = servicesOf(workloadNamed(settings.workload))
    const groups = action.groups.map(named)
    // A ready role calls nobody, so a cut that has only that role on one side puts only that role out of reach.
    const alone = groups.find((group) => group.every((host) => services.includes(host)))
    return (groups.length === 2 && alone) || groups.flat()
  }
  if (isOnNetwork(fault) || !('target' in action)) return settings.nodeIds
  if (action.target.kind === 'nodes') return named(action.target.nodes)
  return aimsAtHolder(action) ? hostsToStrike(settings) : settings.nodeIds
}

/** The hosts of the clients that neither run on one of these hosts, nor have one of them as their `server`. */
export function clientsApartFrom(settings: TestSettings, down: ReadonlySet<string>): string[] {
  return hostsOf(settings).clients.filter(
    (client) => !down.has(client) && !down.has(deploymentOf(settings, client).server ?? client),
  )
}

const shareWithLastingCrashes = 2 / 3

/** In most seeds, up to `maxFaulty` hosts of each role crash for good, including those that `--fault` keeps down. */
export function drawLastingCrashes(
  settings: TestSettings,
  endMicros: Micros,
  random: Random,
): TestFault[] {
  const kinds = crashKindsOf(settings)
  if (kinds.length === 0 || !random.bernoulli(shareWithLastingCrashes)) return []
  const given = hostsOfGivenLastingCrashes(settings)
  const down = new Set(given)
  for (const host of random.shuffle([...hostsOf(settings).servers]))
    if (mayStayDown(settings, host, down)) down.add(host)
  const drawn = [...down].filter((host) => !given.includes(host))
  return drawn.map((host) => {
    const atMicros = 1_000 * Math.ceil((random.uniform(0.1, 0.8) * endMicros) / 1_000)
    const waits = [atMicros, { trigger: 'send', isSameNode: false }]
    return {
      action: { kind: 'crash', target: { kind: 'nodes', nodes: [numberOf(host)] } },
      ...(random.pick(kinds) === 'power-loss' && { losesPower: true }),
      ...(random.bernoulli(0.5) ? { atMicros: 0, chain: { waits, repeats: false } } : { atMicros }),
      forMicros: undefined,
    }
  })
}

function hostsOfGivenLastingCrashes(settings: TestSettings): string[] {
  return settings.faults
    .map((spec) => parseTestFault(spec, settings.nodeIds, nodeRolesOf(settings)))
    .filter(isLastingCrash)
    .flatMap(({ action }) =>
      'target' in action && action.target.kind === 'nodes' ? action.target.nodes : [],
    )
    .map((node) => `n${node}`)
}
