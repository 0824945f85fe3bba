import type { Micros } from '@quorate/protocol-api'
import { LatencyHistogram } from '../../simulation/latency-histogram.ts'
import type { RunReport } from '../report.ts'

/**
 * Client latencies, including outstanding operations. Without those, an outage that lasts to the end of a run
 * would not show. An operation that was just sent says nothing about an outage, so an outstanding one counts,
 * with its wait so far, only once it has waited longer than 99% of the finished ones.
 * @param ended the latencies of the operations that completed or were given up
 * @param waits how long the outstanding operations have waited
 */
export function withWaiting(
  ended: LatencyHistogram,
  waits: Iterable<Micros>,
): { readonly latency: LatencyHistogram; readonly stillWaiting: number } {
  const latency = new LatencyHistogram()
  latency.add(ended)
  const p99Micros = ended.percentile(99)
  for (const micros of waits) if (micros > p99Micros) latency.record(micros)
  return { latency, stillWaiting: latency.count - ended.count }
}

/** The latency metrics of a report, in milliseconds; null if there were no operations. */
export function latencyMetrics(latency: LatencyHistogram): RunReport['metrics']['latencyMs'] {
  if (latency.count === 0) return null
  return {
    p50: latency.percentile(50) / 1000,
    p99: latency.percentile(99) / 1000,
    max: latency.maxMicros / 1000,
  }
}
