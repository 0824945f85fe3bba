/**
 * The Byzantine Generals: Leslie Lamport, Robert Shostak and Marshall Pease, "The Byzantine Generals
 * Problem" (ACM Transactions on Programming Languages and Systems, 1982). A commander gives an order to
 * his lieutenants, and some generals are traitors:
 *
 *   IC1  all loyal lieutenants obey the same order
 *   IC2  if the commander is loyal, every loyal lieutenant obeys the order that he sends
 *
 * Model: synchronous. A message that is sent arrives, its receiver knows who sent it, and its absence is
 * noticed (A1 to A3). Traitors behave arbitrarily, and the commander may be one.
 *
 * Two algorithms, for m traitors:
 *   OM(m)  oral messages (§3), among n > 3m generals
 *   SM(m)  signed messages (§4), among any number of generals; the problem is vacuous with fewer than two loyal ones
 */

import {
  bytes,
  equalBytes,
  type Immutable,
  type Infer,
  list,
  type Micros,
  machine,
  map,
  microsPerMillisecond,
  type NodeId,
  natural,
  nodeId,
  oneOf,
  option,
  type RequestId,
  requestId,
  set,
  struct,
  text,
  union,
  Writer,
} from '@quorate/protocol-api'

/** The possible orders. */
export const Order = oneOf('retreat', 'attack')
export type Order = Infer<typeof Order>
export const orders: readonly Order[] = ['retreat', 'attack']

/** The order to obey and relay if none was received (§3). */
const defaultOrder: Order = 'retreat'

/** The general who gives the order; all others are lieutenants. */
export const commander: NodeId = 0

/** One signer in the signature chain of an order, with its signature. */
export const Link = struct({ signer: nodeId, signature: bytes })
export type Link = Immutable<Infer<typeof Link>>

export const GeneralsMessage = union({
  /** An oral message: "the order is `order`", relayed along `path` from the commander to the sender. */
  oral: { path: list(nodeId), order: Order },
  /** A signed message, v:0:j1:...:jk in the paper: signed by the commander, then by each relaying lieutenant. */
  written: { order: Order, chain: list(Link) },
})
export type GeneralsMessage = Infer<typeof GeneralsMessage>
export type Message<K extends GeneralsMessage['kind']> = Extract<
  GeneralsMessage,
  { readonly kind: K }
>

/** There is no durable state, because crashes are permanent. */
const GeneralsRecord = union({})
export type GeneralsRecord = Infer<typeof GeneralsRecord>

const GeneralsCommand = union({ propose: { value: bytes } })
export type GeneralsCommand = Infer<typeof GeneralsCommand>

const state = {
  /** Counted from 0, by this general's own clock. */
  round: natural,
  /** The order that the commander was asked to give. */
  order: option(Order),
  decision: option(Order),
  /** A client's request, answered once this general has decided. */
  waiting: option(requestId),
  /** OM: the order that came along each path, by `pathNumber`. */
  heard: map(natural, Order),
  /** SM: the paper's V, the properly signed orders that this lieutenant has seen. */
  seen: set(text),
}

const parameters = {
  traitors: {
    what: 'm, the number of traitors to tolerate; orders are relayed for m rounds',
    unit: 'nodes',
    initial: 1,
    minimum: 0,
    maximum: 1_000,
    valuesToTry: [],
  },
  roundMs: {
    what: 'length of a round; must exceed the time to deliver and handle any message',
    unit: 'ms',
    initial: 100,
    minimum: 0.1,
    maximum: 3_600_000,
  },
} as const

/**
 * What both algorithms share: rounds, the commander, and the decision.
 *
 * All generals begin at time 0 and count rounds of the same length by their own clocks. In round 0 the
 * commander gets his order, and he sends it when the round ends; an order that comes later is not sent. A
 * message that has passed through k generals, including the commander, must arrive by the
 * end of round k, or it counts as not sent. When round m + 1 ends all decide, the commander too: loyal
 * generals act together.
 */
