import type { NodeId } from '@quorate/protocol-api'
import type { Simulator } from '@quorate/simulator/simulation/simulator'

/** Counts the bytes that each node sends to the others from now on. The result gives the greatest count so far. */
export function watchBusiestNode(simulator: Simulator): () => number {
  const sent = new Float64Array(simulator.options.nodes)
  simulator.deliveryListeners.push((_to: NodeId, from: NodeId, { bytes }) => {
    sent[from] = (sent[from] as number) + bytes
  })
  return () => sent.reduce((max, bytes) => Math.max(max, bytes), 0)
}

/** The share of the time in which a resource is in use, from 0 to 1, at the node that uses it most. */
export interface Utilisation {
  /** If leadership rotates, the nodes take turns to send the blocks, so this counts all their uplinks. */
  readonly uplink: number
  readonly processor: number
  /** Only the time to write the bytes: with group commit, an fsync can always take more. */
  readonly disk: number
}

/** Starts to measure the nodes' use of their resources. The result gives it for the time since. */
export function watchUtilisation(simulator: Simulator): () => Utilisation {
  const { hosts, network, options } = simulator
  const busyMicros = () =>
    hosts.map(({ self, cpu, disk }) => ({
      uplink: network.uplinkBusyMicros[self] as number,
      processor: cpu.spentMicros,
      disk: (disk.appendedBytes * 1_000_000) / options.disk.bytesPerSecond,
    }))
  const [before, fromMicros] = [busyMicros(), simulator.nowMicros]
  const takeTurns = options.protocol.axes?.proposer === 'rotating leader'
  return () => {
    const after = busyMicros()
    const share = (resource: keyof Utilisation, combine: (a: number, b: number) => number) => {
      const micros = after.map((used, node) => used[resource] - (before[node]?.[resource] ?? 0))
      const combined = micros.reduce((all, one) => combine(all, one), 0)
      return Math.min(1, combined / Math.max(1, simulator.nowMicros - fromMicros))
    }
    return {
      uplink: share('uplink', takeTurns ? (sum, one) => sum + one : Math.max),
      processor: share('processor', Math.max),
      disk: share('disk', Math.max),
    }
  }
}
