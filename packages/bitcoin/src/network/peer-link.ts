import { addressText } from '@quorate/cluster/network/address'
import { DecodeError } from '@quorate/protocol-api'
import { hasMoreWork } from '@quorate/protocols/nakamoto/presync'
import {
  decodeAddresses,
  encodeAddresses,
  maxAddressesPerMessage,
} from '../discovery/address-message.ts'
import { asSeenThrough, canonicalHost, type Endpoint } from '../discovery/address-scope.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { Frame } from '../p2p/frames.ts'
import type { Peer } from '../p2p/peer-manager.ts'
import type { MessageReceiver } from '../p2p/wire-connection.ts'
import { itemType, type WireMessage } from '../p2p/wire-message.ts'
import { decodeNodeInfo, encodeNodeInfo, type NodeInfo } from './node-info.ts'

/** Timeouts count ticks instead of time, so that a node that was busy or asleep does not blame its peers. */
export const ticksPerSecond = 4
const handshakeSeconds = 10
const heartbeatSeconds = 3
const maxSilenceSeconds = 30
/** A requested block may take one block interval, within these limits. */
const stallSeconds = { min: 4, max: 20 } as const
/** The answer to a request for headers can be large, and may wait behind blocks. */
const headersStallSeconds = 20
/** The time that a node gets to fetch addresses if it does not become a peer. */
const lingerSeconds = 2
const noSlotReason = 'it has no free slot for another peer'

/** What a link needs from the node's other connections. */
export interface LinkOwner {
  infoFor(link: PeerLink): NodeInfo
  /** Called with a node of the same network. */
  identified(link: PeerLink): void
  /** Called once that node has a slot for this one. @returns whether it becomes a peer */
  admits(link: PeerLink, info: NodeInfo): boolean
  addresses(): readonly Endpoint[]
  learn(link: PeerLink, endpoints: readonly Endpoint[]): void
}

/** One connection on a private network. Nothing reaches `Nakamoto` until the other node has identified itself. */
export class PeerLink implements MessageReceiver {
  readonly peer: Peer
  /** The other node's latest, if it is on the same network. */
  info: NodeInfo | undefined
  nonce: Uint8Array = new Uint8Array()
  /** The IP addresses of the two ends, once they are connected. */
  host = ''
  ownHost = ''
  /** Where the other node listens, if that is known. */
  endpoint: Endpoint | undefined
  /** All addresses at which this node has found the other one. */
  readonly aliases: Set<string>
  clockOffsetSeconds = 0
  /** Whether it was dropped for invalid data, or for withholding blocks or headers. */
  hasMisbehaved = false
  /** Whether this node has no slot for the other one, which has dialled it. */
  lacksSlot = false
  readonly #node: RegtestNode
  readonly #owner: LinkOwner
  #admit: () => void = () => {}
  #ticks = 0
  #heardTick = 0
  readonly #blockWait = new Wait()
  readonly #headersWait = new Wait()
  #reportedTip = ''
  #hasSentAddresses = false
  /** As in Bitcoin Core, a peer may send one full answer, and after that only a trickle of addresses. */
  #addressBudget = maxAddressesPerMessage

  constructor(peer: Peer, node: RegtestNode, owner: LinkOwner) {
    this.peer = peer
    this.#node = node
    this.#owner = owner
    this.aliases = new Set([peer.address])
    this.host = canonicalHost(peer.connection.socket.remoteAddress ?? '')
  }

  /** Where the other node listens, or else where its connection comes from. */
  get address(): string {
    return this.endpoint ? addressText(this.endpoint) : this.peer.address
  }

  get isPeer(): boolean {
    return this.peer.wirePeer !== undefined && !this.peer.connection.socket.destroyed
  }

  /** Whether this node has dialled one that has no slot for it. */
  get isTurnedAway(): boolean {
    return !this.peer.inbound && this.info?.lacksSlot === true
  }

  /** Called when Bitcoin's handshake is finished. */
  greet(nonce: Uint8Array, admit: () => void): void {
    const { connection } = this.peer
    this.nonce = nonce
    this.#admit = admit
    this.host = canonicalHost(connection.socket.remoteAddress ?? '')
    this.ownHost = canonicalHost(connection.socket.localAddress ?? '')
    this.#sendInfo()
    connection.send({ command: 'getaddr', payload: new Uint8Array() })
  }

