import { minOf, type NodeId } from '@quorate/protocol-api'
import { type LatencyModel, meanLatency } from '@quorate/simulator/simulation/network/latency'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profile'
import { cycleOf } from './client-regions.ts'
import type { Deployment } from './deployment.ts'

/**
 * Returns a function that finds a client's nearest replica among those that are up. A witness serves no reads.
 * The clients of a region share equally near replicas.
 */
export function nearestReplicaIn(
  { regions, regionOfNode, roleOfNode, clients }: Deployment,
  { latency }: NetworkProfile,
): (client: number, isUp: (node: NodeId) => boolean) => NodeId | undefined {
  const cycle = cycleOf(clients)
  const replicas = [...roleOfNode.keys()].filter((node) => roleOfNode[node] !== 'witness')
  const oneWayMicros = (from: number, to: number) =>
    meanLatency(latency[from]?.[to] as LatencyModel)
  const roundTripsMicros = regions.map((_, from) =>
    regionOfNode.map((to) => oneWayMicros(from, to) + oneWayMicros(to, from)),
  )
  return (client, isUp) => {
    const toNodeMicros = roundTripsMicros[cycle[client % cycle.length] as number] as number[]
    const up = replicas.filter(isUp)
    const minMicros = minOf(up.map((node) => toNodeMicros[node] as number))
    const nearest = up.filter((node) => toNodeMicros[node] === minMicros)
    return nearest[Math.floor(client / cycle.length) % nearest.length]
  }
}
