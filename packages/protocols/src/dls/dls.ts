/**
 * DLS: the algorithm for Byzantine faults with authentication (algorithm 2) of Cynthia Dwork, Nancy Lynch and
 * Larry Stockmeyer, "Consensus in the Presence of Partial Synchrony" (Journal of the ACM, 1988), whose
 * sections the comments name.
 *
 * Model: partially synchronous. Until some unknown time GST messages may be lost, late and out of order, and
 * clocks may be wrong; after it messages arrive within Δ. Up to t of N >= 3t + 1 processors are Byzantine,
 * but cannot forge signatures. Always: agreement (the paper's consistency) and strong unanimity. After GST:
 * termination. Beyond the paper, a correct processor may crash and recover with its round and its locks.
 *
 * The algorithm runs in rounds that all processors are in at about the same time: `distributed-clock.ts`
 * (§5.2) provides them. Four rounds are a phase, which belongs to one processor, its coordinator.
 */

import {
  bool,
  bytes,
  durable,
  equalBytes,
  type Infer,
  type LogPosition,
  list,
  type Micros,
  machine,
  microsPerMillisecond,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  option,
  perNode,
  type RequestId,
  requestId,
  shared,
  struct,
  union,
  Writer,
} from '@quorate/protocol-api'
import {
  Claim,
  claimNextRound,
  onClaim,
  onRoundMessage,
  onTick,
  startClock,
} from './distributed-clock.ts'
import { dlsParameters } from './dls.parameters.ts'
import { coordinatorOf, phaseOf, stepOf } from './phase.ts'

/** A value that is proposed and decided: any bytes. */
export type Value = Uint8Array

/** The data that a processor attaches to its messages: its initial value and its PROPER set. */
export const Standing = shared('Standing', {
  initial: option(bytes),
  /** PROPER, if it is not all of V. */
  proper: list(bytes),
  /** PROPER contains all of V. */
  everything: bool,
})
export type Standing = Infer<typeof Standing>

/** E_j(list, k): the values that are both acceptable to `node` and in its PROPER set, at the start of a phase. */
export const AcceptableList = shared('AcceptableList', {
  node: nodeId,
  phase: natural,
  values: list(bytes),
  /** Every value is in the list: PROPER is all of V, and nothing is locked. */
  everything: bool,
  signature: bytes,
})
export type AcceptableList = Infer<typeof AcceptableList>

/** E_i(lock v, k, proof): signed by the processor that phase k belongs to. */
export const Lock = shared('Lock', {
  value: bytes,
  phase: natural,
  /** Lists of N - t processors that have the value. */
  proof: list(AcceptableList),
  signature: bytes,
})
export type Lock = Infer<typeof Lock>

/** "Decide v" (§4.2, remark 2). */
export const Announcement = shared('Announcement', {
  node: nodeId,
  value: bytes,
  signature: bytes,
})
export type Announcement = Infer<typeof Announcement>

export const DlsMessage = union({
  /** The clock: a claim, and the claims that prove the sender's current round. */
  claim: { claim: Claim, tick: list(Claim) },
  /** The clock: t + 1 claims, which prove that a round has begun. */
  tick: { tick: list(Claim) },
  /** Round 4k - 3, to the coordinator of phase k. */
  list: { list: AcceptableList, standing: Standing },
  /** Round 4k - 2, from the coordinator to all. */
  lock: { lock: Lock, standing: Standing },
  /** Round 4k - 1, to the coordinator: the value is locked. */
  acknowledge: { phase: natural, value: bytes, standing: Standing },
  /** Round 4k, to all: the locks that the sender has. */
  release: { phase: natural, locks: list(Lock), standing: Standing },
  /** One announcement of the sender's own, or t + 1 that prove the decision. */
  decide: { announcements: list(Announcement) },
})
export type DlsMessage = Infer<typeof DlsMessage>
export type Message<K extends DlsMessage['kind']> = Extract<DlsMessage, { readonly kind: K }>
/** The messages that belong to a round of the algorithm. */
export type RoundMessage = Message<'list' | 'lock' | 'acknowledge' | 'release'>

const DlsRecord = union({
  initial: { value: bytes },
  round: { round: natural },
  lock: { lock: Lock },
  /** The lock on this value is released. */
  release: { value: bytes },
  decision: { value: bytes },
})
export type DlsRecord = Infer<typeof DlsRecord>

const DlsCommand = union({ propose: { value: bytes } })
export type DlsCommand = Infer<typeof DlsCommand>

