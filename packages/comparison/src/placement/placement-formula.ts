import { maxOf, minOf, type Protocol } from '@quorate/protocol-api'
import { type LatencyModel, meanLatency } from '@quorate/simulator/simulation/network/latency'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profile'
import type { ClientShare } from '../measurements/client-regions.ts'
import { hasStableLeader } from '../measurements/placed-leader.ts'
import { regionOfLocation, type Zones } from '../measurements/zones.ts'
import type { Placement } from './placement-order.ts'

/**
 * Estimates the clients' mean latency from the network's delays alone, in milliseconds. It is exact for a stable leader
 * with a majority, and only ranks placements for the others. It is infinite if it needs a pair that was not measured.
 */
export class PlacementFormula {
  /** How many nodes may fail, and so how many one region may have. */
  readonly maxFaulty: number
  readonly quorum: number
  /** By location: its region, as the index of that region's first location. */
  readonly regionOf: readonly number[]
  /** Whether some region has several locations. */
  readonly hasZones: boolean
  readonly #protocol: Protocol
  readonly #clients: readonly ClientShare[]
  readonly #oneWayMs: readonly (readonly number[])[]
  readonly #reachMs: readonly number[]
  readonly #maxRoundTripMs: number

  constructor(
    protocol: Protocol,
    nodes: number,
    network: NetworkProfile,
    clients: readonly ClientShare[],
    zones: Zones | undefined,
    maxRoundTripMs: number,
  ) {
    const msOf = (model: LatencyModel) =>
      Number.isNaN(meanLatency(model)) ? Number.POSITIVE_INFINITY : meanLatency(model) / 1_000
    this.maxFaulty = protocol.resilience.maximumFaulty(nodes)
    this.#protocol = protocol
    this.quorum = protocol.family === 'crash' ? (nodes >> 1) + 1 : nodes - this.maxFaulty
    const regionNames = network.regions.map((location) => regionOfLocation(zones, location))
    this.regionOf = regionNames.map((name) => regionNames.indexOf(name))
    this.hasZones = this.regionOf.some((region, location) => region !== location)
    this.#clients = clients
    this.#maxRoundTripMs = maxRoundTripMs
    this.#oneWayMs = network.latency.map((row) => row.map(msOf))
    this.#reachMs = network.regions.map((_, to) =>
      clients.reduce((sum, { region, share }) => sum + share * this.#bothWaysMs(region, to), 0),
    )
  }

  /** The round trip between two nodes. It is infinite if nodes must not be so far apart, so that no search pairs them. */
  roundTripMs(one: number, other: number): number {
    const timeMs = this.#bothWaysMs(one, other)
    return timeMs < this.#maxRoundTripMs ? timeMs : Number.POSITIVE_INFINITY
  }

  /** The clients' mean round trip to this location. */
  reachMs(location: number): number {
    return this.#reachMs[location] as number
  }

  meanMs(nodes: Placement): number {
    const regions = [...new Set(nodes)]
    if (
      regions.some((one) => regions.some((other) => !Number.isFinite(this.roundTripMs(one, other))))
    )
      return Number.POSITIVE_INFINITY
    if (!hasStableLeader(this.#protocol)) return this.#rotatingMs(nodes)
    return this.#ledMs(nodes, this.#bestLeader(nodes))
  }

  /** After the worst loss of a node, of a zone and of a region, as `Ranked` defines them. */
  lossesMs(nodes: Placement): number[] {
    const leader = hasStableLeader(this.#protocol) ? this.#bestLeader(nodes) : undefined
    const afterMs = (left: Placement, nextLeader: typeof maxOf) => {
      if (leader === undefined) return this.#rotatingMs(left)
      if (left.includes(leader)) return this.#ledMs(left, leader)
      return nextLeader([...new Set(left)].map((next) => this.#ledMs(left, next)))
    }
    const worstMs = (without: (lost: number) => Placement, nextLeader: typeof maxOf) =>
      maxOf([...new Set(nodes)].map((lost) => afterMs(without(lost), nextLeader)))
    const { regionOf } = this
    const nodeMs = worstMs((lost) => nodes.toSpliced(nodes.indexOf(lost), 1), minOf)
    const zoneMs = worstMs((lost) => nodes.filter((location) => location !== lost), maxOf)
    const regionMs = this.hasZones
      ? worstMs((lost) => nodes.filter((location) => regionOf[location] !== regionOf[lost]), maxOf)
      : zoneMs
    return [nodeMs, zoneMs, regionMs]
  }

  #bestLeader(nodes: Placement): number {
    const tried = [...new Set(nodes)].map((region) => ({
      region,
      meanMs: this.#ledMs(nodes, region),
    }))
    return tried.reduce((best, one) => (one.meanMs < best.meanMs ? one : best)).region
  }

  #ledMs(nodes: Placement, leader: number): number {
    if (this.#protocol.family === 'crash')
      return this.reachMs(leader) + this.#quorumTripMs(nodes, leader)
    // As in PBFT: the leader sends to all, all send to all, and a quorum replies.
    const readyMs = nodes.map((to) =>
      nth(
        nodes.map((via) => this.#delayMs(leader, via) + this.#delayMs(via, to)),
        this.quorum,
      ),
    )
    return this.#clients.reduce((sum, { region, share }) => {
      const replies = nodes.map((from, i) => (readyMs[i] as number) + this.#delayMs(from, region))
      return sum + share * (this.#delayMs(region, leader) + nth(replies, this.quorum))
    }, 0)
  }

  /** A request waits for some leader, and then for about three round trips to a quorum. */
  #rotatingMs(nodes: Placement): number {
    const total = nodes.reduce(
      (sum, region) => sum + this.reachMs(region) + 3 * this.#quorumTripMs(nodes, region),
      0,
    )
    return total / nodes.length
  }

  /** The sender counts for the quorum without any message. */
  #quorumTripMs(nodes: Placement, sender: number): number {
    const own = nodes.indexOf(sender)
    return nth(
      nodes.map((region, i) => (i === own ? 0 : this.roundTripMs(sender, region))),
      this.quorum,
    )
  }

  #bothWaysMs(one: number, other: number): number {
    return this.#delayMs(one, other) + this.#delayMs(other, one)
  }

  #delayMs(from: number, to: number): number {
    return (this.#oneWayMs[from] as number[])[to] as number
  }
}

/** The nth smallest, from 1. */
function nth(values: number[], n: number): number {
  return values.sort((one, other) => one - other)[n - 1] ?? Number.POSITIVE_INFINITY
}
