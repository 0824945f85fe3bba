import type { Judgement } from '@quorate/protocol-api/contract/verdict'
import { LatencyHistogram } from '@quorate/simulator/simulation/latency-histogram'
import { chainPlan, intervalMicrosOf, scenarioDuration, startChainRun } from './chain-run.ts'
import type { Quantiles } from './compared.ts'
import { clientRegionsOf, type Deployment, withEvenClients } from './deployment.ts'
import { safetyOf } from './run-verdict.ts'

/** Long enough for several rounds of finality, which takes Gasper two or three epochs. */
const blocks = 320
/** Transactions from this first part of the run do not count, since finality begins later than it continues. */
const warmUpShare = 0.2
const minClients = 32
/** One of Gasper's clients completes only two or three transactions. */
const clientsPerRegion = 12
/** Finality comes in bursts. Clients that submitted again at once would all do so at the same point of an epoch. */
const meanPauseBlocks = 16

/** How long the clients of a chain wait under light load. A figure without any reply is NaN. */
export interface TransactionLatency extends Judgement {
  readonly includedMs: Quantiles
  readonly finalMs: Quantiles
  readonly finalByRegionMs: { readonly [region: string]: Quantiles }
}

/**
 * Measures the time until transactions are included, and until they are final.
 * @param awaitsFinality false if no client should wait for finality, because a formula gives that time or there is none
 */
export function transactionLatency(
  deployment: Deployment,
  awaitsFinality: boolean,
): TransactionLatency {
  const regions = clientRegionsOf(deployment)
  const intervalMicros = intervalMicrosOf(deployment)
  const perRegion = Math.max(clientsPerRegion, Math.ceil(minClients / regions.length))
  const finalClients = awaitsFinality ? perRegion * regions.length : 0
  const plan = chainPlan(withEvenClients(deployment), {
    clients: finalClients + Math.max(minClients, regions.length),
    thinkTime: scenarioDuration(meanPauseBlocks * intervalMicros),
    for: scenarioDuration(blocks * intervalMicros),
  })
  const experiment = startChainRun(plan)
  const { world: simulator } = experiment
  const { transactions } = experiment.clients
  const included = new LatencyHistogram()
  const final = new LatencyHistogram()
  const byRegion = regions.map((region) => [region, new LatencyHistogram()] as const)
  if (transactions) {
    transactions.awaitsOf = (client) => (client < finalClients ? 'final' : 'included')
    transactions.onReply = (client, _from, waitedMicros) => {
      if (simulator.nowMicros - waitedMicros < warmUpShare * plan.endMicros) return
      if (client >= finalClients) return included.record(waitedMicros)
      final.record(waitedMicros)
      byRegion[client % regions.length]?.[1].record(waitedMicros)
    }
  }
  experiment.complete()
  const safety = safetyOf(experiment)
  const isMeasured = (awaitsFinality ? final : included).count > 0
  const because = `no transaction was ${awaitsFinality ? 'final' : 'included'} within ${blocks} block intervals`
  return {
    includedMs: quantilesMsOf(included),
    finalMs: quantilesMsOf(final),
    finalByRegionMs: Object.fromEntries(
      byRegion.map(([region, latencies]) => [region, quantilesMsOf(latencies)]),
    ),
    ...(safety.verdict === 'held' && !isMeasured ? { verdict: 'inconclusive', because } : safety),
  }
}

function quantilesMsOf(latencies: LatencyHistogram): Quantiles {
  const percentileMs = (percent: number) =>
    latencies.count === 0 ? Number.NaN : latencies.percentile(percent) / 1000
  return { p50: percentileMs(50), p99: percentileMs(99) }
}
