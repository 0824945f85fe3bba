import type { Random } from '@quorate/primitives/random'
import type { Micros, NodeId } from '@quorate/protocol-api'
import type { Connections } from './connections.ts'
import type { LatencyTable } from './latency.ts'
import type { Links } from './link.ts'

/**
 * Writes to `arrivalMicros` the arrival time of a message sent now on each of the first `count` of a node's
 * `links`.
 */
export type PlanOnLinks = (from: NodeId, links: Int32Array, count: number, bytes: number) => void

/** The parts of a `Network`. */
interface Parts {
  readonly connections: Connections
  readonly regions: Int32Array
  readonly latency: LatencyTable
  readonly random: Random
  readonly uploadMicrosPerByte: Float64Array
  readonly downloadMicrosPerByte: Float64Array
  readonly uplinkFree: Float64Array
  readonly order: Links
  readonly boundMicros: Micros
  readonly arrivalMicros: Float64Array
}

/**
 * `Network.calmArrival` for many links at once, which a chain needs millions of times. It is a closure
 * because V8 compiles captured variables as constants.
 */
export function planOnCalmLinks(parts: Parts, clock: { readonly nowMicros: Micros }): PlanOnLinks {
  const { connections, regions, latency, random, order, boundMicros, arrivalMicros } = parts
  const { uploadMicrosPerByte, downloadMicrosPerByte, uplinkFree } = parts
  return (from, links, count, bytes) => {
    const { nowMicros } = clock
    const region = regions[from] as number
    const upload = uploadMicrosPerByte[from] as number
    let start = Math.max(uplinkFree[from] as number, nowMicros)
    for (let i = 0; i < count; i++) {
      const link = links[i] as number
      const to = connections.receiverOf(link)
      const departed = start + bytes * Math.max(upload, downloadMicrosPerByte[to] as number)
      const arrival = departed + latency.draw(region, regions[to] as number, random)
      arrivalMicros[i] = order.inOrderOn(
        link,
        Math.ceil(Math.min(arrival, nowMicros + boundMicros)),
      )
      start += bytes * upload
    }
    uplinkFree[from] = start
  }
}
