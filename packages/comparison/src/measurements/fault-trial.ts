import { type Micros, microsPerSecond, minOf } from '@quorate/protocol-api'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import { chainPlan, intervalMicrosOf, scenarioDuration } from './chain-run.ts'
import { busyMicros, deployedPlan } from './deployed-plan.ts'
import { type Deployment, sampleSize } from './deployment.ts'
import type { Finality } from './finality.ts'

/** What the runs behind the fault rows of a column have in common: their clients and their timing. */
export interface Trial {
  readonly deployment: Deployment
  /** When the fault starts, and how long it lasts. */
  readonly struckMicros: Micros
  readonly lastingMicros: Micros
  /** The first so many clients of a chain wait for finality, and the others for inclusion. */
  readonly finalClients: number
  /** True if replies at inclusion stand in for final ones, which would follow a fixed number of blocks later, or never. */
  readonly awaitsOnlyInclusion: boolean
  /** How long a log's client waits before it asks again. */
  readonly retryMicros?: Micros
  /** The plan of a run with these clients. */
  planOf(deployment: Deployment, run: Partial<Scenario>): Plan
}

const minLogFaultSeconds = 10
/** Half of this many delay bounds covers an election or a few view changes. */
const logFaultBounds = 15
const logClients = 20
/** The clients of a log are an open loop, so that a run has no more requests on a fast network. */
const requestsPerFault = 300
/** Larger requests would have to be too few to measure a gap between replies. */
const maxRequestBytes = 1_000
const minClientTimeoutMicros = 250_000
const minRetryMicros = 1_000

/** @param stretch makes the fault this many times as long as the network alone requires */
export function logTrial(given: Deployment, stretch: number): Trial {
  const deployment = { ...given, requestBytes: Math.min(given.requestBytes, maxRequestBytes) }
  const plan = deployedPlan(deployment, {}, logClients)
  const boundMicros = defaultDelayBound(plan.network) + busyMicros(deployment, plan, logClients)
  const neededSeconds = Math.round((logFaultBounds * boundMicros) / microsPerSecond)
  const lastingSeconds = stretch * Math.max(minLogFaultSeconds, neededSeconds)
  const startSeconds = (plan.clientSettings?.startMicros ?? 0) / microsPerSecond
  const patientMicros = Math.max(minClientTimeoutMicros, 2 * boundMicros)
  // A client that asks one node finds a new leader only by asking again. To do so seldom would hide the protocol's own timeouts.
  const asksAll = plan.protocol.clients?.asks === 'all'
  const shortestMicros =
    1_000 * minOf(Object.values(timeoutsOf(plan)).filter((durationMs) => durationMs > 0))
  const timeoutMicros = Math.ceil(
    asksAll ? patientMicros : Math.min(patientMicros, Math.max(minRetryMicros, shortestMicros)),
  )
  const clients = {
    clients: logClients,
    rate: sampleSize(given, requestsPerFault, 40) / lastingSeconds,
    reads: 0,
  }
  return {
    deployment,
    struckMicros: Math.ceil(startSeconds + 0.3 * lastingSeconds) * microsPerSecond,
    lastingMicros: lastingSeconds * microsPerSecond,
    finalClients: 0,
    awaitsOnlyInclusion: false,
    retryMicros: timeoutMicros,
    planOf(deployed, run) {
      const planned = deployedPlan(deployed, { ...clients, ...run }, logClients)
      const attempts = Number.POSITIVE_INFINITY
      return {
        ...planned,
        clientSettings: {
          ...planned.clientSettings,
          timeoutMicros,
          maxBackoffMicros: timeoutMicros,
          attempts,
        },
      }
    },
  }
}

/** @internal The parameters of a plan that are times. */
export function timeoutsOf({ parameters, node }: Plan): { [name: string]: number } {
  return Object.fromEntries(
    Object.entries(parameters).filter(([name]) => node.schema.parameters[name]?.unit === 'ms'),
  )
}

/** In half of this many block intervals, half of the nodes all but certainly make a block. */
const minFaultBlocks = 40
/** Enough that every block, or every epoch of Gasper, has a transaction. */
const finalClients = 48
const inclusionClients = 16
/** Two for each side of an even split. */
const maxPaymentClients = 4
/** The think time of clients that do not wait for finality, in block intervals. */
const shortThinkBlocks = 0.05

export function chainTrial(deployment: Deployment, { kind, depth, secondsP50 }: Finality): Trial {
  const intervalMicros = intervalMicrosOf(deployment)
  const awaitsOnlyInclusion = depth > 0 || kind === 'none'
  // NaN if nothing was final.
  const finalBlocks = awaitsOnlyInclusion ? 0 : (secondsP50 * microsPerSecond) / intervalMicros || 0
  // Long enough that whatever was under way becomes final in the first half.
  const lastingBlocks = Math.max(minFaultBlocks, Math.ceil(3 * finalBlocks))
  // Finality begins later than it continues.
  const struckBlocks = Math.max(minFaultBlocks / 2, Math.ceil(2 * finalBlocks))
  // With a short pause, clients that got their replies together would stay together, and leave blocks empty.
  const thinkTime = scenarioDuration(Math.max(shortThinkBlocks, finalBlocks) * intervalMicros)
  const clients = clientsOf(deployment, awaitsOnlyInclusion)
  return {
    deployment,
    struckMicros: Math.round(struckBlocks * intervalMicros),
    lastingMicros: Math.round(lastingBlocks * intervalMicros),
    finalClients: awaitsOnlyInclusion ? 0 : finalClients,
    awaitsOnlyInclusion,
    planOf(deployed, run) {
      const plan = chainPlan(deployed, { ...clients, thinkTime, ...run })
      return awaitsOnlyInclusion && plan.workload === 'payments'
        ? withRepliesAtInclusion(plan)
        : plan
    },
  }
}

function clientsOf(
  { protocol, scenario }: Deployment,
  awaitsOnlyInclusion: boolean,
): Partial<Scenario> {
  if (protocol.requests.submit)
    return { clients: inclusionClients + (awaitsOnlyInclusion ? 0 : finalClients) }
  if (!protocol.requests.pay) return {}
  return { workload: 'payments', clients: Math.min(scenario.nodes, maxPaymentClients) }
}

/** Makes wallets reply at the first confirmation. The checkers keep the real depth. */
function withRepliesAtInclusion(plan: Plan): Plan {
  const { protocol, parameters } = plan
  if (parameters.confirmations === undefined) return plan
  const checkers: typeof protocol.checkers = (context) =>
    protocol
      .checkers({ ...context, parameters })
      // A reply no longer promises that a payment is final.
      .filter(({ property }) => property !== 'no double spend among final payments')
  return {
    ...plan,
    parameters: { ...parameters, confirmations: 1 },
    protocol: { ...protocol, checkers },
  }
}
