import type { Figures } from './compared.ts'
import type { ComparisonSettings } from './comparison-settings.ts'
import { decisionCostOf } from './decision-cost.ts'
import { type Deployment, learnerParametersOf, signatureBytes } from './deployment.ts'
import { declaredFinality } from './finality.ts'
import { measureIdleLatency, measureLatency } from './latency.ts'
import { measureCurve, peakOf } from './load-curve.ts'
import { worstOf } from './run-verdict.ts'
import { measureRate, throughputOf } from './throughput.ts'

/** The curve starts from this latency if light load gave none. */
const fallbackLatencyMs = 1_000

const noThroughput = {
  verdict: 'inconclusive',
  because: 'no client got a reply under load',
} as const

/** Measures a log protocol's cost, latency and throughput. */
export function logFigures(
  deployment: Deployment,
  settings: ComparisonSettings,
  progress: (part: string) => void,
): Figures {
  const { protocol, nodes, seed } = deployment.scenario
  progress('one request at a time')
  const { requestBytes } = deployment
  const alone = decisionCostOf(
    protocol,
    nodes,
    seed,
    { requestBytes, signatureBytes },
    learnerParametersOf(deployment),
  )
  progress('light load')
  const light = measureLatency(deployment)
  const idle = measureIdleLatency(deployment)
  const { readLatencyByRegionMs, writeLatencyByRegionMs } = light
  const lightMs = light.latencyMs.p50 || fallbackLatencyMs
  const load = measureCurve(deployment, settings.clients, lightMs, progress)
  const peak = peakOf(load)
  const { rate } = settings
  const atRate = rate === undefined ? undefined : measureRate(deployment, rate, load, lightMs)
  const meanAtRateMs = atRate?.latencyMs && atRate.point?.meanLatencyMs
  return {
    alone,
    load,
    throughput: throughputOf(deployment, load, lightMs),
    latencyMs: light.latencyMs,
    ...(atRate && {
      atRate: {
        perSecond: atRate.perSecond,
        latencyMs: atRate.latencyMs,
        ...(meanAtRateMs && { meanLatencyMs: meanAtRateMs }),
      },
    }),
    meanLatencyMs: light.meanLatencyMs,
    latencyByRegionMs: light.latencyByRegionMs,
    ...(readLatencyByRegionMs &&
      writeLatencyByRegionMs && { readLatencyByRegionMs, writeLatencyByRegionMs }),
    ...(idle && {
      idleClients: {
        latencyMs: idle.latencyMs,
        meanLatencyMs: idle.meanLatencyMs,
        latencyByRegionMs: idle.latencyByRegionMs,
      },
    }),
    inclusionMs: light.latencyMs,
    busiestNodeBytes: peak.busiestNodeBytes,
    finality: declaredFinality('immediate', settings.attackerShare),
    ...worstOf([
      alone,
      light,
      idle,
      ...load,
      atRate?.point,
      peak.perSecond > 0 ? undefined : noThroughput,
    ]),
  }
}
