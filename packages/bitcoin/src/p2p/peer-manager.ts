import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { identity } from '../identity.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { LocalPeer } from './local-peer.ts'
import { PeerActivity } from './peer-activity.ts'
import { type MessageReceiver, WireConnection } from './wire-connection.ts'
import { nonceBytes, type Version } from './wire-message.ts'
import { WirePeer } from './wire-peer.ts'

const defaultMaxInbound = 100
const redialMs = 1_000

type Traffic = Pick<Socket, 'bytesRead' | 'bytesWritten'>

export interface Peer {
  readonly id: number
  readonly address: string
  readonly inbound: boolean
  readonly sinceSeconds: number
  readonly connection: WireConnection
  /** Set when the handshake is finished. */
  wirePeer?: WirePeer
}

/** A peer that has finished the handshake. */
export interface ActivePeer extends Peer {
  readonly version: Version
  readonly wirePeer: WirePeer
}

/** Decides which connections become peers. By default, a connection becomes a peer after the handshake. */
export interface Admission {
  /** Called for every new connection. */
  opened(peer: Peer): void
  /**
   * Called when the handshake is finished.
   * @param admit makes the connection a peer of the node
   */
  greeted(peer: Peer, theirs: Version, admit: () => WirePeer): MessageReceiver
}

/**
 * Manages P2P connections: it listens, and dials only the addresses that it is given. It
 * bans nobody, because all peers of a test share one address.
 */
export class PeerManager {
  readonly local: LocalPeer
  /** Identifies this node in its `version` messages. */
  readonly nonce = randomBytes(nonceBytes)
  admission: Admission | undefined
  readonly #node: RegtestNode
  readonly #log: (line: string) => void
  readonly #server = createServer()
  readonly #peers = new Set<Peer>()
  /** The addresses that are dialled again whenever their connection ends. */
  readonly #added = new Map<string, AbortController>()
  /** The traffic of closed connections. */
  #pastTraffic: Traffic = { bytesRead: 0, bytesWritten: 0 }
  #nextId = 0
  #isActive = true

  /** @param log receives a line when a peer connects or disconnects */
  constructor(node: RegtestNode, local: LocalPeer, log: (line: string) => void = () => {}) {
    this.local = local
    this.#node = node
    this.#log = log
    this.limitInbound(defaultMaxInbound)
    this.#server.on('connection', (socket) => void this.#accept(socket))
  }

