// A directory says which member a node is, and the flags say where it listens. If its peers expect that member at
// another address, the node has either moved, or runs on a copy of the member's directory.

import { setTimeout as sleep } from 'node:timers/promises'
import { DecodeError, decode, encode, type NodeId, text } from '@quorate/protocol-api'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { RedialBackoff } from '@quorate/protocols/members/redial-backoff'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, addressText } from '../network/address.ts'
import { PeerCallError } from '../network/peer-calls.ts'
import type { Transport } from '../network/transport.ts'
import { NotAMemberError } from './member-identity.ts'
import { listeningAddress, type MemberSearch } from './member-search.ts'
import { activeEntries, memberAddress, otherMemberAt } from './member-table.ts'
import { howToRejoin } from './remedies.ts'
import { isSoleMember } from './sole-member.ts'

/** A node asks a peer at which address that peer dials it. */
const dialledAtMethod = 'members.dialledAt'
const callTimeoutMs = 1_000
const idleMs = 250
/** A running peer that can find this node does so within this time. */
const graceMs = 3_000

/** @throws NotAMemberError if the member table has this address for another member */
export function checkOwnAddress(
  { self, table }: MemberIdentity,
  address: Address,
  options: Pick<NodeOptions, 'directory'> & { readonly etcd?: unknown },
): void {
  const owner = otherMemberAt(table, addressText(address), self)
  if (owner === undefined) return
  if (!activeEntries(table).some(({ node }) => node === self))
    throw new NotAMemberError(
      `${options.directory} belongs to node ${self}, which is no longer a member, and ${owner.address} is now the address of node ${owner.node}. Start this node with the current directory of node ${owner.node}, or with an empty one and ${howToRejoin(options)}`,
    )
  throw new NotAMemberError(
    `${options.directory} belongs to node ${self}, but ${owner.address} is the address of node ${owner.node}, and a copy of another member's directory cannot replace it. Start this node with its own directory, or with an empty one and ${howToRejoin(options)}`,
  )
}

export interface OwnAddressParts {
  readonly options: NodeOptions
  readonly transport: Transport
  readonly search: MemberSearch
  identity(): MemberIdentity
  warn(message: string): void
}

/** Finds out why this node is expected at another address than the one where it listens. */
export class OwnAddressCheck {
  readonly #parts: OwnAddressParts
  readonly #listening: string
  /** Until a table has been committed, each peer has its own address for this node. */
  readonly #atPeers = new Map<NodeId, string>()
  /** The addresses that lead to this process, for example through a proxy. */
  readonly #aliases = new Set<string>()
  readonly #reported = new Set<string>()
  #unheardSinceMs: number | undefined

  constructor(parts: OwnAddressParts) {
    this.#parts = parts
    this.#listening = listeningAddress(parts.options)
    parts.transport.calls.serve(dialledAtMethod, (_, from) => {
      const entry = parts.identity().table.entries.find(({ node }) => node === from)
      return encode(text, entry ? parts.search.addressOf(entry) : '')
    })
  }

