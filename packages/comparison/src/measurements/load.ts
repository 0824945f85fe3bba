import type { Micros } from '@quorate/protocol-api'
import type { Judgement } from '@quorate/protocol-api/contract/verdict'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { LatencyHistogram } from '@quorate/simulator/simulation/latency-histogram'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import type { Simulator } from '@quorate/simulator/simulation/simulator'
import type { KeyValueWorkload } from '@quorate/simulator/simulation/workload/key-value'
import { busyMicros, fullSizePlan, tuningOf } from './deployed-plan.ts'
import { type Deployment, sampleSize, votingNodesOf } from './deployment.ts'
import { startRun } from './placed-leader.ts'
import { RegionalLatencies } from './regional-latencies.ts'
import { ReplicaPace } from './replica-pace.ts'
import { type Utilisation, watchBusiestNode, watchUtilisation } from './resource-use.ts'
import { safetyOf } from './run-verdict.ts'
import { withFewerClients, withSmallerRequests } from './scaled-plan.ts'

/** The throughput and latency with this many closed-loop clients without think time. */
export interface LoadPoint extends Judgement {
  readonly clients: number
  /** The number of clients that each simulated one stood for. */
  readonly scale: number
  readonly perSecond: number
  /** The slowest node's rate as a share of the clients' rate. `perSecond` is the former. */
  readonly slowestShare: number
  /** False if the run was too short to show that distant nodes keep up, as with a majority in one region. */
  readonly isSustained: boolean
  readonly p50Ms: number
  readonly p99Ms: number
  /** As in `Figures`. Null if the clients are too few for each region to get a reply. */
  readonly meanLatencyMs: number | null
  /** The bytes per request that the busiest node sends to the others. */
  readonly busiestNodeBytes: number
  /** The parameters that were chosen for this many clients, without those that the user gave. */
  readonly parameters: { readonly [name: string]: number }
  readonly utilisation: Utilisation
}

/** The closed-loop clients of one point of the curve. */
export interface Load {
  readonly clients: number
  /** The share of their requests that the batches in the pipeline hold together. */
  readonly pipelinedShare: number
  /** The latency that is expected. The clients start within this time, and not in one wave. */
  readonly expectedMicros: Micros
  /** Near saturation, queues take longer to settle, and the throughput varies more. */
  readonly isHeavy: boolean
  /** Lengthens the run until its point `isSustained`. */
  readonly mustBeSustained?: boolean
  /** Requests arrive at this rate instead, and `clients` is the number that are expected to be under way. */
  readonly openLoopPerSecond?: number
}

type LatencyListener = (client: number, micros: Micros, isRead: boolean) => void

/** The rounds of a heavy load. If each has many batches, fewer rounds are as good. */
const heavyRounds = { warmUp: 2, min: 4, max: 8, enoughRequests: 2_400 }
const lightRounds = { warmUp: 1, min: 3, max: 3, enoughRequests: 0 }
/** It takes this many delay bounds to see whether a distant node keeps up. */
const sustainedBounds = 2
/** A measurement has at least this many requests, unless they are large. */
const minRequests = 256
const enoughBytes = 1_000_000
/** Limits the length of a run with hardly any writes. */
const maxRequestsPerRound = 50
/** A run in which no client gets a reply in this many timeouts is given up. */
const maxTimeouts = 20
/** An open loop has this many clients for each request under way, so that few requests wait for their client. */
const openLoopFactor = 4

/**
 * Measures in whole rounds, in each of which the clients complete one request on average. Replies come in
 * batches, so a fixed period would count one batch more or less by chance.
 * @param isScaled false simulates every client and every byte, for the same number of rounds
 */
export function measureLoad(deployment: Deployment, load: Load, isScaled = true): LoadPoint {
  const { clients } = load
  const { plan, parameters, timeoutMicros } = tunedPlan(deployment, load)
  const changed = Object.keys({ ...parameters, ...deployment.scenario.parameters })
  const scaledPlan = withSmallerRequests(withFewerClients(plan, changed))
  const experiment = startRun(isScaled ? scaledPlan : plan)
  const { clients: simulated, requestBytes = 1, costs } = experiment.plan
  const { requestWeight: scale = 1 } = costs
  const { world: simulator } = experiment
  const workload = experiment.clients.keyValue as KeyValueWorkload
  const { warmUp, measured } = roundsOf(deployment, load, scaledPlan)
  const latencies = new LatencyHistogram()
  const byRegion = new RegionalLatencies(deployment)
  const perRound = simulated * requestsPerRoundOf(deployment, load)
  const maxSilenceMicros = maxTimeouts * timeoutMicros
  const complete = (rounds: number, onLatency?: LatencyListener) =>
    runUntilCompleted(simulator, workload, rounds * perRound, maxSilenceMicros, onLatency)
  const pace = new ReplicaPace(simulator, votingNodesOf(deployment))
  // The warm-up lasts until all clients have started, which takes more rounds if the latency was overestimated.
  const { startMicros = 0, rampUpMicros = 0 } = plan.clientSettings ?? {}
  let isGoing = complete(warmUp)
  while (isGoing && simulator.nowMicros < startMicros + rampUpMicros) isGoing = complete(1)
  const [fromMicros, before] = [simulator.nowMicros, workload.completed]
  const busiestBytes = watchBusiestNode(simulator)
  const utilisation = watchUtilisation(simulator)
  pace.begin()
  const record: LatencyListener = (client, micros, isRead) => {
    latencies.record(micros)
    byRegion.record(client, micros, isRead)
  }
  const isLong = () =>
    simulator.nowMicros - fromMicros >= sustainedBounds * defaultDelayBound(plan.network)
  isGoing = complete(measured, record)
  while (isGoing && load.mustBeSustained && !isLong()) isGoing = complete(1, record)
  // Stale reads alone leave distant nodes nothing to keep up with.
  const isAllLocal = deployment.readFrom === 'nearest' && deployment.readShare === 1
  const isSustained = isLong() || !isGoing || isAllLocal
  const completed = workload.completed - before
  const elapsedMicros = simulator.nowMicros - fromMicros
  const perSecond = (completed * 1_000_000) / elapsedMicros
  const busiestNodeBytes = (busiestBytes() / completed) * (deployment.requestBytes / requestBytes)
  const used = { busiestNodeBytes, utilisation: utilisation() }
  const slowestShare = isSustained && completed > 0 ? pace.end() : 1
  const percentileMs = (percent: number) =>
    latencies.count === 0 ? Number.NaN : latencies.percentile(percent) / 1000
  return {
    clients,
    scale,
    perSecond: completed === 0 ? 0 : scale * perSecond * slowestShare,
    slowestShare,
    isSustained,
    p50Ms: percentileMs(50),
    p99Ms: percentileMs(99),
    meanLatencyMs: byRegion.meanMs,
    ...used,
    parameters,
    // Checking this many concurrent operations for linearizability would take too long. Other runs check it.
    ...safetyOf(experiment),
  }
}