  #sendInfo(): void {
    this.#reportedTip = this.#node.tip.id
    this.peer.connection.send(encodeNodeInfo(this.#owner.infoFor(this)))
  }

  sendAddresses(endpoints: readonly Endpoint[]): void {
    const sent = endpoints.map((one) => asSeenThrough(one, this.ownHost))
    this.peer.connection.send(encodeAddresses(sent, this.#node.clock.seconds))
  }

  /** Tells the other node whether it gets a slot. If it does not, it gets the addresses of other nodes. */
  settleSlot(hasSlot: boolean): void {
    if (!hasSlot) this.#sendAllAddresses()
    const wasToldOtherwise = this.lacksSlot === hasSlot
    this.lacksSlot = !hasSlot
    if (wasToldOtherwise) this.#sendInfo()
  }

  #sendAllAddresses(): void {
    if (!this.#hasSentAddresses) this.sendAddresses(this.#owner.addresses())
    this.#hasSentAddresses = true
  }

  close(reason: string): void {
    this.peer.connection.close(reason)
  }

  receive(message: WireMessage): void {
    if (!this.isPeer) return
    this.#heardTick = this.#ticks
    this.peer.wirePeer?.receive(message)
    this.hasMisbehaved ||= !this.isPeer
  }

  receiveFrame({ command, payload }: Frame): void {
    if (command === 'block' || command === 'tx')
      throw new DecodeError(`a ${command} that cannot be read`)
    if (command === 'nodeinfo') return this.#receiveInfo(decodeNodeInfo(payload))
    if (this.info === undefined) return
    if (command === 'addr') {
      const endpoints = decodeAddresses(payload).slice(0, this.#addressBudget)
      this.#addressBudget -= endpoints.length
      this.#owner.learn(this, endpoints)
      // A node that frees a slot says so before it sends addresses.
      if (this.isTurnedAway) this.close(noSlotReason)
    } else if (command === 'getaddr') this.#sendAllAddresses()
  }

  leave(): void {
    this.peer.wirePeer?.leave()
  }

  tick(): void {
    this.#ticks += 1
    const silentSeconds = (this.#ticks - this.#heardTick) / ticksPerSecond
    if (this.info === undefined) {
      if (silentSeconds > handshakeSeconds) this.close('it does not answer')
    } else if (!this.isPeer) {
      if (silentSeconds > lingerSeconds)
        this.close(this.isTurnedAway ? noSlotReason : 'it is on another side of a partition')
    } else if (silentSeconds > maxSilenceSeconds) this.close('it has stopped answering')
    else this.#tickPeer()
  }

  #tickPeer(): void {
    if (this.#ticks % (heartbeatSeconds * ticksPerSecond) === 0) {
      this.#sendInfo()
      this.#resumeDownload()
      this.#addressBudget = Math.min(this.#addressBudget + 1, maxAddressesPerMessage)
    } else if (this.#reportedTip !== this.#node.tip.id) this.#sendInfo()
    const fault = this.#findFault()
    if (fault === undefined) return
    this.hasMisbehaved = true
    this.close(fault)
  }

  /** The peer that was to send the next headers may have left, and a paused network announces no new block. */
  #resumeDownload(): void {
    const { machine } = this.#node
    const id = this.info?.tip
    // On a slow link, the blocks would wait behind a second copy of the answer.
    if (this.peer.wirePeer?.isAskedForHeaders) return
    if (id !== undefined && machine.requests.size === 0 && machine.blockOf(id) === undefined)
      this.peer.wirePeer?.receive({ kind: 'inv', items: [{ type: itemType.block, id }] })
  }

  #findFault(): string | undefined {
    const { machine, chain } = this.#node
    const id = this.peer.wirePeer?.nodeId ?? -1
    // A block that this peer announced may have turned out invalid when another peer delivered it.
    if (machine.isIgnored(id)) return 'it violated a consensus rule'
    const [block] = [...machine.requests].find(([, { peer }]) => peer === id) ?? []
    const limit = Math.min(Math.max(chain.targetSpacingSeconds, stallSeconds.min), stallSeconds.max)
    if (this.#blockWait.tick(block) > limit)
      return 'it does not send the blocks that it has announced'
    const headers = this.#lacksHeaders(id) ? this.peer.wirePeer?.awaitedHeaders : undefined
    if (this.#headersWait.tick(headers) > headersStallSeconds)
      return 'it does not send the headers of the chain that it has announced'
    return undefined
  }

  /** Whether the other node has a tip that this node has neither stored nor found to have too little work. */
  #lacksHeaders(id: number): boolean {
    const { machine } = this.#node
    const tip = this.info?.tip ?? ''
    const presync = machine.presyncs.get(id)
    return !machine.isKnown(tip) && (presync?.last !== tip || hasMoreWork(machine, presync))
  }

  #receiveInfo(info: NodeInfo): void {
    if (info.genesis.id !== this.#node.chain.genesis.id)
      return this.close('it is on another network')
    const isFirst = this.info === undefined
    const getsSlot = this.isTurnedAway && !info.lacksSlot
    if (!isFirst && !getsSlot && !this.isPeer) return
    this.info = info
    this.#heardTick = this.#ticks
    this.clockOffsetSeconds = info.timeSeconds - this.#node.clock.seconds
    if (isFirst) this.#identify(info)
    if (this.isTurnedAway) {
      // Another node has taken the last slot during the handshake.
      if (this.isPeer) this.close(noSlotReason)
    } else if ((isFirst || getsSlot) && this.#owner.admits(this, info)) this.#admit()
  }

  #identify(info: NodeInfo): void {
    const port = this.peer.inbound ? info.port : this.peer.connection.socket.remotePort
    if (port) this.endpoint = { host: this.host, port }
    this.aliases.add(this.address)
    this.#owner.identified(this)
  }
}

/** Measures how long a link has waited for one and the same answer. */
class Wait {
  #awaited: string | number | undefined
  #ticks = 0

  /** @returns the seconds since `awaited` last changed; 0 if nothing is awaited */
  tick(awaited: string | number | undefined): number {
    this.#ticks = awaited !== undefined && awaited === this.#awaited ? this.#ticks + 1 : 0
    this.#awaited = awaited
    return this.#ticks / ticksPerSecond
  }
}
