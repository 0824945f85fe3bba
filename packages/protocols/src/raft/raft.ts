import {
  type LogPosition,
  type Micros,
  type NodeId,
  type RequestId,
  type SnapshotHandle,
  successionDelay,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { type Execution, runOnce, type Session } from '@quorate/state-machines/session'
import { applyAddressBook, proposeAddressBook } from './address-book.ts'
import {
  addInflight,
  becomeReplicateIfReady,
  bytesOf,
  freeInflight,
  isStaleRejection,
  maySend,
} from './flow-control.ts'
import { RaftLog } from './log.ts'
import { continueChange, proposeConfiguration } from './membership.ts'
import { onRequestPreVote, onRequestPreVoteReply, startPreVote } from './pre-vote.ts'
import { isQuorum, reachedByQuorum } from './quorum.ts'
import {
  type Command,
  type Configuration,
  Entry,
  type EntryContent,
  type Message,
  type RaftCommand,
  type RaftMessage,
} from './raft.messages.ts'
import { checkRaftParameters } from './raft.parameters.ts'
import { Flow } from './raft.state.ts'
import {
  answerReads,
  confirmReads,
  dropReadIndexRequests,
  onReadIndex,
  onReadIndexReply,
  proposeRead,
  readsTimeout,
  refuseReads,
  retryReads,
  roundConfirmed,
} from './reads.ts'
import { answerCommitted, applyWrite } from './sessions.ts'
import {
  abandonSnapshots,
  beginSnapshot,
  onInstallSnapshot,
  onInstallSnapshotReply,
  restoreSnapshot,
  resumeSnapshots,
  snapshotWritten,
  takeSnapshotIfDue,
} from './snapshots.ts'
import {
  abandonTransfer,
  concludeTransfer,
  continueTransfer,
  onTimeoutNow,
  proposeTransfer,
} from './transfer.ts'

const noBytes = new Uint8Array(0)

/**
 * Raft, as in Diego Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (Stanford, 2014).
 * Comments refer to its sections and figures.
 *
 * Model: servers crash and recover from their disks; messages are lost, duplicated, delayed and reordered;
 * there are no Byzantine faults. Safe under full asynchrony (only lease reads assume bounded clock drift);
 * live while a majority is up and messages arrive well within an election timeout. Tolerates f crashed
 * servers of n > 2f.
 *
 * This class is figure 3.1, and reads from top to bottom: event handlers, elections (with leader stickiness),
 * replication at the leader (with CheckQuorum), replication at the follower, and commitment. Its state is in
 * raft.state.ts, its messages are in raft.messages.ts, its durable state is in the base class in log.ts, and
 * quorums are in quorum.ts.
 *
 * The extensions are functions over the state of this class: flow control (flow-control.ts), PreVote
 * (pre-vote.ts), client sessions (sessions.ts), ReadIndex and lease reads (reads.ts), log compaction and
 * InstallSnapshot (snapshots.ts), joint consensus and learners (membership.ts), and leadership transfer
 * (transfer.ts).
 */
export class Raft extends RaftLog {
  // ── Event handlers. ──

  start(): void {
    checkRaftParameters(this.parameters)
    this.adoptConfiguration()
    this.durableIndex = this.lastIndex
    if (this.snapshot !== undefined) restoreSnapshot(this, this.snapshot)
    this.restoreCommitIndex()
    this.awaitElection()
    // A restarted server may have heard from a leader just before it crashed. It applies leader stickiness as
    // if it had, because that leader's lease depends on it.
    if (this.currentTerm > 0) {
      this.leaderAlive = true
      this.host.setTimer('election', this.minimumElectionTimeout)
    }
  }

  receive(from: NodeId, message: RaftMessage): void {
    if (this.isIgnoredByStickiness(message)) return
    // A higher term makes any server a follower.
    const isNewTerm = message.term > this.currentTerm
    if (isNewTerm) this.stepDown(message.term)
    switch (message.kind) {
      case 'requestVote':
        return this.onRequestVote(from, message, isNewTerm)
      case 'requestVoteReply':
        return this.onRequestVoteReply(from, message)
      case 'appendEntries':
        return this.onAppendEntries(from, message)
      case 'appendEntriesAccepted':
        return this.onAppendEntriesAccepted(from, message)
      case 'appendEntriesRejected':
        return this.onAppendEntriesRejected(from, message)
      case 'requestPreVote':
        return onRequestPreVote(this, from, message)
      case 'requestPreVoteReply':
        return onRequestPreVoteReply(this, from, message)
      case 'installSnapshot':
        return onInstallSnapshot(this, from, message)
      case 'installSnapshotReply':
        return onInstallSnapshotReply(this, from, message)
      case 'timeoutNow':
        return onTimeoutNow(this, message)
      case 'readIndex':
        return onReadIndex(this, from, message)
      case 'readIndexReply':
        return onReadIndexReply(this, message)
    }
  }

  /**
   * Leader stickiness (§4.2.3): a server whose leader is alive ignores candidates, whatever their term, so
   * that partitioned or removed servers do not disrupt the cluster. Leadership transfer is exempt.
   */
  private isIgnoredByStickiness(message: RaftMessage): boolean {
    const asksForVote =
      message.kind === 'requestPreVote' || (message.kind === 'requestVote' && !message.transfer)
    return asksForVote && (this.leaderAlive || this.role === 'leader')
  }

  timeout(timer: (typeof Raft.schema.timers)[number]): void {
    switch (timer) {
      case 'election':
        return this.electionTimeout()
      case 'heartbeat':
        return this.heartbeatTimeout()
      case 'quorum':
        return this.checkQuorum()
      case 'transfer':
        return this.transferTimeout()
      case 'reads':
        return readsTimeout(this)
      case 'snapshot':
        return snapshotWritten(this)
      case 'apply':
        return this.commitThrough(this.commitIndex)
      case 'batch':
        if (this.role === 'leader') this.replicate()
    }
  }

  /** Handles a client request. Any server serves reads; only the leader accepts other commands. */
  propose(command: RaftCommand, request: RequestId): void {
    if (command.kind === 'read') {
      proposeRead(this, command, request)
      return
    }
    if (this.role !== 'leader') {
      this.refuse(request, this.leader === undefined ? 'no leader' : 'not the leader')
      return
    }
    if (this.transfer !== undefined) {
      this.refuse(request, 'transferring leadership')
      return
    }
    switch (command.kind) {
      case 'write':
        return this.proposeWrite(command, request)
      case 'configure':
        return proposeConfiguration(this, command, request)
      case 'transfer':
        return proposeTransfer(this, command, request)
      case 'addressBook':
        return proposeAddressBook(this, command, request)
    }
  }

  refuse(request: RequestId, reason: string): void {
    // Nothing has taken effect, so there is no disk to wait for.
    this.host.replyEagerly(request, { kind: 'refused', reason, leader: this.leader })
  }

  /** All records up to `position` are on disk. A candidate's own vote may count now, and a leader's own entries. */
  override durable(position: LogPosition): void {
    this.writesReached(position)
    if (this.ownVote !== undefined && position >= this.ownVote) {
      this.ownVote = undefined
      this.countVote(this.host.self)
    }
    if (this.role === 'leader') {
      this.matchIndex[this.host.self] = this.durableIndex
      this.advanceCommitIndex()
    }
  }

  connectionLost(peer: NodeId): void {
    if (peer === this.leader) this.leaderGone = true
  }

  snapshotDamaged(): void {
    takeSnapshotIfDue(this)
  }

  snapshotsInUse(): SnapshotHandle[] {
    return [this, ...this.flows].flatMap((holder) => holder?.snapshot?.content ?? [])
  }

  // ── Elections (§3.4). ──

  /**
   * The election timeout has two parts, which share one timer. After the minimum timeout without a message
   * from the leader, stickiness ends and the server may vote for another. After a further random time it
   * campaigns.
   */
  private electionTimeout(): void {
    if (this.leaderAlive) {
      this.leaderAlive = false
      this.host.setTimer(
        'election',
        this.leaderGone ? this.campaignDelay() : this.randomElectionSpread(),
      )
      return
    }
    this.leader = undefined
    refuseReads(this, 'no leader')
    if (this.mayCampaign()) startPreVote(this)
  }

  /** Starts a full election timeout, during which this server is free to vote. */
  awaitElection(): void {
    this.leaderAlive = false
    this.host.setTimer('election', this.minimumElectionTimeout + this.randomElectionSpread())
  }

  get minimumElectionTimeout(): Micros {
    return micros(this.parameters.electionTimeoutMs)
  }

  private campaignDelay(): Micros {
    const heartbeat = micros(this.parameters.heartbeatMs)
    return successionDelay(this.configuration.voters, this.host.self, this.leader, heartbeat)
  }

  randomElectionSpread(): Micros {
    return Math.floor(this.host.random() * micros(this.parameters.electionSpreadMs))
  }

  /**
   * Voters may campaign. So may a server that its latest configuration removes, until that configuration is
   * committed: it may be the only server with that entry, and then it would vote for no other (§4.2.2).
   */
  private mayCampaign(): boolean {
    return this.isVoter(this.host.self) || this.commitIndex < this.configurationIndex
  }

  /** Campaigns: starts a new term, votes for itself and sends RequestVote to the other voters. */
  startElection(transfer: boolean): void {
    this.role = 'candidate'
    this.leader = undefined
    this.votes.clear()
    this.awaitElection()
    // The candidate's vote counts once it is on disk, and the requests wait for that too. A leader's eager
    // sends rely on its term and vote being durable.
    this.ownVote = this.record({
      kind: 'vote',
      term: this.currentTerm + 1,
      votedFor: this.host.self,
    })
    const request = {
      kind: 'requestVote',
      term: this.currentTerm,
      lastLogIndex: this.lastIndex,
      lastLogTerm: this.lastTerm,
      transfer,
    } as const
    for (const voter of this.otherVoters()) this.host.send(voter, request)
  }

  /**
   * A leadership transfer ends stickiness only if its request raised this server's term (`isNewTerm`), since
   * only the previous leader has given up its lease. A delayed request may arrive when its term already has a
   * leader, whose lease relies on this server (§6.4.1).
   */
  onRequestVote(from: NodeId, message: Message<'requestVote'>, isNewTerm = false): void {
    const granted = message.term === this.currentTerm && this.mayVoteFor(from, message)
    if (granted) {
      if (this.votedFor !== from) this.recordVote(from)
      if (this.role !== 'follower') this.stepDown(this.currentTerm)
      else if (isNewTerm || !this.leaderAlive) this.awaitElection()
    }
    this.host.send(from, { kind: 'requestVoteReply', term: this.currentTerm, granted })
  }

  /** One vote per term, first come first served, and only for a log that is up to date (§3.4, §3.6.1). */
  mayVoteFor(candidate: NodeId, message: Message<'requestVote'>): boolean {
    return (
      (this.votedFor === undefined || this.votedFor === candidate) &&
      this.isUpToDate(message.lastLogIndex, message.lastLogTerm)
    )
  }

  /** Is a log with this last entry at least as up-to-date as the server's own (§3.6.1)? */
  isUpToDate(lastLogIndex: number, lastLogTerm: number): boolean {
    const { lastTerm } = this
    return lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= this.lastIndex)
  }

  recordVote(candidate: NodeId): void {
    this.record({ kind: 'vote', term: this.currentTerm, votedFor: candidate })
  }

  private onRequestVoteReply(from: NodeId, message: Message<'requestVoteReply'>): void {
    if (message.term === this.currentTerm && message.granted) this.countVote(from)
  }

  private countVote(from: NodeId): void {
    if (this.role !== 'candidate') return
    this.votes.add(from)
    if (isQuorum(this.configuration, this.votes)) this.becomeLeader()
  }

  private becomeLeader(): void {
    const { self } = this.host
    // The log may name a new member before the host knows its address.
    const nodes = Array.from({
      length: Math.max(this.host.nodes.length, (this.members.at(-1) ?? 0) + 1),
    })
    this.role = 'leader'
    this.leader = self
    this.leaderAlive = false
    this.ledTerm = this.currentTerm
    this.termStart = this.lastIndex + 1
    this.nextIndex = nodes.map(() => this.termStart)
    this.matchIndex = nodes.map(() => 0)
    this.matchIndex[self] = this.durableIndex
    this.acknowledgedRound = nodes.map(() => 0)
    this.flows = nodes.map(() => Flow.initial())
    this.confirmedRound = this.round
    this.leaseEnd = this.host.now()
    this.leaseForfeited = false
    this.quorumHeard = true
    this.host.cancelTimer('election')
    this.host.setTimer('heartbeat', micros(this.parameters.heartbeatMs))
    this.host.setTimer('quorum', this.minimumElectionTimeout)
    // Only with an entry of its own term can the leader commit those before it (§3.6.2), and only then
    // does it know how far the log is committed, which reads need (§6.4).
    this.append(this.termStart, [Entry({ term: this.currentTerm, content: { kind: 'noOp' } })])
    this.onNewLeader(self)
    this.beginRound()
  }

  private onNewLeader(leader: NodeId): void {
    concludeTransfer(this, leader)
    retryReads(this)
  }

  /** Steps down to follower, and adopts `term` if it is higher. A follower keeps its stickiness. */
  stepDown(term: number): void {
    if (term > this.currentTerm) {
      this.record({ kind: 'vote', term, votedFor: undefined })
      this.leader = undefined
      this.arrivingSnapshot = undefined
    }
    if (this.role === 'follower') return
    const led = this.role === 'leader'
    this.role = 'follower'
    this.votes.clear()
    this.ownVote = undefined
    this.awaitElection()
    if (led) this.forgetLeadership()
  }

  /**
   * Requests in the log stay unanswered, because another leader may still commit them. A client that retries
   * is answered from its session.
   */
  private forgetLeadership(): void {
    this.leader = undefined
    this.nextIndex = []
    this.matchIndex = []
    this.acknowledgedRound = []
    this.flows = []
    this.roundStarts = []
    this.change = undefined
    this.host.cancelTimer('heartbeat')
    this.host.cancelTimer('quorum')
    dropReadIndexRequests(this)
    refuseReads(this, 'not the leader')
  }

  // ── Replication: the leader (§3.5). It writes to its disk in parallel with sending (§10.2.1). ──

  private proposeWrite(command: Command<'write'>, request: RequestId): void {
    if (this.lastIndex - this.commitIndex >= this.parameters.maxUncommittedEntries) {
      this.refuse(request, 'too many in flight')
      return
    }
    const content: EntryContent = { kind: 'write', request, body: command.body }
    this.append(this.lastIndex + 1, [Entry({ term: this.currentTerm, content })])
    if (this.parameters.batchWrites) this.host.setTimer('batch', 0)
    else this.replicate()
  }

  /** Sends every member the entries that it lacks, as far as its inflight window allows. */
  replicate(): void {
    const { self } = this.host
    let last: Message<'appendEntries'> | undefined
    for (let i = 0; i < this.members.length; i += 1) {
      const member = this.members[i] as NodeId
      if (member !== self) last = this.replicateTo(member, last) ?? last
    }
  }

  /**
   * Sends entries to `to` from its nextIndex on, as far as its inflight window allows. `last` is the message
   * just sent to another follower, and is reused if both have the same nextIndex.
   */
  replicateTo(to: NodeId, last?: Message<'appendEntries'>): Message<'appendEntries'> | undefined {
    const flow = this.flows[to] as Flow
    let message: Message<'appendEntries'> | undefined
    while ((this.nextIndex[to] as number) <= this.lastIndex && maySend(this, flow)) {
      const prevLogIndex = (this.nextIndex[to] as number) - 1
      if (prevLogIndex < this.discardedIndex) {
        beginSnapshot(this, to)
        return undefined
      }
      message =
        last !== undefined && last.prevLogIndex === prevLogIndex && last.entries.length > 0
          ? last
          : this.appendEntriesAfter(prevLogIndex, this.parameters.maxEntriesPerAppend)
      this.sendEntries(to, message)
    }
    return message
  }

  /** An AppendEntries with the entries after `prevLogIndex`, limited by `atMost` and `maxBytesPerAppend`. */
  private appendEntriesAfter(prevLogIndex: number, atMost: number): Message<'appendEntries'> {
    const start = prevLogIndex - this.discardedIndex
    const limit = Math.min(this.log.length, start + atMost)
    let end = start
    for (let room = this.parameters.maxBytesPerAppend; end < limit && room > 0; end += 1) {
      room -= bytesOf(this.log[end] as Entry)
    }
    return {
      kind: 'appendEntries',
      term: this.currentTerm,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: start < end ? this.log.slice(start, end) : [],
      leaderCommit: this.commitIndex,
      round: this.round,
    }
  }

  /** @internal A method, so that a Byzantine leader can send other entries. */
  sendEntries(to: NodeId, message: Message<'appendEntries'>): void {
    addInflight(this, to, message.prevLogIndex, message.entries)
    // Sending before the leader's own write completes is safe: the leader counts itself only once its disk has
    // the entry, and its term and vote were durable before it was elected.
    this.host.sendEagerly(to, message)
  }

  onAppendEntriesAccepted(from: NodeId, message: Message<'appendEntriesAccepted'>): void {
    if (this.role !== 'leader' || message.term !== this.currentTerm) return
    this.acknowledgeRound(from, message.round)
    if (!this.members.includes(from)) return
    ;(this.flows[from] as Flow).heard = true
    const { matchIndex } = message
    const advanced = matchIndex > (this.matchIndex[from] as number)
    if (advanced) {
      freeInflight(this, from, matchIndex)
      this.matchIndex[from] = matchIndex
      this.nextIndex[from] = Math.max(this.nextIndex[from] as number, matchIndex + 1)
    }
    becomeReplicateIfReady(this, from, matchIndex)
    if (advanced) {
      this.advanceCommitIndex()
      continueChange(this)
      // Either may have ended this node's leadership.
      if (this.role !== 'leader') return
      continueTransfer(this, from)
    }
    this.replicateTo(from)
  }

  /** The follower's log does not match at prevLogIndex, so the leader lowers nextIndex and probes again. */
  onAppendEntriesRejected(from: NodeId, message: Message<'appendEntriesRejected'>): void {
    if (this.role !== 'leader' || message.term !== this.currentTerm) return
    this.acknowledgeRound(from, message.round)
    if (!this.members.includes(from)) return
    const flow = this.flows[from] as Flow
    flow.heard = true
    if (isStaleRejection(this, from, message.prevLogIndex)) return
    flow.state = 'probe'
    flow.awaitingProbe = false
    const next = Math.min(this.nextIndexAfterConflict(message), message.prevLogIndex)
    const acknowledged = this.matchIndex[from] as number
    this.nextIndex[from] = Math.max(next, acknowledged + 1)
    // A follower that lacks entries it has acknowledged has lost its disk, and there is nothing earlier to
    // try. Resending at once would loop forever, so wait for the next heartbeat or entry.
    if (message.prevLogIndex > acknowledged) this.replicateTo(from)
  }

  /** Skips all entries of a conflicting term at once (§3.5). */
  private nextIndexAfterConflict(message: Message<'appendEntriesRejected'>): number {
    const { conflictTerm, conflictIndex } = message
    if (conflictTerm === 0) return conflictIndex
    const afterTerm = this.firstIndexOfTerm(conflictTerm + 1)
    return this.termAt(afterTerm - 1) === conflictTerm ? afterTerm : conflictIndex
  }

  // ── Heartbeats and CheckQuorum. A quorum that answers a heartbeat round confirms the leadership (§6.4). ──

  private heartbeatTimeout(): void {
    this.host.setTimer('heartbeat', micros(this.parameters.heartbeatMs))
    resumeSnapshots(this)
    this.beginRound()
  }

  /** Starts a heartbeat round: sends every member an AppendEntries with the next round number. */
  beginRound(): void {
    const { self } = this.host
    this.round += 1
    this.acknowledgedRound[self] = this.round
    this.roundStarts.push({ round: this.round, at: this.host.now() })
    let last: Message<'appendEntries'> | undefined
    for (let i = 0; i < this.members.length; i += 1) {
      const member = this.members[i] as NodeId
      if (member !== self) last = this.sendHeartbeat(member, last)
    }
    this.confirmRounds()
  }

  /** Sends the entries that the follower lacks, or an empty AppendEntries if none can be sent. */
  private sendHeartbeat(
    to: NodeId,
    last: Message<'appendEntries'> | undefined,
  ): Message<'appendEntries'> | undefined {
    const sent = this.replicateTo(to, last)
    if (sent !== undefined) return sent
    // The log of a follower that waits for a snapshot may hold anything. Index 0 matches every log.
    const receivesSnapshot = (this.flows[to] as Flow).state === 'snapshot'
    const claimed = receivesSnapshot ? 0 : (this.nextIndex[to] as number) - 1
    const heartbeat =
      last !== undefined && last.prevLogIndex === claimed && last.entries.length === 0
        ? last
        : this.appendEntriesAfter(claimed, 0)
    this.sendEntries(to, heartbeat)
    return heartbeat
  }

  private acknowledgeRound(from: NodeId, round: number): void {
    if (round <= (this.acknowledgedRound[from] as number)) return
    this.acknowledgedRound[from] = round
    this.confirmRounds()
  }

  private confirmRounds(): void {
    const confirmed = this.quorumReached(this.acknowledgedRound, this.confirmedRound)
    if (confirmed === this.confirmedRound) return
    this.confirmedRound = confirmed
    this.quorumHeard = true
    roundConfirmed(this)
  }

  /** CheckQuorum: a leader that has not heard from a quorum for an election timeout steps down (§6.2). */
  private checkQuorum(): void {
    this.host.setTimer('quorum', this.minimumElectionTimeout)
    if (!this.quorumHeard) {
      this.stepDown(this.currentTerm)
      return
    }
    this.quorumHeard = false
    abandonSnapshots(this)
  }

  // ── Replication: the follower (§3.5). ──

  /** The five steps are those of figure 3.1. */
  private onAppendEntries(from: NodeId, message: Message<'appendEntries'>): void {
    // 1. Reject a leader of an earlier term.
    if (message.term < this.currentTerm) {
      this.rejectStaleLeader(from)
      return
    }
    this.hearLeader(from)
    // 2. Reject if the log does not hold the entry before the new ones.
    const { prevLogIndex, entries } = message
    if (!this.matchesLog(prevLogIndex, message.prevLogTerm)) {
      this.rejectEntries(from, message)
      return
    }
    // 3, 4. Append the new entries, replacing any that conflict with them.
    const first = this.firstNewEntry(prevLogIndex, entries)
    if (first < entries.length) {
      this.append(prevLogIndex + 1 + first, first === 0 ? entries : entries.slice(first))
    }
    // 5. Advance commitIndex to the leader's.
    const lastNewIndex = prevLogIndex + entries.length
    const committed = this.committedNow(message.leaderCommit, lastNewIndex)
    if (committed > this.commitIndex) this.commitThrough(committed)
    this.accept(from, lastNewIndex, message.round)
  }

  /** Handles any message from the leader of the current term: resets the election timer. */
  hearLeader(from: NodeId): void {
    if (this.role === 'leader') {
      throw new Error(`leads term ${this.currentTerm} and hears of node ${from} leading it (§3.4)`)
    }
    if (this.role !== 'follower') this.stepDown(this.currentTerm)
    this.leaderAlive = true
    this.leaderGone = false
    this.host.setTimer('election', this.minimumElectionTimeout)
    if (this.leader === from) return
    this.leader = from
    this.onNewLeader(from)
  }

  /**
   * The index in `entries` of the first entry that the log lacks, or `entries.length` if it has them all.
   * Matching entries, and those after them, must stay in the log, because the message may be an old one
   * (§3.5).
   */
  firstNewEntry(prevLogIndex: number, entries: readonly Entry[]): number {
    if (prevLogIndex === this.lastIndex) return 0
    let first = Math.max(0, this.discardedIndex - prevLogIndex)
    while (
      first < entries.length &&
      this.termAt(prevLogIndex + 1 + first) === (entries[first] as Entry).term
    ) {
      first += 1
    }
    return first
  }

  /** The new commitIndex. This log is known to match the leader's only up to the last new entry. */
  committedNow(leaderCommit: number, lastNewIndex: number): number {
    return Math.min(leaderCommit, lastNewIndex)
  }

  /** Acknowledges the log up to `matchIndex`. The reply is held until the entries are on disk. */
  accept(leader: NodeId, matchIndex: number, round: number): void {
    this.host.send(leader, {
      kind: 'appendEntriesAccepted',
      term: this.currentTerm,
      matchIndex,
      round,
    })
  }

  /** The higher term in the answer makes the sender step down. */
  rejectStaleLeader(to: NodeId): void {
    this.host.send(to, {
      kind: 'appendEntriesRejected',
      term: this.currentTerm,
      prevLogIndex: 0,
      conflictTerm: 0,
      conflictIndex: 0,
      round: 0,
    })
  }

  private rejectEntries(from: NodeId, message: Message<'appendEntries'>): void {
    const { prevLogIndex, round } = message
    const tooShort = prevLogIndex > this.lastIndex
    const conflictTerm = tooShort ? 0 : this.termAt(prevLogIndex)
    this.host.send(from, {
      kind: 'appendEntriesRejected',
      term: this.currentTerm,
      prevLogIndex,
      conflictTerm,
      conflictIndex: tooShort ? this.lastIndex + 1 : this.firstIndexOfTerm(conflictTerm),
      round,
    })
  }

  // ── Commit and apply (§3.6.2). ──

  /** The leader commits what a quorum has on disk. */
  private advanceCommitIndex(): void {
    const index = this.quorumReached(this.matchIndex, this.commitIndex)
    if (index > this.commitIndex && this.mayCommit(index)) this.commitThrough(index)
  }

  /** The highest value that a quorum has reached (`values` is by node), if above `floor`; else `floor`. */
  quorumReached(values: readonly number[], floor: number): number {
    return reachedByQuorum(this.configuration, values, floor)
  }

  /** Only entries of the leader's own term are committed by counting replicas (§3.6.2, figure 3.7). */
  mayCommit(index: number): boolean {
    return this.termAt(index) === this.currentTerm
  }

  /** Advances commitIndex and applies the committed entries in order, on leaders and followers alike. */
  commitThrough(index: number): void {
    this.commitIndex = index
    this.host.saveCommitIndex?.(index)
    const last = Math.min(index, this.lastApplied + this.parameters.maxAppliedAtOnce)
    if (last < index) this.host.setTimer('apply', 0)
    while (this.lastApplied < last) {
      const entry = this.entryAt(this.lastApplied + 1)
      if (
        entry.content.kind === 'write' &&
        this.host.application.prepare?.(entry.content.body) === false
      ) {
        this.host.setTimer('apply', 0)
        break
      }
      this.lastApplied += 1
      this.applyEntry(this.lastApplied, entry)
    }
    // Committed commands are never rolled back, so their undo records can go.
    this.host.application.forgetUndo(0)
    takeSnapshotIfDue(this)
    this.afterCommit()
  }

  /**
   * Figure 3.1 lets commitIndex start at 0. If the host has saved it, a restarted server can apply its log without a
   * leader, and knows which entries no leader may overwrite.
   */
  private restoreCommitIndex(): void {
    const saved = this.host.savedCommitIndex ?? 0
    if (saved <= this.commitIndex) return
    this.commitIndex = saved
    this.host.setTimer('apply', 0)
  }

  /** Resumes the reads and the membership change that were waiting for a commit. */
  afterCommit(): void {
    answerReads(this)
    if (this.role !== 'leader') return
    confirmReads(this)
    continueChange(this)
  }

  private applyEntry(index: number, entry: Entry): void {
    const { content, term } = entry
    let command: Uint8Array = noBytes
    let request: RequestId | undefined
    let applied = false
    switch (content.kind) {
      case 'noOp':
        break
      case 'write':
        command = content.body
        request = content.request
        applied = applyWrite(this, index, term, request, command)
        break
      case 'configuration':
        request = content.request
        if (request !== undefined) answerCommitted(this, term, request, noBytes)
        break
      case 'addressBook':
        request = content.request
        applyAddressBook(this, term, content)
        break
    }
    this.host.output({ kind: 'committed', index, term, command, request, applied })
  }

  // ── Safety rules of the extensions. They are methods so that a planted bug can override one. ──

  /** Has the leader committed an entry of its own term? Until then its commitIndex may be too low (§6.4). */
  hasCommittedInTerm(): boolean {
    return this.commitIndex >= this.termStart
  }

  /** ReadIndex: the read index must cover every committed entry. */
  maySetReadIndex(): boolean {
    return this.hasCommittedInTerm()
  }

  /** Lease read: only a valid lease lets the leader skip the heartbeat round. */
  canServeLeaseRead(lease: boolean): boolean {
    return lease && this.holdsLease()
  }

  /** ReadIndex: has the state machine applied the log up to this read index? */
  hasApplied(index: number): boolean {
    return index <= this.lastApplied
  }

  /** Is it certain that no other leader has been elected (§6.4.1)? */
  holdsLease(): boolean {
    return !this.leaseForfeited && this.maySetReadIndex() && this.host.now() < this.leaseEnd
  }

  /**
   * The lease duration, from the start of a round that a quorum confirmed. By leader stickiness, the quorum's
   * voters ignore candidates for the minimum election timeout on their own clocks. Their clocks may run fast
   * by the drift bound, while the leader's runs slow by as much.
   */
  leaseMicros(): Micros {
    const drift = this.parameters.clockDriftPpm
    return Math.floor((this.minimumElectionTimeout * (1e6 - drift)) / (1e6 + drift))
  }

  /** Client sessions: applies a committed write, unless it is a duplicate (§6.3). */
  execute(index: number, request: RequestId, body: Uint8Array): Execution {
    const { application } = this.host
    return runOnce(application, this.sessions, request, body, index, this.parameters.maxSessions)
  }

  /** Log compaction: a snapshot includes the sessions, or else a retry would be applied twice (§6.3). */
  sessionsToSave(): Map<number, Session> {
    return this.sessions
  }

  /** InstallSnapshot: only chunks of the same snapshot may be joined. */
  isOfSnapshot(
    arriving: { readonly index: number; readonly term: number },
    { lastIncludedIndex, lastIncludedTerm }: Message<'installSnapshot'>,
  ): boolean {
    return arriving.index === lastIncludedIndex && arriving.term === lastIncludedTerm
  }

  /** Joint consensus: a change of voters needs both majorities, or each could elect a leader (figure 4.2). */
  transitionTo(
    voters: readonly NodeId[],
    learners: readonly NodeId[],
  ): Parameters<typeof Configuration>[0] {
    const present = this.configuration.voters
    const same = voters.length === present.length && voters.every((v) => present.includes(v))
    return { voters, learners, oldVoters: same ? [] : present }
  }

  /**
   * Leadership transfer: the target's campaign bypasses stickiness, so the lease ends here.
   */
  sendTimeoutNow(to: NodeId): void {
    this.leaseForfeited = true
    this.host.sendEagerly(to, { kind: 'timeoutNow', term: this.currentTerm })
  }

  /** Leadership transfer: aborts if the target has not taken over within an election timeout. */
  transferTimeout(): void {
    abandonTransfer(this)
  }
}
