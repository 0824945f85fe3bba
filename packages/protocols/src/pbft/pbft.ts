/**
 * PBFT, as in Miguel Castro and Barbara Liskov, "Practical Byzantine Fault Tolerance" (OSDI 1999), in its
 * first version, in which all messages are signed, so that any replica can prove to another what it received.
 * Section numbers refer to that paper; "thesis" is Castro's, of the same title (MIT, 2001).
 *
 * Model: up to f of n > 3f replicas are Byzantine and may collude, but cannot forge signatures. The
 * rest crash and recover from their disks. Messages are lost, duplicated, delayed and
 * reordered. Safe under full asynchrony; live while a quorum of correct replicas is up and delays do
 * not outgrow the timeouts, which double.
 *
 * This file follows the paper: requests (§4.1), pre-prepare, prepare, commit and execution (§4.2),
 * checkpoints (§4.3), view changes and new views (§4.4). What the paper takes for granted, or leaves to
 * the thesis, is in separate files:
 *   log              durable state: the view, the log between the watermarks, the stable checkpoint
 *   ballots          the prepares and commits received, and how many match
 *   proofs           signatures, and the certificates made of them
 *   request-queue    pending client requests, in order of arrival
 *   recovery         crash recovery
 *   status           the status messages of a stalled replica (thesis, §5.2)
 *   retransmission   what the others resend in response (thesis, §5.2)
 *   state-transfer   the state of a checkpoint, for a replica that has fallen behind (thesis, §5.3)
 */

