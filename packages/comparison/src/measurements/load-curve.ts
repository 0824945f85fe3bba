import { pluralize } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { busyMicros, fullSizePlan } from './deployed-plan.ts'
import { type Deployment, isLarge } from './deployment.ts'
import { type LoadPoint, measureLoad } from './load.ts'
import { hasStableLeader } from './placed-leader.ts'

/** A point counts as an improvement only if it adds this much, which is about the noise. */
const minGain = 1.03
/** The search ends after this many points without an improvement, or this near to `ceilingOf`. */
const maxFlatPoints = 2
const nearCeiling = 0.94
const nearBest = 0.96
const firstClients = 16
const maxClients = 2 ** 20
const maxSimulatedClients = 4_096
/** Smaller batches leave a backlog, which keeps the pipeline full if the clients tend to move in waves. */
const backlogShare = 0.6

/**
 * Measures the curve of latency against throughput. Each point has the batches that suit its clients.
 * @param given the numbers of clients. If it is empty, they grow until the throughput no longer does.
 * @param lightMs the latency under light load
 */
export function measureCurve(
  deployment: Deployment,
  given: readonly number[],
  lightMs: number,
  progress: (part: string) => void,
): LoadPoint[] {
  const curve: LoadPoint[] = []
  const next = () =>
    given.length > 0 ? given[curve.length] : nextClients(deployment, curve, lightMs)
  let pipelinedShare = 1
  for (let clients = next(); clients !== undefined; clients = next()) {
    progress(pluralize(clients, 'client'))
    const mustBeSustained = clients === given.at(-1)
    const load = { clients, mustBeSustained, ...forecastOf(curve.at(-1), clients, lightMs) }
    let point = measureLoad(deployment, { ...load, pipelinedShare })
    if (pipelinedShare === 1 && needsOtherBatches(deployment, curve, point)) {
      const other = measureLoad(deployment, { ...load, pipelinedShare: backlogShare })
      if (other.perSecond > point.perSecond || other.verdict === 'violated') point = other
      if (point === other) pipelinedShare = backlogShare
    }
    curve.push(point)
  }
  // A short run may have answered faster than the distant nodes can follow.
  const maxPerSecond = maxOf(sustainedOf(curve).map(({ perSecond }) => perSecond))
  return curve.map((point) => ({ ...point, perSecond: Math.min(point.perSecond, maxPerSecond) }))
}

/** The point with the fewest clients that comes near the best. The last few per cent cost seconds of latency. */
export function peakOf(curve: readonly LoadPoint[]): LoadPoint {
  const points = sustainedOf(curve)
  const maxPerSecond = maxOf(points.map(({ perSecond }) => perSecond))
  return points.find(({ perSecond }) => perSecond >= nearBest * maxPerSecond) as LoadPoint
}

function lastImprovementOf(curve: readonly LoadPoint[]): LoadPoint {
  return sustainedOf(curve).reduce((best, point) =>
    point.perSecond > minGain * best.perSecond ? point : best,
  )
}

/** The sustained points, or the last one until there are any. */
function sustainedOf(curve: readonly LoadPoint[]): readonly LoadPoint[] {
  const sustained = curve.filter(({ isSustained }) => isSustained)
  return sustained.length > 0 ? sustained : curve.slice(-1)
}

function needsOtherBatches(deployment: Deployment, curve: readonly LoadPoint[], point: LoadPoint) {
  const points = [...curve, point]
  const isFlat = point.isSustained && lastImprovementOf(points) !== point
  const isTuned = Object.keys(point.parameters).length > 0
  return isTuned && point.verdict === 'held' && isFlat && !isNearCeiling(deployment, peakOf(points))
}

