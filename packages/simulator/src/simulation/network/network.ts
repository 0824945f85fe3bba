import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { type PlanOnLinks, planOnCalmLinks } from './calm-links.ts'
import type { Connections } from './connections.ts'
import { ExtremeDelays } from './extreme-delays.ts'
import { LatencyTable } from './latency.ts'
import { type CutId, Links } from './link.ts'
import { Mesh } from './mesh.ts'
import { drawnByShare, peerGraph } from './peer-graph.ts'
import { PeerLinks } from './peer-links.ts'
import { placed } from './placement.ts'
import type { NetworkProfile } from './profile.ts'
import { checkedMicros, delayPatternOf, MessageScheduler, type Synchrony } from './synchrony.ts'

/** A node, or a client: clients have the numbers after the last node. */
export type Endpoint = number

export interface NetworkOptions {
  readonly nodes: number
  /** Nodes and clients together. */
  readonly endpoints: number
  /** @internal See `SimulatorOptions`. */
  readonly extraClients?: number | undefined
  readonly random: Pick<Random, 'split'>
  readonly synchrony: Synchrony
  /** If true, links keep their order under every profile and timing model. Only `setReordering` can break it. */
  readonly isFifo?: boolean
}

/** A reordered message is delayed by up to this many times its latency. */
const overtakenLatencies = 4

/**
 * The simulated network. For each message, `plan` decides whether and when it arrives. The network delivers
 * nothing itself.
 *
 * A message leaves when the sender's uplink is free, and occupies it for `bytes` at the sender's bandwidth.
 * It travels at the lower of the sender's and the receiver's bandwidth, plus the latency between the two
 * regions. The receiver's downlink limits the rate but has no queue, since the order in that queue is not
 * known when the message is sent.
 *
 * Latencies, faults and the adversary use separate random streams, so that a fault does not change the
 * latencies of other messages.
 */
export class Network {
  readonly profile: NetworkProfile
  readonly connections: Connections
  /**
   * The integer arrival times of the copies that `plan` returned, or the time at which a lost message would
   * have arrived.
   */
  readonly arrivalMicros: Float64Array
  /** Why `plan` returned no copies. */
  lostBecause: 'not lost' | 'cut' | 'loss' = 'not lost'
  /** The delay bound Δ; Infinity if the timing model has none. */
  readonly boundMicros: number
  /** @internal How long each endpoint's uplink has been in use, apart from a protocol's fast path. */
  readonly uplinkBusyMicros: Float64Array
  readonly #endpoints: number
  readonly #regions: Int32Array
  readonly #latency: LatencyTable
  readonly #uploadMicrosPerByte: Float64Array
  readonly #downloadMicrosPerByte: Float64Array
  /** The time at which each endpoint's uplink becomes free. */
  readonly #uplinkFree: Float64Array
  readonly #scheduler: MessageScheduler
  /** If present, it replaces the profile's latencies and bandwidths. */
  readonly #extremes: ExtremeDelays | undefined
  readonly #links: Links
  readonly #ordered: boolean
  readonly #isFifo: boolean
  readonly #latencyRandom: Random
  readonly #faultRandom: Random

  #lossProbability = 0
  #duplication = 0
  #reordering = 0
  /** The extra delay of each endpoint's messages, in both directions; undefined if there is none. */
  #extraDelays: Float64Array | undefined = undefined