  accepted(peer: NodeId, { table }: MemberIdentity): void {
    const entry = table.entries.find(({ node }) => node === this.#parts.identity().self)
    if (entry && table.version === 0) this.#atPeers.set(peer, entry.address)
    else this.#atPeers.delete(peer)
  }

  /**
   * Call this before the node listens or dials, so that a copy never reaches the peers of its original.
   * @throws NotAMemberError if the same member runs at another address
   */
  async checkBeforeListening(): Promise<void> {
    // `quorate etcd` has its own address from the table, wherever it listens.
    const own = this.#parts.options.etcd ? [this.#listening] : []
    await this.#checkNotRunningAt([...own, ...this.#expected()])
  }

  /** @throws NotAMemberError */
  async #checkNotRunningAt(addresses: readonly string[]): Promise<void> {
    const { options, search } = this.#parts
    const identity = this.#parts.identity()
    for (const address of addresses) {
      const occupant = await search.occupantOf(address, identity.self)
      if (occupant === 'this process') this.#aliases.add(address)
      // A copy of a sole member has no peer that it could mislead.
      if (occupant !== 'member' || isSoleMember(identity)) continue
      checkOwnAddress(identity, memberAddress(this.#listening), options)
      throw new NotAMemberError(
        `${options.directory} belongs to node ${identity.self}, which already runs at ${address}. To add a member, start this node with an empty directory and ${howToRejoin(options)}`,
      )
    }
  }

  /**
   * Repeats the check until the node stops, since the original may have been paused or cut off.
   * @throws NotAMemberError
   */
  async watch(isStopped: () => boolean): Promise<void> {
    const backoff = new RedialBackoff()
    while (!isStopped()) {
      await this.#checkNotRunningAt(this.#expected())
      const [expected] = this.#expected()
      if (isStopped()) return
      if (expected === undefined) backoff.reset()
      else if (await this.#hasMoved()) this.#parts.search.confirmOwnAddress()
      this.#warnIfUnheard(expected)
      await sleep(expected ? backoff.nextPauseMs(0) : idleMs, undefined, { ref: false })
    }
  }

  /** The other addresses at which the table, or a peer that does not reach this node, has this member. */
  #expected(): string[] {
    const { transport } = this.#parts
    const { self, table } = this.#parts.identity()
    const atPeers = [...this.#atPeers]
      .filter(([peer]) => table.version === 0 && !transport.isDialledBy(peer))
      .map(([, address]) => address)
    const recorded = table.entries.filter(({ node }) => node === self).map(({ address }) => address)
    return [...new Set([...recorded, ...atPeers])].filter(
      (address) => address !== this.#listening && !this.#aliases.has(address),
    )
  }

  /** A node cannot tell from its own flags where others reach it, so it takes the word of a peer. */
  async #hasMoved(): Promise<boolean> {
    const identity = this.#parts.identity()
    const own = identity.table.entries.find(({ node }) => node === identity.self)
    if (own === undefined || own.address === this.#listening || this.#aliases.has(own.address))
      return false
    // Flags that have never changed do not undo an operator's update.
    if (isSoleMember(identity)) return own.firstAddress !== this.#listening
    const peers = this.#parts.transport.connected()
    const dialled = await Promise.all(peers.map((peer) => this.#dialledAt(peer)))
    // A reply comes over the peer's own connection, so that address leads here, even if this node cannot dial it.
    if (dialled.includes(own.address)) this.#aliases.add(own.address)
    return dialled.includes(this.#listening)
  }

  async #dialledAt(peer: NodeId): Promise<string | undefined> {
    const { transport } = this.#parts
    if (!transport.isDialledBy(peer)) return undefined
    try {
      const reply = await transport.calls.call(
        peer,
        dialledAtMethod,
        new Uint8Array(0),
        callTimeoutMs,
      )
      return decode(text, reply)
    } catch (error) {
      if (error instanceof PeerCallError || error instanceof DecodeError) return undefined
      throw error
    }
  }

  #warnIfUnheard(expected: string | undefined): void {
    const { transport, warn } = this.#parts
    const peers = transport.connected()
    const isUnheard = peers.length > 0 && !peers.some((peer) => transport.isDialledBy(peer))
    this.#unheardSinceMs = isUnheard ? (this.#unheardSinceMs ?? performance.now()) : undefined
    if (expected === undefined || this.#reported.has(expected)) return
    if (performance.now() - (this.#unheardSinceMs ?? Number.POSITIVE_INFINITY) < graceMs) return
    this.#reported.add(expected)
    warn(
      `this node listens at ${this.#listening}, but its peers dial it at ${expected}, so it receives nothing. ${this.#remedy(expected)}`,
    )
  }

  #remedy(expected: string): string {
    const { options } = this.#parts
    const { self, table } = this.#parts.identity()
    const owner = otherMemberAt(table, this.#listening, self)?.node
    if (owner !== undefined)
      return `${options.directory} belongs to node ${self}, and this was the address of node ${owner}. If node ${self} has moved here, restart its peers without ${expected} in --nodes, or start node ${owner} too. If the directory is only a copy, start this node with the directory of node ${owner}, or with an empty one and ${howToRejoin(options)}`
    const inFlags = options.etcd ? '' : 'restart its peers with the new address in --nodes, or '
    return `If it has moved, ${inFlags}run 'etcdctl member update'`
  }
}
