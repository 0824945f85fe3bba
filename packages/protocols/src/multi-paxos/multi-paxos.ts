/**
 * Multi-Paxos: one instance of Paxos for each slot of a log, with phase 1 run once for all future slots.
 * Leslie Lamport, "Paxos Made Simple" (2001), §3; Robbert van Renesse and Deniz Altinbuken, "Paxos Made
 * Moderately Complex" (2015); Tushar Chandra, Robert Griesemer and Joshua Redstone, "Paxos Made Live" (2007),
 * for stable leaders, snapshots and catch-up.
 *
 * Model: nodes crash and recover from their disks; messages are lost, duplicated, delayed and reordered;
 * there are no Byzantine faults. Safe under full asynchrony, with no assumption on clocks. Live while a
 * majority is up and messages arrive well within a leader timeout. Tolerates f crashed nodes of n > 2f.
 *
 * Every node is a replica, an acceptor and a potential leader. This file is Paxos itself, with leader
 * stickiness and CheckQuorum. Linearizable reads (reads.ts), catch-up (missing-slots.ts) and log compaction
 * (snapshots.ts) are functions over the same state.
 */

import {
  bool,
  bytes,
  durable,
  type Infer,
  type LogPosition,
  list,
  type Micros,
  machine,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  oneOf,
  option,
  type RequestId,
  requestId,
  type SnapshotHandle,
  shared,
  struct,
  successionDelay,
  union,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import { type Execution, runOnce, type Session, Sessions } from '@quorate/state-machines/session'
import { onLacking, requestMissingSlots } from './missing-slots.ts'
import { checkMultiPaxosParameters, multiPaxosParameters } from './multi-paxos.parameters.ts'
import { reachedByQuorum } from './reached-by-quorum.ts'
import { answerReads, confirmReads, proposeRead, refuseReads } from './reads.ts'
import {
  offerSnapshot,
  onLackingSnapshot,
  onSnapshot,
  restoreSnapshot,
  retryChunks,
  Snapshot,
  snapshotWritten,
  takeSnapshotIfDue,
} from './snapshots.ts'

/** The value of a log slot. */
export const Value = union({
  /** The value with which a new leader fills a gap (Lamport 2001, §3). */
  noOp: {},
  write: { request: requestId, body: bytes },
})
export type Value = Infer<typeof Value>

/**
 * A pvalue ⟨b, s, c⟩ (van Renesse and Altinbuken 2015, §4.1). The slot s is implied by its position in the
 * log.
 */
export const PValue = shared('PValue', { ballot: natural, value: Value })
export type PValue = Infer<typeof PValue>

/** A quarter of the maximum message size. The rest is room for values that are not chosen yet. */
const maxLackingBytes = 8 << 20

const MultiPaxosMessage = union({
  /** Phase 1a, for all slots from `slot` on. */
  prepare: { ballot: natural, slot: natural },
  /** Phase 1b: what the acceptor has accepted from `slot` on, slot after slot, with gaps. */
  promise: { ballot: natural, slot: natural, pvalues: list(option(PValue)) },
  /** Phase 2a, for consecutive slots from `slot` on. With no values it is a heartbeat. */
  accept: {
    ballot: natural,
    slot: natural,
    pvalues: list(PValue),
    /** The leader has sent all slots up to this one. A replica that lacks any requests them. */
    sentThrough: natural,
    /** All slots up to this are chosen. */
    chosenThrough: natural,
    /** The leader's latest heartbeat round. A reply that echoes it confirms the leadership. */
    round: natural,
  },
  /** Phase 2b: the acceptor has accepted all slots up to `through`, without a gap, in this ballot. */
  accepted: { ballot: natural, through: natural, round: natural },
  /**
   * Sent instead of 1b or 2b: the acceptor has promised a higher ballot. Also names the leader that it
   * follows.
   */
  rejected: { ballot: natural, promised: natural, leader: option(nodeId) },
  /** A catch-up request for these slots. */
  lacking: { ballot: natural, slot: natural, through: natural },
  /** A snapshot chunk, for a replica that needs compacted slots. */
  snapshot: { slot: natural, totalBytes: natural, offset: natural, data: bytes },
  /** The sender has the snapshot up to `offset`, and requests more. */
  lackingSnapshot: { slot: natural, offset: natural },
})
export type MultiPaxosMessage = Infer<typeof MultiPaxosMessage>
export type Message<K extends MultiPaxosMessage['kind']> = Extract<MultiPaxosMessage, { kind: K }>

/** The records of the write-ahead log. */
const MultiPaxosRecord = union({
  promise: { ballot: natural },
  /** Accepts these for the slots from `slot` on. All up to `settledSlot` were executed by then. */
  accept: { slot: natural, pvalues: list(PValue), settledSlot: natural },
  /** Replaces the snapshot, and drops the log up to `discardedSlot`. */
  snapshot: { snapshot: Snapshot, discardedSlot: natural },
})
export type MultiPaxosRecord = Infer<typeof MultiPaxosRecord>

/** The commands that a client may submit. */
const MultiPaxosCommand = union({
  /** Apply `body` to the state machine, exactly once per request. */
  write: { body: bytes },
  /** Answer the query `body` linearizably, after a heartbeat round. */
  read: { body: bytes },
})
export type MultiPaxosCommand = Infer<typeof MultiPaxosCommand>

/** A snapshot whose chunks are still arriving. */
const ArrivingSnapshot = struct({
  slot: natural,
  totalBytes: natural,
  from: nodeId,
  received: natural,
  chunks: list(bytes),
  /** The offset of the last request for chunks. */
  askedFrom: natural,
  /** Nothing has arrived since the last request. */
  stalled: bool,
})

/** A read that waits for a round of heartbeats. */
const PendingRead = struct({ client: natural, sequence: natural, body: bytes })

const state = {
  // The acceptor. The log holds what it accepted for the slots after `discardedSlot`, with gaps.
  promised: durable(natural),
  log: durable(list(option(PValue))),
  discardedSlot: durable(natural),
  snapshot: durable(option(Snapshot)),
  /** The slots up to it are known to be chosen, with the values that the log holds for them. */
  settledSlot: durable(natural),
  /** All slots up to it were accepted in the ballot `promised`, or were executed. */
  acceptedThrough: natural,

  // The replica. Slots are executed in order, without gaps.
  executedSlot: natural,
  /** A leader has reported that all slots up to this one are chosen. */
  chosenThrough: natural,
  sessions: Sessions,

  // Leadership.
  role: oneOf('replica', 'candidate', 'leader'),
  leader: option(nodeId),
  /**
   * Leader stickiness: this node heard from a leader within the leader timeout, and promises nothing to
   * others.
   */
  leaderAlive: bool,
  /** The latest ballot that this node has begun since it last started. */
  ballot: natural,
  /** The highest ballot that another is known to have promised. */
  highestSeen: natural,

  // Phase 1: the acceptors that have promised, and for each slot the reported pvalue with the highest ballot.
  promisers: nodeSet,
  recovered: list(option(PValue)),

  // Phase 2.
  sentThrough: natural,
  /** The last slots of the messages whose slots are not all chosen yet. */
  batches: list(natural),
  /**
   * By node: the end of the gapless prefix that it accepted in this ballot. The leader counts what is on its
   * disk.
   */
  accepted: list(natural),
  /** Log writes of the leader that may not have reached the disk yet. */
  writes: list(struct({ position: natural, slot: natural })),
  /** The last slot recovered from earlier ballots. */
  recoveredThrough: natural,

  // Heartbeat rounds, which confirm the leadership.
  round: natural,
  acknowledgedRound: list(natural),
  confirmedRound: natural,
  /** CheckQuorum: a quorum has confirmed a round since the last check. */
  quorumHeard: bool,

  // Reads: those that wait for a round to begin, and those that wait for one to be confirmed.
  reads: list(PendingRead),
  confirmingReads: list(PendingRead),
  confirmingRound: natural,

  // Catch-up: the slots and the snapshot requested, and the snapshot being sent to others.
  askedThrough: natural,
  arriving: option(ArrivingSnapshot),
  offered: option(Snapshot),
  /** The snapshot that is being written: this node's own, or one that has arrived. */
  pendingSnapshot: option(struct({ snapshot: Snapshot, isOwn: bool })),
}

const noOp: Value = { kind: 'noOp' }
const noBytes = new Uint8Array(0)

export class MultiPaxos extends machine({
  state,
  message: MultiPaxosMessage,
  record: MultiPaxosRecord,
  command: MultiPaxosCommand,
  timers: ['leader', 'heartbeat', 'quorum', 'catchUp', 'offer', 'snapshot'],
  parameters: multiPaxosParameters,
}) {
  /** The size of a majority. Safety rests on any two majorities sharing an acceptor. */
  get majority(): number {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  // ── Event handlers. ──

  start(): void {
    checkMultiPaxosParameters(this.parameters)
    if (this.snapshot !== undefined) restoreSnapshot(this, this.snapshot)
    // No record says that the last accepted slots are chosen, but the host may have saved that.
    const chosen = Math.max(this.settledSlot, this.host.savedCommitIndex ?? 0)
    this.acceptedThrough = Math.max(this.executedSlot, chosen)
    this.advanceAccepted()
    this.learnChosen(chosen)
    this.awaitLeader()
  }

  propose(command: MultiPaxosCommand, request: RequestId): void {
    if (this.role !== 'leader') {
      this.refuse(request, this.leader === undefined ? 'no leader' : 'not the leader')
      return
    }
    switch (command.kind) {
      case 'write':
        return this.proposeWrite(request, command.body)
      case 'read':
        return proposeRead(this, request, command.body)
    }
  }

  refuse(request: RequestId, reason: string): void {
    // Nothing has taken effect, so there is no disk to wait for.
    this.host.replyEagerly(request, { kind: 'refused', reason, leader: this.leader })
  }

  receive(from: NodeId, message: MultiPaxosMessage): void {
    switch (message.kind) {
      case 'accept':
        return this.onAccept(from, message)
      case 'accepted':
        return this.onAccepted(from, message)
      case 'prepare':
        return this.onPrepare(from, message)
      case 'promise':
        return this.onPromise(from, message)
      case 'rejected':
        return this.onRejected(message)
      case 'lacking':
        return onLacking(this, from, message)
      case 'snapshot':
        return onSnapshot(this, from, message)
      case 'lackingSnapshot':
        return onLackingSnapshot(this, from, message)
    }
  }

  timeout(timer: 'leader' | 'heartbeat' | 'quorum' | 'catchUp' | 'offer' | 'snapshot'): void {
    switch (timer) {
      case 'leader':
        return this.leaderTimedOut()
      case 'heartbeat':
        return this.heartbeatTimeout()
      case 'quorum':
        return this.checkQuorum()
      case 'catchUp':
        // The requested slots have not arrived. The leader's next message triggers a new request.
        this.askedThrough = 0
        return retryChunks(this)
      case 'snapshot':
        return snapshotWritten(this)
      case 'offer':
        this.offered = undefined
    }
  }

  // ── Leader election. Lamport requires only that a distinguished proposer eventually emerges (2001, §2.4).
  // Here a node campaigns when it has not heard from a leader for a while. ──

  private get leaderTimeout(): Micros {
    return micros(this.parameters.leaderTimeoutMs)
  }

  private randomSpread(): Micros {
    return Math.floor(this.host.random() * micros(this.parameters.leaderSpreadMs))
  }

  /**
   * Starts a full leader timeout, without following anyone. The timeout has two parts. During the fixed part,
   * an acceptor that has heard from a leader ignores phase 1 from others (leader stickiness; Chandra et al.
   * 2007, §5.2), so that a partitioned node cannot depose a healthy leader. After the random part, it starts
   * a ballot.
   */
  private awaitLeader(): void {
    this.leaderAlive = false
    this.host.setTimer('leader', this.leaderTimeout + this.randomSpread())
  }

  private leaderTimedOut(): void {
    if (this.leaderAlive) {
      this.leaderAlive = false
      this.host.setTimer('leader', this.randomSpread())
    } else this.beginBallot()
  }

  /** No lease depends on stickiness here, so there is no need to wait for a leader that seems to be gone. */
  connectionLost(peer: NodeId): void {
    if (peer !== this.leader || !this.leaderAlive) return
    const { self, nodes } = this.host
    this.leaderAlive = false
    this.host.setTimer(
      'leader',
      successionDelay(nodes, self, peer, micros(this.parameters.heartbeatMs)),
    )
  }

  /** Handles any message from the leader of an acceptable ballot. */
  private onLeaderMessage(from: NodeId, ballot: number): void {
    if (this.role !== 'replica') {
      if (ballot === this.ballot) throw new Error(`ballot ${ballot} has two leaders`)
      this.stepDown()
    }
    if (ballot !== this.promised) this.promise(ballot)
    this.leader = from
    this.leaderAlive = true
    this.host.setTimer('leader', this.leaderTimeout)
  }

  /** Leader stickiness: is this node the leader, or has it heard from one recently? */
  private hasLiveLeader(): boolean {
    return this.leaderAlive || this.role === 'leader'
  }

  /** Steps down. A candidate keeps its retry timer. */
  stepDown(): void {
    const led = this.role === 'leader'
    this.role = 'replica'
    this.leader = undefined
    this.promisers.clear()
    this.recovered = []
    if (!led) return
    this.awaitLeader()
    this.leadershipLost()
  }

  /**
   * Proposals stay unanswered unless this node sees them chosen unchanged, because another leader may adopt
   * them. A client that retries is answered from its session.
   */
  private leadershipLost(): void {
    this.accepted = []
    this.acknowledgedRound = []
    this.batches = []
    this.writes = []
    this.host.cancelTimer('heartbeat')
    this.host.cancelTimer('quorum')
    refuseReads(this)
  }

  // ── Phase 1, for all slots that the node has not executed (Lamport 2001, §3; a scout, in van Renesse and
  // Altinbuken 2015, §2.3). ──

  /** Phase 1a. */
  beginBallot(): void {
    const { self } = this.host
    if (this.role === 'leader') this.leadershipLost()
    this.role = 'candidate'
    this.leader = undefined
    this.ballot = this.nextBallot()
    // The promise to itself also records which ballots this node has begun. The requests are held until it is
    // on disk.
    this.promise(this.ballot)
    this.awaitLeader()
    this.promisers.clear()
    this.recovered = []
    const slot = this.executedSlot + 1
    this.broadcast({ kind: 'prepare', ballot: this.ballot, slot })
    this.countPromise(self, slot, this.logFrom(slot))
  }

  /** Node i of n uses the numbers congruent to i modulo n, so that no two nodes begin the same ballot. */
  nextBallot(): number {
    const { self, nodes } = this.host
    const round = Math.floor(Math.max(this.promised, this.highestSeen) / nodes.length)
    return (round + 1) * nodes.length + self
  }

  /** Phase 1b. */
  private onPrepare(from: NodeId, { ballot, slot }: Message<'prepare'>): void {
    if (this.hasLiveLeader() && from !== this.leader) return
    if (ballot < this.promised) {
      this.reject(from, ballot)
      return
    }
    if (!this.canReportFrom(slot)) {
      // A promise could not report all accepted values, so the candidate must catch up first.
      offerSnapshot(this, from)
      return
    }
    if (this.isFarBehind(slot)) {
      // This node will campaign itself, and must exceed the ballot that the candidate has promised to itself.
      this.highestSeen = Math.max(this.highestSeen, ballot)
      return
    }
    if (ballot > this.promised) {
      if (this.role !== 'replica') this.stepDown()
      this.promise(ballot)
      // A promise does not show that its candidate can win, so only the first candidate after a leader resets
      // this node's timer. Otherwise nodes that cannot reach a majority, and keep raising the ballot, would
      // hold up the one that can.
      if (this.leader !== undefined) this.awaitLeader()
      this.leader = undefined
    }
    this.host.send(from, { kind: 'promise', ballot, slot, pvalues: this.logFrom(slot) })
  }

  /**
   * Does a candidate lack more chosen values than a promise can carry? An acceptor is free to ignore it. The
   * node that has executed most is never ignored, and as the leader it helps the others catch up.
   */
  private isFarBehind(slot: number): boolean {
    let bytes = 0
    for (let at = slot; at <= this.executedSlot && bytes <= maxLackingBytes; at += 1) {
      const pvalue = this.log[at - this.discardedSlot - 1]
      if (pvalue !== undefined) bytes += PValue.size(pvalue)
    }
    return bytes > maxLackingBytes
  }

  /** Does the log still hold every acceptance from this slot on? */
  canReportFrom(slot: number): boolean {
    return slot > this.discardedSlot
  }

  /** Promises to accept nothing below `ballot`. Earlier acceptances no longer count. */
  private promise(ballot: number): void {
    this.recordPromise(ballot)
    this.acceptedThrough = this.executedSlot
    this.askedThrough = 0
  }

  recordPromise(ballot: number): void {
    this.record({ kind: 'promise', ballot })
  }

  private reject(from: NodeId, ballot: number): void {
    const leader = this.hasLiveLeader() ? this.leader : undefined
    this.host.send(from, { kind: 'rejected', ballot, promised: this.promised, leader })
  }

  private onPromise(from: NodeId, { ballot, slot, pvalues }: Message<'promise'>): void {
    if (this.role === 'candidate' && ballot === this.ballot) this.countPromise(from, slot, pvalues)
  }

  private countPromise(from: NodeId, slot: number, pvalues: readonly (PValue | undefined)[]): void {
    if (slot !== this.executedSlot + 1 || this.promisers.has(from)) return
    this.promisers.add(from)
    this.recover(pvalues)
    if (this.promisers.size >= this.majority) this.becomeLeader()
  }

  /** Keeps, for each slot, the pvalue with the highest ballot (P2c; `pmax` in van Renesse and Altinbuken). */
  recover(pvalues: readonly (PValue | undefined)[]): void {
    const { recovered } = this
    while (recovered.length < pvalues.length) recovered.push(undefined)
    for (let i = 0; i < pvalues.length; i += 1) {
      const reported = pvalues[i]
      if (reported !== undefined && this.isBetter(reported, recovered[i])) recovered[i] = reported
    }
  }

  isBetter(reported: PValue, known: PValue | undefined): boolean {
    return known === undefined || reported.ballot > known.ballot
  }

  /**
   * An acceptor has promised a higher ballot. If it follows another leader, this one steps down. If it
   * follows none, it was partitioned and began ballots that failed, and this leader moves to a higher one.
   */
  private onRejected({ ballot, promised, leader }: Message<'rejected'>): void {
    if (this.role === 'replica' || ballot !== this.ballot || promised <= ballot) return
    this.highestSeen = Math.max(this.highestSeen, promised)
    if (this.role === 'leader' && leader === undefined && this.quorumHeard) this.beginBallot()
    else this.stepDown()
  }

  private becomeLeader(): void {
    const { self, nodes } = this.host
    this.role = 'leader'
    this.leader = self
    this.accepted = nodes.map(() => 0)
    this.accepted[self] = this.executedSlot
    this.acknowledgedRound = nodes.map(() => 0)
    this.confirmedRound = this.round
    this.quorumHeard = true
    this.sentThrough = this.executedSlot
    // From here on, the counts are this leader's own.
    this.chosenThrough = this.executedSlot
    this.host.cancelTimer('leader')
    this.host.setTimer('heartbeat', micros(this.parameters.heartbeatMs))
    this.host.setTimer('quorum', this.leaderTimeout)
    this.proposeRecovered()
    this.beginRound()
  }

  /**
   * Proposes again, in this ballot, every value that may have been chosen. Fills the gaps with no-ops, so
   * that later slots can be executed.
   */
  private proposeRecovered(): void {
    const { ballot, recovered } = this
    this.recovered = []
    this.promisers.clear()
    this.recoveredThrough = this.executedSlot + recovered.length
    if (recovered.length === 0) return
    this.acceptOwn(
      this.executedSlot + 1,
      recovered.map((pvalue) => PValue({ ballot, value: pvalue?.value ?? noOp })),
    )
  }

  // ── Phase 2a: the leader pipelines and batches its proposals (Lamport 2001, §3; commanders, in van Renesse
  // and Altinbuken 2015, §2.3). ──

  private proposeWrite(request: RequestId, body: Uint8Array): void {
    const slot = this.lastSlot + 1
    if (slot - this.chosenThrough > this.parameters.window) {
      this.refuse(request, 'too many in flight')
      return
    }
    const value: Value = { kind: 'write', request, body }
    this.acceptOwn(slot, [PValue({ ballot: this.ballot, value })])
  }

  /** The leader accepts its own proposal, and sends it to the others in parallel with the disk write. */
  private acceptOwn(slot: number, pvalues: readonly PValue[]): void {
    const position = this.accept(slot, pvalues)
    this.writes.push({ position, slot: slot + pvalues.length - 1 })
    this.sendNew()
  }

  /** Sends the unsent slots, unless the inflight window is full, in which case they form a larger batch. */
  private sendNew(): void {
    const { lastSlot } = this
    while (
      this.sentThrough < lastSlot &&
      this.batches.length < this.parameters.maxAcceptsInFlight
    ) {
      const slot = this.sentThrough + 1
      const pvalues = this.batchFrom(slot, lastSlot)
      this.sentThrough += pvalues.length
      this.batches.push(this.sentThrough)
      this.sendToAll(this.acceptMessage(slot, pvalues))
    }
  }

  /**
   * Sending before the leader's own write completes is safe: it counts itself only once its disk has the
   * slot, and its ballot was durable before it led.
   */
  private sendToAll(message: Message<'accept'>): void {
    const { peers } = this.host
    for (let i = 0; i < peers.length; i += 1) this.host.sendEagerly(peers[i] as NodeId, message)
  }

  /** The pvalues from `slot` on, in this ballot, as many as go into one message. */
  private batchFrom(slot: number, through: number): PValue[] {
    const limit = Math.min(through, slot + this.parameters.maxSlotsPerAccept - 1)
    const batch: PValue[] = []
    let room = this.parameters.maxBytesPerAccept
    for (let next = slot; next <= limit && room > 0; next += 1) {
      const pvalue = this.pvalueAt(next) as PValue
      batch.push(this.inThisBallot(pvalue))
      room -= bytesOf(pvalue)
    }
    return batch
  }

  /** A value chosen in an earlier ballot is also the value in this one (P2c). */
  private inThisBallot(pvalue: PValue): PValue {
    const { ballot } = this
    return pvalue.ballot === ballot ? pvalue : PValue({ ballot, value: pvalue.value })
  }

  private acceptMessage(slot: number, pvalues: readonly PValue[]): Message<'accept'> {
    return {
      kind: 'accept',
      ballot: this.ballot,
      slot,
      pvalues,
      sentThrough: this.sentThrough,
      chosenThrough: this.chosenThrough,
      round: this.round,
    }
  }

  /** Resends slots to a replica that lacks them. */
  resend(to: NodeId, slot: number, through: number): void {
    let next = slot
    while (next <= through) {
      const pvalues = this.batchFrom(next, through)
      this.host.sendEagerly(to, this.acceptMessage(next, pvalues))
      next += pvalues.length
    }
  }

  // ── Phase 2b: acceptors accept slots in any order (van Renesse and Altinbuken 2015, §2.2). ──

  private onAccept(from: NodeId, message: Message<'accept'>): void {
    const { ballot, slot, pvalues, round, sentThrough } = message
    if (!this.mayAccept(ballot)) {
      this.reject(from, ballot)
      return
    }
    this.onLeaderMessage(from, ballot)
    if (pvalues.length > 0) this.acceptNew(slot, pvalues)
    this.learnChosen(message.chosenThrough)
    this.sendAccepted(from, ballot, round)
    if (this.acceptedThrough < sentThrough) requestMissingSlots(this, from, sentThrough)
  }

  /** P1a: an acceptor accepts in a ballot if and only if it has not promised a higher one. */
  mayAccept(ballot: number): boolean {
    return ballot >= this.promised
  }

  /** Accepts the new values among these, for the slots from `slot` on, in the promised ballot. */
  private acceptNew(slot: number, pvalues: readonly PValue[]): void {
    const known = Math.min(pvalues.length, Math.max(0, this.acceptedThrough + 1 - slot))
    if (known === pvalues.length) return
    this.accept(slot + known, known === 0 ? pvalues : pvalues.slice(known))
  }

  /** @returns the WAL position of the record */
  accept(slot: number, pvalues: readonly PValue[]): number {
    if (slot <= this.executedSlot) {
      throw new Error(`would accept slot ${slot} though it is executed`)
    }
    const settledSlot = this.settledNow()
    const position = this.record({ kind: 'accept', slot, pvalues, settledSlot })
    this.advanceAccepted()
    return position
  }

  /**
   * The slots up to this one are known to be chosen, so the node can execute them again by itself after a
   * crash.
   */
  settledNow(): number {
    return this.executedSlot
  }

  /** Advances `acceptedThrough` up to the next gap. */
  advanceAccepted(): void {
    for (;;) {
      const next = this.pvalueAt(this.acceptedThrough + 1)
      if (next === undefined || !this.isCurrent(next)) return
      this.acceptedThrough += 1
    }
  }

  /** Was it accepted in the current ballot? A leader counts only the acceptances of its own ballot. */
  isCurrent(pvalue: PValue): boolean {
    return pvalue.ballot === this.promised
  }

  /** Sends phase 2b. The message is held until the acceptances are on disk. */
  sendAccepted(leader: NodeId, ballot: number, round: number): void {
    this.host.send(leader, { kind: 'accepted', ballot, through: this.acceptedThrough, round })
  }

  // ── Learning: the leader counts acceptances, and its next message tells the others what is chosen. ──

  onAccepted(from: NodeId, { ballot, through, round }: Message<'accepted'>): void {
    if (this.role !== 'leader' || ballot !== this.ballot) return
    this.acknowledgeRound(from, round)
    this.countAccepted(from, through)
  }

  /** The leader's own disk counts like any other's. */
  override durable(position: LogPosition): void {
    let reached = 0
    let slot = 0
    while (reached < this.writes.length) {
      const write = this.writes[reached] as { position: number; slot: number }
      if (write.position > position) break
      slot = write.slot
      reached += 1
    }
    if (reached === 0) return
    this.writes.splice(0, reached)
    this.countAccepted(this.host.self, slot)
  }

  private countAccepted(from: NodeId, through: number): void {
    if (through <= (this.accepted[from] as number)) return
    this.accepted[from] = through
    // What a majority has accepted in this ballot is chosen.
    const chosen = reachedByQuorum(this.accepted, this.majority, this.chosenThrough)
    if (chosen <= this.chosenThrough) return
    this.chosenThrough = chosen
    // Only in a single-node cluster is a slot chosen before it is sent.
    this.sentThrough = Math.max(this.sentThrough, chosen)
    this.executeThrough(chosen)
    let whole = 0
    while (whole < this.batches.length && (this.batches[whole] as number) <= chosen) whole += 1
    if (whole > 0) this.batches.splice(0, whole)
    this.sendNew()
    confirmReads(this)
  }

  /**
   * All slots up to `slot` are chosen. Executes those whose values are known: those accepted in the reporting
   * leader's ballot, or in a later one.
   */
  learnChosen(slot: number): void {
    if (slot > this.chosenThrough) this.chosenThrough = slot
    const known = Math.min(this.chosenThrough, this.acceptedThrough)
    if (known > this.executedSlot) this.executeThrough(known)
  }

  // ── The replica executes what is chosen, slot after slot, and each client's request once. ──

  executeThrough(slot: number): void {
    while (this.executedSlot < slot) {
      const next = this.executedSlot + 1
      const pvalue = this.pvalueAt(next)
      this.executedSlot = next
      if (pvalue === undefined) this.gapReached(next)
      else this.executeSlot(next, pvalue)
    }
    this.host.saveCommitIndex?.(this.executedSlot)
    // Committed commands are never rolled back, so their undo records can go.
    this.host.application.forgetUndo(0)
    takeSnapshotIfDue(this)
  }

  /** Execution stops at a slot whose value is unknown. Gaps are never skipped. */
  gapReached(slot: number): void {
    throw new Error(`would execute slot ${slot}, which is a gap`)
  }

  private executeSlot(slot: number, { ballot, value }: PValue): void {
    let command: Uint8Array = noBytes
    let request: RequestId | undefined
    let applied = false
    if (value.kind === 'write') {
      command = value.body
      request = value.request
      const execution = this.execute(slot, request, command)
      applied = execution.kind === 'ran'
      if (ballot === this.ballot) this.answer(request, execution)
    }
    // The same value may have been chosen in several ballots, so that an entry has no term of its own.
    this.host.output({ kind: 'committed', index: slot, term: 0, command, request, applied })
  }

  execute(slot: number, request: RequestId, body: Uint8Array): Execution {
    const { application } = this.host
    return runOnce(application, this.sessions, request, body, slot, this.parameters.maxSessions)
  }

  /**
   * Replies to a request that this node proposed, even if it has stepped down since. A chosen value is on the
   * disks of a majority, so the reply need not wait for this node's disk.
   */
  private answer(request: RequestId, execution: Execution): void {
    if (execution.kind === 'expired') this.refuse(request, sessionExpired)
    else if (execution.result !== undefined) {
      this.host.replyEagerly(request, { kind: 'done', result: execution.result })
    }
  }

  sessionsToSave(): Map<number, Session> {
    return this.sessions
  }

  snapshotDamaged(): void {
    takeSnapshotIfDue(this)
  }

  snapshotsInUse(): SnapshotHandle[] {
    return [this.snapshot, this.offered].flatMap((snapshot) => snapshot?.content ?? [])
  }

  // ── Heartbeat rounds and CheckQuorum. ──

  private heartbeatTimeout(): void {
    this.host.setTimer('heartbeat', micros(this.parameters.heartbeatMs))
    this.beginRound()
  }

  beginRound(): void {
    this.round += 1
    this.acknowledgedRound[this.host.self] = this.round
    this.sendToAll(this.acceptMessage(this.sentThrough + 1, []))
    this.confirmRounds()
  }

  private acknowledgeRound(from: NodeId, round: number): void {
    if (round <= (this.acknowledgedRound[from] as number)) return
    this.acknowledgedRound[from] = round
    this.confirmRounds()
  }

  /** A majority has confirmed that this node led when `confirmedRound` began. */
  private confirmRounds(): void {
    const confirmed = reachedByQuorum(this.acknowledgedRound, this.majority, this.confirmedRound)
    if (confirmed === this.confirmedRound) return
    this.confirmedRound = confirmed
    this.quorumHeard = true
    answerReads(this)
  }

  /** May the reads that wait for a round be answered? */
  isConfirmed(): boolean {
    return this.confirmedRound >= this.confirmingRound
  }

  /** A new leader may not yet know all the writes that earlier leaders acknowledged. */
  mayRead(): boolean {
    return this.hasRecovered()
  }

  /** Has the leader executed every slot that may have been chosen before this ballot? */
  hasRecovered(): boolean {
    return this.executedSlot >= this.recoveredThrough
  }

  /** CheckQuorum: a leader that has not heard from a majority for a leader timeout steps down. */
  private checkQuorum(): void {
    if (!this.quorumHeard) {
      this.stepDown()
      return
    }
    this.quorumHeard = false
    this.host.setTimer('quorum', this.leaderTimeout)
  }

  // ── The log, and what is on disk. ──

  /** The last slot for which this node has accepted anything. */
  get lastSlot(): number {
    return this.discardedSlot + this.log.length
  }

  /** Returns the accepted value of a slot after `discardedSlot`; undefined in a gap. */
  pvalueAt(slot: number): PValue | undefined {
    return this.log[slot - this.discardedSlot - 1]
  }

  /** The log from a slot after `discardedSlot` on. */
  private logFrom(slot: number): (PValue | undefined)[] {
    return this.log.slice(slot - this.discardedSlot - 1)
  }

  /** The only code that writes durable fields, both in normal operation and during WAL replay. */
  apply(record: MultiPaxosRecord): void {
    switch (record.kind) {
      case 'promise':
        this.promised = record.ballot
        break
      case 'accept':
        this.place(record.slot, record.pvalues)
        this.settledSlot = Math.max(this.settledSlot, record.settledSlot)
        break
      case 'snapshot':
        this.log.splice(0, record.discardedSlot - this.discardedSlot)
        this.discardedSlot = record.discardedSlot
        this.snapshot = record.snapshot
        this.settledSlot = Math.max(this.settledSlot, record.snapshot.slot)
        break
    }
  }

  private place(slot: number, pvalues: readonly PValue[]): void {
    const { log } = this
    const first = slot - this.discardedSlot - 1
    while (log.length < first) log.push(undefined)
    for (let i = 0; i < pvalues.length; i += 1) log[first + i] = pvalues[i]
  }
}

/** The approximate encoded size of a pvalue, not counting a write's body. */
const overheadBytes = 24

function bytesOf({ value }: PValue): number {
  return overheadBytes + (value.kind === 'write' ? value.body.length : 0)
}
