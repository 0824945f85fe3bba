import {
  type AnyNodeClass,
  decode,
  encode,
  type Micros,
  type NodeId,
  type Outcome,
  type Reply,
  type RequestId,
  type Type,
} from '@quorate/protocol-api'
import type { Adversary } from '../adversary.ts'
import type { Causes } from '../causes.ts'
import type { ConflictingMessages } from '../conflicting-messages.ts'
import { queuedKind } from '../event-queue/queued-kind.ts'
import type { TimingWheel } from '../event-queue/timing-wheel.ts'
import { MessageCount } from '../in-flight/message-count.ts'
import type { MessageName } from '../in-flight/message-name.ts'
import type { SchemaSamples } from '../schema-samples.ts'
import type { Journal } from '../steps/journal.ts'
import type { Schedule } from '../steps/schedule.ts'
import { eventCode, type Trace } from '../trace.ts'
import type { Network } from './network.ts'
import { type Packet, PacketCache } from './packets.ts'
import type { SeenChannelFaults } from './seen-channel-faults.ts'

/**
 * How messages are passed between nodes, and records to disks. All three modes give the same trace. `frozen`
 * and `encoded` detect a protocol that modifies a value after handing it over.
 */
export type Passing = 'reference' | 'frozen' | 'encoded'

/** A request in flight to a node. */
export interface Request {
  readonly command: unknown
  readonly request: RequestId
  /** The client's previous event, if causes are recorded. */
  readonly sentIn: number
}

/** A reply in flight to a client. */
export interface SentReply extends Reply {
  /** The event in which it was sent. */
  readonly sentIn: number
}

/** The kind that the journal records for a reply. */
const noMessage = -1
/** The header size of a request or a reply, for the client and the request id. */
const envelopeBytes = 16

/** Puts messages, requests and replies on the network, and counts them. */
export class Transmission {
  messages = 0
  bytes = 0
  /** @internal Undefined unless evidence is collected in a run with Byzantine nodes. */
  conflicts: ConflictingMessages | undefined = undefined
  /** @internal Undefined unless evidence is collected. */
  seen: SeenChannelFaults | undefined = undefined
  readonly #packets: PacketCache
  readonly #schema: AnyNodeClass['schema']
  readonly #passing: Passing
  readonly #network: Network
  readonly #wheel: TimingWheel
  readonly #trace: Trace
  /** Undefined if no node is Byzantine. */
  readonly #adversary: Adversary | undefined
  readonly #nodes: number
  readonly #clients: number
  /** Undefined unless causes are recorded. */
  readonly #causes: Causes | undefined
  /** Undefined unless `recordSendings` is on. */
  readonly #journal: Journal | undefined
  /** The steps that the run must follow, if any. They replace the network model. */
  readonly #steps: Schedule | undefined
  /** Undefined unless messages have names. */
  readonly #count: MessageCount | undefined
  /** The event in which the current message was sent, and its time. */
  #sentIn = 0
  #sentMicros: Micros = 0
  /** The name of the current message, if messages have names. */
  #name: MessageName | undefined = undefined
  /** True if messages are not copied, corrupted, named or scheduled. */
  readonly #isPlain: boolean

  constructor(parts: {
    readonly schema: AnyNodeClass['schema']
    readonly samples: SchemaSamples | undefined
    readonly passing: Passing
    readonly network: Network
    readonly wheel: TimingWheel
    readonly trace: Trace
    readonly adversary: Adversary | undefined
    readonly nodes: number
    readonly clients: number
    readonly causes: Causes | undefined
    readonly journal: Journal | undefined
    readonly schedule: Schedule | undefined
    /** Whether each message gets a name by which faults can target it. */
    readonly namesMessages: boolean
  }) {
    this.#schema = parts.schema
    this.#packets = new PacketCache(parts.schema.message, parts.samples)
    this.#passing = parts.passing
    this.#network = parts.network
    this.#wheel = parts.wheel
    this.#trace = parts.trace
    this.#adversary = parts.adversary
    this.#nodes = parts.nodes
    this.#clients = parts.clients
    this.#causes = parts.causes
    this.#journal = parts.journal
    this.#steps = parts.schedule
    this.#count = parts.namesMessages ? new MessageCount() : undefined
    const watcher =
      parts.adversary ?? parts.causes ?? parts.journal ?? parts.schedule ?? this.#count
    this.#isPlain = parts.passing === 'reference' && watcher === undefined
  }

  /** True if nothing can affect or observe a message that is sent now. */
  get isUndisturbed(): boolean {
    return this.#isPlain && this.#network.isCalm
  }

  packetOf(message: unknown): Packet {
    return this.#packets.of(message)
  }

  /** Counts a message that is sent to this many receivers. */
  count({ bytes }: Packet, receivers: number): void {
    this.messages += receivers
    this.bytes += receivers * bytes
  }

