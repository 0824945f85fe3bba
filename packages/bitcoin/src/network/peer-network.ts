import { addressText } from '@quorate/cluster/network/address'
import { equalBytes } from '@quorate/protocol-api'
import { forkPoint } from '@quorate/protocols/nakamoto'
import { maxAddressesPerMessage } from '../discovery/address-message.ts'
import { type Endpoint, isOnLocalNetwork, mayLearn, scopeOf } from '../discovery/address-scope.ts'
import type { KnownPeers } from '../discovery/known-peers.ts'
import type { Admission, Peer, PeerManager } from '../p2p/peer-manager.ts'
import type { Version } from '../p2p/wire-message.ts'
import { Dialler, shuffled } from './dialler.ts'
import { maxInboundPeers, peerToEvict } from './inbound-slots.ts'
import type { PeerStatus } from './network-status.ts'
import { type NodeInfo, proveSide } from './node-info.ts'
import { readSide } from './partition-side.ts'
import { type LinkOwner, PeerLink, ticksPerSecond } from './peer-link.ts'
import type { StoredNode } from './stored-node.ts'

/** A node without free slots still answers, so it has more connections than peers. One host cannot take them all. */
const maxConnections = { inAll: 600, perHost: 300 } as const
/** A node that is further behind than this counts as cut off from the network. */
const maxBlocksInTransit = 2
/** As in Bitcoin Core, only short lists of addresses are relayed, to two peers. */
const relay = { maxAddresses: 10, peers: 2 } as const

/** A node's connections. It admits the nodes of its network and side, once each, and exchanges addresses with them. */
export class PeerNetwork implements Admission, LinkOwner {
  readonly manager: PeerManager
  readonly known: KnownPeers
  readonly dialler: Dialler
  /** The side of a partition that is in effect. */
  side: string | undefined
  readonly #stored: StoredNode
  readonly #bind: string
  readonly #log: (line: string) => void
  readonly #links = new Map<Peer, PeerLink>()
  #ticks = 0

  /** @param bind the address that the peer port is bound to */
  constructor(
    stored: StoredNode,
    manager: PeerManager,
    known: KnownPeers,
    bind: string,
    log: (line: string) => void,
  ) {
    this.#stored = stored
    this.#bind = bind
    this.#log = log
    this.manager = manager
    this.known = known
    this.dialler = new Dialler(manager, known)
    this.side = readSide(stored.directory.path)
    manager.admission = this
    manager.limitInbound(maxConnections.inAll)
  }

  get peers(): (PeerLink & { readonly info: NodeInfo })[] {
    return [...this.#links.values()].filter(
      (link): link is PeerLink & { info: NodeInfo } => link.isPeer,
    )
  }

  get status(): PeerStatus[] {
    return this.peers.map((link) => ({
      name: link.info.name,
      peerAddress: link.address,
      inbound: link.peer.inbound,
      height: link.info.height,
      clockOffsetSeconds: link.clockOffsetSeconds,
    }))
  }