const state = {
  initial: durable(option(bytes)),
  /**
   * The current round, from 1. It is durable, so that a restarted processor does not send twice in one round.
   */
  round: durable(natural),
  /** At most one for each value. */
  locks: durable(list(Lock)),
  decision: durable(option(bytes)),

  // The distributed clock (§5.2).
  /** The largest claim of each processor. */
  claims: perNode(Claim),
  /** The claims that proved the current round; empty after a start. */
  tick: list(Claim),
  /** Messages of rounds that this processor has not begun. */
  early: list(struct({ from: nodeId, message: DlsMessage })),

  // PROPER, and what it is made from.
  proper: list(bytes),
  everythingProper: bool,
  standings: perNode(Standing),

  // A coordinator in its own phase.
  phaseTried: natural,
  /** The lists of the phase, by sender. */
  lists: perNode(AcceptableList),
  proposal: option(bytes),
  acknowledged: nodeSet,
  /** The WAL position of the coordinator's own lock, which counts once it is on disk. */
  ownLock: option(natural),

  // After the decision.
  announcements: perNode(Announcement),
  /** t + 1 announcements of one value. A processor that has them can halt. */
  proof: list(Announcement),

  waiting: list(requestId),
}

export class Dls extends machine({
  state,
  message: DlsMessage,
  record: DlsRecord,
  command: DlsCommand,
  timers: ['round'],
  parameters: dlsParameters,
}) {
  // ── Thresholds. ──

  /** t: how many processors may be faulty, where N >= 3t + 1. */
  get faulty(): number {
    return Math.floor((this.host.nodes.length - 1) / 3)
  }

  /** N - t: the number of lists that must contain a value before it is proposed. */
  get listsNeeded(): number {
    return this.host.nodes.length - this.faulty
  }

  /** 2t + 1: at least t + 1 of them are correct, so any N - t processors include a correct one with the lock. */
  get acknowledgementsNeeded(): number {
    return 2 * this.faulty + 1
  }

  // ── Event handlers. ──

  start(): void {
    if (this.initial !== undefined) this.proper = [this.initial]
    // A tick may have taken the processor into a round before it had an initial value.
    if (this.initial !== undefined || this.round > 0) startClock(this)
  }

  propose({ value }: DlsCommand, request: RequestId): void {
    if (this.decision !== undefined) return this.answer(request, this.decision)
    if (this.initial === undefined) {
      this.record({ kind: 'initial', value })
      this.proper = [...this.proper, value]
      this.reconsider()
      if (this.round === 0) startClock(this)
    }
    const { client, sequence } = request
    this.waiting = this.waiting.filter((other) => other.client !== client)
    this.waiting.push({ client, sequence })
  }

  private answer(request: RequestId, value: Value): void {
    this.host.reply(request, { kind: 'done', result: value })
  }

  timeout(_timer: 'round'): void {
    claimNextRound(this)
  }

  receive(from: NodeId, message: DlsMessage): void {
    if (message.kind === 'decide') return this.onDecide(message.announcements)
    if (this.halted) return this.sendProof(from, message)
    switch (message.kind) {
      case 'claim':
        return onClaim(this, message)
      case 'tick':
        return onTick(this, message)
      case 'list':
      case 'lock':
      case 'acknowledge':
      case 'release':
        this.recordStanding(from, message.standing)
        return onRoundMessage(this, from, message)
    }
  }

  // ── The four rounds of a phase: three of trying, one of lock release (§3.2.2, algorithm 2). ──

  get phase(): number {
    return phaseOf(this.round)
  }

  get roundMicros(): Micros {
    const { roundMs, roundGrowthMs } = this.parameters
    return Math.round((roundMs + (this.phase - 1) * roundGrowthMs) * microsPerMillisecond)
  }

  get coordinator(): NodeId {
    return coordinatorOf(this.phase, this.host.nodes.length)
  }

  get isCoordinator(): boolean {
    return this.coordinator === this.host.self
  }

  /** A round begins: `round` is already the new one. */
  beginRound(): void {
    if (this.phaseTried !== this.phase) this.beginPhase()
    switch (stepOf(this.round)) {
      case 'list':
        return this.sendList()
      case 'lock':
        return this.proposeLock()
      case 'acknowledge':
        return this.sendAcknowledgement()
      case 'release':
        return this.broadcastLocks()
    }
  }

  /** Resets the coordinator's state, which is valid only within its phase, even if rounds were skipped. */
  private beginPhase(): void {
    this.phaseTried = this.phase
    this.lists.clear()
    this.proposal = undefined
    this.acknowledged.clear()
    this.ownLock = undefined
  }

  /** A message of the current round. */
  inRound(from: NodeId, message: RoundMessage): void {
    switch (message.kind) {
      case 'list':
        return this.onList(from, message.list)
      case 'lock':
        return this.onLock(message.lock)
      case 'acknowledge':
        return this.onAcknowledge(from, message)
      case 'release':
        for (const lock of message.locks) this.releaseFor(lock)
        return
    }
  }

  // ── Round 4k - 3: each processor sends its acceptable, proper values to the coordinator. ──

  private sendList(): void {
    const list = this.acceptableList()
    if (this.isCoordinator) this.lists.set(this.host.self, list)
    else this.host.send(this.coordinator, { kind: 'list', list, standing: this.standing })
  }

  /** E_j(list, k): what is acceptable and proper now. */
  acceptableList(): AcceptableList {
    const known = distinctValues([...this.proper, ...this.locks.map(({ value }) => value)])
    return this.signedList(
      known.filter((value) => this.isProper(value) && this.isAcceptable(value)),
      this.everythingProper && this.locks.length === 0,
    )
  }

  signedList(values: readonly Value[], everything: boolean): AcceptableList {
    const content = { phase: this.phase, values, everything }
    const signature = this.host.sign(listText(content))
    return AcceptableList({ node: this.host.self, ...content, signature })
  }

  /** A value is acceptable to a processor that has no lock on any value except possibly that one. */
  isAcceptable(value: Value): boolean {
    return this.locks.every((lock) => equalBytes(lock.value, value))
  }

  private onList(from: NodeId, list: AcceptableList): void {
    if (!this.isCoordinator || list.node !== from || this.lists.has(from)) return
    if (this.hasSigned(list)) this.lists.set(from, list)
  }

  private hasSigned(list: AcceptableList): boolean {
    return this.host.verify(list.node, listText(list), list.signature)
  }

  // ── Round 4k - 2: the coordinator proposes a value that is in N - t lists, with the lists as proof. A
  // processor that locks v at phase k assumes that the coordinator may decide v. It finds no other value
  // acceptable, and releases the lock only when it learns that v was not decided. ──

  private proposeLock(): void {
    if (!this.isCoordinator) return
    const value = this.candidates()[0]
    if (value === undefined) return
    this.proposal = value
    const lock = this.signedLock(value)
    this.sendLock(lock)
    this.ownLock = this.lock(lock)
  }

  sendLock(lock: Lock): void {
    this.broadcast({ kind: 'lock', lock, standing: this.standing })
  }

  /** The values that may be proposed, with the coordinator's own initial value first. */
  candidates(): Value[] {
    const initial = this.initial === undefined ? [] : [this.initial]
    const listed = [...this.lists.values()]
      .sort((left, right) => left.node - right.node)
      .flatMap(({ values }) => values)
    return distinctValues([...initial, ...listed]).filter(
      (value) => this.listsWith(value).length >= this.listsNeeded,
    )
  }

  private listsWith(value: Value): AcceptableList[] {
    return [...this.lists.values()]
      .filter((list) => supports(list, value))
      .sort((left, right) => left.node - right.node)
  }

  signedLock(value: Value): Lock {
    const { phase } = this
    const signature = this.host.sign(lockText({ value, phase }))
    return Lock({ value, phase, proof: this.listsWith(value), signature })
  }

  private onLock(lock: Lock): void {
    if (this.isCoordinator || !this.isValidLock(lock)) return
    this.lock(lock)
  }

  /** Signed by the processor that the phase belongs to, over a value that N - t processors found acceptable and proper. */
  isValidLock(lock: Lock): boolean {
    const coordinator = coordinatorOf(lock.phase, this.host.nodes.length)
    return (
      lock.phase > 0 &&
      this.host.verify(coordinator, lockText(lock), lock.signature) &&
      this.isProven(lock)
    )
  }

  isProven({ value, phase, proof }: Lock): boolean {
    const signers = new Set(proof.map(({ node }) => node))
    return (
      signers.size === proof.length &&
      proof.length >= this.listsNeeded &&
      proof.every((list) => list.phase === phase && supports(list, value) && this.hasSigned(list))
    )
  }

  /** Locks the value, replacing any earlier lock on it. Locks on other values stay until a lock-release phase. */
  lock(lock: Lock): LogPosition {
    return this.record({ kind: 'lock', lock })
  }

  // ── Round 4k - 1: processors acknowledge the lock. On 2t + 1 acknowledgements the coordinator decides. ──

  private sendAcknowledgement(): void {
    if (this.isCoordinator) return
    const { phase, standing } = this
    for (const lock of this.locks) {
      if (lock.phase !== phase) continue
      this.host.send(this.coordinator, { kind: 'acknowledge', phase, value: lock.value, standing })
    }
  }

  private onAcknowledge(from: NodeId, { value }: Message<'acknowledge'>): void {
    if (this.proposal !== undefined && equalBytes(value, this.proposal)) this.count(from)
  }

  /** The coordinator's own lock counts like any other: once it is on disk. */
  override durable(position: LogPosition): void {
    if (this.ownLock === undefined || position < this.ownLock) return
    this.ownLock = undefined
    this.count(this.host.self)
  }

  private count(locker: NodeId): void {
    this.acknowledged.add(locker)
    if (this.acknowledged.size >= this.acknowledgementsNeeded) this.decide(this.proposal as Value)
  }

  // ── Round 4k: processors broadcast their locks, and release those that a later lock supersedes. ──

  broadcastLocks(): void {
    const { phase, locks, standing } = this
    this.broadcast({ kind: 'release', phase, locks, standing })
    for (const lock of locks) this.releaseFor(lock)
    this.announce()
  }

  /** The lock-release rule: a valid lock on w releases a lock on v from the same or an earlier phase. */
  releaseFor(other: Lock): void {
    if (!this.locks.some((lock) => this.yieldsTo(lock, other)) || !this.isValidLock(other)) return
    for (const lock of this.locks) {
      if (this.yieldsTo(lock, other)) this.record({ kind: 'release', value: lock.value })
    }
  }

  yieldsTo(lock: Lock, other: Lock): boolean {
    return !equalBytes(lock.value, other.value) && other.phase >= lock.phase
  }

  // ── PROPER, the values that may be decided (§3.2.2): if all correct processors begin with v, then only v
  // ever becomes proper, whatever faulty ones send. That is strong unanimity. ──

  get standing(): Standing {
    return Standing({
      initial: this.initial,
      proper: this.proper,
      everything: this.everythingProper,
    })
  }

  private isProper(value: Value): boolean {
    return this.everythingProper || includesValue(this.proper, value)
  }

  /** Records the initial value and PROPER set that another processor attached to a message. */
  recordStanding(from: NodeId, standing: Standing): void {
    const known = this.standings.get(from)
    if (known !== undefined && Standing.equal(known, standing)) return
    this.standings.set(from, standing)
    this.reconsider()
  }

  private reconsider(): void {
    if (this.everythingProper) return
    if (this.claimants(undefined) > this.faulty || this.initialsDiffer()) {
      this.everythingProper = true
      return
    }
    const claimed = [...this.standings.values()].flatMap(({ proper }) => proper)
    for (const value of distinctValues(claimed)) {
      if (!includesValue(this.proper, value) && this.claimants(value) > this.faulty) {
        // A new list: the old one may be in messages.
        this.proper = [...this.proper, value]
      }
    }
  }

  /** How many others claim that the value, or all of V, is in their PROPER sets. Among t + 1, one is correct. */
  claimants(value: Value | undefined): number {
    let claimants = 0
    for (const { proper, everything } of this.standings.values()) {
      if (everything || (value !== undefined && includesValue(proper, value))) claimants += 1
    }
    return claimants
  }

  /**
   * Whether there are 2t + 1 initial values of which no t + 1 are equal. Then the correct processors are not
   * unanimous, and every value is proper.
   */
  private initialsDiffer(): boolean {
    const initials: Value[] = this.initial === undefined ? [] : [this.initial]
    for (const { initial } of this.standings.values()) if (initial) initials.push(initial)
    let counted = 0
    for (const value of distinctValues(initials)) {
      const same = initials.filter((initial) => equalBytes(initial, value)).length
      counted += Math.min(same, this.faulty)
    }
    return counted > 2 * this.faulty
  }

  // ── Spreading the decision (§4.2, remark 2). A coordinator decides in its own phase, and announces it.
  // Among t + 1 processors that announce "decide v", one is correct. Signatures can be forwarded, so a
  // processor with t + 1 announcements halts, and sends them to any processor that is still running. In the
  // paper's model any message may have been lost, so no processor can stop completely; here too it keeps
  // answering. ──

  private decide(value: Value): void {
    if (this.decision !== undefined) return
    this.record({ kind: 'decision', value })
    this.host.output({ kind: 'decided', value })
    for (const request of this.waiting) this.answer(request, value)
    this.waiting = []
    this.announce()
  }

  /** Announces "decide v" at once, and then once per phase until there are t + 1 announcements. */
  announce(): void {
    const { decision: value, host } = this
    if (value === undefined || this.halted) return
    const signature = host.sign(announcementText({ value }))
    const announcement = Announcement({ node: host.self, value, signature })
    this.broadcast({ kind: 'decide', announcements: [announcement] })
    this.recordAnnouncement(announcement)
  }

  private onDecide(announcements: readonly Announcement[]): void {
    if (this.halted || !announcements.every((each) => this.hasAnnounced(each))) return
    if (announcements.length === 1) this.recordAnnouncement(announcements[0] as Announcement)
    else if (this.isProof(announcements)) this.halt(announcements)
  }

  private hasAnnounced(announcement: Announcement): boolean {
    const { node, signature } = announcement
    return this.host.verify(node, announcementText(announcement), signature)
  }

  private recordAnnouncement(announcement: Announcement): void {
    this.announcements.set(announcement.node, announcement)
    const matching = [...this.announcements.values()]
      .filter(({ value }) => equalBytes(value, announcement.value))
      .sort((left, right) => left.node - right.node)
    if (this.isProof(matching)) this.halt(matching)
  }

  /** t + 1 matching announcements, of which at least one is from a correct processor. */
  isProof(announcements: readonly Announcement[]): boolean {
    const [first] = announcements
    const signers = new Set(announcements.map(({ node }) => node))
    return (
      first !== undefined &&
      signers.size > this.faulty &&
      announcements.every(({ value }) => equalBytes(value, first.value))
    )
  }

  private halt(proof: readonly Announcement[]): void {
    this.proof = [...proof]
    this.decide((proof[0] as Announcement).value)
    this.host.cancelTimer('round')
    this.broadcast({ kind: 'decide', announcements: this.proof })
  }

  /** Whether the processor has halted, and only sends its decision to others. */
  get halted(): boolean {
    return this.proof.length > 0
  }

  /**
   * Sends the proof only in reply to a claim. Every running processor sends claims, and one reply per round
   * is enough.
   */
  private sendProof(to: NodeId, message: DlsMessage): void {
    if (message.kind !== 'claim') return
    this.host.send(to, { kind: 'decide', announcements: this.proof })
  }

  // ── Durable state. ──

  /** The only code that writes durable fields. */
  apply(record: DlsRecord): void {
    switch (record.kind) {
      case 'initial':
        this.initial = record.value
        return
      case 'round':
        this.round = record.round
        return
      case 'lock':
        this.locks = [...this.locksExcept(record.lock.value), record.lock]
        return
      case 'release':
        this.locks = this.locksExcept(record.value)
        return
      case 'decision':
        this.decision = record.value
        return
    }
  }

  private locksExcept(value: Value): Lock[] {
    return this.locks.filter((lock) => !equalBytes(lock.value, value))
  }
}