  /**
   * @param hostIndex the sender's host: its node id, except for the second copy of a twin
   * @param departure the virtual time at which the message leaves the sender
   * @param sentIn the event that sent it; an earlier one if it waited for an fsync
   * @param sentMicros the time of that event
   */
  message(
    from: NodeId,
    hostIndex: number,
    to: NodeId,
    sent: unknown,
    departure: Micros,
    sentIn: number,
    sentMicros: Micros = departure,
  ): void {
    if (this.isUndisturbed) return this.#carryUndisturbed(from, to, sent, departure)
    this.#sentIn = sentIn
    this.#sentMicros = sentMicros
    const message = this.#passing === 'reference' ? sent : this.handOver(sent)
    if (this.#adversary)
      this.#tamperedMessage(this.#adversary, from, hostIndex, to, message, departure)
    else this.#carry(from, hostIndex, to, message, departure, departure)
  }

  /** @internal Sends a Byzantine node's message past the network, so that it arrives at the given time. */
  messageAt(
    from: NodeId,
    to: NodeId,
    sent: unknown,
    sentIn: number,
    nowMicros: Micros,
    arrival: Micros,
  ): void {
    this.#sentIn = sentIn
    this.#sentMicros = nowMicros
    this.#carry(from, from, to, this.handOver(sent), nowMicros, nowMicros, arrival)
  }

  /** The short form of `#carry`, for an undisturbed message. */
  #carryUndisturbed(from: NodeId, to: NodeId, message: unknown, departure: Micros): void {
    const packet = this.#packets.of(message)
    this.count(packet, 1)
    const arrival = this.#network.calmArrival(from, to, packet.bytes, departure)
    this.#wheel.schedule(arrival, queuedKind.deliver, to, from, 0, packet)
  }