import {
  type Digest,
  decode,
  encode,
  equalBytes,
  type LogPosition,
  type Micros,
  type NodeId,
  type RequestId,
  type Signature,
  type Type,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { type Execution, runOnce } from '@quorate/state-machines/session'
import { isSignedByClient, Request } from '@quorate/state-machines/signed-request'
import { outputCommitted, refuse, replyDone, replyExecuted } from '../bft-log/replies.ts'
import { addVote, ballotsFor, countFor, votesFor } from './ballots.ts'
import { PbftLog } from './log.ts'
import { type NewViewContent, newViewContent } from './new-view-content.ts'
import {
  Batch,
  CheckpointContent,
  CommittedCertificate,
  type Message,
  NewView,
  type PbftCommand,
  type PbftMessage,
  PrePrepare,
  PreparedCertificate,
  StableCertificate,
  Statement,
  ViewChange,
  type Vote,
} from './pbft.messages.ts'
import { checkPbftParameters } from './pbft.parameters.ts'
import {
  isNewViewSigned,
  isPrePrepareSigned,
  isPreparedProof,
  isSigned,
  isStableProof,
} from './proofs.ts'
import { maximumFaulty, quorumOf } from './quorum.ts'
import { recoverFromDisk } from './recovery.ts'
import {
  compactQueue,
  isWaiting,
  nextRequests,
  oldestWaiting,
  relayRequests,
} from './request-queue.ts'
import { answerStatus, onBatch, onCommitted } from './retransmission.ts'
import {
  digestOfParts,
  fetchState,
  onStable,
  onStatePart,
  onStateParts,
  partDigests,
  sendState,
  watchTransfer,
} from './state-transfer.ts'
import { broadcastStatus, sendStatusIfStalled } from './status.ts'

export class Pbft extends PbftLog {
  // ── Primaries and quorums (§4). ──

  /** p = v mod |R|. */
  primaryOf(view: number): NodeId {
    return this.host.nodes[view % this.host.nodes.length] as NodeId
  }

  get isPrimary(): boolean {
    return this.primaryOf(this.view) === this.host.self
  }

  /** f. */
  get faulty(): number {
    return maximumFaulty(this.host.nodes.length)
  }

  /**
   * 2f + 1 of 3f + 1: any two quorums share a correct replica. Make it one smaller, and
   * `npx quorate check pbft` shows what breaks.
   */
  get quorum(): number {
    return quorumOf(this.host.nodes.length)
  }

  /** 2f: the primary's pre-prepare counts as its prepare, so one fewer is needed. */
  get preparesNeeded(): number {
    return this.quorum - 1
  }

  /** How many replicas make a checkpoint stable. */
  get stableQuorum(): number {
    return this.quorum
  }

  // ── Event handlers. ──

  start(): void {
    checkPbftParameters(this.parameters)
    this.viewChanges = this.host.nodes.map(() => undefined)
    recoverFromDisk(this)
    this.setStatusTimer()
    broadcastStatus(this)
  }

  propose({ body, signature }: PbftCommand, { client, sequence }: RequestId): void {
    this.onRequest(Request({ client, sequence, body, signature }))
  }

  receive(from: NodeId, message: PbftMessage): void {
    switch (message.kind) {
      case 'request':
        return this.onRequest(message.request)
      case 'prePrepare':
        return this.onPrePrepare(message)
      case 'prepare':
        return this.onPrepare(from, message)
      case 'commit':
        return this.onCommit(from, message)
      case 'checkpoint':
        return this.onCheckpoint(from, message)
      case 'viewChange':
        return this.onViewChange(from, message)
      case 'newView':
        return this.onNewView(message)
      case 'status':
        return this.onStatus(from, message)
      case 'batch':
        return onBatch(this, message)
      case 'committed':
        return onCommitted(this, from, message)
      case 'stable':
        return onStable(this, from, message)
      case 'fetchState':
        return this.onFetchState(from, message)
      case 'stateParts':
        return onStateParts(this, from, message)
      case 'statePart':
        return onStatePart(this, from, message)
    }
  }

  timeout(timer: 'viewChange' | 'status'): void {
    switch (timer) {
      case 'viewChange':
        return this.startViewChange(this.view + 1)
      case 'status':
        return this.tick()
    }
  }

  // ── Requests (§4.1). ──

  /** Handles a request from a client, or one forwarded by a backup. */
  onRequest(request: Request): void {
    const { client, sequence } = request
    const session = this.sessions.get(client)
    if (session !== undefined && sequence <= session.sequence) {
      // Already executed. The client may have missed the reply, of which only the latest is kept.
      if (sequence === session.sequence) this.replyDone(request, session.result)
      return
    }
    const known = this.requests.get(client)
    if (known !== undefined && sequence <= known.sequence) return
    if (!this.isClientSigned(request)) return
    if (this.requests.size >= this.parameters.maxWaiting) {
      refuse(this, request, 'too many in flight')
      return
    }
    this.requests.set(client, request)
    this.queue.push({ client, sequence, since: this.ticks })
    if (this.isPrimary) this.proposals.push({ client, sequence })
    compactQueue(this)
    this.updateAwaited()
    this.proposeBatches()
  }

  isClientSigned(request: Request): boolean {
    const known = this.requests.get(request.client)
    // The client's own copy was verified when it came: the same bytes need not be verified again.
    if (known !== undefined && Request.equal(known, request)) return true
    return isSignedByClient(this.host, request)
  }

  /** A method, so that an attack can reply with a wrong result. */
  replyDone(request: RequestId, result: Uint8Array): void {
    replyDone(this, request, result)
  }

  // ── Pre-prepare (§4.2): the primary gives requests a sequence number. ──

  /** Proposes the pending requests, a few batches at a time. */
  proposeBatches(): void {
    while (this.mayPropose()) {
      const requests = nextRequests(this)
      if (requests.length === 0) return
      this.prePrepareBatch(Batch({ requests }))
    }
  }

  private mayPropose(): boolean {
    return (
      this.isPrimary &&
      !this.changing &&
      this.proposals.length > 0 &&
      this.assigned < this.highWatermark &&
      this.assigned - this.executed < this.parameters.maxInFlight
    )
  }

  prePrepareBatch(batch: Batch): void {
    this.assigned += 1
    const digest = this.digestOf(Batch, batch)
    const prePrepare = this.signPrePrepare(this.view, this.assigned, digest)
    this.acceptPrePrepare(prePrepare, batch)
    this.broadcast({ kind: 'prePrepare', prePrepare, batch })
  }

  signPrePrepare(view: number, sequence: number, digest: Digest): PrePrepare {
    const signature = this.sign({ kind: 'prePrepare', view, sequence, digest })
    return PrePrepare({ view, sequence, digest, signature })
  }

  /** A backup accepts one pre-prepare for each view and sequence number, and no other. */
  onPrePrepare({ prePrepare, batch }: Message<'prePrepare'>): void {
    const { view, sequence } = prePrepare
    if (view > this.view) this.heardAhead = true
    if (view !== this.view || this.changing || this.isPrimary) return
    if (sequence > this.highWatermark) this.heardAhead = true
    if (!this.isInWindow(sequence) || sequence <= this.viewFloor) return
    if (this.log.get(sequence)?.prePrepare?.view === view) return
    if (!isPrePrepareSigned(this, prePrepare) || !this.isAcceptable(prePrepare, batch)) return
    this.acceptPrePrepare(prePrepare, batch)
  }

  /** The batch has this digest, its clients have signed it, and the new view orders nothing else here. */
  private isAcceptable({ sequence, digest }: PrePrepare, batch: Batch): boolean {
    const ordered = this.orderedByNewView(sequence)
    if (ordered !== undefined && !equalBytes(ordered.digest, digest)) return false
    if (batch.requests.length > this.parameters.maxBatch || !this.isDigestOf(batch, digest)) {
      return false
    }
    return batch.requests.every((request) => this.isClientSigned(request))
  }

  isDigestOf(batch: Batch, digest: Digest): boolean {
    return equalBytes(this.digestOf(Batch, batch), digest)
  }

  acceptPrePrepare(prePrepare: PrePrepare, batch: Batch): void {
    const position = this.record({ kind: 'prePrepare', prePrepare, batch })
    this.prepare(prePrepare, position)
  }

  // ── Prepare (§4.2): the replicas agree on the order within a view. ──

  /** Starts the prepare phase for `prePrepare`, which the record at `position` accepts. */
  prepare(prePrepare: PrePrepare, position: LogPosition): void {
    const { view, sequence, digest } = prePrepare
    this.highest = Math.max(this.highest, sequence)
    const ballots = ballotsFor(this, sequence)
    ballots.matchingPrepares = countFor(ballots.prepares, view, digest)
    ballots.matchingCommits = countFor(ballots.commits, view, digest)
    const signature = this.isPrimary ? prePrepare.signature : this.sendPrepare(prePrepare)
    const ballot = { view, digest, signature }
    this.ownVotes.push({ position, phase: 'prepare', sequence, ballot })
    // Enough prepares may have come before the pre-prepare. The primary first waits for its own disk.
    if (!this.isPrimary) this.considerPrepared(sequence)
  }

  private sendPrepare({ view, sequence, digest }: PrePrepare): Signature {
    const signature = this.sign({ kind: 'prepare', view, sequence, digest })
    this.broadcast({ kind: 'prepare', view, sequence, digest, signature })
    return signature
  }

  onPrepare(from: NodeId, message: Message<'prepare'>): void {
    const { view, sequence } = message
    // The primary's pre-prepare counts as its prepare, so it must not count twice.
    if (from === this.primaryOf(view)) return
    if (this.log.get(sequence)?.prepared?.prePrepare.view === view) return
    if (this.receiveVote(from, message)) this.considerPrepared(sequence)
  }

  /** prepared(m, v, n, i): the log has the pre-prepare, and 2f prepares of different backups that match it. */
  prepared(sequence: number): boolean {
    if (this.log.get(sequence)?.prePrepare?.view !== this.view) return false
    return ballotsFor(this, sequence).matchingPrepares >= this.preparesNeeded
  }

  /** Once the batch is prepared, stores the prepared certificate and sends a commit. */
  considerPrepared(sequence: number): void {
    if (this.changing || !this.prepared(sequence)) return
    const entry = this.log.get(sequence)
    const prePrepare = entry?.prePrepare as PrePrepare
    const { view, digest } = prePrepare
    if (entry?.prepared?.prePrepare.view === view) return
    const { prepares: cast } = ballotsFor(this, sequence)
    const prepares = votesFor(cast, view, digest, this.preparesNeeded)
    const certificate = PreparedCertificate({ prePrepare, prepares })
    this.commit(prePrepare, this.record({ kind: 'prepared', certificate }))
  }

  // ── Commit (§4.2): the replicas make sure that the order outlives the view. ──

  /** Sends the commit for a batch whose prepared certificate is in the record at `position`. */
  commit({ view, sequence, digest }: PrePrepare, position: LogPosition): void {
    const signature = this.sign({ kind: 'commit', view, sequence, digest })
    this.broadcast({ kind: 'commit', view, sequence, digest, signature })
    const ballot = { view, digest, signature }
    this.ownVotes.push({ position, phase: 'commit', sequence, ballot })
  }

  onCommit(from: NodeId, message: Message<'commit'>): void {
    const { sequence } = message
    if (this.log.get(sequence)?.committed !== undefined) return
    if (this.receiveVote(from, message)) this.considerCommitted(sequence)
  }

  /** committed-local(m, v, n, i): it is prepared here, and a quorum has sent commits that match it. */
  committedLocal(sequence: number): boolean {
    if (this.log.get(sequence)?.prepared?.prePrepare.view !== this.view) return false
    const ballots = this.ballots.get(sequence)
    return ballots !== undefined && ballots.matchingCommits >= this.quorum
  }

  /** Once the batch is committed, stores the committed certificate and executes what it can. */
  considerCommitted(sequence: number): void {
    if (this.changing || !this.committedLocal(sequence)) return
    const entry = this.log.get(sequence)
    if (entry === undefined || entry.committed !== undefined) return
    const { view, digest } = entry.prePrepare as PrePrepare
    const commits = votesFor(ballotsFor(this, sequence).commits, view, digest, this.quorum)
    const certificate = CommittedCertificate({ view, sequence, digest, commits })
    this.record({ kind: 'committed', certificate, batch: undefined })
    if (this.executeCommitted(true)) this.proposeBatches()
  }

  // ── Votes (§4.2): which prepares and commits count. ──

  /**
   * Keeps a prepare or a commit that may be useful, now or in a view that this replica will soon enter.
   * @returns whether it was kept
   */
  private receiveVote(from: NodeId, vote: Message<'prepare' | 'commit'>): boolean {
    const { kind, view, sequence, digest, signature } = vote
    if (view < this.view) return false
    if (view > this.view || sequence > this.highWatermark) this.heardAhead = true
    if (!this.isInWindow(sequence)) return false
    const known = this.ballots.get(sequence)
    const earlier = known?.[kind === 'prepare' ? 'prepares' : 'commits'][from]
    if (earlier !== undefined && earlier.view >= view) return false
    if (!isSigned(this, from, { kind, view, sequence, digest }, signature)) return false
    this.highest = Math.max(this.highest, sequence)
    addVote(this, kind, from, sequence, { view, digest, signature })
    return true
  }

  /** The WAL is durable up to `position`, so this replica's own votes up to there now count. */
  override durable(position: LogPosition): void {
    let reached = 0
    while (reached < this.ownVotes.length) {
      const vote = this.ownVotes[reached]
      if (vote === undefined || vote.position > position) break
      reached += 1
    }
    if (reached === 0) return
    for (const { phase, sequence, ballot } of this.ownVotes.splice(0, reached)) {
      if (ballot.view !== this.view || !this.isInWindow(sequence)) continue
      // The primary's pre-prepare counts as its prepare, so it must not count twice.
      if (phase === 'commit' || !this.isPrimary) {
        addVote(this, phase, this.host.self, sequence, ballot)
      }
      if (phase === 'prepare') this.considerPrepared(sequence)
      else this.considerCommitted(sequence)
    }
  }

  // ── Execution (§4.2): in the order of sequence numbers, each client's request once. ──

  /**
   * Executes what is committed, up to the first gap.
   * @param answering whether to reply to clients; false during crash recovery
   * @returns whether anything was executed
   */
  executeCommitted(answering: boolean): boolean {
    const before = this.executed
    for (;;) {
      const entry = this.log.get(this.executed + 1)
      if (entry?.committed === undefined) break
      const batch = this.batchOf(entry, entry.committed.digest)
      if (batch === undefined) break
      this.executed += 1
      this.executeBatch(batch, answering)
      // This view is making progress, so the view-change timeout goes back to its initial value (§4.5.2).
      if (!this.changing && entry.committed.view === this.view) this.consecutiveViewChanges = 0
      if (this.executed % this.parameters.checkpointInterval === 0) {
        this.takeCheckpoint(this.executed)
      }
    }
    if (this.executed === before) return false
    // Committed commands are never rolled back, so their undo records can go.
    this.host.application.forgetUndo(0)
    compactQueue(this)
    return true
  }

  /** Each request makes one log entry; a null request has none. */
  private executeBatch({ requests }: Batch, answering: boolean): void {
    for (const request of requests) {
      this.index += 1
      const execution = this.execute(request)
      outputCommitted(this, request, this.index, 0, execution)
      if (answering)
        replyExecuted(this, request, execution, (result) => this.replyDone(request, result))
      this.forgetRequest(request)
    }
  }

  execute(request: Request): Execution {
    const { application } = this.host
    const { maxSessions } = this.parameters
    return runOnce(application, this.sessions, request, request.body, this.index, maxSessions)
  }

  // ── Checkpoints (§4.3): garbage collection of what a quorum has executed. ──

  private takeCheckpoint(sequence: number): void {
    const content = this.checkpointContent()
    const digest = digestOfParts(this, partDigests(this, content))
    this.ownCheckpoints.push({ sequence, digest, content })
    const signature = this.sign({ kind: 'checkpoint', sequence, digest })
    const { self } = this.host
    this.checkpointVotes.push({ replica: self, sequence, digest, signature })
    this.broadcast({ kind: 'checkpoint', sequence, digest, signature })
    this.considerStable(sequence, digest, self)
  }

  checkpointContent(): Uint8Array {
    return encode(CheckpointContent, {
      index: this.index,
      sessions: this.sessions,
      machine: this.host.application.snapshot(),
    })
  }

  onCheckpoint(from: NodeId, message: Message<'checkpoint'>): void {
    const { sequence, digest, signature } = message
    if (sequence <= this.lowWatermark || sequence % this.parameters.checkpointInterval !== 0) return
    const known = this.checkpointVotes.some(
      (vote) => vote.replica === from && vote.sequence === sequence,
    )
    if (known || !isSigned(this, from, { kind: 'checkpoint', sequence, digest }, signature)) return
    this.keepLatestVotesOf(from)
    this.checkpointVotes.push({ replica: from, sequence, digest, signature })
    this.considerStable(sequence, digest, from)
  }

  /** Keeps at most one window of votes per replica, so that a Byzantine replica cannot exhaust memory. */
  private keepLatestVotesOf(replica: NodeId): void {
    const { logWindow, checkpointInterval } = this.parameters
    const votes = this.checkpointVotes.filter((vote) => vote.replica === replica)
    if (votes.length <= logWindow / checkpointInterval) return
    const lowest = votes.reduce((min, vote) => (vote.sequence < min.sequence ? vote : min))
    this.checkpointVotes.splice(this.checkpointVotes.indexOf(lowest), 1)
  }

  /** A checkpoint is stable once a quorum has signed it. */
  private considerStable(sequence: number, digest: Digest, source: NodeId): void {
    const votes: Vote[] = this.checkpointVotes
      .filter((vote) => vote.sequence === sequence && equalBytes(vote.digest, digest))
      .map(({ replica, signature }) => ({ replica, signature }))
      .sort((left, right) => left.replica - right.replica)
    if (votes.length < this.stableQuorum) return
    const checkpoints = votes.slice(0, this.stableQuorum)
    this.learnStable(StableCertificate({ sequence, digest, checkpoints }), source)
  }

  /** Handles the proof of a stable checkpoint, whose state `source` has. */
  learnStable(certificate: StableCertificate, source: NodeId): void {
    const { sequence, digest } = certificate
    if (sequence <= this.lowWatermark) return
    const own = this.ownCheckpoints.find((checkpoint) => checkpoint.sequence === sequence)
    if (own !== undefined) {
      if (!equalBytes(own.digest, digest)) {
        throw new Error(`stable checkpoint ${sequence} differs from the state of this replica`)
      }
      this.makeStable(certificate, own.content)
    } else if (sequence > this.executed) fetchState(this, certificate, source)
  }

  /** Moves the watermarks to a checkpoint whose state this replica has, and discards all up to it. */
  makeStable(certificate: StableCertificate, content: Uint8Array): void {
    const { sequence } = certificate
    const { highWatermark } = this
    for (let n = this.lowWatermark + 1; n <= highWatermark && n <= sequence; n += 1) {
      this.ballots.delete(n)
    }
    const position = this.record({ kind: 'stable', certificate, content })
    this.ownVotes = this.ownVotes.filter((vote) => vote.sequence > sequence)
    this.checkpointVotes = this.checkpointVotes.filter((vote) => vote.sequence > sequence)
    this.ownCheckpoints = this.ownCheckpoints.filter((own) => own.sequence > sequence)
    // There is room now for more of what the new view orders, and for new batches.
    for (const prePrepare of this.orderedAfter(highWatermark)) this.prepare(prePrepare, position)
    this.proposeBatches()
  }

  /** Restores the state machine and the sessions from the stable checkpoint. */
  restoreStable(): void {
    if (this.stable === undefined) return
    const { index, sessions, machine } = decode(CheckpointContent, this.stableContent)
    this.host.application.restore(machine)
    this.sessions = sessions
    this.index = index
    this.executed = this.stable.sequence
  }

  // ── The view-change timer (§4.4, §4.5.2): a backup times the requests that it waits for. ──

  /**
   * Starts the timer for the oldest pending request, unless it is already running. The timer tracks only that
   * request, which exposes a primary that serves other clients and starves this one.
   */
  awaitExecution(): void {
    if (this.changing || this.isPrimary || this.awaited !== undefined) return
    const oldest = oldestWaiting(this)
    if (oldest === undefined) return
    this.awaited = { client: oldest.client, sequence: oldest.sequence }
    this.host.setTimer('viewChange', this.viewChangeTimeout)
  }

  stopAwaiting(): void {
    this.awaited = undefined
    this.host.cancelTimer('viewChange')
  }

  /** Restarts or stops the timer, so that it runs only for a pending request. */
  private updateAwaited(): void {
    if (this.awaited !== undefined && !isWaiting(this, this.awaited)) this.stopAwaiting()
    this.awaitExecution()
  }

  /** Removes a pending request that was executed, or superseded by its client's next one. */
  forgetRequest({ client, sequence }: RequestId): void {
    const known = this.requests.get(client)
    if (known !== undefined && known.sequence <= sequence) this.requests.delete(client)
    this.updateAwaited()
  }

  /** T, and twice as long for each view left after the first before a request was executed (§4.5.2). */
  get viewChangeTimeout(): Micros {
    const { viewChangeTimeoutMs, longestTimeoutMs } = this.parameters
    const doublings = Math.min(Math.max(0, this.consecutiveViewChanges - 1), 30)
    return micros(Math.min(longestTimeoutMs, viewChangeTimeoutMs * 2 ** doublings))
  }

  // ── View change (§4.4): a replica that suspects the primary leaves the view and reports what it prepared.
  // ──

  /** Leaves the current view. Until the new one begins, the replica orders nothing. */
  private startViewChange(view: number): void {
    this.record({ kind: 'viewChange', view })
    this.consecutiveViewChanges += 1
    this.newViewAwaited = false
    this.stopAwaiting()
    this.proposals = []
    this.announceViewChange()
    this.considerViewChanges()
  }

  announceViewChange(): void {
    const viewChange = this.makeViewChange()
    this.viewChanges[this.host.self] = viewChange
    this.broadcast({ kind: 'viewChange', viewChange })
  }

  makeViewChange(): ViewChange {
    const { view, stable } = this
    const prepared = this.preparedCertificates()
    const signature = this.sign({ kind: 'viewChange', view, stable, prepared })
    return ViewChange({ view, replica: this.host.self, stable, prepared, signature })
  }

  /** P: what is prepared here since the stable checkpoint, in whatever view. */
  preparedCertificates(): PreparedCertificate[] {
    const prepared: PreparedCertificate[] = []
    for (let n = this.lowWatermark + 1; n <= this.highWatermark; n += 1) {
      const certificate = this.log.get(n)?.prepared
      if (certificate !== undefined) prepared.push(certificate)
    }
    return prepared
  }

  onViewChange(from: NodeId, { viewChange }: Message<'viewChange'>): void {
    const { view, replica } = viewChange
    if (replica !== from || !this.isAhead(view)) return
    const known = this.viewChanges[from]
    if (known !== undefined && known.view >= view) return
    if (!this.isValidViewChange(viewChange)) return
    this.viewChanges[from] = viewChange
    this.considerViewChanges()
  }

  /** Whether this replica has yet to enter the view. */
  private isAhead(view: number): boolean {
    return view > this.view || (view === this.view && this.changing)
  }

  /** Signed by its replica, with a proof of its checkpoint and of each batch that it claims to have prepared. */
  private isValidViewChange(viewChange: ViewChange): boolean {
    return (
      this.isViewChangeSigned(viewChange) &&
      this.isCheckpointProved(viewChange) &&
      this.arePreparedProved(viewChange)
    )
  }

  isViewChangeSigned({ view, replica, stable, prepared, signature }: ViewChange): boolean {
    return isSigned(this, replica, { kind: 'viewChange', view, stable, prepared }, signature)
  }

  /** C. */
  isCheckpointProved({ stable }: ViewChange): boolean {
    return stable === undefined || isStableProof(this, stable)
  }

  /** P: each between the watermarks, in order, and of an earlier view. */
  arePreparedProved({ view, stable, prepared }: ViewChange): boolean {
    const low = stable?.sequence ?? 0
    let last = low
    for (const certificate of prepared) {
      const { prePrepare } = certificate
      const inWindow = prePrepare.sequence <= low + this.parameters.logWindow
      if (prePrepare.sequence <= last || !inWindow || prePrepare.view >= view) return false
      if (!isPreparedProof(this, certificate)) return false
      last = prePrepare.sequence
    }
    return true
  }

  /** Joins a view change to a later view, begins the new view, or starts to wait for it. */
  private considerViewChanges(): void {
    const joined = this.viewToJoin()
    if (joined !== undefined) {
      this.startViewChange(joined)
      return
    }
    if (!this.changing) return
    if (this.isPrimary && this.countFrom(this.view, this.view) >= this.quorum) this.beginNewView()
    else if (!this.newViewAwaited && this.countFrom(this.view) >= this.quorum) {
      // Only now can the new view be expected, so the timer starts only now (§4.5.2). Replicas that have moved
      // to later views count too, because they did not see this one begin.
      this.newViewAwaited = true
      this.host.setTimer('viewChange', this.viewChangeTimeout)
    }
  }

  /**
   * If f + 1 others have left for later views, one of them is correct. This replica then joins the
   * smallest of these views, even if its own timer still runs (§4.5.2).
   */
  private viewToJoin(): number | undefined {
    let later = 0
    let smallest = Number.POSITIVE_INFINITY
    for (const viewChange of this.viewChanges) {
      if (viewChange === undefined || viewChange.view <= this.view) continue
      later += 1
      smallest = Math.min(smallest, viewChange.view)
    }
    return later > this.faulty ? smallest : undefined
  }

  /** How many replicas have left for one of these views. */
  private countFrom(first: number, last = Number.POSITIVE_INFINITY): number {
    let count = 0
    for (const viewChange of this.viewChanges) {
      if (viewChange !== undefined && viewChange.view >= first && viewChange.view <= last)
        count += 1
    }
    return count
  }

  // ── New view (§4.4): its primary proves that it keeps what earlier views may have committed. ──

  private beginNewView(): void {
    const { view } = this
    const viewChanges = this.viewChangesForNewView()
    const content = newViewContent(viewChanges)
    const prePrepares = this.prePreparesOf(content)
    const signature = this.sign({ kind: 'newView', view, viewChanges, prePrepares })
    const newView = NewView({ view, viewChanges, prePrepares, signature })
    this.enterNewView(newView, content)
  }

  /** V: this replica's own view change, and as many others as a quorum needs. */
  viewChangesForNewView(): ViewChange[] {
    const { self } = this.host
    const own = this.viewChanges[self] as ViewChange
    const others = this.viewChanges.filter(
      (viewChange): viewChange is ViewChange =>
        viewChange?.view === this.view && viewChange.replica !== self,
    )
    return [own, ...others.slice(0, this.quorum - 1)].sort(
      (left, right) => left.replica - right.replica,
    )
  }

  /** O. */
  prePreparesOf({ low, digests }: NewViewContent): PrePrepare[] {
    return digests.map((digest, i) => this.signPrePrepare(this.view, low + 1 + i, digest))
  }

  onNewView({ newView }: Message<'newView'>): void {
    const { view, viewChanges } = newView
    if (!this.isAhead(view) || this.primaryOf(view) === this.host.self) return
    if (!isNewViewSigned(this, newView) || !this.areViewChangesFor(view, viewChanges)) return
    const content = newViewContent(viewChanges)
    if (this.followsFrom(newView, content)) this.enterNewView(newView, content)
  }

  /** Is V made of valid view changes to this view, of a quorum? */
  private areViewChangesFor(view: number, viewChanges: readonly ViewChange[]): boolean {
    if (viewChanges.length !== this.quorum) return false
    let last = -1
    for (const viewChange of viewChanges) {
      if (viewChange.replica <= last || !this.isMadeFor(view, viewChange)) return false
      last = viewChange.replica
      const known = this.viewChanges[viewChange.replica]
      const verified = known !== undefined && ViewChange.equal(known, viewChange)
      if (!verified && !this.isValidViewChange(viewChange)) return false
    }
    return true
  }

  /** A view change for another view does not cover what the replica has prepared since. */
  isMadeFor(view: number, viewChange: ViewChange): boolean {
    return viewChange.view === view
  }

  /** Is O what follows from V? A backup computes it for itself. */
  followsFrom({ view, prePrepares }: NewView, { low, digests }: NewViewContent): boolean {
    return (
      prePrepares.length === digests.length &&
      prePrepares.every(
        (prePrepare, i) =>
          prePrepare.view === view &&
          prePrepare.sequence === low + 1 + i &&
          equalBytes(prePrepare.digest, digests[i] as Digest) &&
          isPrePrepareSigned(this, prePrepare),
      )
    )
  }

  private enterNewView(newView: NewView, content: NewViewContent): void {
    if (content.stable !== undefined) {
      this.learnStable(content.stable, this.holderOf(newView, content.low))
    }
    const position = this.record({ kind: 'newView', newView })
    // The new-view message must precede the primary's other messages in this view.
    if (this.isPrimary) this.broadcast({ kind: 'newView', newView })
    this.newViewAwaited = false
    this.stopAwaiting()
    this.adoptNewView(content)
    for (const prePrepare of this.orderedAfter(this.lowWatermark)) {
      this.prepare(prePrepare, position)
    }
    this.awaitExecution()
    this.proposeBatches()
  }

  /** Sets the volatile state that follows from the stored new-view message. */
  adoptNewView({ low, digests }: NewViewContent): void {
    this.viewFloor = low
    this.assigned = Math.max(low + digests.length, this.lowWatermark)
    this.proposals = this.isPrimary
      ? this.queue.map(({ client, sequence }) => ({ client, sequence }))
      : []
  }

  /** Another replica that reports checkpoint `low` as stable. */
  private holderOf({ viewChanges }: NewView, low: number): NodeId {
    const { self } = this.host
    const holder = viewChanges.find(
      ({ replica, stable }) => replica !== self && stable?.sequence === low,
    )
    return holder?.replica ?? self
  }

  /** The pre-prepare of this sequence number in the new view's O, if it is there. */
  private orderedByNewView(sequence: number): PrePrepare | undefined {
    const prePrepares = this.newView?.prePrepares
    const first = prePrepares?.[0]
    return first === undefined ? undefined : prePrepares?.[sequence - first.sequence]
  }

  // ── Retransmission and state transfer (thesis, §5.2, §5.3). ──

  private setStatusTimer(): void {
    this.host.setTimer('status', micros(this.parameters.statusMs))
  }

  private tick(): void {
    this.setStatusTimer()
    this.ticks += 1
    watchTransfer(this)
    relayRequests(this)
    sendStatusIfStalled(this)
  }

  onStatus(from: NodeId, status: Message<'status'>): void {
    answerStatus(this, from, status)
  }

  onFetchState(from: NodeId, message: Message<'fetchState'>): void {
    sendState(this, from, message)
  }

  /** Is this the part of a state that a quorum has certified? */
  isPart(data: Uint8Array, digest: Digest): boolean {
    return equalBytes(this.host.hash(data), digest)
  }

  // ── Signatures and digests. ──

  sign(statement: Statement): Signature {
    return this.host.sign(encode(Statement, statement))
  }

  digestOf<T>(type: Type<T>, value: NoInfer<T>): Digest {
    return this.host.hash(encode(type, value))
  }
}