  setOnline(isOnline: boolean): void {
    this.manager.isActive = isOnline
    this.dialler.reset()
    this.dialler.dial([...this.#links.values()])
  }

  tick(): void {
    const side = readSide(this.#stored.directory.path)
    if (side !== this.side) {
      this.side = side
      for (const link of this.#links.values()) link.close('the partition has changed')
      this.dialler.reset()
    }
    for (const link of this.#links.values()) link.tick()
    if (this.#ticks % ticksPerSecond === 0) {
      this.dialler.dial([...this.#links.values()])
      this.known.saveIfChanged()
    }
    this.#ticks += 1
  }

  // Called by `PeerManager`.

  opened(peer: Peer): void {
    const link = new PeerLink(peer, this.#stored.node, this)
    const fromHost = [...this.#links.values()].filter(
      (other) => other.peer.inbound && other.host === link.host,
    )
    this.#links.set(peer, link)
    void peer.connection.closed.then((reason) => this.#closed(link, reason))
    if (
      peer.inbound &&
      fromHost.length >= maxConnections.perHost &&
      scopeOf(link.host) !== 'loopback'
    )
      link.close('its machine has too many connections')
  }

  greeted(peer: Peer, { nonce }: Version, admit: () => void): PeerLink {
    const link = this.#links.get(peer) as PeerLink
    link.lacksSlot = peer.inbound && this.#inboundPeers.length >= maxInboundPeers
    link.greet(nonce, admit)
    return link
  }

  // Called by the links.

  infoFor(link: PeerLink): NodeInfo {
    const { node, settings } = this.#stored
    const listensThere = ['0.0.0.0', '::', link.ownHost].includes(this.#bind)
    return {
      genesis: node.chain.genesis,
      name: settings.name,
      port: listensThere ? this.manager.port : 0,
      sideProof: proveSide(this.side, this.manager.nonce, link.nonce),
      timeSeconds: node.clock.seconds,
      hasChain: settings.hasChain,
      tip: node.tip.id,
      height: node.tip.height,
      lacksSlot: link.lacksSlot,
      peerCount: this.peers.length,
    }
  }

  identified(link: PeerLink): void {
    const { peer, endpoint } = link
    if (endpoint && peer.inbound) this.learn(link, [endpoint], Infinity)
    else if (endpoint) this.known.reached(peer.address, endpoint)
  }

  admits(link: PeerLink, { name, sideProof }: NodeInfo): boolean {
    if (sideProof !== proveSide(this.side, link.nonce, this.manager.nonce)) return false
    if (link.peer.inbound) link.settleSlot(this.#freeSlotFor(link))
    if (link.lacksSlot) return false
    const twin = this.peers.find(
      (other) => equalBytes(other.nonce, link.nonce) && this.#isSameMachine(other, link),
    )
    if (twin) return this.#keepOne(twin, link) === link
    this.#log(`Connected to ${name} at ${link.address}.`)
    return true
  }

  /** The receiver keeps only the end of a long list, so the addresses that are most likely to answer come last. */
  addresses(): Endpoint[] {
    const own = isOnLocalNetwork(this.#bind) ? [{ host: this.#bind, port: this.manager.port }] : []
    const ofPeers = this.peers.flatMap(({ endpoint }) => endpoint ?? [])
    const bestFirst = [...own, ...ofPeers, ...this.known.book.all]
    const distinct = new Map(bestFirst.map((endpoint) => [addressText(endpoint), endpoint]))
    return [...distinct.values()].slice(0, maxAddressesPerMessage).reverse()
  }

  /** @param fanOut the number of peers that hear of new addresses */
  learn(from: PeerLink, endpoints: readonly Endpoint[], fanOut: number = relay.peers): void {
    const news = endpoints.filter(
      (one) => mayLearn(one, from.host) && this.known.book.learn(one, from.host),
    )
    if (news.length === 0 || endpoints.length > relay.maxAddresses) return
    const others = shuffled(this.peers.filter((link) => link !== from))
    for (const link of others.slice(0, fanOut)) link.sendAddresses(news)
  }

  // Internals.

  get #inboundPeers(): PeerLink[] {
    return this.peers.filter(({ peer }) => peer.inbound)
  }

  /** @returns whether there is a slot for the newcomer now */
  #freeSlotFor(newcomer: PeerLink): boolean {
    const peers = this.#inboundPeers
    if (peers.length < maxInboundPeers) return true
    const evicted = peerToEvict(peers, newcomer, this.#missesBlocks(newcomer))
    evicted?.close('another peer has taken its slot')
    return evicted !== undefined
  }

  /** A tip that this node does not know is on a branch that has not reached it. */
  #missesBlocks({ info }: PeerLink): boolean {
    const { machine, tip } = this.#stored.node
    const theirs = info && machine.entryOf(info.tip)
    return !theirs || tip.height - forkPoint(theirs, tip).height > maxBlocksInTransit
  }

  /** Two nodes may dial each other at once. Both then keep the connection that the lower nonce has opened. */
  #keepOne(earlier: PeerLink, later: PeerLink): PeerLink {
    const prefersInbound = Buffer.compare(later.nonce, this.manager.nonce) < 0
    const keepsLater =
      later.peer.inbound === prefersInbound && earlier.peer.inbound !== prefersInbound
    const [kept, dropped] = keepsLater ? [later, earlier] : [earlier, later]
    if (!dropped.peer.inbound) kept.aliases.add(dropped.peer.address)
    dropped.close('it is connected twice')
    return kept
  }

  /** Nonces are not secret, so a node on one machine must not displace a node on another by copying its nonce. */
  #isSameMachine(one: PeerLink, other: PeerLink): boolean {
    const isLocal = ({ host, ownHost }: PeerLink) =>
      host === ownHost || scopeOf(host) === 'loopback'
    return one.host === other.host || (isLocal(one) && isLocal(other))
  }

  #closed(link: PeerLink, reason: string): void {
    const { peer, info } = link
    this.#links.delete(peer)
    this.dialler.closed(link, reason)
    const remains = this.peers.some((other) => equalBytes(other.nonce, link.nonce))
    if (peer.wirePeer && !remains && this.manager.isActive)
      this.#log(`Disconnected from ${info?.name} at ${link.address}: ${reason}.`)
  }
}
