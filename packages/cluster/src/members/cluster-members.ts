import { hash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { decode, encode, type NodeId, nodeId, oneOf, union } from '@quorate/core/model'
import { Raft } from '@quorate/core/protocols'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Address } from '../network/address.ts'
import { addressText, parseAddress, urlOf } from '../network/address.ts'
import type { Gate } from '../network/handshake.ts'
import { PeerCallError } from '../network/peer-calls.ts'
import type { Transport } from '../network/transport.ts'
import { KnownMembers, type KnownMembersEvents } from './known-members.ts'
import { Card, Founding, writeCard } from './member-identity.ts'
import { Change, Roster, type Seat, staying } from './member-table.ts'
import { type Member, type Membership, MembershipError, membershipReasons } from './membership.ts'
import { commitTimeoutMs, RaftRoster } from './raft-membership.ts'

const Answer = union({
  done: { node: nodeId, roster: Roster },
  refused: { reason: oneOf(...membershipReasons) },
})

/** How long a change waits for a leader, and then for its effect. */
const patienceMs = 5_000
const pauseMs = 50

export interface ClusterMembersParts extends Pick<KnownMembersEvents, 'expelled'> {
  readonly options: NodeOptions
  readonly card: Card
  readonly host: ProcessHost
  readonly transport: Transport
}

/** Keeps a node's peers equal to the roster, and brings changes of the roster to the leader. */
export class ClusterMembers implements Membership, Gate {
  readonly clusterId: bigint
  readonly #parts: ClusterMembersParts
  readonly #known: KnownMembers
  /** Undefined where the members are fixed. */
  readonly #replicated: RaftRoster | undefined
  readonly #ids: bigint[] = []
  #isStopped = false

