import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { NodeRoles } from '@quorate/protocol-api/contract/roles'
import { Registry } from '@quorate/protocols/define-protocol/registry'
import { workloads } from '../maelstrom/workloads/workloads.ts'
import type { SystemHosts, Workload, WorkloadSettings } from '../messages/workload.ts'

export const latencyDistributions = ['constant', 'uniform', 'exponential'] as const
export const basicFaultKinds = ['partition', 'kill', 'pause', 'power-loss'] as const
const extraFaultKinds = [
  'disk-slow',
  'snapshot',
  'transfer',
  'members',
  'disk-loss',
  'clock',
  'reset',
  'shutdown',
] as const
export type BasicFaultKind = (typeof basicFaultKinds)[number]
export type ExtraFaultKind = (typeof extraFaultKinds)[number]
export const faultKinds = [...basicFaultKinds, ...extraFaultKinds] as const
export type FaultKind = (typeof faultKinds)[number]
export const defaultFaultsOfSystem = [...basicFaultKinds, 'reset', 'shutdown'] as const
export const fileSystems = ['posix', 'ext4'] as const
export const maxRequests = 5_000_000

export function isExtraFaultKind(name: string): name is ExtraFaultKind {
  return extraFaultKinds.some((extra) => extra === name)
}

/** Everything that a test is given besides its program and its seed. */
export interface TestSettings extends WorkloadSettings {
  readonly workload: string
  readonly timeLimitSeconds: number
  /** Requests per second, of all clients together. */
  readonly rate: number
  readonly latencyDistribution: (typeof latencyDistributions)[number]
  /** Whether each link keeps the order of its messages, as TCP does, whatever their latencies. */
  readonly orderedLinks?: boolean | undefined
  /** What a power loss may do (default: all that POSIX allows). */
  readonly fileSystem?: (typeof fileSystems)[number] | undefined
  /** The kinds of fault that are drawn at random. */
  readonly randomFaults: readonly FaultKind[]
  readonly faultIntervalSeconds: number
  /** As for `quorate run`. Node 2 is `n2`. */
  readonly faults: readonly string[]
  /** The least share of the operations that must succeed. */
  readonly availability?: number | undefined
  readonly maxMessagesPerOperation?: number | undefined
  readonly maxMedianLatencyMs?: number | undefined
  readonly maxLatencyMs?: number | undefined
}

const userWorkloads = new Registry<Workload>()

/** Lets settings name a workload of the user's by its file. */
export function registerWorkload(file: string, workload: Workload): void {
  userWorkloads.set(file, workload).pin(file)
}

/** @throws RangeError for an unknown name */
export function workloadNamed(name: string): Workload {
  const workload = userWorkloads.get(name) ?? workloads.find((known) => known.name === name)
  if (workload) return workload
  const names = workloads.map((known) => known.name).join(', ')
  throw new RangeError(
    `there is no workload '${name}': the workloads are ${names}, or a file such as ./bank.ts`,
  )
}

export function mayReorder(settings: TestSettings): boolean {
  const { orderedLinks, latencyDistribution, latencyMs } = settings
  return !orderedLinks && latencyDistribution !== 'constant' && latencyMs > 0
}

export function limitMicrosOf({ timeLimitSeconds }: TestSettings): Micros {
  return Math.round(timeLimitSeconds * microsPerSecond)
}

/** The number by which faults name a node: 2 for `n2`. */
export function numberOf(nodeId: string): number {
  return Number(nodeId.slice(1))
}

/** The nodes that faults strike, and those that take requests. They differ only in a system. */
export function hostsOf(settings: TestSettings): Pick<SystemHosts, 'servers' | 'clients'> {
  const { workload, nodeIds } = settings
  return workloadNamed(workload).system ?? { servers: nodeIds, clients: nodeIds }
}

/** The role of each host, if the test is of a system. */
export function nodeRolesOf({ workload }: TestSettings): NodeRoles {
  const roles = workloadNamed(workload).system?.roles
  return roles && [...roles.values()]
}

/** A search then has no long faults, since minutes of heartbeats and retries would decide these figures. */
export function hasPassMarks(settings: TestSettings): boolean {
  const { availability, maxMessagesPerOperation, maxMedianLatencyMs, maxLatencyMs } = settings
  return (
    (availability ?? maxMessagesPerOperation ?? maxMedianLatencyMs ?? maxLatencyMs) !== undefined
  )
}