  /**
   * @param port 0 picks a free port
   * @throws the system's error if the port is in use
   */
  async listen(port: number, host = '127.0.0.1'): Promise<void> {
    await once(this.#server.listen({ host, port }), 'listening')
  }

  /** Inbound connections beyond this number are closed at once. */
  limitInbound(connections: number): void {
    this.#server.maxConnections = connections
  }

  /** 0 if it does not listen. */
  get port(): number {
    return (this.#server.address() as AddressInfo | null)?.port ?? 0
  }

  get all(): ActivePeer[] {
    return [...this.#peers].flatMap((peer) => {
      const { version, socket } = peer.connection
      const { wirePeer } = peer
      return version && wirePeer && !socket.destroyed ? [{ ...peer, version, wirePeer }] : []
    })
  }

  /** Since the start. */
  get traffic(): Traffic {
    return Array.from(this.#peers, ({ connection }) => connection.socket).reduce(
      together,
      this.#pastTraffic,
    )
  }

  get added(): string[] {
    return [...this.#added.keys()]
  }

  /** While it is false, the node has no connections. */
  get isActive(): boolean {
    return this.#isActive
  }

  set isActive(isActive: boolean) {
    this.#isActive = isActive
    if (!isActive) this.disconnect(() => true)
  }

  /**
   * Keeps a connection to this address from now on.
   * @returns false if it was already added
   * @throws RangeError if the address is malformed
   */
  add(address: string): boolean {
    peerAddressOf(address)
    if (this.#added.has(address)) return false
    const controller = new AbortController()
    this.#added.set(address, controller)
    void this.#keepDialling(address, controller.signal)
    return true
  }

  /** Stops dialling an address. A connection that is open stays so. @returns false if it was not added */
  remove(address: string): boolean {
    this.#added.get(address)?.abort()
    return this.#added.delete(address)
  }

  /**
   * Connects once, unless this address is already connected.
   * @returns undefined while the network is switched off
   * @throws RangeError if the address is malformed
   */
  dial(address: string): WireConnection | undefined {
    const target = peerAddressOf(address)
    if (!this.#isActive) return undefined
    const open = [...this.#peers].find(
      (peer) => peer.address === address && !peer.connection.socket.destroyed,
    )
    return open?.connection ?? this.#serve(connect(target), address, false)
  }

  /** @returns whether there was such a peer */
  disconnect(matches: (peer: Peer) => boolean): boolean {
    const matching = [...this.#peers].filter(matches)
    for (const { connection } of matching) connection.close('this node closed the connection')
    return matching.length > 0
  }

  async close(): Promise<void> {
    for (const address of this.added) this.remove(address)
    this.isActive = false
    await once(this.#server.close(), 'close')
    await Promise.all([...this.#peers].map(({ connection }) => connection.closed))
  }

  async #accept(socket: Socket): Promise<void> {
    if (!this.#isActive) return void socket.destroy()
    const address = `${socket.remoteAddress}:${socket.remotePort}`
    const reason = await this.#serve(socket, address, true).closed
    this.#log(`peer ${address} is gone: ${reason}`)
  }

  async #keepDialling(address: string, signal: AbortSignal): Promise<void> {
    let lastReason: string | undefined
    while (!signal.aborted) {
      const reason = await this.dial(address)?.closed
      if (reason !== undefined && reason !== lastReason && !signal.aborted) {
        this.#log(`peer ${address} is not connected: ${reason}; trying again every second`)
      }
      lastReason = reason
      await sleep(redialMs, undefined, { ref: false })
    }
  }

  #serve(socket: Socket, address: string, inbound: boolean): WireConnection {
    const activity = new PeerActivity(this.#node.clock)
    const connection: WireConnection = new WireConnection(
      socket,
      this.#node.chain,
      this.#version,
      activity,
      (theirs) => {
        this.#log(`peer ${address} is connected: ${theirs.agent} at height ${theirs.height}`)
        const admit = () => {
          peer.wirePeer = new WirePeer(this.#node, connection, theirs, this.local)
          return peer.wirePeer
        }
        return this.admission?.greeted(peer, theirs, admit) ?? admit()
      },
    )
    const peer: Peer = {
      id: this.#nextId,
      address,
      inbound,
      sinceSeconds: this.#node.clock.seconds,
      connection,
    }
    this.#nextId += 1
    this.#peers.add(peer)
    socket.on('close', () => {
      this.#peers.delete(peer)
      this.#pastTraffic = together(this.#pastTraffic, socket)
    })
    this.admission?.opened(peer)
    return connection
  }

  get #version(): Version {
    const { services, agent } = this.local
    const { clock, tip } = this.#node
    return {
      kind: 'version',
      protocol: identity.protocolVersion,
      services,
      agent,
      timeSeconds: clock.seconds,
      nonce: this.nonce,
      height: tip.height,
      relay: true,
    }
  }
}

function together(one: Traffic, other: Traffic): Traffic {
  return {
    bytesRead: one.bytesRead + other.bytesRead,
    bytesWritten: one.bytesWritten + other.bytesWritten,
  }
}

/** Bitcoin Core's port for peers on regtest. */
const defaultPeerPort = 18_444

/**
 * Reads `HOST:PORT`, `[IPV6]:PORT` or `HOST`.
 * @throws RangeError
 */
export function peerAddressOf(text: string): { readonly host: string; readonly port: number } {
  const [, name, bracketed, digits] =
    /^(?:([\w.-]+)|\[([\da-f:.]+)\])(?::(\d+))?$/i.exec(text) ?? []
  const host = name ?? bracketed
  const port = Number(digits ?? defaultPeerPort)
  // A lone number is a port without its host, though the system would read it as an address.
  if (host !== undefined && !/^\d+$/.test(host) && port >= 1 && port <= 65_535)
    return { host, port }
  throw new RangeError(
    `${JSON.stringify(text)} is not the address of a peer: write HOST:PORT, such as 127.0.0.1:${defaultPeerPort}`,
  )
}