  #tamperedMessage(
    adversary: Adversary,
    from: NodeId,
    hostIndex: number,
    to: NodeId,
    message: unknown,
    departure: Micros,
  ): void {
    const leaves = adversary.leaves(from, hostIndex, to, departure)
    if (leaves === undefined) return
    const told = adversary.lies?.told(from, to, message) ?? message
    const tampered = adversary.tampered(from, told, this.#schema.message as Type<unknown>)
    if (tampered !== undefined) this.#carry(from, hostIndex, to, tampered, departure, leaves)
  }

  #carry(
    from: NodeId,
    hostIndex: number,
    to: NodeId,
    message: unknown,
    departure: Micros,
    leaves: Micros,
    chosenArrival?: Micros,
  ): void {
    const packet = this.#packets.of(message)
    const { kind, bytes, hash } = packet
    this.count(packet, 1)
    if (this.conflicts && from !== to && this.#adversary?.strategyOf(from))
      this.conflicts.sent(from, hostIndex, this.#sentIn, packet)
    if (this.#journal) this.#recordSend(kind, from, to, hash)
    if (this.#count) this.#name = this.#nameOf(this.#count, from, to, kind)
    const arrivals =
      this.#steps &&
      this.#arrivals(this.#steps, this.#schema.message.kinds[kind] as string, from, to, leaves)
    // A node's message to itself cannot be withheld, but a step may delay it.
    if (arrivals && (from !== to || arrivals.length > 0)) {
      if (arrivals.length === 0) this.#taken(from, to, message, leaves, Number.POSITIVE_INFINITY)
      for (const arrival of arrivals) {
        this.#taken(from, to, message, leaves, arrival)
        this.#deliver(from, hostIndex, to, packet, arrival, leaves)
      }
      return
    }
    if (chosenArrival !== undefined) {
      this.#taken(from, to, message, leaves, chosenArrival)
      return this.#deliver(from, hostIndex, to, packet, chosenArrival, leaves)
    }
    const copies = this.#network.plan(from, to, bytes, leaves)
    if (from !== to) this.seen?.planned(from, to, leaves, copies, this.#network.arrivalMicros)
    if (copies === 0) {
      this.#trace.add(eventCode.lost, departure, to, from, kind, hash)
      this.#causes?.note(this.#trace.length - 1, this.#sentIn, message)
      this.#taken(from, to, message, leaves, this.#network.arrivalMicros[0] as number, true)
    }
    for (let copy = 0; copy < copies; copy++) {
      const arrival = this.#network.arrivalMicros[copy] as number
      this.#taken(from, to, message, leaves, arrival)
      this.#deliver(from, hostIndex, to, packet, arrival, leaves)
    }
  }

  /** Notifies the observer, if any, that a message has entered the network. */
  #taken(
    from: NodeId,
    to: NodeId,
    message: unknown,
    leaves: Micros,
    arrival: Micros,
    isLost = false,
  ): void {
    this.#causes?.onTaken?.({
      from,
      to,
      message,
      name: this.#name as MessageName,
      sentIn: this.#sentIn,
      leavesMicros: leaves,
      arrivesMicros: arrival,
      lostBecause: isLost ? this.#network.lostBecause : 'not lost',
    })
  }

  #nameOf(count: MessageCount, from: NodeId, to: NodeId, kind: number): MessageName {
    const sentMicros = this.#sentMicros
    const nth = count.next(kind, from, to, sentMicros)
    return { from, to, message: this.#schema.message.kinds[kind] as string, nth, sentMicros }
  }

  #recordSend(kind: number, from: NodeId, to: number, hash: number): void {
    this.#journal?.sendings.push({ sentIn: this.#sentIn, kind, from, to, hash })
  }

  /** The arrival times of a message's copies, according to the schedule. */
  #arrivals(
    schedule: Schedule,
    kind: string,
    from: NodeId,
    to: number,
    leaves: Micros,
  ): readonly Micros[] {
    return schedule.arrivals(kind, from, to, this.#trace.at(this.#sentIn).timeMicros, leaves)
  }

  /** Delivers to the node, or to those of its twins that can see the sender. */
  #deliver(
    from: NodeId,
    fromIndex: number,
    to: NodeId,
    packet: Packet,
    arrival: Micros,
    leaves: Micros,
  ): void {
    const adversary = this.#adversary
    const second = adversary?.secondCopyOf(to)
    if (!adversary || second === undefined) {
      this.#schedule(arrival, to, from, packet)
      return
    }
    for (const hostIndex of [to, second]) {
      if (adversary.hears(from, fromIndex, to, hostIndex, leaves))
        this.#schedule(arrival, hostIndex, from, packet)
    }
  }

  #schedule(arrival: Micros, hostIndex: number, from: NodeId, packet: Packet): void {
    const named = this.#name ? { ...packet, name: this.#name, sentIn: this.#sentIn } : packet
    this.#wheel.schedule(arrival, queuedKind.deliver, hostIndex, from, 0, named)
  }

  /** Sends a client's request to a node. It may be lost without notice. */
  request(client: number, to: NodeId, request: Request, departure: Micros): void {
    const bytes = this.#schema.command.size(request.command as never) + envelopeBytes
    const copies = this.#network.plan(this.#nodes + client, to, bytes, departure)
    if (copies === 0) return
    // Clients use connections, so a request is never duplicated. A rejection is therefore final for that
    // attempt.
    this.arrive(to, request, this.#network.arrivalMicros[0] as number)
  }

  /** Schedules the arrival of a request, at both copies if the node is a twin. */
  arrive(to: NodeId, request: Request, arrival: Micros): void {
    this.#wheel.schedule(arrival, queuedKind.request, to, 0, 0, request)
    const second = this.#adversary?.secondCopyOf(to)
    if (second !== undefined)
      this.#wheel.schedule(arrival, queuedKind.request, second, 0, 0, request)
  }

  /**
   * Sends a reply. The client's endpoint is the request's client id modulo the number of clients (see the
   * workloads).
   */
  reply(
    from: NodeId,
    hostIndex: number,
    request: RequestId,
    given: Outcome,
    departure: Micros,
    sentIn: number,
  ): void {
    if (this.#clients === 0) return
    const adversary = this.#adversary
    const leaves = adversary ? adversary.leaves(from, hostIndex, undefined, departure) : departure
    if (leaves === undefined) return
    const outcome = adversary ? adversary.tamperedOutcome(from, given) : given
    const client = request.client % this.#clients
    const carried = outcome.kind === 'done' ? outcome.result.length : outcome.reason.length
    const endpoint = this.#nodes + client
    const reply: SentReply = { request, outcome, sentIn }
    this.#sentIn = sentIn
    if (this.#journal) this.#recordSend(noMessage, from, client, 0)
    if (this.#steps) {
      for (const arrival of this.#arrivals(this.#steps, 'answer', from, client, leaves))
        this.#wheel.schedule(arrival, queuedKind.reply, client, from, 0, reply)
      return
    }
    const copies = this.#network.plan(from, endpoint, carried + envelopeBytes, leaves)
    if (copies === 0) return
    const arrival = this.#network.arrivalMicros[0] as number
    this.#wheel.schedule(arrival, queuedKind.reply, client, from, 0, reply)
  }

  /** Captures a message as it is now, in case it has to wait before it leaves. */
  handOver(message: unknown): unknown {
    return handOver(this.#passing, this.#schema.message as Type<unknown>, message)
  }
}

/**
 * Captures a message or a record as its node hands it over. The node must not modify it afterwards, and
 * `frozen` and `encoded` detect it if the node does.
 */
export function handOver(passing: Passing, type: Type<unknown>, value: unknown): unknown {
  switch (passing) {
    case 'reference':
      return value
    case 'frozen':
      type.freeze(value)
      return value
    case 'encoded':
      return decode(type, encode(type, value))
  }
}
