import { quantile } from '@quorate/primitives/intervals'
import type { NodeId } from '@quorate/protocol-api'
import type { Judgement } from '@quorate/protocol-api/contract/verdict'
import { maxDurationMicros } from '@quorate/protocol-api/text/units'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import type { KeyValueWorkload } from '@quorate/simulator/simulation/workload/key-value'
import { cycleOf } from './client-regions.ts'
import type { PlacedLeader, Quantiles } from './compared.ts'
import { busyMicros, deployedPlan } from './deployed-plan.ts'
import {
  clientRegionsOf,
  type Deployment,
  leaderRegionsOf,
  sampleSize,
  withEvenClients,
  withLeaderIn,
} from './deployment.ts'
import { hasStableLeader, leads, startRun } from './placed-leader.ts'
import { safetyOf, worstOf } from './run-verdict.ts'

/** The latency that clients see when requests hardly ever wait for each other. */
export interface LightLoad extends Judgement {
  readonly latencyMs: Quantiles
  readonly latencyByRegionMs: { readonly [region: string]: Quantiles }
  /** The same for reads and for writes alone. Present only if there are both. */
  readonly readLatencyByRegionMs?: { readonly [region: string]: Quantiles }
  readonly writeLatencyByRegionMs?: { readonly [region: string]: Quantiles }
  /** As in `Figures`. */
  readonly meanLatencyMs: number
}

/** Light load has this many requests per second, or fewer if they would keep a node busier than this. */
const maxLightRate = 5
const maxUtilisation = 0.05
/** With this many clients, few requests are due while their client still waits for the last one. */
const minClients = 16
/** The number of requests that are measured in all, and the least in each region. */
const requestsInAll = 500
const minRequestsPerRegion = 8
/** A run ends if no client gets a reply for this many times the expected pause. */
const maxPauses = 200

/** The requests per second of all clients together, under light load. */
export function lightRateOf(deployment: Deployment): number {
  const requestMicros = busyMicros(deployment, deployedPlan(deployment, {}), 1)
  return Math.max(0.001, Math.min(maxLightRate, (maxUtilisation * 1_000_000) / requestMicros))
}

export function measureLatency(deployment: Deployment): LightLoad {
  return lightLoad(deployment, sampleSize(deployment, requestsInAll, 80))
}

/**
 * The latency of clients that have been idle for longer than `maxIdleSessionMs`. Undefined unless clients sign their
 * requests, since only those confirm their sessions.
 */
export function measureIdleLatency(deployment: Deployment): LightLoad | undefined {
  if (!deployment.protocol.clients?.signs) return undefined
  // Each write takes two requests, so the run has as many as that of `measureLatency`.
  return lightLoad(deployment, sampleSize(deployment, requestsInAll / 2, 40), { isIdle: true })
}

/** The latency while these nodes are down. A stable leader, which is node 0, must not be among them. */
export function latencyWithout(deployment: Deployment, lost: readonly NodeId[]): LightLoad {
  return lightLoad(
    deployment,
    hasStableLeader(deployment.protocol) ? 0 : sampleSize(deployment, requestsInAll / 5, 0),
    { down: lost },
  )
}

/** The mean over the clients of their regions' medians. */
export function meanMsOf(
  { regions, clients }: Deployment,
  byRegionMs: LightLoad['latencyByRegionMs'],
): number {
  return clients.reduce(
    (sum, { region, share }) =>
      sum + share * (byRegionMs[regions[region] as string]?.p50 ?? Number.NaN),
    0,
  )
}

/**
 * Tries a stable leader in each region that has a voter, or only in the given one.
 * @returns the region in which the clients' mean latency is lowest
 */
export function chooseLeader(deployment: Deployment, given: string | undefined): PlacedLeader {
  const { regions } = deployment
  const eligible = leaderRegionsOf(deployment)
  const candidates = given === undefined ? regions.filter((_, i) => eligible.includes(i)) : [given]
  const tried = candidates.map((candidate) => {
    const placed = withLeaderIn(deployment, candidate)
    const meanMs = lightLoad(placed, 0).meanLatencyMs
    return { region: regions[placed.regionOfNode[0] as number] as string, meanMs }
  })
  const best = tried.reduce((low, one) =>
    one.meanMs < low.meanMs || Number.isNaN(low.meanMs) ? one : low,
  )
  const means = tried.map(({ region, meanMs }) => [region, meanMs])
  return { region: best.region, meanLatencyByRegionMs: Object.fromEntries(means) }
}

/** How a run differs from one with working nodes and active clients. */
interface Conditions {
  readonly down?: readonly NodeId[]
  readonly isIdle?: boolean
}

