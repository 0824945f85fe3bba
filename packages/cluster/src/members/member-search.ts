// A directory says which member a node is, and the flags say only where to look. A member that does not answer at its
// address in the member table is looked for at the other addresses that this node knows. That needs no quorum, so all
// members can move at once.

import { DecodeError, decode, type NodeId } from '@quorate/protocol-api'
import {
  directoryIdOf,
  type MemberEntry,
  MemberIdentity,
} from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, addressText, parseAddress } from '../network/address.ts'
import type { Transport } from '../network/transport.ts'
import { memberAddress, otherMemberAt } from './member-table.ts'

const checkMs = 100
const retryMs = 1_000

export interface MemberSearchParts {
  readonly options: NodeOptions
  readonly transport: Transport
  identity(): MemberIdentity
  /** `addressOf` has changed for a peer. */
  changed(): void
  fail(error: Error): void
}

/** Who answers at an address: the member in question, this very process, another node, or nobody. */
export type Occupant = 'member' | 'this process' | 'other' | 'nobody'

/** A member has answered here, and not at its address in the table. */
interface Sighting {
  readonly address: string
  /** Whether a whole handshake has succeeded there. */
  isConfirmed: boolean
}

/** Finds the members that have moved. All addresses are `HOST:PORT`. */
export class MemberSearch {
  readonly #parts: MemberSearchParts
  readonly #sightings = new Map<NodeId, Sighting>()
  /** The table's addresses, as of the latest call of `tableChanged`. */
  #recorded = new Map<NodeId, string>()
  /**
   * The address that the table had for a member before its latest change. An operator may update the table first, and
   * move the member afterwards. Until the member has answered at the new address, the old one must not be recorded again.
   */
  readonly #superseded = new Map<NodeId, string>()
  /** The members that have just shown their directory ids at an address that the flags do not list. */
  readonly #verified = new Set<NodeId>()
  /** When each address is next tried. */
  readonly #dueMs = new Map<string, number>()
  readonly #trying = new Set<string>()
  /** The unreachable peers that had a connection to this node at the latest check. */
  #callers: NodeId[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(parts: MemberSearchParts) {
    this.#parts = parts
    this.tableChanged(parts.identity())
  }

  start(): void {
    this.#timer = setInterval(() => this.#check(), checkMs).unref()
    this.#check()
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  tableChanged({ table }: MemberIdentity): void {
    const recorded = new Map(table.entries.map(({ node, address }) => [node, address]))
    for (const [node, before] of this.#recorded) {
      if (recorded.get(node) === before) continue
      this.#sightings.delete(node)
      this.#superseded.set(node, before)
    }
    this.#recorded = recorded
  }

  /** Where a member was last found, or else its address in the table. */
  addressOf({ node, address }: MemberEntry): string {
    return this.#sightings.get(node)?.address ?? address
  }

  /** The addresses that the table should have in place of its own. */
  moves(): Map<NodeId, string> {
    this.#noteOpenLinks()
    const moves = new Map<NodeId, string>()
    for (const [node, { address, isConfirmed }] of this.#sightings)
      if (isConfirmed && address !== this.#superseded.get(node)) moves.set(node, address)
    return moves
  }

  /** This node's peers have found it at the address where it listens. */
  confirmOwnAddress(): void {
    const address = listeningAddress(this.#parts.options)
    this.#sightings.set(this.#parts.identity().self, { address, isConfirmed: true })
  }

  /** The addresses at which an unreachable member is looked for, beginning with the one that is dialled. */
  addressesTriedFor(entry: MemberEntry): string[] {
    return [...new Set([this.addressOf(entry), ...this.#candidates()])]
  }

  /**
   * Whether this node may complete the handshake with a peer that does not know it, and so has shown no directory id.
   * If the member has moved, a node of a new cluster may have its address, and would conclude from this node's identity
   * that it has lost its data.
   */
  mayIntroduceItselfTo(node: NodeId): boolean {
    const entry = peersOf(this.#parts.identity()).find((peer) => peer.node === node)
    return !(entry && this.#mayBeVacated(entry)) || this.#verified.delete(node)
  }

  async occupantOf(address: string, node: NodeId): Promise<Occupant> {
    const theirs = await this.identityAt(address, node)
    if (typeof theirs === 'string') return theirs
    const own = this.#parts.identity()
    // If this node has never heard of the member's directory, the whole handshake must decide.
    const id = directoryIdOf(own, node) ?? directoryIdOf(theirs, node)
    return theirs.self === node && id === directoryIdOf(theirs, node) ? 'member' : 'other'
  }

  /** The identity of the node at an address, if it welcomes a greeting for this number. */
  async identityAt(
    address: string,
    node: NodeId,
  ): Promise<MemberIdentity | 'this process' | 'other' | 'nobody'> {
    const { transport, options } = this.#parts
    const own = this.#parts.identity()
    // A node shows its directory id only to a number that it knows, and every member knows the initial numbers.
    const isKnownToAll = own.self < own.initialCluster.nodes
    const from = isKnownToAll && own.self !== node ? own.self : Number(node === 0)
    const parsed = parseAddress(address)
    if (parsed === undefined) return 'nobody'
    const reply = await transport.greet(options.proxyFor?.(parsed) ?? parsed, from, node)
    try {
      return typeof reply === 'string' ? reply : decode(MemberIdentity, reply)
    } catch (error) {
      if (error instanceof DecodeError) return 'other'
      throw error
    }
  }

  #check(): void {
    const { transport, fail } = this.#parts
    this.#noteOpenLinks()
    const unreachable = this.#unreachable().map(({ node }) => node)
    const callers = unreachable.filter((node) => transport.isDialledBy(node))
    // A peer that has just dialled this node is running, so it is worth looking for it at once.
    if (callers.some((node) => !this.#callers.includes(node))) this.#dueMs.clear()
    this.#callers = callers
    if (unreachable.length === 0) return this.#dueMs.clear()
    for (const address of this.#candidates()) {
      if (this.#trying.has(address) || performance.now() < (this.#dueMs.get(address) ?? 0)) continue
      this.#trying.add(address)
      this.#dueMs.set(address, performance.now() + retryMs)
      this.#lookAt(address).then(() => this.#trying.delete(address), fail)
    }
  }

  #noteOpenLinks(): void {
    for (const node of this.#parts.transport.connected()) {
      const sighting = this.#sightings.get(node)
      if (sighting) sighting.isConfirmed = true
      else this.#superseded.delete(node)
    }
  }

  #unreachable(): MemberEntry[] {
    const connected = this.#parts.transport.connected()
    return peersOf(this.#parts.identity()).filter(({ node }) => !connected.includes(node))
  }

  /** An address that is dialled anyway is left out, unless a node has answered there and refused the connection. */
  #candidates(): string[] {
    const { options, transport } = this.#parts
    // A Byzantine node could relay the handshake of a member that is looked for at its address, and then forge messages.
    if (transport.gate === undefined) return []
    const peers = peersOf(this.#parts.identity())
    const candidates = new Set([...this.#given(), ...peers.map(({ address }) => address)])
    candidates.delete(listeningAddress(options))
    for (const peer of peers)
      if (!transport.wasRefusedBy(peer.node)) candidates.delete(this.addressOf(peer))
    return [...candidates]
  }

  /** The peer addresses in the flags. */
  #given(): string[] {
    const { options, transport } = this.#parts
    const clientPorts = [
      options.clientPort,
      ...transport.peers.map((node) => transport.clientPortOf(node)),
    ]
    // etcd's flags count only at the first start, and an address after `--join` may be a client port.
    const through = options.etcd ? [] : (options.join?.through ?? [])
    const peerPorts = through.filter(({ port }) => !clientPorts.includes(port))
    return [...options.addresses, ...peerPorts].map(addressText)
  }

  /** Whether the flags suggest that a member has left its address: they lack it, and have one that no member has. */
  #mayBeVacated(member: MemberEntry): boolean {
    const { options } = this.#parts
    const address = this.addressOf(member)
    if (options.etcd || this.#given().includes(address)) return false
    // A member that is being removed does not move with the others.
    if (member.role === 'leaving') return true
    const recorded = this.#parts.identity().table.entries.map((entry) => entry.address)
    const listed = options.join?.knowsNoPeers ? [listeningAddress(options)] : this.#given()
    return listed.some((given) => !recorded.includes(given))
  }

  async #lookAt(address: string): Promise<void> {
    for (const entry of this.#unreachable()) {
      const isDialled = this.addressOf(entry) === address
      if (isDialled && !this.#mayBeVacated(entry)) continue
      const occupant = await this.occupantOf(address, entry.node)
      if (occupant === 'other') continue
      if (occupant !== 'member') return
      if (isDialled) this.#verified.add(entry.node)
      else await this.#found(entry, address)
      return
    }
  }

  async #found({ node, address: recorded }: MemberEntry, address: string): Promise<void> {
    const atRecorded = address === recorded ? 'member' : await this.occupantOf(recorded, node)
    // If the member answers at both addresses, the other one is another name for it, or has a copy of its directory.
    const hasMoved = atRecorded !== 'member'
    if (atRecorded === 'nobody' && this.#mayBeMisplaced(node, address, recorded)) return
    const isOutdated =
      this.#recorded.get(node) !== recorded || this.#parts.transport.connected().includes(node)
    if (isOutdated || this.#timer === undefined) return
    if (hasMoved) this.#sightings.set(node, { address, isConfirmed: false })
    else this.#sightings.delete(node)
    this.#parts.changed()
  }

  /**
   * A node at the address of another member that is down was probably started with a copy of the wrong directory. It has
   * moved only if that member runs elsewhere, if another node has taken its own old address, or if this node's list has
   * been changed to say so.
   */
  #mayBeMisplaced(node: NodeId, address: string, recorded: string): boolean {
    const { self, table } = this.#parts.identity()
    const owner = otherMemberAt(table, address, node)?.node
    if (owner === undefined || owner === self) return false
    if (this.#sightings.has(owner) || this.#parts.transport.isDialledBy(owner)) return false
    const list = this.#parts.options.addresses.map(addressText)
    // Release 0.7.0 moved a member to the address at its position.
    if (list[node] === address) return false
    return !list.includes(address) || list.includes(recorded)
  }
}

export function peersToDial(
  identity: MemberIdentity,
  { proxyFor = (address) => address }: NodeOptions,
  addressOf: (entry: MemberEntry) => string,
): Map<NodeId, Address> {
  return new Map(
    peersOf(identity).map((entry) => [entry.node, proxyFor(memberAddress(addressOf(entry)))]),
  )
}

function peersOf({ self, table }: MemberIdentity): MemberEntry[] {
  return table.entries.filter(({ node, hasJoined }) => hasJoined && node !== self)
}

export function listeningAddress({ addresses, self }: NodeOptions): string {
  return addressText(addresses[self] as Address)
}