function supports(list: AcceptableList, value: Value): boolean {
  return list.everything || includesValue(list.values, value)
}

function includesValue(values: readonly Value[], value: Value): boolean {
  for (const other of values) if (equalBytes(other, value)) return true
  return false
}

/** Removes duplicates, keeping the first occurrence of each value. */
export function distinctValues(values: readonly Value[]): Value[] {
  const distinct: Value[] = []
  for (const value of values) if (!includesValue(distinct, value)) distinct.push(value)
  return distinct
}

// The signed bytes of each kind of statement. They begin with the kind, so a signature is not valid for
// another.

export function listText({
  phase,
  values,
  everything,
}: Pick<AcceptableList, 'phase' | 'values' | 'everything'>): Uint8Array {
  const writer = new Writer()
  writer.text('list')
  writer.natural(phase)
  writer.byte(everything ? 1 : 0)
  writer.natural(values.length)
  for (const value of values) writer.bytes(value)
  return writer.finish()
}

/** The proof need not be signed: any that is valid proves the same. */
export function lockText({ value, phase }: Pick<Lock, 'value' | 'phase'>): Uint8Array {
  const writer = new Writer()
  writer.text('lock')
  writer.natural(phase)
  writer.bytes(value)
  return writer.finish()
}

export function announcementText({ value }: Pick<Announcement, 'value'>): Uint8Array {
  const writer = new Writer()
  writer.text('decide')
  writer.bytes(value)
  return writer.finish()
}