  constructor(profile: NetworkProfile, options: NetworkOptions) {
    const { nodes, endpoints, random } = options
    this.profile = profile
    this.#endpoints = endpoints
    this.arrivalMicros = new Float64Array(Math.max(2, nodes))
    this.#regions = placed(
      profile,
      nodes,
      endpoints,
      random.split('placement'),
      options.extraClients,
    )
    this.connections = connected(profile, nodes, random.split('topology'))
    this.#latency = new LatencyTable(profile.latency)
    this.#uploadMicrosPerByte = microsPerByte(profile.uploadBitsPerSecond, this.#regions)
    this.#downloadMicrosPerByte = microsPerByte(profile.downloadBitsPerSecond, this.#regions)
    if (profile.nodeBitsPerSecond !== undefined) {
      for (const rates of [this.#uploadMicrosPerByte, this.#downloadMicrosPerByte])
        rates.fill(8_000_000 / profile.nodeBitsPerSecond, 0, nodes)
    }
    this.#uplinkFree = new Float64Array(endpoints)
    this.uplinkBusyMicros = new Float64Array(endpoints)
    this.#scheduler = new MessageScheduler(options.synchrony, profile, random.split('scheduler'))
    this.boundMicros = this.#scheduler.boundMicros
    this.#ordered = profile.ordered && this.#scheduler.keepsOrder
    this.#isFifo = options.isFifo ?? false
    this.#links = new Links(endpoints, this.connections)
    this.#latencyRandom = random.split('latency')
    this.#faultRandom = random.split('faults')
    const pattern = delayPatternOf(options.synchrony)
    this.#extremes =
      pattern && new ExtremeDelays(pattern, this.boundMicros, nodes, random.split('extremes'))
  }

  /** Index into the profile's regions. */
  regionOf(endpoint: Endpoint): number {
    return this.#regions[endpoint] as number
  }

  /**
   * Decides whether and when a message arrives. It has `bytes` bytes, and is sent at `nowMicros`.
   * @returns the number of copies that arrive: 0 (see `lostBecause`), 1 or 2. Their times are in
   * `arrivalMicros`.
   */
  plan(from: Endpoint, to: Endpoint, bytes: number, nowMicros: Micros): number {
    this.lostBecause = 'not lost'
    if (from === to) {
      this.arrivalMicros[0] = nowMicros
      return 1
    }
    const latency = this.#drawLatency(from, to, this.#latencyRandom)
    const early = nowMicros < this.#scheduler.stabilisationMicros
    if (this.#links.isCut(from, to))
      return early ? this.#hold(from, to, latency) : this.#lose('cut', nowMicros + latency)
    let departed = this.#transmit(from, to, bytes, nowMicros)
    const loss = this.#lossProbability
    if (loss > 0 && this.#faultRandom.bernoulli(loss)) {
      if (early) return this.#hold(from, to, latency)
      const delay = this.#scheduler.retransmits ? this.#scheduler.retransmissionDelay(loss) : -1
      if (delay < 0) return this.#lose('loss', departed + latency)
      departed += delay
    }
    const extremes = this.#extremes
    let arrival = extremes
      ? nowMicros + extremes.draw(from, to)
      : this.#scheduler.arrival(nowMicros, departed, latency)
    arrival = Math.ceil(arrival + this.#extraDelay(from, to))
    if (this.#reordering > 0 && this.#faultRandom.bernoulli(this.#reordering)) {
      arrival += Math.ceil(latency * overtakenLatencies * this.#faultRandom.next())
    } else if (this.#isFifo || (this.#ordered && !early)) {
      arrival = this.#links.inOrder(from, to, arrival)
    }
    this.arrivalMicros[0] = arrival
    if (this.#duplication === 0 || !this.#faultRandom.bernoulli(this.#duplication)) return 1
    const again = extremes
      ? Math.max(arrival, nowMicros + extremes.draw(from, to))
      : arrival + this.#drawLatency(from, to, this.#faultRandom)
    this.arrivalMicros[1] = this.#isFifo ? this.#links.inOrder(from, to, again) : again
    return 2
  }

  /** True if no fault is active and no adversary schedules messages. */
  get isCalm(): boolean {
    return (
      this.#lossProbability + this.#duplication + this.#reordering === 0 &&
      this.#extraDelays === undefined &&
      this.#links.areHealthy &&
      this.#scheduler.stabilisationMicros === 0 &&
      this.#ordered
    )
  }

  /** A faster `plan` for when `isCalm` holds. Returns the arrival time of the only copy. */
  calmArrival(from: Endpoint, to: Endpoint, bytes: number, now: Micros): Micros {
    if (from === to) return now
    const latency = this.#drawLatency(from, to, this.#latencyRandom)
    const arrival = Math.min(this.#transmit(from, to, bytes, now) + latency, now + this.boundMicros)
    return this.#links.inOrder(from, to, Math.ceil(arrival))
  }

  /** Makes a function that does the same for many links of one node. */
  planOnCalmLinks(clock: { readonly nowMicros: Micros }): PlanOnLinks {
    const parts = {
      connections: this.connections,
      regions: this.#regions,
      latency: this.#latency,
      random: this.#latencyRandom,
      uploadMicrosPerByte: this.#uploadMicrosPerByte,
      downloadMicrosPerByte: this.#downloadMicrosPerByte,
      uplinkFree: this.#uplinkFree,
      order: this.#links,
      boundMicros: this.boundMicros,
      arrivalMicros: this.arrivalMicros,
    }
    return planOnCalmLinks(parts, clock)
  }

  /** Whether messages from one endpoint can reach another, apart from loss. */
  connected(from: Endpoint, to: Endpoint): boolean {
    return !this.#links.isCut(from, to)
  }

  /**
   * Partitions the network into groups. An endpoint that is in several groups bridges them. One that is in
   * none, typically a client, keeps all its links.
   */
  partition(groups: readonly (readonly Endpoint[])[]): CutId {
    const groupsOf = new Map<Endpoint, Set<number>>()
    groups.forEach((group, i) => {
      for (const endpoint of this.#setOf(group)) {
        const known = groupsOf.get(endpoint)
        if (known) known.add(i)
        else groupsOf.set(endpoint, new Set([i]))
      }
    })
    return this.#links.cut((from, to) => {
      const one = groupsOf.get(from)
      const other = groupsOf.get(to)
      return one !== undefined && other !== undefined && !haveCommon(one, other)
    })
  }

  /**
   * An asymmetric partition: blocks messages from some endpoints to others, but not in the opposite
   * direction.
   */
  cutOneWay(from: readonly Endpoint[], to: readonly Endpoint[]): CutId {
    const senders = this.#setOf(from)
    const receivers = this.#setOf(to)
    return this.#links.cut((one, other) => senders.has(one) && receivers.has(other))
  }

  /** Isolates each of these endpoints from all others in both directions. */
  isolate(endpoints: readonly Endpoint[]): CutId {
    const cutOff = this.#setOf(endpoints)
    return this.#links.cut((from, to) => cutOff.has(from) || cutOff.has(to))
  }

  /** @internal Isolates each of these regions, with its nodes and clients, from all other regions. */
  isolateRegions(names: readonly string[]): CutId {
    const isCutOff = this.profile.regions.map((name) => names.includes(name))
    return this.#links.cut((from, to) => {
      const [one, other] = [this.regionOf(from), this.regionOf(to)]
      return one !== other && (isCutOff[one] === true || isCutOff[other] === true)
    })
  }

  /** Heals one partition, or all of them. */
  heal(cut?: CutId): void {
    this.#links.heal(cut)
  }

  /** Every link loses a message with this probability. */
  setLoss(probability: number): void {
    this.#lossProbability = checkedProbability('loss', probability)
  }

  /** Every message arrives twice with this probability. */
  setDuplication(probability: number): void {
    this.#duplication = checkedProbability('duplication', probability)
  }

  /** With this probability, a message is delayed so that later ones on its link may overtake it. */
  setReordering(probability: number): void {
    this.#reordering = checkedProbability('reordering', probability)
  }

  /**
   * Delays the messages to and from these endpoints (default: all). If both ends have a delay, the longer one
   * applies.
   */
  setExtraDelay(micros: Micros, endpoints?: readonly Endpoint[]): void {
    const delay = checkedMicros('extra delay', micros)
    this.#extraDelays ??= new Float64Array(this.#endpoints)
    if (endpoints === undefined) this.#extraDelays.fill(delay)
    else for (const endpoint of this.#setOf(endpoints)) this.#extraDelays[endpoint] = delay
    if (this.#extraDelays.every((extra) => extra === 0)) this.#extraDelays = undefined
  }

  /** Occupies the sender's uplink. Returns when the last bit has passed the slower of the two ends. */
  #transmit(from: Endpoint, to: Endpoint, bytes: number, now: Micros): number {
    const upload = this.#uploadMicrosPerByte[from] as number
    const download = this.#downloadMicrosPerByte[to] as number
    const free = this.#uplinkFree[from] as number
    const start = Math.max(free, now)
    this.#uplinkFree[from] = start + bytes * upload
    this.uplinkBusyMicros[from] = (this.uplinkBusyMicros[from] as number) + bytes * upload
    return start + bytes * Math.max(upload, download)
  }

  #drawLatency(from: Endpoint, to: Endpoint, random: Random): number {
    return this.#latency.draw(this.#regions[from] as number, this.#regions[to] as number, random)
  }

  #extraDelay(from: Endpoint, to: Endpoint): number {
    const extra = this.#extraDelays
    if (extra === undefined) return 0
    return Math.max(extra[from] as number, extra[to] as number)
  }

  /** No message is lost before GST: it is held until then. */
  #hold(from: Endpoint, to: Endpoint, latency: number): number {
    const arrival = Math.ceil(this.#scheduler.heldArrival(latency))
    this.arrivalMicros[0] = this.#isFifo ? this.#links.inOrder(from, to, arrival) : arrival
    return 1
  }

  #lose(reason: 'cut' | 'loss', arrival: number): number {
    this.lostBecause = reason
    this.arrivalMicros[0] = Math.ceil(arrival)
    return 0
  }

