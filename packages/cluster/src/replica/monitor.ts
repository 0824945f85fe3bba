import type { NodeId } from '@quorate/protocol-api'
import { idText } from '../client/entries.ts'
import { cannotReach, graceMs } from '../members/unreachable-peers.ts'
import { allHaveMet } from '../members/waiting-warning.ts'
import { sanitizePeerText } from '../network/peer-text.ts'
import type { TransportEvent } from '../network/transport.ts'
import type { ClusterNode, NodeEvents } from '../node/cluster-node.ts'
import { storageMessages } from '../node/storage-messages.ts'
import type { ReplicaEvent, Report } from './events.ts'
import { inOptionNames } from './member-options.ts'
import { type MemberView, membersOf, statusOf } from './status.ts'

const pollMs = 250
/** A warning that the node repeats is passed on at most once in this time. */
const repeatMs = 60_000
/** A peer chooses the text of its refusals, so it could otherwise cause any number of warnings. */
const maxCausesPerOutage = 3

/** The time for which a peer has been unreachable, and the causes that were reported. */
interface Outage {
  readonly sinceMs: number
  readonly reported: Set<string>
}

type Disconnection = Pick<TransportEvent & { kind: 'disconnected' }, 'reason' | 'refusalKind'>

/** Turns a node's events, and the changes of its status, into a replica's events. */
export class Monitor {
  readonly nodeEvents: Omit<NodeEvents, 'failed' | 'output'> = {
    network: (event) => this.#onNetwork(event),
    storage: ({ kind, ...details }) =>
      this.#warnRarely('storage', kind, `${storageMessages[kind]} (${Object.values(details)[0]})`),
    peerWarning: (message) =>
      this.#emit('settings', message === allHaveMet ? 'info' : 'warning', message),
    progress: ({ level, message }) => this.#emit('members', level, message),
    comparison: ({ level, message }) => {
      if (level === 'warning') this.#warnRarely('divergence', message, message)
    },
  }
  readonly #report: Report
  readonly #warnedMs = new Map<string, number>()
  readonly #causes = new Map<NodeId, Disconnection>()
  readonly #outages = new Map<NodeId, Outage>()
  #members: readonly MemberView[] = []
  #leader = { term: -1, seenMs: 0, isMissed: false }
  #isFull = false

  constructor(report: Report) {
    this.#report = report
  }

  /** Polls the node until it stops. */
  watch(node: ClusterNode): void {
    this.#members = membersOf(node)
    this.#leader.seenMs = performance.now()
    const timer = setInterval(() => {
      if (!node.host.isRunning) return clearInterval(timer)
      this.#checkMembers(membersOf(node))
      for (const member of this.#members) this.#checkConnection(member, node)
      this.#checkLeader(node)
      this.#checkSpace(node)
    }, pollMs).unref()
  }

  #onNetwork(event: TransportEvent): void {
    const { kind, peer } = event
    if (kind === 'disconnected') this.#causes.set(peer, event)
    if (kind === 'misbehaved') {
      const message = `node ${peer} sent a malformed message, and was disconnected: ${event.reason}`
      this.#warnRarely('network', `${kind} ${peer}`, message)
    }
  }

