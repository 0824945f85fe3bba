import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import type { NodeId } from '@quorate/protocol-api'
import type { Address } from './address.ts'
import { addressText, connectionOptions, listenOptionsOf } from './address.ts'
import {
  type Hello,
  handshakeTimeoutMs,
  helloOf,
  isProven,
  type LocalNode,
  type PeerAuthorizer,
  probeTimeoutMs,
} from './handshake.ts'
import { sendHandshake } from './handshake-request.ts'
import { IncomingConnection } from './incoming-connection.ts'
import { OutgoingLink, type PeerTraffic } from './outgoing-link.ts'
import { callPrefix, defaultMaxFrameBytes, PeerCalls } from './peer-calls.ts'
import type { RefusalKind } from './peer-refusal.ts'
import { createPeerServer, type NodeTls } from './tls.ts'

/** Events on the network, for the log of the node. */
export type TransportEvent =
  | { readonly kind: 'connected'; readonly peer: NodeId }
  | {
      readonly kind: 'disconnected'
      readonly peer: NodeId
      readonly reason: string
      /** Present if one of the two nodes has refused the other. */
      readonly refusalKind?: RefusalKind
    }
  | { readonly kind: 'misbehaved'; readonly peer: NodeId; readonly reason: string }

/** The options of a `Transport`. */
export interface TransportOptions {
  readonly party: LocalNode
  /** The address at which each node listens for its peers. */
  readonly addresses: readonly Address[]
  /** The address to bind to, if it differs from the one in `addresses`: `0.0.0.0` for all. */
  readonly bind?: string
  /** This node's own address, where `addresses` lacks it. */
  readonly listen?: Address
  /** The addresses to listen on, in place of `bind` and this node's own address. */
  readonly listeners?: readonly Address[] | undefined
  readonly tls?: NodeTls
  /** Receives one message from a peer. If it throws because the bytes are malformed, the peer is disconnected. */
  receive(peer: NodeId, frame: Uint8Array): void
  report?(event: TransportEvent): void
  readonly maxFrameBytes?: number
  readonly maxQueueBytes?: number
  /** How long a peer is banned after it sent a malformed message. */
  readonly banMs?: number
  /** The keep-alive timeout: a peer that is silent this long is considered dead, and is redialled. */
  readonly silenceMs?: number
}

interface Greeting {
  readonly hello: Hello
  readonly abort: AbortController
  /** Whether this process has received the greeting itself. */
  hasReturned: boolean
}

const defaultMaxQueueBytes = 64 << 20
const defaultBanMs = 1_000
const defaultSilenceMs = 10_000
/** The number of keep-alives that a node sends per timeout period. */
const keepAlivesPerTimeout = 5
/**
 * Connections allowed beyond one for each peer: new ones that replace old ones, or that fail the
 * handshake.
 */
const spareConnections = 32

/**
 * Carries messages between nodes over TCP. They arrive in order, and may be lost if a connection
 * breaks.
 */
export class Transport {
  /** Authorizes peers. Without it, the peers are nodes 0 to `party.nodes - 1`. */
  gate: PeerAuthorizer | undefined
  readonly calls = new PeerCalls(
    (to, frame) => this.#links.get(to)?.send(frame),
    (peer) => this.#links.get(peer)?.isOpen === true,
    (peer) => this.#links.get(peer)?.isPreviousRelease === true,
  )
  readonly #options: TransportOptions
  readonly #links = new Map<NodeId, OutgoingLink>()
  readonly #incoming = new Set<IncomingConnection>()
  /** The incoming connections without TLS. */
  readonly #plaintext = new Set<IncomingConnection>()
  readonly #clientPorts = new Map<NodeId, number>()
  /** Until when a peer is refused, by the clock of `performance.now`. */
  readonly #bannedUntil = new Map<NodeId, number>()
  readonly #cut = new Set<NodeId>()
  readonly #server: Server
  /** The listeners after the first. They pass their connections to `#server`. */
  readonly #otherServers: Server[] = []
  /** All accepted sockets, including those still in the TLS handshake. */
  readonly #sockets = new Set<Socket>()
  /** The pending calls of `greet`. */
  readonly #greetings = new Set<Greeting>()
  #paused = false

