import type { Compared } from '@quorate/comparison/measurements/compared'
import { compared } from '@quorate/comparison/measurements/comparison'
import {
  type ComparisonSettings,
  defaultComparison,
} from '@quorate/comparison/measurements/comparison-settings'
import { fullSizePlan } from '../../packages/comparison/src/measurements/deployed-plan.ts'
import { deploymentOf } from '../../packages/comparison/src/measurements/deployment.ts'
import { lightRateOf } from '../../packages/comparison/src/measurements/latency.ts'
import type { Deployment } from './deployment.ts'
import type { ClusterSettings } from './proxied-cluster.ts'

/** The latency that `quorate compare` reports, and the settings of the simulated run behind it. */
export interface LatencyPrediction {
  readonly cluster: ClusterSettings
  readonly requestsPerSecond: number
  readonly medianMs: number
  readonly medianByRegionMs: readonly number[]
  /** The same for idle clients, if they take longer. */
  readonly idleClients?: Pick<LatencyPrediction, 'medianMs' | 'medianByRegionMs'>
}

/** `compare` reports no median of all clients while a region is down. */
export interface RegionLossPrediction extends Omit<LatencyPrediction, 'medianMs'> {
  readonly lostRegion: string
  readonly leaderRegion: string
}

/** The latencies of a deployment whose clients both write and read. */
export interface MixPrediction {
  readonly cluster: ClusterSettings
  readonly requestsPerSecond: number
  readonly writeMedianByRegionMs: readonly number[]
  readonly readMedianByRegionMs: readonly number[]
}

/** A point of the load curve that `quorate compare` reports, and the settings of the simulated run behind it. */
export interface ThroughputPrediction {
  readonly cluster: ClusterSettings
  readonly clients: number
  readonly medianMs: number
  readonly perSecond: number
}

/** A real node gives up on a request after 7 to 10 s, and a simulated one never does. */
const maxMedianMs = 5_000

export function predictLatency(
  protocol: string,
  deployment: Deployment,
  fsyncMicros: number,
): LatencyPrediction {
  // The latency does not depend on the load curve, so its cheapest point is enough.
  const { column, cluster, simulated } = simulate(protocol, deployment, fsyncMicros, [1])
  const medians = (figures: Pick<Compared, 'latencyMs' | 'latencyByRegionMs'>) => ({
    medianMs: figures.latencyMs.p50,
    medianByRegionMs: mediansOf(deployment, figures.latencyByRegionMs),
  })
  return {
    cluster,
    requestsPerSecond: lightRateOf(simulated),
    ...medians(column),
    ...(column.idleClients && { idleClients: medians(column.idleClients) }),
  }
}

/** The latency while the leader's region is down. */
export function predictRegionLoss(
  protocol: string,
  deployment: Deployment,
  fsyncMicros: number,
): RegionLossPrediction {
  const { regions, regionOfNode } = deployment
  const { column, cluster, simulated } = simulate(protocol, deployment, fsyncMicros, [1])
  const lostRegion = regions[regionOfNode[0] as number] as string
  const { leader, latencyByRegionMs } = column.regionLoss?.[lostRegion] ?? {}
  if (leader === undefined || !latencyByRegionMs)
    throw new Error(`the simulated cluster has no leader without ${lostRegion}`)
  return {
    cluster: { ...cluster, leaderAfterRegionLoss: regionOfNode.indexOf(regions.indexOf(leader)) },
    lostRegion,
    leaderRegion: leader,
    requestsPerSecond: lightRateOf(simulated),
    medianByRegionMs: mediansOf(deployment, latencyByRegionMs),
  }
}

export function predictMix(deployment: Deployment, fsyncMicros: number): MixPrediction {
  const { column, cluster, simulated } = simulate('raft', deployment, fsyncMicros, [1])
  return {
    cluster,
    requestsPerSecond: lightRateOf(simulated),
    writeMedianByRegionMs: mediansOf(deployment, column.writeLatencyByRegionMs ?? {}),
    readMedianByRegionMs: mediansOf(deployment, column.readLatencyByRegionMs ?? {}),
  }
}

function mediansOf({ regions }: Deployment, byRegionMs: Compared['latencyByRegionMs']): number[] {
  return regions.map((name) => byRegionMs[name]?.p50 as number)
}

/**
 * Returns the point of the load curve with the highest throughput, among those whose latency real nodes allow.
 * @param clients the numbers of closed-loop clients to try, in ascending order
 */
export function predictThroughput(
  protocol: string,
  deployment: Deployment,
  fsyncMicros: number,
  clients: readonly number[],
): ThroughputPrediction {
  const { column, cluster } = simulate(protocol, deployment, fsyncMicros, clients)
  const [peak] = column.load
    .filter(({ p50Ms }) => p50Ms <= maxMedianMs)
    .sort((left, right) => right.perSecond - left.perSecond)
  if (peak === undefined)
    throw new Error(`requests would wait for more than ${maxMedianMs} ms: use fewer --clients`)
  return {
    cluster: { ...cluster, parameters: { ...cluster.parameters, ...peak.parameters } },
    clients: peak.clients,
    medianMs: peak.p50Ms,
    perSecond: peak.perSecond,
  }
}

function simulate(
  protocol: string,
  deployment: Deployment,
  fsyncMicros: number,
  clients: readonly number[],
) {
  const settings = { ...comparisonOf(deployment, fsyncMicros), protocols: [protocol], clients }
  const column = compared(protocol, settings)
  const simulated = deploymentOf(protocol, settings)
  // All parameters are passed on, since some of a real node's defaults differ from the simulator's.
  const { parameters } = fullSizePlan(simulated, {})
  const hasStableLeader = column.leader !== undefined
  return { column, simulated, cluster: { deployment, protocol, parameters, hasStableLeader } }
}

function comparisonOf(deployment: Deployment, fsyncMicros: number): ComparisonSettings {
  const { regions, roundTripMs, regionOfNode, bitsPerSecond, requestBytes } = deployment
  const { nonVoters = 0, readFrom } = deployment
  const voters = regionOfNode.length - nonVoters
  const countsOf = (placed: readonly number[]) =>
    Object.fromEntries(
      regions.map((name, region) => [name, placed.filter((other) => other === region).length]),
    )
  return {
    ...defaultComparison,
    nodes: regionOfNode.length,
    // The proxies add constant delays.
    network: { regions, roundTripMs, jitter: 0 },
    regions: countsOf(regionOfNode.slice(0, voters)),
    ...(nonVoters > 0 && { nonVoters: countsOf(regionOfNode.slice(voters)) }),
    ...(readFrom && { readFrom, reads: 0.5 }),
    leader: regions[regionOfNode[0] as number],
    bandwidth: `${bitsPerSecond / 1_000_000}Mbit`,
    requestSize: `${requestBytes}B`,
    disk: `${fsyncMicros / 1_000}ms`,
  }
}
