import { pluralize } from '@quorate/primitives/quantity'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'
import type { Limit, Throughput } from './compared.ts'
import { fullSizePlan } from './deployed-plan.ts'
import type { Deployment } from './deployment.ts'
import { type LoadPoint, measureLoad } from './load.ts'
import { peakOf } from './load-curve.ts'

/** A resource that is in use for this share of the time limits the throughput. */
const saturated = 0.8

/**
 * The throughput at the peak of a curve, and what limits it.
 * @param lightMs the latency under light load
 */
export function throughputOf(
  deployment: Deployment,
  curve: readonly LoadPoint[],
  lightMs: number,
): Throughput {
  const peak = peakOf(curve)
  const { perSecond, clients, parameters } = peak
  // With fewer clients than regions, the median is that of only some regions, and says nothing about queues.
  const isQueueing = clients >= deployment.clients.length && peak.p50Ms >= 1.5 * lightMs
  const mayGrow = peak === curve.at(-1) && !isQueueing
  // One client can keep a disk busy, but more would share its fsyncs.
  const limit =
    perSecond > 0 && (mayGrow && clients === 1 ? 'clients' : limitOf(deployment, peak, mayGrow))
  return {
    perSecond,
    latencyMs: peak.p50Ms,
    how: pluralize(clients, 'client'),
    parameters,
    ...(limit && { limit }),
  }
}

/** A run that achieves less than this share of the rate has fallen behind. */
const minRateShare = 0.85

/** The latency of requests that arrive at random at a given rate, with the batches that suit it; null if that is too much. */
export function measureRate(
  deployment: Deployment,
  perSecond: number,
  curve: readonly LoadPoint[],
  lightMs: number,
) {
  const peak = peakOf(curve)
  const enough = curve.find((point) => point.perSecond >= perSecond)
  if (!enough && throughputOf(deployment, curve, lightMs).limit !== 'clients')
    return { perSecond, latencyMs: null }
  const expectedMicros = 1_000 * Math.max(lightMs, (enough ?? peak).p50Ms)
  const clients = Math.ceil((perSecond * expectedMicros) / 1_000_000)
  const point = measureLoad(deployment, {
    clients,
    pipelinedShare: 1,
    expectedMicros,
    isHeavy: false,
    openLoopPerSecond: perSecond,
  })
  const latencyMs =
    point.perSecond >= minRateShare * perSecond ? { p50: point.p50Ms, p99: point.p99Ms } : null
  return { perSecond, latencyMs, point }
}

function limitOf(
  deployment: Deployment,
  { utilisation, slowestShare }: LoadPoint,
  mayGrow: boolean,
): Limit {
  // The leader has let a node fall behind, which only that node's window makes it do.
  if (slowestShare < saturated) return 'window'
  const resources = ['uplink', 'processor', 'disk'] as const
  const busiest = resources.reduce((top, one) => (utilisation[one] > utilisation[top] ? one : top))
  // A new leader proposes only once it has the last block, so sending and verifying take turns.
  const used =
    deployment.protocol.axes?.proposer === 'rotating leader'
      ? utilisation.uplink + utilisation.processor + utilisation.disk
      : utilisation[busiest]
  if (used >= saturated) return busiest
  if (mayGrow) return 'clients'
  // Requests wait for the window to move on, which takes an fsync and a message.
  const { disk, network } = fullSizePlan(deployment, {})
  return disk.syncMicros > defaultDelayBound(network) ? 'disk' : 'window'
}