  constructor(options: TransportOptions) {
    this.#options = options
    this.#server = createPeerServer(options.tls, (socket) => this.#accept(socket))
    this.#server.on('connection', (socket) => {
      this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket)))
      if (this.#sockets.size > this.#links.size + 1 + spareConnections) socket.destroy()
    })
    const { party, addresses } = options
    for (const [peer, address] of addresses.entries()) {
      if (peer !== party.self) this.#links.set(peer, this.#linkTo(peer, address))
    }
  }

  /** Listens and dials. @throws if the address is in use */
  async start(): Promise<void> {
    const { party, addresses, bind, listen, listeners = [] } = this.#options
    const own = listen ?? (addresses[party.self] as Address)
    const [first = { host: bind ?? own.host, port: own.port }, ...others] = listeners
    await once(this.#server.listen(listenOptionsOf(first, listeners)), 'listening')
    for (const address of others) {
      const server = createServer(connectionOptions, (socket) =>
        this.#server.emit('connection', socket),
      )
      this.#otherServers.push(server)
      await once(server.listen(listenOptionsOf(address, listeners)), 'listening')
    }
    for (const link of this.#links.values()) link.start()
  }

  async stop(): Promise<void> {
    for (const peer of this.#links.keys()) this.#disconnect(peer)
    for (const { abort } of this.#greetings) abort.abort()
    for (const socket of this.#sockets) socket.destroy()
    for (const connection of this.#incoming) connection.close()
    for (const server of this.#otherServers) server.close()
    if (!this.#server.listening) return
    this.#server.close()
    await once(this.#server, 'close')
  }

  /** From now on these are the peers. Connections with all others are closed. */
  setPeers(peers: ReadonlyMap<NodeId, Address>): void {
    for (const [peer, link] of this.#links) {
      const address = peers.get(peer)
      if (address === undefined) {
        this.#disconnect(peer)
        this.#links.delete(peer)
      } else if (addressText(address) !== addressText(link.address)) {
        link.moveTo(address)
        this.calls.disconnected(peer)
      }
    }
    for (const [peer, address] of peers) {
      if (!this.#links.has(peer)) this.#links.set(peer, this.#linkTo(peer, address))
      this.#dial(peer)
    }
  }

  hasPeer(node: NodeId): boolean {
    return this.#links.has(node)
  }

  /** @internal Whether the peer's own connection to this node is open. */
  isDialledBy(peer: NodeId): boolean {
    return [...this.#incoming].some((connection) => connection.peer === peer)
  }

  /** @internal The peers whose own connection to this node has no TLS. */
  plaintextPeers(): NodeId[] {
    return [...this.#plaintext].flatMap((connection) => connection.peer ?? [])
  }

  /** @internal Whether a node has answered at the peer's address, and the handshake has failed. */
  wasRefusedBy(peer: NodeId): boolean {
    return this.#links.get(peer)?.wasRefused === true
  }

  /**
   * @internal Finds out who answers at an address, from the first half of a handshake.
   * @returns the identity of a node that welcomes a greeting for node `to`
   */
  async greet(
    address: Address,
    from: NodeId,
    to: NodeId,
  ): Promise<Uint8Array | 'this process' | 'other' | 'nobody'> {
    const { party, tls } = this.#options
    const hello = helloOf({ ...party, self: from }, to)
    const greeting = { hello, abort: new AbortController(), hasReturned: false }
    this.#greetings.add(greeting)
    const limits = { connectTimeoutMs: probeTimeoutMs, signal: greeting.abort.signal }
    const reply = await sendHandshake(address, tls, hello, handshakeTimeoutMs, limits)
    this.#greetings.delete(greeting)
    if (greeting.hasReturned) return 'this process'
    if (reply.kind !== 'welcome') return reply.kind === 'refused' ? 'other' : 'nobody'
    const { challenge, proof, identity } = reply
    return isProven(party.keys, to, 'welcome', hello, challenge, proof) ? identity : 'other'
  }

  /** Closes both connections with a peer, so that the handshake is made again. */
  reconnect(peer: NodeId): void {
    this.#disconnect(peer)
    this.#dial(peer)
  }

  /** Sends a message, which may be lost. The frame must not be changed afterwards. */
  send(to: NodeId, frame: Uint8Array): void {
    const link = this.#links.get(to)
    if (link === undefined) throw new RangeError(`node ${to} is not a peer`)
    link.send(frame)
  }

  /** Backpressure: stops reading from all peers until `resume`, so that TCP slows them down. */
  pause(): void {
    this.#paused = true
    for (const connection of this.#incoming) if (connection.peer !== undefined) connection.pause()
  }

  resume(): void {
    this.#paused = false
    for (const connection of this.#incoming) connection.resume()
  }

  /** The peers to which this node is connected now. */
  connected(): NodeId[] {
    return [...this.#links].filter(([, link]) => link.isOpen).map(([peer]) => peer)
  }

  /** All peers, connected or not. */
  get peers(): NodeId[] {
    return [...this.#links.keys()]
  }

  /** Messages dropped so far because a peer's queue was full. */
  get dropped(): number {
    return [...this.#links.values()].reduce((sum, link) => sum + link.dropped, 0)
  }

  /** The traffic with each peer so far. */
  traffic(): Map<NodeId, PeerTraffic> {
    return new Map([...this.#links].map(([peer, link]) => [peer, link.traffic]))
  }

  /** The port on which a peer serves clients, if the peer has announced it. */
  clientPortOf(peer: NodeId): number | undefined {
    return this.#clientPorts.get(peer) || undefined
  }

  /** Cuts the link with a peer, both ways, until `heal`. Messages in flight are lost. */
  cut(peer: NodeId): void {
    this.#cut.add(peer)
    this.#disconnect(peer)
  }

  heal(peer: NodeId): void {
    this.#cut.delete(peer)
    this.#dial(peer)
  }

  #dial(peer: NodeId): void {
    if (this.#server.listening && !this.#cut.has(peer)) this.#links.get(peer)?.start()
  }

  #disconnect(peer: NodeId): void {
    this.#links.get(peer)?.stop()
    this.calls.disconnected(peer)
    for (const connection of this.#incoming) if (connection.peer === peer) connection.close()
  }

  #linkTo(peer: NodeId, address: Address): OutgoingLink {
    const { party, report, maxQueueBytes, silenceMs } = this.#options
    let lastReason: string | undefined
    return new OutgoingLink({
      party,
      gate: () => this.gate,
      peer,
      address,
      tls: this.#options.tls,
      maxQueueBytes: maxQueueBytes ?? defaultMaxQueueBytes,
      silenceMs: silenceMs ?? defaultSilenceMs,
      opened: (clientPort) => {
        lastReason = undefined
        this.#clientPorts.set(peer, clientPort)
        report?.({ kind: 'connected', peer })
      },
      closed: (reason, refusalKind) => {
        // Each reason is reported once, not at every failed attempt to connect.
        if (reason !== lastReason)
          report?.({ kind: 'disconnected', peer, reason, ...(refusalKind && { refusalKind }) })
        lastReason = reason
        this.calls.disconnected(peer)
      },
    })
  }

  #accept(socket: Socket): void {
    const { party, receive, report, maxFrameBytes, banMs, silenceMs } = this.#options
    const isPlaintext = !('encrypted' in socket)
    const fallback = isPlaintext ? this.#options.tls?.plaintextFallback : undefined
    const connection = new IncomingConnection(socket, {
      ...(fallback && { checkJoin: () => fallback.checkJoin() }),
      party,
      gate: this.gate,
      maxFrameBytes: maxFrameBytes ?? defaultMaxFrameBytes,
      keepAliveMs: (silenceMs ?? defaultSilenceMs) / keepAlivesPerTimeout,
      refuses: (hello) => this.#refuses(hello),
      opened: (opened, hello) => {
        for (const other of this.#incoming) {
          if (other !== opened && other.peer === hello.from) other.close()
        }
        this.#clientPorts.set(hello.from, hello.clientPort)
        this.#links.get(hello.from)?.retryNow()
        if (this.#paused) opened.pause()
      },
      receive: (peer, frame) => {
        const link = this.#links.get(peer)
        if (link) link.traffic.receivedBytes += frame.length
        if (frame[0] === callPrefix) this.calls.receive(peer, frame)
        else receive(peer, frame)
      },
      misbehaved: (peer, error) => {
        this.#bannedUntil.set(peer, performance.now() + (banMs ?? defaultBanMs))
        report?.({ kind: 'misbehaved', peer, reason: error.message })
      },
      closed: (closed) => {
        this.#incoming.delete(closed)
        this.#plaintext.delete(closed)
      },
    })
    this.#incoming.add(connection)
    if (isPlaintext) this.#plaintext.add(connection)
  }

  #refuses({ from: peer, challenge }: Hello): string | undefined {
    for (const greeting of this.#greetings)
      greeting.hasReturned ||= Buffer.compare(greeting.hello.challenge, challenge) === 0
    if (this.#cut.has(peer)) return 'the link is cut'
    const until = this.#bannedUntil.get(peer)
    return until !== undefined && performance.now() < until ? 'you sent garbage' : undefined
  }
}