export abstract class Generals extends machine({
  state,
  message: GeneralsMessage,
  record: GeneralsRecord,
  command: GeneralsCommand,
  timers: ['round'],
  parameters,
}) {
  /** The commander sends his order to every lieutenant. */
  abstract command(order: Order): void
  /** Called at the end of each of a lieutenant's rounds except the last. */
  abstract relay(round: number): void
  /** The order that a lieutenant obeys, given all that it has received. */
  abstract verdict(): Order
  abstract receive(from: NodeId, message: GeneralsMessage): void

  get isCommander(): boolean {
    return this.host.self === commander
  }

  /** m + 1: one round for the commander's messages, and m rounds of relaying. */
  get lastRound(): number {
    return this.parameters.traitors + 1
  }

  /** Whether a message that passed through this many generals has arrived in time. */
  inTime(hands: number): boolean {
    return this.round <= hands && this.decision === undefined
  }

  start(): void {
    this.startRound()
  }

  startRound(): void {
    this.host.setTimer('round', this.roundMicros)
  }

  get roundMicros(): Micros {
    return Math.round(this.parameters.roundMs * microsPerMillisecond)
  }

  timeout(_timer: 'round'): void {
    this.endRound(this.round)
    this.round += 1
    if (this.decision === undefined) this.startRound()
  }

  endRound(round: number): void {
    if (round === this.lastRound) {
      this.decide(this.isCommander ? (this.order ?? defaultOrder) : this.verdict())
    } else if (!this.isCommander) {
      if (round > 0) this.relay(round)
    } else if (round === 0 && this.order !== undefined) this.command(this.order)
  }

  propose({ value }: GeneralsCommand, request: RequestId): void {
    if (!this.isCommander) return this.refuse(request, 'not the commander')
    if (this.decision !== undefined) return this.answer(request, this.decision)
    const order = orderOf(value)
    if (order === undefined) return this.refuse(request, 'no order: retreat or attack')
    if (this.round === 0) this.order ??= order
    this.waiting = { client: request.client, sequence: request.sequence }
  }

  private decide(order: Order): void {
    this.decision = order
    this.host.output({ kind: 'decided', value: orderBytes(order) })
    if (this.waiting !== undefined) this.answer(this.waiting, order)
    this.waiting = undefined
  }

  private answer(request: RequestId, order: Order): void {
    this.host.reply(request, { kind: 'done', result: orderBytes(order) })
  }

  private refuse(request: RequestId, reason: string): void {
    this.host.reply(request, { kind: 'refused', reason, leader: commander })
  }

  apply(_record: never): void {
    throw new Error('a general keeps no records')
  }
}

/**
 * OM(m), the oral message algorithm (§3).
 *
 * The paper's recursion runs forward as rounds: in OM(m - k) each lieutenant acts as the commander for each
 * path of length k, and relays what it received along it. Round k + 1 carries these messages, one per path
 * and receiver as the paper counts them: (n-1)(n-2)...(n-m-1) in the last. At the end the recursion runs back
 * (`obtained`): the majority of what was said directly and of what each other lieutenant is found to have
 * said.
 */
export class OralGenerals extends Generals {
  /** Step (1) of OM(m). */
  command(order: Order): void {
    this.say([commander], order)
  }

  /** Step (2), for all paths of length `round` at once: relays the order received, or else the default. */
  relay(round: number): void {
    const { self, nodes } = this.host
    for (const path of pathsTo(self, nodes.length, round)) {
      this.say([...path, self], this.heardAlong(path))
    }
  }

  /** Sends the order to every general that is not on its path. */
  say(path: RelayPath, order: Order): void {
    const message: GeneralsMessage = { kind: 'oral', path, order }
    for (const to of this.host.peers) if (!path.includes(to)) this.host.send(to, message)
  }

  receive(from: NodeId, message: GeneralsMessage): void {
    if (message.kind !== 'oral' || this.isCommander) return
    const { path, order } = message
    const { self, nodes } = this.host
    if (path.length > this.lastRound || !this.inTime(path.length)) return
    if (!leadsTo(self, path, nodes.length) || !this.isSaidBy(from, path)) return
    const number = pathNumber(path, nodes.length)
    if (!this.heard.has(number)) this.heard.set(number, order)
  }

  /** A2: the receiver of a message knows who sent it, so no general can impersonate another. */
  isSaidBy(from: NodeId, path: RelayPath): boolean {
    return path.at(-1) === from
  }

  heardAlong(path: RelayPath): Order {
    return this.heard.get(pathNumber(path, this.host.nodes.length)) ?? defaultOrder
  }

  verdict(): Order {
    return this.obtained([commander])
  }

  /** Step (3): the order that this lieutenant concludes the last general of the path sent. */
  obtained(path: RelayPath): Order {
    const direct = this.heardAlong(path)
    if (path.length === this.lastRound) return direct
    const values = [direct]
    for (const other of nextRelays(path, this.host.self, this.host.nodes.length)) {
      values.push(this.obtained([...path, other]))
    }
    return this.majority(values)
  }

  /** @param values this lieutenant's own value first */
  majority(values: readonly Order[]): Order {
    const attacks = values.filter((value) => value === 'attack').length
    return 2 * attacks > values.length ? 'attack' : defaultOrder
  }
}

/**
 * The generals that an order passed through, starting with the commander: [0, 3, 5] is what 5 says that 3
 * said that the commander said. A general never appears twice.
 */
export type RelayPath = readonly NodeId[]

/** Every path of this length that leads to `self`, in ascending order. */
export function pathsTo(self: NodeId, nodes: number, hands: number): RelayPath[] {
  let paths: RelayPath[] = [[commander]]
  for (let length = 1; length < hands; length += 1) {
    paths = paths.flatMap((path) => nextRelays(path, self, nodes).map((next) => [...path, next]))
  }
  return paths
}

