import { maxOf } from '@quorate/protocol-api'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { type LatencyModel, meanLatency } from '@quorate/simulator/simulation/network/latency'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profile'
import { regionNamed } from '@quorate/simulator/simulation/network/region-name'
import { parseRegions } from '@quorate/simulator/simulation/network/regions'
import { type Costs, defaultCosts } from '@quorate/simulator/simulation/node/costs'
import type { ComparisonSettings } from './comparison-settings.ts'
import {
  type Deployment,
  jitterOf,
  parametersFor,
  type Role,
  signatureBytes,
} from './deployment.ts'

/** What the figures of a comparison rest on, apart from its nodes, network and seed. */
export interface Assumptions {
  /** The regions that have clients. */
  readonly clientRegions: readonly string[]
  /** For each of them, its share of the clients. */
  readonly clientShares: { readonly [region: string]: number }
  /** The regions of the nodes, in the order in which rotating leaders take turns. */
  readonly rotation: readonly string[]
  /** By region: how many of its nodes are witnesses, and how many do not vote. Absent if there are none. */
  readonly witnesses?: { readonly [region: string]: number }
  readonly nonVoters?: { readonly [region: string]: number }
  /** Absent for the default, in which the leader asks a quorum before each read, and if the columns differ in this. */
  readonly readFrom?: 'lease' | 'nearest'
  /** The mean round trips between the regions that have nodes or clients. A pair that was not measured is absent. */
  readonly roundTripsMs: { readonly [from: string]: { readonly [to: string]: number } }
  readonly cores: number
  /** The share of a latency that varies, exponentially. Absent if the network has its own distribution. */
  readonly jitter?: number
  /** The longest round trip within one region. A table that does not give it gets that of one zone. */
  readonly localRoundTripMs: number
  /** The lowest and the highest bandwidth of a node. */
  readonly bitsPerSecond: { readonly min: number; readonly max: number }
  readonly requestBytes: number
  readonly readShare: number
  /** The mean duration of an fsync. */
  readonly fsyncMicros: number
  /** Null for a disk that takes no time. */
  readonly diskBytesPerSecond: number | null
  readonly signatureBytes: number
  /** The processor time of each operation, on one core. */
  readonly costs: Costs
  /**
   * For each protocol, the parameters that the user gave, or that the name of a system has set. If several columns have
   * one protocol, what their names have set is only in the comparison's `systems`.
   */
  readonly parameters: { readonly [protocol: string]: { readonly [name: string]: number } }
}

/** The names of regions, in the order in which the user gave them. */
export function inTypedOrder(
  { regions }: Deployment,
  settings: ComparisonSettings,
  indexes: readonly number[],
): string[] {
  const typed = (settings.regions === undefined ? [] : parseRegions(settings.regions)).map(
    ({ region }) => regionNamed(regions, region),
  )
  const rankOf = (region: number) =>
    typed.includes(region) ? typed.indexOf(region) : regions.length
  return indexes
    .toSorted((one, other) => rankOf(one) - rankOf(other))
    .map((region) => regions[region] as string)
}

export function assumptionsOf(deployment: Deployment, settings: ComparisonSettings): Assumptions {
  const { regions, regionOfNode, scenario, requestBytes, readShare, clients, cores } = deployment
  const { roleOfNode, readFrom } = deployment
  const { network, disk } = planOf(scenario)
  const fastest = (max: number, region: number) =>
    Math.max(max, network.uploadBitsPerSecond[region] as number)
  const max = network.nodeBitsPerSecond ?? regionOfNode.reduce(fastest, 0)
  const given = settings.protocols.map((name) => [name, parametersFor(name, settings)])
  return {
    clientRegions: inTypedOrder(
      deployment,
      settings,
      clients.map(({ region }) => region),
    ),
    clientShares: Object.fromEntries(clients.map(({ region, share }) => [regions[region], share])),
    rotation: regionOfNode.map((region) => regions[region] as string),
    ...(roleOfNode.includes('witness') && { witnesses: countsOf(deployment, 'witness') }),
    ...(roleOfNode.includes('non-voter') && { nonVoters: countsOf(deployment, 'non-voter') }),
    ...(readFrom !== 'quorum' && { readFrom }),
    roundTripsMs: roundTripsOf(deployment, network),
    cores,
    ...(network.latency[0]?.[0]?.kind === 'measured' && { jitter: jitterOf(scenario) }),
    localRoundTripMs:
      maxOf(network.latency.map((row, i) => meanLatency(row[i] as LatencyModel))) / 500,
    bitsPerSecond: { min: deployment.bitsPerSecond, max },
    requestBytes,
    readShare,
    fsyncMicros: disk.syncMicros,
    diskBytesPerSecond: Number.isFinite(disk.bytesPerSecond) ? disk.bytesPerSecond : null,
    signatureBytes,
    costs: defaultCosts,
    parameters: Object.fromEntries(given),
  }
}

function countsOf({ regions, regionOfNode, roleOfNode }: Deployment, role: Role) {
  const names = regionOfNode
    .filter((_, node) => roleOfNode[node] === role)
    .map((region) => regions[region] as string)
  return Object.fromEntries(names.map((name) => [name, names.filter((one) => one === name).length]))
}

function roundTripsOf(
  { regions, regionOfNode, clients }: Deployment,
  { latency }: NetworkProfile,
): Assumptions['roundTripsMs'] {
  const used = [...new Set([...regionOfNode, ...clients.map(({ region }) => region)])]
  const oneWayMs = (from: number, to: number) =>
    meanLatency(latency[from]?.[to] as LatencyModel) / 1_000
  const rowOf = (from: number) =>
    used
      .map((to) => [regions[to], oneWayMs(from, to) + oneWayMs(to, from)] as const)
      .filter(([, timeMs]) => Number.isFinite(timeMs))
  return Object.fromEntries(used.map((from) => [regions[from], Object.fromEntries(rowOf(from))]))
}