function nextClients(
  deployment: Deployment,
  curve: readonly LoadPoint[],
  lightMs: number,
): number | undefined {
  const last = curve.at(-1)
  if (!last) {
    // With large requests on slow links, one client may already saturate the nodes.
    const requestMs = busyMicros(deployment, fullSizePlan(deployment, {}), 1) / 1000
    return lightMs / requestMs >= 4 * firstClients ? firstClients : 1
  }
  if (last.verdict !== 'held' || last.clients >= maxClients) return undefined
  if (last.isSustained && isComplete(deployment, curve, lightMs)) return undefined
  const used = usedBy(last)
  // Only more clients make the rounds long enough.
  if (!last.isSustained && used > 0.9) return 4 * last.clients
  if (last.p50Ms > 2 * lightMs || used > 0.5) return (isLarge(deployment) ? 4 : 2) * last.clients
  return Math.min(maxClients, (used > 0.02 || last.clients < firstClients ? 4 : 16) * last.clients)
}

function isComplete(deployment: Deployment, curve: readonly LoadPoint[], lightMs: number): boolean {
  const [last, peak] = [curve.at(-1) as LoadPoint, peakOf(curve)]
  const flatPoints = curve.length - 1 - curve.indexOf(lastImprovementOf(curve))
  if (
    flatPoints >= (isLarge(deployment) ? 1 : maxFlatPoints) ||
    last.perSecond <= peak.perSecond / 2
  )
    return true
  // The curve should also show how the latency rises at the ceiling.
  if (isNearCeiling(deployment, peak)) return last.p50Ms > 2 * lightMs
  // A given batch size keeps a run from being scaled down, and clients beyond it only wait.
  return last.clients / last.scale >= maxSimulatedClients && last.p50Ms > 4 * lightMs
}

/** By Little's law, the latency grows with the clients once the throughput cannot. */
function forecastOf(last: LoadPoint | undefined, clients: number, lightMs: number) {
  if (!last || last.perSecond === 0) return { expectedMicros: 1000 * lightMs, isHeavy: true }
  const used = (usedBy(last) * clients) / last.clients
  const isWaiting = last.p50Ms > 2 * lightMs
  const growth = isWaiting ? clients / last.clients : Math.max(1, used)
  return { expectedMicros: 1000 * last.p50Ms * growth, isHeavy: isWaiting || used > 0.7 }
}

function usedBy({ utilisation: { uplink, processor, disk } }: LoadPoint): number {
  return Math.max(uplink, processor, disk)
}

function isNearCeiling(deployment: Deployment, { perSecond }: LoadPoint): boolean {
  return perSecond >= nearCeiling * ceilingOf(deployment)
}

/** A throughput that no batching can exceed, since some node pays for every single request. */
function ceilingOf(deployment: Deployment): number {
  const { protocol, requestBytes, readShare, readFrom } = deployment
  const { costs, nodes, network, signatureBytes = 0 } = fullSizePlan(deployment, {})
  const { asks = 'one', signs = false } = protocol.clients ?? {}
  const isLed = hasStableLeader(protocol)
  // At best, the nearest replicas share the reads evenly.
  const ownReadShare = readFrom === 'nearest' ? readShare / nodes : readShare
  const ownShare = 1 - (readShare - ownReadShare)
  const cpuMicros =
    (isLed || asks === 'all' ? ownShare * costs.messageMicros : 0) +
    (signs ? costs.verifyMicros : 0)
  // A stable leader sends each write to all others, and each read's value to its client. Otherwise the nodes
  // share that work at best.
  const writeBytes = (requestBytes + (signs ? signatureBytes : 0)) * (nodes - 1)
  const sentBytes =
    ((1 - readShare) * writeBytes + ownReadShare * requestBytes) / (isLed ? 1 : nodes)
  const senders = isLed ? deployment.regionOfNode.slice(0, 1) : deployment.regionOfNode
  const uplink =
    network.nodeBitsPerSecond ??
    maxOf(senders.map((region) => network.uploadBitsPerSecond[region] as number))
  return 1_000_000 / Math.max(cpuMicros, (sentBytes * 8_000_000) / uplink)
}