function lightLoad(
  deployment: Deployment,
  requests: number,
  conditions: Conditions = {},
): LightLoad {
  const { readShare, readFrom } = deployment
  const regions = clientRegionsOf(deployment)
  const perRegion = Math.max(
    sampleSize(deployment, minRequestsPerRegion, hasStableLeader(deployment.protocol) ? 1 : 3),
    Math.ceil(requests / regions.length),
  )
  const byRegionMs = (latencies: readonly number[][]) =>
    Object.fromEntries(regions.map((region, i) => [region, quantilesMs(latencies[i] as number[])]))
  const { latencies, judgement } = sampleLatencies(deployment, perRegion, conditions, 'together')
  const latencyByRegionMs = byRegionMs(latencies)
  const together = {
    latencyMs: quantilesMs(inProportion(latencies, deployment)),
    latencyByRegionMs,
    meanLatencyMs: meanMsOf(deployment, latencyByRegionMs),
    ...judgement,
  }
  if (readShare === 0 || readShare === 1) return together
  // The rarer kind would have too few samples, so a second run has as many reads as writes.
  const even = { ...deployment, readShare: 0.5 }
  const apart = sampleLatencies(even, Math.ceil(perRegion / 2), conditions, 'apart')
  const writeLatencyByRegionMs = byRegionMs(apart.latencies)
  const readLatencyByRegionMs = byRegionMs(apart.latencies.slice(regions.length))
  return {
    ...together,
    readLatencyByRegionMs,
    writeLatencyByRegionMs,
    // The median of mostly local reads is the same wherever the leader is.
    ...(readFrom !== 'quorum' && {
      meanLatencyMs:
        readShare * meanMsOf(deployment, readLatencyByRegionMs) +
        (1 - readShare) * meanMsOf(deployment, writeLatencyByRegionMs),
    }),
    ...worstOf([judgement, apart.judgement]),
  }
}

/**
 * Runs light load until it has this many latencies from each region with clients.
 * @param kinds if `apart`, there is a list of writes for each region, and after those a list of reads for each
 */
function sampleLatencies(
  deployment: Deployment,
  perRegion: number,
  { down = [], isIdle = false }: Conditions,
  kinds: 'together' | 'apart',
): { latencies: number[][]; judgement: Judgement } {
  const regions = clientRegionsOf(deployment)
  const nodes = [...deployment.regionOfNode.keys()]
  const faults = down.length > 0 ? [`crash:${down.join(',')}@0s`] : []
  const rate = lightRateOf(deployment)
  const plan = deployedPlan(withEvenClients(deployment), { rate, faults })
  // Every region has a client for each node.
  const pairs = regions.length * plan.nodes
  const clients = pairs * Math.ceil(minClients / pairs)
  const timeoutMicros = Math.ceil(
    1_000_000 / rate + 2_000_000 + 4 * defaultDelayBound(plan.network),
  )
  const up = nodes.filter((node) => !down.includes(node))
  const firstNodeOf = (client: number) => {
    const node = plan.clientSettings?.firstNodeOf?.(client) ?? 0
    return down.includes(node) ? (up[client % up.length] as number) : node
  }
  const clientSettings = {
    ...plan.clientSettings,
    timeoutMicros,
    firstNodeOf,
    confirmsSession: isIdle,
  }
  const experiment = startRun({ ...plan, clients, clientSettings, endMicros: maxDurationMicros })
  const { world: simulator } = experiment
  const workload = experiment.clients.keyValue as KeyValueWorkload
  let lacking = (kinds === 'apart' ? 2 : 1) * regions.length
  const latencies = Array.from({ length: lacking }, (): number[] => [])
  workload.onCompleted = (client, micros, isRead) => {
    const offset = kinds === 'apart' && isRead ? regions.length : 0
    const ofRegion = latencies[offset + (client % regions.length)] as number[]
    // Every region has as many requests, however long they take.
    if (ofRegion.length < perRegion && ofRegion.push(micros) === perRegion) lacking--
    if (lacking === 0) simulator.stopped = true
  }
  let before = -1
  while (workload.completed > before && !simulator.stopped) {
    before = workload.completed
    simulator.advance(simulator.nowMicros + Math.ceil((maxPauses * 1_000_000) / rate))
  }
  simulator.observers.look()
  const judgement = {
    ...safetyOf(experiment),
    ...(!simulator.violation &&
      doubtOf(lacking > 0, hasStableLeader(plan.protocol) && !leads(simulator))),
  }
  return { latencies, judgement }
}

function doubtOf(isStalled: boolean, hasOtherLeader: boolean): Judgement | undefined {
  if (isStalled)
    return { verdict: 'inconclusive', because: 'clients got no replies under light load' }
  if (hasOtherLeader)
    return { verdict: 'inconclusive', because: 'the leader did not stay in its region' }
  return undefined
}

/** Repeats each region's latencies in proportion to its share of the clients. */
function inProportion(latencies: readonly number[][], { clients }: Deployment): number[] {
  return cycleOf(clients).flatMap(
    (region) => latencies[clients.findIndex((one) => one.region === region)] ?? [],
  )
}

export function quantilesMs(micros: readonly number[]): Quantiles {
  const sorted = micros.toSorted((left, right) => left - right)
  if (sorted.length === 0) return { p50: Number.NaN, p99: Number.NaN }
  return { p50: quantile(sorted, 0.5) / 1000, p99: quantile(sorted, 0.99) / 1000 }
}