/** The generals that may relay to `self` an order that came along `path`. */
export function nextRelays(path: RelayPath, self: NodeId, nodes: number): NodeId[] {
  const next: NodeId[] = []
  for (let general = 0; general < nodes; general += 1) {
    if (general !== self && !path.includes(general)) next.push(general)
  }
  return next
}

/** Whether such a path can have led to `self`. */
export function leadsTo(self: NodeId, path: RelayPath, nodes: number): boolean {
  if (path[0] !== commander) return false
  for (let i = 0; i < path.length; i += 1) {
    const general = path[i] as NodeId
    if (general >= nodes || general === self || path.indexOf(general) !== i) return false
  }
  return true
}

/** A unique number for each path, with its generals as digits. Only the first is 0, so no digit is lost. */
export function pathNumber(path: RelayPath, nodes: number): number {
  let number = 0
  for (let i = 1; i < path.length; i += 1) number = number * nodes + (path[i] as NodeId)
  return number
}

/**
 * SM(m), the signed message algorithm (§4). A loyal general's signature cannot be forged, and anyone can
 * verify it (A4). So a traitor can no longer lie about what he was told.
 *
 * The commander signs his order. A lieutenant who sees an order for the first time notes it in V, signs it
 * and relays it, unless m lieutenants have signed it already: one of these is loyal, and has shown it to all.
 * So all loyal lieutenants end with the same set V, and obey the same choice.
 *
 * That requires a deadline, which the paper leaves to timeouts (§6): an order under k signatures counts only
 * until round k ends. Otherwise a traitor could show an order to one lieutenant so late that it reaches no
 * other.
 */
export class SignedGenerals extends Generals {
  /** Step (1) of SM(m). */
  command(order: Order): void {
    this.signAndRelay(order, [])
  }

  /** Orders are relayed as they arrive, not at the end of a round. */
  relay(_round: number): void {}

  /** Step (2). */
  receive(from: NodeId, message: GeneralsMessage): void {
    if (message.kind !== 'written' || this.isCommander) return
    const { order, chain } = message
    if (this.seen.has(order) || chain.at(-1)?.signer !== from) return
    if (chain.length > this.lastRound || !this.inTime(chain.length)) return
    if (!this.isInOrder(chain) || !this.isGenuine(order, chain)) return
    this.note(order, chain)
  }

  note(order: Order, chain: readonly Link[]): void {
    this.seen.add(order)
    if (chain.length < this.lastRound) this.signAndRelay(order, chain)
  }

  /** Adds this lieutenant's signature, and relays the order to every lieutenant that has not signed. */
  signAndRelay(order: Order, chain: readonly Link[]): void {
    const signed = this.signedChain(order, chain)
    const message: GeneralsMessage = { kind: 'written', order, chain: signed }
    const names = signers(signed)
    for (const to of this.host.peers) {
      if (to !== commander && !names.includes(to)) this.host.send(to, message)
    }
  }

  signedChain(order: Order, chain: readonly Link[]): readonly Link[] {
    const signature = this.host.sign(signedText(order, chain))
    return [...chain, { signer: this.host.self, signature }]
  }

  /** Signed first by the commander, by nobody twice, and not yet by this lieutenant. */
  isInOrder(chain: readonly Link[]): boolean {
    return leadsTo(this.host.self, signers(chain), this.host.nodes.length)
  }

  isGenuine(order: Order, chain: readonly Link[]): boolean {
    return chain.every(({ signer, signature }, place) =>
      this.host.verify(signer, signedText(order, chain.slice(0, place)), signature),
    )
  }

  /** Step (3), choice(V): the only order that was seen; none or both mean retreat. */
  verdict(): Order {
    return this.seen.size === 1 && this.seen.has('attack') ? 'attack' : defaultOrder
  }
}

/** The bytes that the next signer signs: the order and all signatures so far. */
export function signedText(order: Order, chain: readonly Link[]): Uint8Array {
  const writer = new Writer()
  writer.text('generals')
  writer.byte(orders.indexOf(order))
  for (const { signer, signature } of chain) {
    writer.natural(signer)
    writer.bytes(signature)
  }
  return writer.finish()
}

export function signers(chain: readonly Link[]): NodeId[] {
  return chain.map(({ signer }) => signer)
}

/** An order as clients write it: its text. */
export function orderBytes(order: Order): Uint8Array {
  return Uint8Array.from(order, (letter) => letter.charCodeAt(0))
}

/** The order that a client wrote; undefined for any other text. */
export function orderOf(value: Uint8Array): Order | undefined {
  return orders.find((order) => equalBytes(orderBytes(order), value))
}

/** Returns the order that a traitor sends instead. */
export function opposite(order: Order): Order {
  return order === 'attack' ? 'retreat' : 'attack'
}
