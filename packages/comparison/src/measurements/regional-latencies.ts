import type { Micros } from '@quorate/protocol-api'
import { LatencyHistogram } from '@quorate/simulator/simulation/latency-histogram'
import { cycleOf } from './client-regions.ts'
import type { Deployment } from './deployment.ts'

/**
 * The latencies of a load's clients, by their region. Near clients send more requests, so the median of all requests
 * can be far below the mean latency under light load, in which each client counts equally.
 */
export class RegionalLatencies {
  readonly #deployment: Deployment
  readonly #regionOfClient: readonly number[]
  readonly #writes = new Map<number, LatencyHistogram>()
  /** A read that needs a quorum takes as long as a write, so it is counted with those. */
  readonly #reads: Map<number, LatencyHistogram>

  constructor(deployment: Deployment) {
    this.#deployment = deployment
    this.#regionOfClient = cycleOf(deployment.clients)
    this.#reads = deployment.readFrom === 'quorum' ? this.#writes : new Map()
  }

  record(client: number, micros: Micros, isRead: boolean): void {
    const region = this.#regionOfClient[client % this.#regionOfClient.length] as number
    const histograms = isRead ? this.#reads : this.#writes
    const histogram = histograms.get(region) ?? new LatencyHistogram()
    histograms.set(region, histogram)
    histogram.record(micros)
  }

  /** The mean over the clients of their regions' medians, with reads and writes by their shares. Null if a sample is missing. */
  get meanMs(): number | null {
    const { clients, readShare } = this.#deployment
    const medianMs = (histogram: LatencyHistogram | undefined, weight: number) =>
      weight === 0 ? 0 : (weight * (histogram?.percentile(50) ?? Number.NaN)) / 1_000
    let sum = 0
    for (const { region, share } of clients)
      sum +=
        share *
        (medianMs(this.#reads.get(region), readShare) +
          medianMs(this.#writes.get(region), 1 - readShare))
    return Number.isNaN(sum) ? null : sum
  }
}
