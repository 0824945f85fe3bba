import type { Micros } from '../../model/index.ts'
import { LatencyHistogram } from '../../simulator/latency-histogram.ts'
import type { RunReport } from '../report.ts'

/**
 * How long clients waited, including those that still do: without them an outage that lasts to the
 * end of a run would not show. A client that has just asked says nothing of that. So an open wait
 * counts once it is longer than 99% of those that ended, with its length until now.
 * @param ended the waits that ended with an answer, or were given up
 * @param waits how long others have waited until now
 */
export function withWaiting(
  ended: LatencyHistogram,
  waits: Iterable<Micros>,
): { readonly latency: LatencyHistogram; readonly stillWaiting: number } {
  const latency = new LatencyHistogram()
  latency.add(ended)
  const defaultMicros = ended.percentile(99)
  for (const micros of waits) if (micros > defaultMicros) latency.record(micros)
  return { latency, stillWaiting: latency.count - ended.count }
}

/** Latency as a report states it, in milliseconds; null if nobody waited. */
export function latencyMetrics(latency: LatencyHistogram): RunReport['metrics']['latencyMs'] {
  if (latency.count === 0) return null
  return {
    p50: latency.percentile(50) / 1000,
    p99: latency.percentile(99) / 1000,
    max: latency.maxMicros / 1000,
  }
}
