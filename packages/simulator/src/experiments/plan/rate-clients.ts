import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import { defaultKeyValueSettings } from '../../simulation/workload/key-value-settings.ts'
import type { Plan } from './plan.ts'

/** A client has one request outstanding. With this many clients for each request under way, few requests find their client busy. */
const clientsPerRequest = 4
/** The least mean time between two requests of a client, so that little queues at a client during an election. */
const minPauseMicros = 1_000_000
/** A client may use two sessions, and the protocols keep 10,000 by default. */
const maxRateClients = 5_000
/** On a fast network, a protocol's timers and queues take longer than its messages. */
const minLatencyMicros = 50_000

type Delays = Pick<Plan, 'network' | 'disk'>

/** A generous estimate of a request's latency: two of the longest round trips, and two fsyncs. */
export function expectedLatencyMicros({ network, disk }: Delays): Micros {
  return Math.max(minLatencyMicros, defaultDelayBound(network) + 2 * disk.syncMicros)
}

/** The number of clients with which requests at this rate seldom wait for their client, as far as the limit allows. */
export function clientsNeeded(perSecond: number, delays: Delays): number {
  const pauseMicros = Math.max(minPauseMicros, clientsPerRequest * expectedLatencyMicros(delays))
  const clients = Math.ceil((perSecond * pauseMicros) / microsPerSecond)
  return Math.min(maxRateClients, Math.max(defaultKeyValueSettings.clients, clients))
}
