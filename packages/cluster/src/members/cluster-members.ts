import { hash, randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { decode, encode, type NodeId, nodeId, oneOf, union } from '@quorate/protocol-api'
import { FirstElection } from '@quorate/protocols/members/first-election'
import {
  type Eviction,
  KnownMembers,
  type KnownMembersEvents,
  type PeerStanding,
} from '@quorate/protocols/members/known-members'
import type { LogComparison } from '@quorate/protocols/members/log-comparison'
import {
  directoryIdOf,
  InitialCluster,
  type MemberEntry,
  MemberIdentity,
  MemberTable,
} from '@quorate/protocols/members/member-identity'
import { Raft } from '@quorate/protocols/raft/raft'
import { clientTlsOf, type NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { addressText, urlOf } from '../network/address.ts'
import type { PeerAuthorizer } from '../network/handshake.ts'
import { PeerCallError } from '../network/peer-calls.ts'
import type { Transport } from '../network/transport.ts'
import { hasValidChecksum } from '../storage/checksummed-file.ts'
import { ignoredParameter } from './bootstrap.ts'
import { hasClientData } from './client-data.ts'
import { checkMayGrow } from './lone-flags.ts'
import { watchForLostEntries } from './lost-entries.ts'
import { memberPath, writeIdentity } from './member-identity.ts'
import { MemberRuns } from './member-runs.ts'
import { MemberSearch, peersToDial } from './member-search.ts'
import { activeEntries, Change, memberAddress, withMoves } from './member-table.ts'
import {
  type Member,
  type Membership,
  MembershipError,
  membershipReasons,
  unlistedAddressRefusal,
} from './membership.ts'
import { OwnAddressCheck } from './own-address.ts'
import { unknownNode } from './peer-probe.ts'
import { commitTimeoutMs, RaftMembership } from './raft-membership.ts'
import { RefusedPeers } from './refused-peers.ts'
import { howToRejoin } from './remedies.ts'
import type { Runs } from './runs-file.ts'
import { dialledWarning, SoleMemberCheck } from './sole-member.ts'
import { StalledMembers } from './stalled-members.ts'
import { survivorAmongUnmetPeers } from './unmet-survivors.ts'
import { warnOfUnreachablePeers } from './unreachable-peers.ts'

const Answer = union({
  done: { node: nodeId, table: MemberTable },
  refused: { reason: oneOf(...membershipReasons) },
})

/** How long a membership change waits for a leader, and then to take effect. */
const changeTimeoutMs = 5_000
const pauseMs = 50
const progressCheckMs = 1_000
/** The peer call by which a node announces its changed identity. */
// oxlint-disable-next-line vocabulary/no-retired-words -- it is sent to peers
const identityMethod = 'members.card'
/** The peer call by which an emptied member passes on that a survivor has recognised it. */
const lossMethod = 'members.lostData'

/** A member's log has stopped advancing, or has caught up again. */
export interface ProgressEvent {
  readonly level: 'warning' | 'info'
  readonly message: string
}

export interface ClusterMembersParts extends Pick<KnownMembersEvents, 'evicted'> {
  readonly options: NodeOptions
  readonly identity: MemberIdentity
  /** Undefined if the protocol's nodes do not check each other's directories. */
  readonly runs: Runs | undefined
  readonly host: ProcessHost
  readonly transport: Transport
  readonly warn: (message: string) => void
  /** Stops the node, because going on would hide or worsen a loss of data. */
  readonly stop: (error: Error) => void
  readonly reportProgress: (event: ProgressEvent) => void
  readonly reportUnreachable: (message: string) => void
}

/**
 * Keeps a node's peer connections in line with the member table, and forwards membership changes to the
 * leader.
 */
export class ClusterMembers implements Membership, PeerAuthorizer {
  readonly clusterId: bigint
  readonly #parts: ClusterMembersParts
  readonly #known: KnownMembers
  readonly #search: MemberSearch
  readonly #ownAddress: OwnAddressCheck
  /** Undefined if the membership is fixed. */
  readonly #replicated: RaftMembership | undefined
  readonly #firstElection: FirstElection | undefined
  readonly #runs: MemberRuns | undefined
  readonly #refusedPeers: RefusedPeers
  readonly #logComparison: Pick<LogComparison<unknown>, 'forget'> | undefined
  #endWarnings: (() => void) | undefined
  #progressTimer: NodeJS.Timeout | undefined
  readonly #ids: bigint[] = []
  #isStopped = false
  /** The pending joins, by address. An earlier one is from a process that has died, and would replace its successor. */
  readonly #latestJoins = new Map<string, Change>()
  #hasWarnedOfOtherCluster = false

  constructor(parts: ClusterMembersParts) {
    const { options, identity, host, transport } = parts
    this.#parts = parts
    this.clusterId = idFrom(encode(InitialCluster, identity.initialCluster))
    this.#known = new KnownMembers(
      identity,
      {
        changed: (next) => this.#changed(next),
        evicted: (why, peer) => this.#evicted(why, peer),
        hasData: () => hasClientData(host),
      },
      randomUUID,
    )
    const current = { ...parts, identity: () => this.#known.identity }
    this.#search = new MemberSearch({
      ...current,
      changed: () => this.#connect(this.#known.identity),
      fail: (error) => host.fail(error),
    })
    this.#ownAddress = new OwnAddressCheck({ ...current, search: this.#search })
    if (host.node instanceof Raft && options.publicKeysPath === undefined) {
      this.#replicated = new RaftMembership(host.node, parts, this.#known, this.#search)
      this.#firstElection = new FirstElection(host.node, host, this.#known)
    }
    this.#refusedPeers = new RefusedPeers(parts)
    this.#connect(identity)
    if (parts.runs === undefined) return
    this.#runs = new MemberRuns(parts.runs, this.#known, parts)
    transport.gate = this
    const canRejoin = this.#replicated !== undefined
    this.#logComparison = watchForLostEntries({ ...parts, calls: transport.calls, canRejoin })
    transport.calls.serve('members.change', (body) => this.#serveChange(decode(Change, body)))
    transport.calls.serve(lossMethod, (_, from) => {
      if (this.#isNewAndUnused) parts.evicted('lost', from)
      return new Uint8Array(0)
    })
    transport.calls.serve(identityMethod, (body, from) => {
      if (this.refusalOf(from, body, false) !== undefined) transport.reconnect(from)
      return new Uint8Array(0)
    })
  }

  /** @throws NotAMemberError if this member already runs elsewhere */
  async checkBeforeListening(): Promise<void> {
    await this.#ownAddress.checkBeforeListening()
  }

  start(): void {
    const { transport, warn } = this.#parts
    const isForeign = (node: NodeId) => this.#refusedPeers.isForeign(node)
    // The runs come first, since a directory with only `member` and a log is taken for one of an earlier release.
    this.#runs?.start(isForeign)
    this.#save(this.#known.identity)
    const ignored = ignoredParameter(this.#parts.options, this.#known.identity)
    if (ignored !== undefined) warn(ignored)
    const tried = (peer: NodeId) => this.addressesTriedFor(peer)
    this.#endWarnings = warnOfUnreachablePeers(transport, tried, this.#parts.reportUnreachable)
    if (this.#replicated) {
      const changed = (node: NodeId, isStalled: boolean) => this.#reportProgress(node, isStalled)
      const stalled = new StalledMembers(this.#replicated.raft, transport, changed)
      this.#progressTimer = setInterval(() => stalled.check(), progressCheckMs).unref()
    }
    this.#reconcileUntilStopped().catch((error: Error) => this.#parts.host.fail(error))
  }

  /**
   * Called once peers can reach this node.
   * @throws NotAMemberError if it would serve beside another cluster
   */
  async listening(): Promise<void> {
    const { options, host, warn, evicted } = this.#parts
    if (!host.isRunning) return
    this.#firstElection?.schedule()
    this.#search.start()
    this.#ownAddress.watch(() => !host.isRunning).catch((error: Error) => host.fail(error))
    survivorAmongUnmetPeers({ ...this.#parts, known: this.#known, search: this.#search })
      .then((peer) => peer !== undefined && host.isRunning && evicted('lost', peer))
      .catch((error: Error) => host.fail(error))
    const check = new SoleMemberCheck(() => this.#known.identity, options, warn)
    await check.checkOnce()
    check.watch(() => this.#isStopped).catch((error: Error) => host.fail(error))
  }

  stop(): void {
    this.#isStopped = true
    this.#search.stop()
    this.#runs?.stop()
    this.#endWarnings?.()
    clearInterval(this.#progressTimer)
  }

  /** Verifies the files `member` and `runs`, and rewrites them if they are damaged. */
  async scrub(report: (path: string) => void): Promise<void> {
    await this.#runs?.scrub(report)
    const path = memberPath(this.#parts.options.directory)
    if ((await hasValidChecksum(path)) || this.#isStopped) return
    report(path)
    this.#save(this.#known.identity)
  }

  /** Where this node looks for a peer that it cannot reach, beginning with the address that it dials. */
  addressesTriedFor(peer: NodeId): string[] {
    const entry = this.#known.identity.table.entries.find(({ node }) => node === peer)
    return entry ? this.#search.addressesTriedFor(entry) : []
  }

  // ── Membership. ──

  idOf(node: NodeId): bigint {
    this.#ids[node] ??= idFrom(`${this.clusterId}:${node}`)
    return this.#ids[node]
  }

  list(): Member[] {
    return activeEntries(this.#known.identity.table).map((entry) => this.#memberOf(entry))
  }

  directoryIds(): string[] {
    return this.#known.identity.directories.map(({ id }) => id)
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
    await until(() => this.#known.identity.table.entries.every((entry) => entry.node !== node))
  }

  async update(id: bigint, peerUrl: string): Promise<void> {
    await this.#change({
      kind: 'update',
      node: this.#memberWith(id).node,
      address: checkedAddress(peerUrl),
    })
  }

  // ── PeerAuthorizer. ──

  identity(): Uint8Array {
    return encode(MemberIdentity, this.#known.identity)
  }

  identityWithoutIds(): Uint8Array {
    return encode(MemberIdentity, this.#known.identityWithoutIds)
  }

  get isRestored(): boolean {
    return this.#known.identity.initialCluster.backup !== ''
  }

  mayBelongTo(cluster: string, from: NodeId): boolean {
    const mayBeSurvivor = from !== unknownNode && this.standingOf(from) === 'unknown'
    return mayBeSurvivor && this.#known.mayBeEmptiedMemberOf(cluster)
  }

  mustInform(peer: NodeId, identity: Uint8Array): boolean {
    const theirs = decode(MemberIdentity, identity)
    if (theirs.initialCluster.backup !== '' || theirs.table.version > 0) return false
    // An emptied peer may not dial this node, which may have joined or moved since that peer's flags were written.
    const known = directoryIdOf(this.#known.identity, peer)
    return known !== directoryIdOf(theirs, peer) && this.#search.mayIntroduceItselfTo(peer)
  }

  standingOf(node: NodeId): PeerStanding {
    return this.#known.standingOf(node)
  }

  dialled(cluster: string, from?: NodeId): void {
    if (from !== undefined) this.#refusedPeers.dialled(this.#known.identity, from, cluster)
    if (this.#firstElection?.isForbiddenBy(cluster)) this.#parts.evicted('address taken')
    else if (!this.#hasWarnedOfOtherCluster) {
      const warning = dialledWarning(this.#known.identity, from, this.#parts.options)
      this.#hasWarnedOfOtherCluster = warning !== undefined
      if (warning) this.#parts.warn(warning)
    }
  }

  refusalOf(peer: NodeId, identity: Uint8Array, isOutgoing: boolean): string | undefined {
    const theirs = decode(MemberIdentity, identity)
    const refusal = this.#known.checkPeer(peer, theirs, isOutgoing)
    if (refusal === undefined) {
      const isAnonymous = isOutgoing && theirs.directories.length === 0
      if (isAnonymous && !this.#search.mayIntroduceItselfTo(peer))
        return `the node at this address has not shown that it is node ${peer}`
      this.#refusedPeers.accepted(peer)
      this.#logComparison?.forget(peer)
      this.#ownAddress.accepted(peer, theirs)
      this.#runs?.identityAccepted()
    } else if (isOutgoing && this.#parts.host.isRunning)
      this.#refusedPeers.refused(this.#known.identity, peer, theirs)
    return refusal
  }

  runsFor(peer: NodeId): Uint8Array | undefined {
    return this.#runs?.reportFor(peer)
  }

  refusalOfRuns(peer: NodeId, runs: Uint8Array, isOutgoing: boolean): string | undefined {
    return this.#runs?.refusalOf(peer, runs, isOutgoing)
  }

  async join(request: Uint8Array, mustBeListed = false): Promise<Uint8Array> {
    const change = decode(Change, request)
    if (change.kind !== 'join') throw new Error('a new node can only request to join')
    const address = checkedAddress(change.address)
    const isListed = activeEntries(this.#known.identity.table).some(
      (entry) => entry.address === address,
    )
    if (mustBeListed && !isListed) throw unlistedAddressRefusal(address)
    this.#latestJoins.set(address, change)
    const isSuperseded = () => this.#latestJoins.get(address) !== change
    try {
      const self = await this.#change({ ...change, address }, isSuperseded)
      return encode(MemberIdentity, { ...this.#known.identity, self })
    } finally {
      if (!isSuperseded()) this.#latestJoins.delete(address)
    }
  }

  // ── Internals. ──

  /** A survivor may reach only some of the emptied members, and the others could still be a majority. */
  #evicted(why: Eviction, peer?: NodeId): void {
    const { transport, evicted } = this.#parts
    if (why === 'lost' && this.#isNewAndUnused)
      for (const other of transport.connected())
        transport.calls.call(other, lossMethod, new Uint8Array(0), changeTimeoutMs).catch(() => {})
    evicted(why, peer)
  }

  /** Whether this node began empty, and no client has written to its cluster. */
  get #isNewAndUnused(): boolean {
    const { initialCluster, table } = this.#known.identity
    return initialCluster.backup === '' && table.version === 0 && !hasClientData(this.#parts.host)
  }

  #save(identity: MemberIdentity): void {
    writeIdentity(this.#parts.options.directory, identity)
  }

  #reportProgress(node: NodeId, isStalled: boolean): void {
    const { options, reportProgress } = this.#parts
    const entry = activeEntries(this.#known.identity.table).find((entry) => entry.node === node)
    // A member that was removed has not caught up.
    if (entry === undefined) return
    const name = `node ${node} at ${this.#search.addressOf(entry)}`
    const warning = `${name} is connected, but its log does not advance, so it cannot help to commit writes. Check its disk. If it was started from an old copy of its directory, stop it, and start it with an empty directory and ${howToRejoin(options)}`
    if (isStalled) reportProgress({ level: 'warning', message: warning })
    else reportProgress({ level: 'info', message: `${name} has caught up` })
  }

  #memberWith(id: bigint): Member {
    const member = this.list().find((member) => member.id === id)
    if (member === undefined) throw new MembershipError('not found')
    return member
  }

  #memberOf(entry: MemberEntry): Member {
    const { options, host, transport } = this.#parts
    const { node, hasJoined, role } = entry
    const address = memberAddress(this.#search.addressOf(entry))
    const port = node === host.self ? options.clientPort : transport.clientPortOf(node)
    const hasTls = options.tls !== undefined
    const { etcd } = options
    const name = node === host.self ? etcd?.name : etcd?.initialNames.get(entry.address)
    // This guess stands in until the member has published its client URLs.
    const hasClientTls = etcd?.clientListeners[0]?.isSecure ?? clientTlsOf(options) !== undefined
    const derivedUrl = port ? urlOf({ host: address.host, port }, hasClientTls) : undefined
    return {
      node,
      id: this.idOf(node),
      name: hasJoined ? (name ?? `node-${node}`) : '',
      peerUrl: urlOf(address, hasTls),
      clientUrl: node === host.self && etcd ? etcd.clientUrls[0] : derivedUrl,
      isLearner: role === 'learner' || (hasJoined && this.#replicated?.isVoting(node) === false),
    }
  }

  #connect(identity: MemberIdentity): void {
    const { options, host, transport } = this.#parts
    transport.setPeers(peersToDial(identity, options, (entry) => this.#search.addressOf(entry)))
    host.growTo(identity.table.nextNode)
  }

  #changed(identity: MemberIdentity): void {
    const { host, transport } = this.#parts
    if (this.#isStopped) throw new Error('the node is stopping')
    this.#search.tableChanged(identity)
    this.#connect(identity)
    try {
      this.#save(identity)
    } catch (error) {
      host.fail(error as Error)
      throw error
    }
    for (const peer of transport.connected()) {
      // A peer that misses this gets the identity with the next handshake.
      transport.calls
        .call(peer, identityMethod, encode(MemberIdentity, identity), changeTimeoutMs)
        .catch(() => {})
    }
  }

  async #reconcileUntilStopped(): Promise<void> {
    while (!this.#isStopped) {
      if (this.#replicated) await this.#replicated.reconcile()
      else this.#storeMoves()
      await sleep(2 * pauseMs, undefined, { ref: false })
    }
  }

  #storeMoves(): void {
    const moved = withMoves(this.#known.identity.table, this.#search.moves())
    if (moved) this.#known.relocate(moved)
  }

  /** Returns the member that the change was about. */
  async #change(change: Change, isSuperseded = () => false): Promise<NodeId> {
    const deadlineMs = performance.now() + changeTimeoutMs
    for (;;) {
      if (isSuperseded()) throw new MembershipError('timed out')
      const answer = decode(Answer, await this.#sendToLeader(change))
      if (answer.kind === 'done') {
        this.#known.adopt({ ...answer.table, entries: [...answer.table.entries] })
        return answer.node
      }
      const { reason: kind } = answer
      if (kind !== 'no leader') throw new MembershipError(kind)
      if (performance.now() >= deadlineMs || this.#isStopped)
        throw new MembershipError(this.#runs?.isWaiting ? 'not started' : kind)
      await sleep(pauseMs)
    }
  }

  async #sendToLeader(change: Change): Promise<Uint8Array> {
    const { host, transport } = this.#parts
    const leader = this.#replicated?.raft.leader ?? host.self
    if (leader === host.self) return await this.#serveChange(change)
    try {
      return await transport.calls.call(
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
      if (this.#parts.host.roles && change.kind !== 'update')
        throw new MembershipError('fixed by roles')
      if (this.#replicated === undefined) throw new MembershipError('unsupported')
      checkMayGrow(change, this.#parts.options)
      return encode(Answer, { kind: 'done', ...(await this.#replicated.change(change)) })
    } catch (error) {
      if (!(error instanceof MembershipError)) throw error
      return encode(Answer, { kind: 'refused', reason: error.reason })
    }
  }
}

/** Derives a nonzero 63-bit id. */
function idFrom(name: string | Uint8Array): bigint {
  return (hash('sha256', name, 'buffer').readBigUInt64BE() >> 1n) | 1n
}

function checkedAddress(url: string): string {
  return addressText(memberAddress(url))
}

async function until(isDone: () => boolean): Promise<void> {
  const deadlineMs = performance.now() + changeTimeoutMs
  while (!isDone()) {
    if (performance.now() > deadlineMs) throw new MembershipError('timed out')
    await sleep(pauseMs)
  }
}