  constructor(parts: ClusterMembersParts) {
    const { options, card, host, transport, expelled } = parts
    this.#parts = parts
    this.clusterId = idFrom(encode(Founding, card.founding))
    this.#known = new KnownMembers(card, { changed: (next) => this.#changed(next), expelled })
    if (host.node instanceof Raft && options.publicKeysPath === undefined) {
      this.#replicated = new RaftRoster(host.node, host, transport, this.#known)
    }
    this.#connect(card)
    // Where nodes may lie, none is believed about the others.
    if (options.protocol.family !== 'crash') return
    transport.gate = this
    transport.calls.serve('members.change', (body) => this.#serveChange(decode(Change, body)))
    transport.calls.serve('members.card', (body, from) => {
      if (this.refusalOf(from, body, false) !== undefined) transport.reconnect(from)
      return new Uint8Array(0)
    })
  }

  start(): void {
    writeCard(this.#parts.options.directory, this.#known.card)
    this.#reconcileUntilStopped().catch((error: Error) => this.#parts.host.fail(error))
  }

  stop(): void {
    this.#isStopped = true
  }

  // ── Membership. ──

  idOf(node: NodeId): bigint {
    this.#ids[node] ??= idFrom(`${this.clusterId}:${node}`)
    return this.#ids[node]
  }

  list(): Member[] {
    return staying(this.#known.card.roster).map((seat) => this.#memberOf(seat))
  }

  async add(peerUrl: string, role: 'voter' | 'learner'): Promise<Member> {
    const node = await this.#change({ kind: 'add', address: checkedAddress(peerUrl), role })
    return this.#memberWith(this.idOf(node))
  }

  async promote(id: bigint): Promise<void> {
    const node = await this.#change({ kind: 'promote', node: this.#memberWith(id).node })
    await until(() => this.#replicated?.isVoting(node) === true)
  }

  async remove(id: bigint): Promise<void> {
    const node = await this.#change({ kind: 'remove', node: this.#memberWith(id).node })
    await until(() => this.#known.card.roster.seats.every((seat) => seat.node !== node))
  }

  async update(id: bigint, peerUrl: string): Promise<void> {
    await this.#change({
      kind: 'update',
      node: this.#memberWith(id).node,
      address: checkedAddress(peerUrl),
    })
  }

  // ── Gate. ──

  card(): Uint8Array {
    return encode(Card, this.#known.card)
  }

  refusalOf(peer: NodeId, card: Uint8Array, wasDialled: boolean): string | undefined {
    return this.#known.meet(peer, decode(Card, card), wasDialled)
  }

  async join(request: Uint8Array): Promise<Uint8Array> {
    const change = decode(Change, request)
    if (change.kind !== 'join') throw new Error('a newcomer can only ask to join')
    const self = await this.#change({ ...change, address: checkedAddress(change.address) })
    return encode(Card, { ...this.#known.card, self })
  }

  // ── Inside. ──

  #memberWith(id: bigint): Member {
    const member = this.list().find((member) => member.id === id)
    if (member === undefined) throw new MembershipError('not found')
    return member
  }

  #memberOf(seat: Seat): Member {
    const { options, host, transport } = this.#parts
    const { node, isTaken, role } = seat
    const address = this.#addressOf(seat)
    const port = node === host.self ? options.clientPort : transport.clientPortOf(node)
    const hasTls = options.tls !== undefined
    return {
      node,
      id: this.idOf(node),
      name: isTaken ? `node-${node}` : '',
      peerUrl: urlOf(address, hasTls),
      clientUrl: port ? urlOf({ host: address.host, port }, hasTls) : undefined,
      isLearner: role === 'learner' || (isTaken && this.#replicated?.isVoting(node) === false),
    }
  }

  /** For a founder, this node's flags win, unless they only repeat an address that was updated since. */
  #addressOf({ node, address, firstAddress }: Seat): Address {
    const { options, card } = this.#parts
    const { nodes } = card.founding
    const listsFounders = !options.join?.knowsNoPeers && options.addresses.length >= nodes
    const given = listsFounders && node < nodes ? options.addresses[node] : undefined
    const found = given && addressText(given) !== firstAddress ? given : parseAddress(address)
    if (found === undefined) throw new MembershipError('bad url')
    return found
  }

  #connect({ self, roster }: Card): void {
    const peers = roster.seats.filter(({ node, isTaken }) => isTaken && node !== self)
    this.#parts.transport.setPeers(new Map(peers.map((seat) => [seat.node, this.#addressOf(seat)])))
    this.#parts.host.growTo(roster.nextNode)
  }

  #changed(card: Card): void {
    const { options, host, transport } = this.#parts
    if (this.#isStopped) throw new Error('the node is stopping')
    this.#connect(card)
    try {
      writeCard(options.directory, card)
    } catch (error) {
      host.fail(error as Error)
      throw error
    }
    for (const peer of transport.connected()) {
      // A peer that misses this gets the card with the next handshake.
      transport.calls.ask(peer, 'members.card', encode(Card, card), patienceMs).catch(() => {})
    }
  }

  async #reconcileUntilStopped(): Promise<void> {
    while (this.#replicated !== undefined && !this.#isStopped) {
      await this.#replicated.reconcile()
      await sleep(2 * pauseMs, undefined, { ref: false })
    }
  }

  /** Returns the member that the change was about. */
  async #change(change: Change): Promise<NodeId> {
    const deadlineMs = performance.now() + patienceMs
    for (;;) {
      const answer = decode(Answer, await this.#askLeader(change))
      if (answer.kind === 'done') {
        this.#known.adopt({ ...answer.roster, seats: [...answer.roster.seats] })
        return answer.node
      }
      const mayRetry =
        answer.reason === 'no leader' && performance.now() < deadlineMs && !this.#isStopped
      if (!mayRetry) throw new MembershipError(answer.reason)
      await sleep(pauseMs)
    }
  }

  async #askLeader(change: Change): Promise<Uint8Array> {
    const { host, transport } = this.#parts
    const leader = this.#replicated?.raft.leader ?? host.self
    if (leader === host.self) return await this.#serveChange(change)
    try {
      return await transport.calls.ask(
        leader,
        'members.change',
        encode(Change, change),
        commitTimeoutMs,
      )
    } catch (error) {
      if (!(error instanceof PeerCallError)) throw error
      return encode(Answer, { kind: 'refused', reason: error.wasSent ? 'timed out' : 'no leader' })
    }
  }

  async #serveChange(change: Change): Promise<Uint8Array> {
    try {
      if (this.#replicated === undefined) throw new MembershipError('unsupported')
      return encode(Answer, { kind: 'done', ...(await this.#replicated.change(change)) })
    } catch (error) {
      if (!(error instanceof MembershipError)) throw error
      return encode(Answer, { kind: 'refused', reason: error.reason })
    }
  }
}

/** A number of 63 bits that is not 0. */
function idFrom(name: string | Uint8Array): bigint {
  return (hash('sha256', name, 'buffer').readBigUInt64BE() >> 1n) | 1n
}

function checkedAddress(url: string): string {
  const address = parseAddress(url)
  if (address === undefined) throw new MembershipError('bad url')
  return addressText(address)
}

async function until(isDone: () => boolean): Promise<void> {
  const deadlineMs = performance.now() + patienceMs
  while (!isDone()) {
    if (performance.now() > deadlineMs) throw new MembershipError('timed out')
    await sleep(pauseMs)
  }
}
