import { microsPerSecond } from '@quorate/protocol-api'
import { chainPlan, intervalMicrosOf, startChainRun } from './chain-run.ts'
import type { ChainThroughput } from './chain-throughput.ts'
import type { BlockCost } from './compared.ts'
import type { Deployment } from './deployment.ts'
import { worstOf } from './run-verdict.ts'

const blocks = 120

/** Measures the messages and bytes of a block, and adds the chain's throughput. */
export function blockCostOf(deployment: Deployment, underLoad: ChainThroughput): BlockCost {
  const plan = chainPlan(deployment, { until: blocks })
  const report = startChainRun(plan).complete().report(0)
  const { metrics, chain } = report
  return {
    messagesPerDecision: metrics.messages / metrics.decisions,
    bytesPerDecision: metrics.bytes / metrics.decisions,
    messageDelays: null,
    staleRate: chain?.staleRate ?? 0,
    spacingSeconds: intervalMicrosOf(deployment) / microsPerSecond,
    paymentsPerSecond: underLoad.throughput.perSecond,
    paymentsHow: underLoad.throughput.how,
    busiestNodeBytes: underLoad.busiestNodeBytes,
    ...worstOf([report, underLoad]),
  }
}
