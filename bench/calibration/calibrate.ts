import { loadavg } from 'node:os'
import { median } from '../service/table.ts'
import { closedLoop, hasIdleClients, lightLoad } from './loads.ts'
import type {
  LatencyPrediction,
  MixPrediction,
  RegionLossPrediction,
  ThroughputPrediction,
} from './prediction.ts'
import { ProxiedCluster } from './proxied-cluster.ts'

/** The share by which a measured figure may differ from the predicted one. */
export const targets = { latency: 0.1, throughput: 0.2 }

export interface Figure {
  readonly predicted: number
  readonly measured: number
  /** The measured figure divided by the predicted one. */
  readonly ratio: number
  readonly meetsTarget: boolean
}

/** Shows whether other work on the machine disturbed a run. */
export interface Conditions {
  /** Over the last minute, including the benchmark itself. */
  readonly loadAverage: number
  /** The mean time by which the proxies missed their schedule. */
  readonly proxyLatenessMs: number
}

export interface LatencyResult extends Conditions {
  readonly requestsPerSecond: number
  readonly requests: number
  readonly medianMs: Figure
  readonly medianByRegionMs: { readonly [region: string]: Figure }
}

export interface RegionLossResult extends Omit<LatencyResult, 'medianMs'> {
  readonly lostRegion: string
  readonly leaderRegion: string
}

export interface MixResult {
  readonly writes: Omit<LatencyResult, 'medianMs'>
  readonly reads: Omit<LatencyResult, 'medianMs'>
}

export interface ThroughputResult extends Conditions {
  readonly clients: number
  readonly parameters: { readonly [name: string]: number }
  /** As measured, by node. */
  readonly uplinkUtilisation: readonly number[]
  readonly perSecond: Figure
}

/** Repeats the simulated run under light load with real processes. */
export function calibrateLatency(
  both: LatencyPrediction,
  durationMs: number,
): Promise<LatencyResult & { readonly isOfIdleClients: boolean }> {
  const { regions } = both.cluster.deployment
  const isOfIdleClients =
    both.idleClients !== undefined &&
    hasIdleClients(regions.length, both.requestsPerSecond, durationMs)
  const predicted = isOfIdleClients ? { ...both, ...both.idleClients } : both
  return ProxiedCluster.run(predicted.cluster, async (cluster) => {
    const latenciesMs = await lightLoad(cluster, predicted.requestsPerSecond, durationMs)
    return {
      ...byRegion(predicted, cluster, latenciesMs),
      isOfIdleClients,
      medianMs: figureOf(predicted.medianMs, median(latenciesMs.flat()), targets.latency),
    }
  })
}

/** Repeats the simulated run without the leader's region with real processes. That region's clients go on. */
export function calibrateRegionLoss(
  predicted: RegionLossPrediction,
  durationMs: number,
): Promise<RegionLossResult> {
  const { lostRegion, leaderRegion, requestsPerSecond } = predicted
  return ProxiedCluster.run(predicted.cluster, async (cluster) => {
    const latenciesMs = await lightLoad(cluster, requestsPerSecond, durationMs)
    return { lostRegion, leaderRegion, ...byRegion(predicted, cluster, latenciesMs) }
  })
}

/** Measures the writes and then the reads of a deployment with real processes. */
export function calibrateMix(predicted: MixPrediction, durationMs: number): Promise<MixResult> {
  return ProxiedCluster.run(predicted.cluster, async (cluster) => {
    const measure = async (kind: keyof MixResult, medianByRegionMs: readonly number[]) => {
      const latenciesMs = await lightLoad(cluster, predicted.requestsPerSecond, durationMs, kind)
      return byRegion({ ...predicted, medianByRegionMs }, cluster, latenciesMs)
    }
    return {
      writes: await measure('writes', predicted.writeMedianByRegionMs),
      reads: await measure('reads', predicted.readMedianByRegionMs),
    }
  })
}

function byRegion(
  predicted: Omit<LatencyPrediction, 'medianMs'>,
  cluster: ProxiedCluster,
  latenciesMs: readonly number[][],
): Omit<LatencyResult, 'medianMs'> {
  const figures = cluster.deployment.regions.map((name, region) => [
    name,
    figureOf(
      predicted.medianByRegionMs[region] as number,
      median(latenciesMs[region] as number[]),
      targets.latency,
    ),
  ])
  return {
    requestsPerSecond: predicted.requestsPerSecond,
    requests: latenciesMs.flat().length,
    medianByRegionMs: Object.fromEntries(figures),
    ...conditionsOf(cluster),
  }
}

/** Repeats a simulated closed-loop run with real processes. */
export function calibrateThroughput(
  predicted: ThroughputPrediction,
  minDurationMs: number,
): Promise<ThroughputResult> {
  const { clients, medianMs } = predicted
  return ProxiedCluster.run(predicted.cluster, async (cluster) => {
    const measured = await closedLoop(cluster, { clients, rampUpMs: medianMs }, minDurationMs)
    return {
      clients,
      parameters: predicted.cluster.parameters,
      uplinkUtilisation: measured.uplinkUtilisation,
      perSecond: figureOf(predicted.perSecond, measured.perSecond, targets.throughput),
      ...conditionsOf(cluster),
    }
  })
}

function figureOf(predicted: number, measured: number, target: number): Figure {
  const ratio = measured / predicted
  return { predicted, measured, ratio, meetsTarget: Math.abs(ratio - 1) <= target }
}

function conditionsOf({ latenessMs }: ProxiedCluster): Conditions {
  const totalMs = latenessMs.reduce((sum, lateMs) => sum + lateMs, 0)
  return { loadAverage: loadavg()[0] as number, proxyLatenessMs: totalMs / latenessMs.length }
}
