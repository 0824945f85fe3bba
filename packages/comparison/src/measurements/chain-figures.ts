import { blockCostOf } from './chain.ts'
import { chainPlan } from './chain-run.ts'
import { chainThroughput } from './chain-throughput.ts'
import type { Figures } from './compared.ts'
import type { ComparisonSettings } from './comparison-settings.ts'
import { clientRegionsOf, type Deployment } from './deployment.ts'
import { declaredFinality, finalityByDepth, waitForBlocksMs } from './finality.ts'
import { meanMsOf } from './latency.ts'
import { worstOf } from './run-verdict.ts'
import { transactionLatency } from './transactions.ts'

/** Measures a chain's blocks, capacity and finality. */
export function chainFigures(deployment: Deployment, settings: ComparisonSettings): Figures {
  const { protocol } = deployment
  const { rate } = settings
  const underLoad = chainThroughput(deployment)
  const alone = blockCostOf(deployment, underLoad)
  const byDepth = finalityByDepth(chainPlan(deployment), settings, alone.spacingSeconds)
  const awaitsFinality = !byDepth && protocol.finality !== 'none'
  const measured =
    byDepth && !protocol.requests.submit
      ? undefined
      : transactionLatency(deployment, awaitsFinality)
  const finality =
    byDepth ?? declaredFinality(protocol.finality, settings.attackerShare, measured?.finalMs)
  const latencyMs = { p50: finality.secondsP50 * 1000, p99: finality.secondsP99 * 1000 }
  const latencyByRegionMs =
    measured && !byDepth
      ? measured.finalByRegionMs
      : Object.fromEntries(clientRegionsOf(deployment).map((region) => [region, latencyMs]))
  return {
    alone,
    load: [],
    throughput: underLoad.throughput,
    latencyMs,
    // The wait for blocks is so skewed that its median is no estimate of its mean.
    meanLatencyMs: byDepth
      ? byDepth.depth * alone.spacingSeconds * 1000
      : meanMsOf(deployment, latencyByRegionMs),
    latencyByRegionMs,
    ...(rate && {
      atRate: {
        perSecond: rate,
        latencyMs: rate <= underLoad.throughput.perSecond ? latencyMs : null,
      },
    }),
    inclusionMs: measured?.includedMs ?? waitForBlocksMs(1, alone.spacingSeconds),
    busiestNodeBytes: underLoad.busiestNodeBytes,
    finality,
    ...worstOf([alone, measured]),
  }
}
