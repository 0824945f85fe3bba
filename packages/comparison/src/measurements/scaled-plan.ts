import { minOf } from '@quorate/protocol-api'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { defaultDelayBound } from '@quorate/simulator/simulation/network/synchrony'

// Saturating a wide-area deployment takes tens of thousands of clients, and large requests take gigabytes. To
// simulate either in seconds, a run is scaled down: its links and disks get slower by the factor by which its
// requests get fewer or smaller. Delays, and the processor time of votes, stay as they are. Tests compare
// scaled runs with full ones.

/** With fewer clients, smaller batches or smaller requests, headers and the rounding of limits would show. */
const minClients = 256
const minBatchRequests = 32
const minRequestBytes = 8_192

/** The share of the clients whose requests a window may hold if each of its messages has only one. */
const maxWindowShare = 1 / 64

/** The units of the parameters that count requests. */
const requestUnits = ['requests', 'entries', 'slots', 'reads', 'sessions']

/**
 * A plan in which each request stands for several: it takes their processor time, and counts as that many in
 * every limit.
 * @param changed the names of the parameters that were tuned or given
 */
export function withFewerClients(plan: Plan, changed: readonly string[]): Plan {
  const maxFactor = changed.reduce(
    (max, name) => {
      const value = plan.parameters[name] as number
      const unit = unitOf(plan, name)
      if (value === 0 || (unit !== 'bytes' && !requestUnits.includes(unit))) return max
      const requests = unit === 'bytes' ? value / (plan.requestBytes ?? 1) : value
      return Math.min(max, requests / minBatchRequests)
    },
    plan.clients / Math.max(minClients, minClientsForWindow(plan)),
  )
  const factor = factorUpTo(plan, maxFactor)
  return {
    ...slowedDown(plan, factor, ['bytes', ...requestUnits]),
    clients: Math.floor(plan.clients / factor),
    operationsPerSecond: plan.operationsPerSecond && plan.operationsPerSecond / factor,
    costs: { ...plan.costs, requestWeight: factor },
  }
}

/**
 * A leader sends a request at once while its window of messages has room, so most of these messages have a single
 * request, and the other requests wait for an acknowledgement. If that request stands for several, fewer wait, and
 * the throughput is too high by about the window's share of the clients. A full uplink hides this.
 */
function minClientsForWindow(plan: Plan): number {
  const { parameters, clients, nodes, network, requestBytes = 1 } = plan
  const bitsPerSecond = network.nodeBitsPerSecond ?? minOf(network.uploadBitsPerSecond)
  const sendMicros = (clients * requestBytes * (nodes - 1) * 8_000_000) / bitsPerSecond
  const maxRoundTripMicros = defaultDelayBound(network) / 2
  if (sendMicros >= maxRoundTripMicros) return 0
  const window = Object.keys(parameters).find((name) => unitOf(plan, name) === 'messages')
  return window === undefined ? 0 : (parameters[window] as number) / maxWindowShare
}

/** A plan in which each byte of a large request stands for several. */
export function withSmallerRequests(plan: Plan): Plan {
  const { requestBytes } = plan
  if (requestBytes === undefined) return plan
  const factor = factorUpTo(plan, requestBytes / minRequestBytes)
  return { ...slowedDown(plan, factor, ['bytes']), requestBytes: Math.round(requestBytes / factor) }
}

/** A power of two. It is 1 for a user's protocol, since the meaning of its parameters is not known. */
function factorUpTo({ protocol }: Plan, max: number): number {
  let factor = 1
  while (2 * factor <= max && !userProtocolNamed(protocol.name)) factor *= 2
  return factor
}

/** Divides the bandwidths, and the parameters that have these units. */
function slowedDown(plan: Plan, factor: number, units: readonly string[]): Plan {
  const { network, disk } = plan
  const parameters = Object.entries(plan.parameters).map(([name, value]) => [
    name,
    units.includes(unitOf(plan, name)) ? Math.ceil(value / factor) : value,
  ])
  const slower = (bitsPerSecond: number) => bitsPerSecond / factor
  return {
    ...plan,
    parameters: Object.fromEntries(parameters),
    network: {
      ...network,
      uploadBitsPerSecond: network.uploadBitsPerSecond.map(slower),
      downloadBitsPerSecond: network.downloadBitsPerSecond.map(slower),
      ...(network.nodeBitsPerSecond && { nodeBitsPerSecond: slower(network.nodeBitsPerSecond) }),
    },
    disk: { ...disk, bytesPerSecond: disk.bytesPerSecond / factor },
  }
}

function unitOf({ node }: Plan, parameter: string): string {
  return node.schema.parameters[parameter]?.unit ?? ''
}