  #checkMembers(members: readonly MemberView[]): void {
    const joined = without(members, this.#members)
    // Without a cause, a peer may only not have been dialled yet.
    const missing = without(members, joined).filter(
      ({ node, isReachable, isLearner }) => !(isReachable || isLearner) && this.#causes.has(node),
    )
    for (const member of without(this.#members, members))
      this.#emit('members', 'info', `${nameOf(member)} was removed`)
    for (const member of joined) {
      const message = `${nameOf(member)} has joined`
      const advice = `, but unreachable members still count for the majority: ${missing.map(nameOf).join(', ')}. Call removeMember for each that is gone for good`
      // Each such join raises the majority, so replacing machines this way ends in an outage.
      if (missing.length > 0) this.#emit('members', 'warning', message + advice)
      else this.#emit('members', 'info', message)
    }
    this.#members = members
  }

  #checkConnection(member: MemberView, own: ClusterNode): void {
    const { node, isReachable } = member
    const outage = this.#outages.get(node) ?? { sinceMs: performance.now(), reported: new Set() }
    const { sinceMs, reported } = outage
    if (isReachable) {
      if (reported.size > 0) this.#emit('network', 'info', `${nameOf(member)} is reachable again`)
      this.#outages.delete(node)
      this.#causes.delete(node)
      return
    }
    this.#outages.set(node, outage)
    const disconnection = this.#causes.get(node) ?? { reason: 'it does not answer' }
    const cause = disconnection.reason
    if (performance.now() - sinceMs < graceMs) return
    if (reported.has(cause) || reported.size >= maxCausesPerOutage) return
    reported.add(cause)
    const successor = this.#members.find(
      (other) => other.isReachable && other.address === member.address,
    )
    const advice = successor
      ? `Node ${successor.node} has taken that address. If node ${node} is gone for good, call removeMember('${idText(member.id)}')`
      : adviceFor(disconnection)
    const problem = cannotReach(node, own.addressesTriedFor(node))
    this.#emit('network', 'warning', `${problem}: ${cause.trim()}. ${advice}`)
  }

  #checkLeader({ host }: ClusterNode): void {
    const { leader, term } = host.status
    const last = this.#leader
    const member = this.#members.find(({ node }) => node === leader)
    if (member) {
      if (term !== last.term || last.isMissed)
        this.#emit('leader', 'info', `${nameOf(member)} is the leader in term ${term}`)
      this.#leader = { term, seenMs: performance.now(), isMissed: false }
    } else if (!last.isMissed && performance.now() - last.seenMs > graceMs) {
      last.isMissed = true
      const voters = this.#members.filter(({ isLearner }) => !isLearner)
      const reachable = voters.filter(({ isReachable }) => isReachable)
      const count = `${reachable.length} of ${voters.length} voters`
      const message =
        2 * reachable.length > voters.length
          ? `this replica hears from no leader, so its calls fail: it reaches ${count}, but they may be unable to reach it`
          : `there is no leader, so calls fail: this replica reaches ${count}, and a leader needs a majority`
      this.#emit('leader', 'warning', message)
    }
  }

  #checkSpace(node: ClusterNode): void {
    const { alarms, sizeBytes, quotaBytes } = statusOf(node)
    const isFull = alarms.includes('NOSPACE')
    if (isFull === this.#isFull) return
    this.#isFull = isFull
    const message = `the key-value store is full, with ${sizeBytes} of ${quotaBytes} bytes, and refuses puts and locks: delete keys, or raise quotaBytes`
    if (isFull) this.#emit('space', 'warning', message)
    else this.#emit('space', 'info', 'the key-value store has room again')
  }

  #warnRarely(kind: ReplicaEvent['kind'], key: string, message: string): void {
    const nowMs = performance.now()
    if (nowMs - (this.#warnedMs.get(key) ?? -repeatMs) < repeatMs) return
    this.#warnedMs.set(key, nowMs)
    this.#emit(kind, 'warning', message)
  }

  #emit(kind: ReplicaEvent['kind'], level: ReplicaEvent['level'], text: string): void {
    // The text may quote a peer.
    this.#report({ kind, level, message: inOptionNames(sanitizePeerText(text)) })
  }
}

function adviceFor({ reason, refusalKind }: Disconnection): string {
  // oxlint-disable-next-line error-text/no-matching -- OpenSSL's wording only chooses the advice
  if (/certificate|SSL|TLS/.test(reason))
    return 'Check that each replica has a certificate for its address, from the authority in tls.ca'
  // The replica is running, so removing it would only hide a second cluster.
  if (refusalKind === 'other cluster')
    return "The replica at that address is not this member, and may be serving as another cluster. Check 'members' on both replicas, and start the one with the wrong data with an empty directory and 'join: true'"
  if (refusalKind === 'old release') return 'Take a backup first'
  return 'If it is gone for good, call removeMember. If a majority is gone, call recoverReplica instead'
}

function without(members: readonly MemberView[], others: readonly MemberView[]): MemberView[] {
  return members.filter(({ node }) => !others.some((other) => other.node === node))
}

function nameOf({ node, address }: MemberView): string {
  return `node ${node} at ${address}`
}