  #setOf(endpoints: readonly Endpoint[]): Set<Endpoint> {
    for (const endpoint of endpoints) this.#at(this.#regions, endpoint)
    return new Set(endpoints)
  }

  #at<T>(list: ArrayLike<T>, endpoint: Endpoint): T {
    const element = list[endpoint]
    if (element !== undefined) return element
    const { nodes } = this.connections
    const clients = this.#endpoints > nodes ? `, clients ${nodes} to ${this.#endpoints - 1}` : ''
    throw new RangeError(`no endpoint ${endpoint}: nodes are 0 to ${nodes - 1}${clients}`)
  }
}

/** Builds the topology. */
function connected(profile: NetworkProfile, nodes: number, random: Random): Connections {
  const { topology } = profile
  switch (topology.kind) {
    case 'mesh':
      return new Mesh(nodes)
    case 'peers': {
      const degrees = drawnByShare(topology.outboundDegreeCumulative, nodes, random)
      const opened = degrees.map((degree) => degree + 1)
      return new PeerLinks(peerGraph(opened, random))
    }
  }
}

function microsPerByte(bitsPerSecond: readonly number[], regions: Int32Array): Float64Array {
  return Float64Array.from(regions, (region) => 8_000_000 / (bitsPerSecond[region] as number))
}

function checkedProbability(what: string, probability: number): number {
  if (probability >= 0 && probability <= 1) return probability
  throw new RangeError(`${what} ${probability}: must be a probability from 0 to 1`)
}

function haveCommon(one: ReadonlySet<number>, other: ReadonlySet<number>): boolean {
  for (const group of one) if (other.has(group)) return true
  return false
}