/**
 * A client's requests in one round. If reads need no quorum, a client in a closed loop spends most of its time in
 * its few writes. So a round lasts until it has made one, or the run would measure only the reads before it.
 */
function requestsPerRoundOf({ readFrom, readShare }: Deployment, load: Load): number {
  if (readFrom === 'quorum' || readShare === 1 || load.openLoopPerSecond) return 1
  return Math.min(maxRequestsPerRound, Math.round(1 / (1 - readShare)))
}

function roundsOf(deployment: Deployment, { isHeavy }: Load, { clients, requestBytes = 1 }: Plan) {
  const { warmUp, min, max, enoughRequests } = isHeavy ? heavyRounds : lightRounds
  const rounds = Math.min(
    max,
    Math.max(min, Math.ceil(sampleSize(deployment, enoughRequests, 0) / clients)),
  )
  const requests = Math.min(minRequests, enoughBytes / requestBytes)
  return { warmUp, measured: Math.max(rounds, Math.ceil(requests / clients)) }
}

/** The plan for this many clients, with batches and timeouts that suit them. */
function tunedPlan(deployment: Deployment, load: Load) {
  const { clients, pipelinedShare, expectedMicros, openLoopPerSecond } = load
  const base = fullSizePlan(deployment, {})
  const queueingMicros = busyMicros(deployment, base, clients)
  const perSecond = (clients * 1_000_000) / Math.max(expectedMicros, queueingMicros)
  const offered = { clients, pipelined: pipelinedShare * clients, perSecond }
  const chosen = Object.entries(tuningOf(deployment, base, offered)).filter(
    ([name, value]) =>
      // The plan sets the timeouts, unless they contradict one that the user gave.
      base.node.schema.parameters[name]?.unit !== 'ms' &&
      // Small batches keep a closed loop's clients out of step. Random arrivals would only queue behind them.
      (!openLoopPerSecond || value > (base.parameters[name] as number)),
  )
  const tuned = fullSizePlan(deployment, { parameters: Object.fromEntries(chosen) }, clients)
  const timeouts = Object.entries(tuned.parameters).filter(
    ([name, value]) => value !== base.parameters[name],
  )
  // A retry would only add to the load, so clients wait much longer than they should have to.
  const timeoutMicros = Math.ceil(
    2_000_000 +
      1_000_000 / (openLoopPerSecond ?? Number.POSITIVE_INFINITY) +
      10 * (expectedMicros + queueingMicros + defaultDelayBound(base.network)),
  )
  const rampUpMicros = Math.ceil(expectedMicros)
  const clientSettings = { ...tuned.clientSettings, timeoutMicros, rampUpMicros }
  const plan: Plan = openLoopPerSecond
    ? {
        ...tuned,
        clients: Math.max(minRequests, openLoopFactor * clients),
        clientSettings,
        operationsPerSecond: openLoopPerSecond,
      }
    : { ...tuned, clients, clientSettings }
  return { plan, parameters: Object.fromEntries([...chosen, ...timeouts]), timeoutMicros }
}

/**
 * Runs until the clients have completed this many more requests. It ends early if a checker fails, if no
 * request is completed for `maxSilenceMicros`, or if an overload turns the run into retries.
 * @returns false if it ended early
 */
function runUntilCompleted(
  simulator: Simulator,
  workload: KeyValueWorkload,
  count: number,
  maxSilenceMicros: Micros,
  onLatency?: LatencyListener,
): boolean {
  const { nodes } = simulator.options
  // Several times the events of a protocol that needs all-to-all rounds for each of the first thousand requests.
  const lastEvent =
    simulator.trace.length + 20 * nodes * count + 10 * nodes * nodes * Math.min(count + 100, 1_000)
  const target = workload.completed + count
  workload.onCompleted = (client, micros, isRead) => {
    onLatency?.(client, micros, isRead)
    if (workload.completed >= target) simulator.stopped = true
  }
  let before = -1
  while (workload.completed > before && simulator.trace.length < lastEvent && !simulator.stopped) {
    before = workload.completed
    simulator.advance(simulator.nowMicros + maxSilenceMicros, lastEvent - simulator.trace.length)
  }
  workload.onCompleted = undefined
  simulator.observers.look()
  simulator.stopped = simulator.violation !== undefined
  return workload.completed >= target && !simulator.stopped
}
