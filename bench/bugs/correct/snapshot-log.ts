// Raft (Ongaro's dissertation, 2014) with snapshots (section 5.1), sessions (6.3), ReadIndex (6.4),
// and batching and pipelining (10.2.2). It tolerates the crash of f servers of 2f + 1, where f is at
// least 1, and servers may restart.
//
// It has no known bug, whatever the values of its parameters. With their defaults, a short run never
// takes a snapshot or fills a batch.
//
// biome-ignore-all lint/style/noExcessiveLinesPerFile: the benchmark mutates a protocol in one file.

import {
  bool,
  bytes,
  defineProtocol,
  durable,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  option,
  perNode,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'
import { runOnce, Sessions } from 'quorate/machines'

const Command = union({ write: { body: bytes }, read: { body: bytes } })
const Entry = struct({ term: natural, request: option(requestId), body: bytes })
const Snapshot = struct({
  index: natural,
  term: natural,
  state: bytes,
  sessions: list(struct({ client: natural, sequence: natural, result: bytes, lastUsed: natural })),
})
const Progress = struct({
  nextIndex: natural,
  matchIndex: natural,
  // The last index of each message that is not acknowledged yet.
  inFlight: list(natural),
  // After a rejection, only one message is in flight until the follower acknowledges one.
  isProbing: bool,
  readRound: natural,
})
const Message = union({
  requestVote: { term: natural, lastLogIndex: natural, lastLogTerm: natural },
  vote: { term: natural },
  appendEntries: {
    term: natural,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: list(Entry),
    leaderCommit: natural,
  },
  installSnapshot: { term: natural, snapshot: Snapshot },
  appended: { term: natural, index: natural },
  rejected: { term: natural, prevLogIndex: natural, commitIndex: natural },
  confirm: { term: natural, round: natural },
  confirmed: { term: natural, round: natural },
})
const Record = union({
  term: { term: natural, votedFor: option(nodeId) },
  entries: { after: natural, entries: list(Entry) },
  snapshot: { snapshot: Snapshot },
})

type Of<Kind> = Extract<Infer<typeof Message>, { kind: Kind }>

const maxSessions = 10_000
const heartbeatMicros = 100_000
const electionMicros = 1_000_000

export class SnapshotLog extends machine({
  state: {
    currentTerm: durable(natural),
    votedFor: durable(option(nodeId)),
    snapshot: durable(Snapshot),
    // The entries after the snapshot.
    log: durable(list(Entry)),
    leader: option(nodeId),
    votes: nodeSet,
    commitIndex: natural,
    sessions: Sessions,
    progress: perNode(Progress),
    reads: list(struct({ request: requestId, body: bytes, round: natural })),
    readRound: natural,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {
    snapshotEntries: {
      what: 'committed entries between two snapshots',
      unit: 'entries',
      initial: 10_000,
      minimum: 1,
      maximum: 1_000_000,
      valuesToTry: [1, 2, 3, 5],
    },
    maxBatchEntries: {
      what: 'the most entries in one message',
      unit: 'entries',
      initial: 64,
      minimum: 1,
      maximum: 10_000,
      valuesToTry: [1, 2, 3, 5],
    },
    maxInFlight: {
      what: 'the most unacknowledged batches for each follower',
      unit: 'messages',
      initial: 8,
      minimum: 1,
      maximum: 1_000,
      valuesToTry: [1, 2, 3, 5],
    },
  },
}) {
  start() {
    if (this.snapshot.index > 0) this.restore()
    this.restartElectionTimer()
  }

  timeout(timer: 'election' | 'heartbeat') {
    if (timer === 'election') this.campaign()
    else if (this.isLeader()) this.heartbeat()
  }

  propose({ kind, body }: Infer<typeof Command>, request: RequestId) {
    if (!this.isLeader()) return this.refuse(request, 'not the leader')
    if (kind === 'write') return this.append(request, body)
    this.reads.push({ request, body, round: ++this.readRound })
    this.confirmLeadership()
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.term > this.currentTerm) this.enterTerm(message.term, undefined)
    if (message.term < this.currentTerm) return
    switch (message.kind) {
      case 'requestVote':
        return this.onRequestVote(from, message)
      case 'vote':
        return this.onVote(from)
      case 'appendEntries':
        return this.onAppendEntries(from, message)
      case 'installSnapshot':
        return this.onInstallSnapshot(from, message)
      case 'appended':
        return this.onAppended(from, message)
      case 'rejected':
        return this.onRejected(from, message)
      case 'confirm':
        return this.host.send(from, { ...message, kind: 'confirmed' })
      case 'confirmed':
        return this.onConfirmed(from, message)
    }
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'term') {
      this.currentTerm = record.term
      this.votedFor = record.votedFor
    } else if (record.kind === 'entries') {
      this.log.splice(record.after - this.snapshot.index)
      for (const entry of record.entries) this.log.push(entry)
    } else {
      const { index, term } = record.snapshot
      this.log = this.termAt(index) === term ? this.entriesBetween(index, this.lastIndex()) : []
      this.snapshot = record.snapshot
    }
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.leader = undefined
    this.votes.clear()
    this.progress.clear()
    for (const { request } of this.reads.splice(0)) this.refuse(request, 'not the leader')
  }

  campaign() {
    this.restartElectionTimer()
    if (this.isLeader()) return
    const term = this.currentTerm + 1
    this.enterTerm(term, this.host.self)
    this.votes.add(this.host.self)
    const lastLogIndex = this.lastIndex()
    const lastLogTerm = this.termAt(lastLogIndex)
    this.broadcast({ kind: 'requestVote', term, lastLogIndex, lastLogTerm })
  }

  onRequestVote(from: NodeId, { term, lastLogIndex, lastLogTerm }: Of<'requestVote'>) {
    const ownTerm = this.termAt(this.lastIndex())
    const isUpToDate =
      lastLogTerm > ownTerm || (lastLogTerm === ownTerm && lastLogIndex >= this.lastIndex())
    if (!isUpToDate || (this.votedFor ?? from) !== from) return
    this.record({ kind: 'term', term, votedFor: from })
    this.restartElectionTimer()
    this.host.send(from, { kind: 'vote', term })
  }

  onVote(from: NodeId) {
    if (this.leader !== undefined || !this.votes.has(this.host.self)) return
    if (this.votes.add(from).size < this.majority()) return
    this.leader = this.host.self
    for (const peer of this.host.peers) {
      this.progress.set(peer, {
        nextIndex: this.lastIndex() + 1,
        matchIndex: 0,
        inFlight: [],
        isProbing: false,
        readRound: 0,
      })
    }
    this.append(undefined, new Uint8Array())
    this.host.setTimer('heartbeat', heartbeatMicros)
  }

  append(request: RequestId | undefined, body: Uint8Array) {
    const entries = [{ term: this.currentTerm, request, body }]
    this.record({ kind: 'entries', after: this.lastIndex(), entries })
    for (const [peer, progress] of this.progress) this.replicate(peer, progress)
  }

  /** A follower that has missed a batch rejects the heartbeat, and so gets the batch again. */
  heartbeat() {
    for (const [peer, progress] of this.progress) {
      if (progress.isProbing) this.probe(peer, progress)
      else this.sendBatch(peer, progress, 0)
    }
    if (this.reads.length > 0) this.confirmLeadership()
    this.host.setTimer('heartbeat', heartbeatMicros)
  }

  replicate(peer: NodeId, progress: Infer<typeof Progress>) {
    const window = progress.isProbing ? 1 : this.parameters.maxInFlight
    while (progress.inFlight.length < window && progress.nextIndex <= this.lastIndex()) {
      this.sendBatch(peer, progress, this.parameters.maxBatchEntries)
      progress.inFlight.push(progress.nextIndex - 1)
    }
  }

  probe(peer: NodeId, progress: Infer<typeof Progress>) {
    progress.isProbing = true
    progress.nextIndex = progress.matchIndex + 1
    this.sendBatch(peer, progress, this.parameters.maxBatchEntries)
    progress.inFlight = [progress.nextIndex - 1]
  }

  /** Sends the snapshot instead if the next entry has been compacted. */
  sendBatch(peer: NodeId, progress: Infer<typeof Progress>, maxEntries: number) {
    const { currentTerm: term, snapshot } = this
    const prevLogIndex = progress.nextIndex - 1
    if (prevLogIndex < snapshot.index) {
      progress.nextIndex = snapshot.index + 1
      return this.host.send(peer, { kind: 'installSnapshot', term, snapshot })
    }
    const entries = this.entriesBetween(prevLogIndex, prevLogIndex + maxEntries)
    progress.nextIndex += entries.length
    this.host.send(peer, {
      kind: 'appendEntries',
      term,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries,
      leaderCommit: this.commitIndex,
    })
  }

  onAppendEntries(from: NodeId, message: Of<'appendEntries'>) {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    const { commitIndex } = this
    this.follow(from)
    // Committed entries match the leader's, even those that can no longer be compared.
    if (prevLogIndex < this.snapshot.index) return this.acknowledge(from, commitIndex)
    if (this.termAt(prevLogIndex) !== prevLogTerm)
      return this.host.send(from, { kind: 'rejected', term, prevLogIndex, commitIndex })
    const known = entries.findIndex((entry, i) => this.termAt(prevLogIndex + i + 1) !== entry.term)
    if (known >= 0)
      this.record({ kind: 'entries', after: prevLogIndex + known, entries: entries.slice(known) })
    const index = prevLogIndex + entries.length
    this.commitUpTo(Math.min(leaderCommit, index))
    this.acknowledge(from, index)
  }

  onInstallSnapshot(from: NodeId, { snapshot }: Of<'installSnapshot'>) {
    this.follow(from)
    if (snapshot.index > this.commitIndex) {
      this.record({ kind: 'snapshot', snapshot })
      this.restore()
    }
    this.acknowledge(from, this.commitIndex)
  }

  follow(leader: NodeId) {
    this.leader = leader
    this.restartElectionTimer()
  }

  acknowledge(leader: NodeId, index: number) {
    this.host.send(leader, { kind: 'appended', term: this.currentTerm, index })
  }

  onAppended(from: NodeId, { index }: Of<'appended'>) {
    const progress = this.progress.get(from)
    if (!progress || index < progress.matchIndex) return
    progress.matchIndex = index
    progress.nextIndex = Math.max(progress.nextIndex, index + 1)
    progress.inFlight = progress.inFlight.filter((last) => last > index)
    progress.isProbing = false
    this.replicate(from, progress)
    // A leader sends an entry only once it is on its own disk, so it counts itself.
    const replicated = this.reachedByMajority(({ matchIndex }) => matchIndex)
    if (this.termAt(replicated) === this.currentTerm) this.commitUpTo(replicated)
    this.answerReads()
  }

  onRejected(from: NodeId, { prevLogIndex, commitIndex }: Of<'rejected'>) {
    const progress = this.progress.get(from)
    if (!progress || progress.isProbing || prevLogIndex <= progress.matchIndex) return
    progress.matchIndex = Math.max(progress.matchIndex, commitIndex)
    this.probe(from, progress)
  }

  commitUpTo(last: number) {
    for (const entry of this.entriesBetween(this.commitIndex, last))
      this.execute(++this.commitIndex, entry)
    if (this.commitIndex - this.snapshot.index >= this.parameters.snapshotEntries) this.compact()
  }

  execute(index: number, { term, request, body }: Infer<typeof Entry>) {
    const run =
      request && runOnce(this.host.application, this.sessions, request, body, index, maxSessions)
    const applied = run?.kind === 'ran'
    this.host.output({ kind: 'committed', index, term, command: body, request, applied })
    if (!run || !this.isLeader()) return
    if (run.kind === 'expired') this.refuse(request, 'session expired')
    else if (run.result) this.answerWrite(request, run.result)
  }

  answerWrite(request: RequestId, result: Uint8Array) {
    this.host.reply(request, { kind: 'done', result })
  }

  compact() {
    const snapshot = {
      index: this.commitIndex,
      term: this.termAt(this.commitIndex),
      state: this.host.application.snapshot(),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    }
    this.record({ kind: 'snapshot', snapshot })
  }

  restore() {
    const { index, term, state, sessions } = this.snapshot
    this.host.application.restore(state)
    this.sessions = new Map(sessions.map(({ client, ...session }) => [client, session]))
    this.commitIndex = index
    this.host.output({ kind: 'restored', index, term })
  }

  confirmLeadership() {
    this.broadcast({ kind: 'confirm', term: this.currentTerm, round: this.readRound })
  }

  onConfirmed(from: NodeId, { round }: Of<'confirmed'>) {
    const progress = this.progress.get(from)
    if (!progress) return
    progress.readRound = Math.max(progress.readRound, round)
    this.answerReads()
  }

  /** Until an entry of its own term is committed, a leader may not know of all committed writes. */
  answerReads() {
    if (this.termAt(this.commitIndex) !== this.currentTerm) return
    const confirmed = this.reachedByMajority(({ readRound }) => readRound)
    for (const { request, body, round } of this.reads) {
      if (round <= confirmed) this.answerRead(request, body)
    }
    this.reads = this.reads.filter(({ round }) => round > confirmed)
  }

  answerRead(request: RequestId, body: Uint8Array) {
    this.host.reply(request, { kind: 'done', result: this.host.application.query(body) })
  }

  refuse(request: RequestId, reason: string) {
    this.host.reply(request, { kind: 'refused', reason, leader: this.leader })
  }

  /** The highest value that enough followers have reached to form a majority with the leader. */
  reachedByMajority(of: (progress: Infer<typeof Progress>) => number) {
    return [...this.progress.values()].map(of).sort((a, b) => b - a)[this.majority() - 2] ?? 0
  }

  entriesBetween(after: number, last: number) {
    if (last <= after) return []
    return this.log.slice(after - this.snapshot.index, last - this.snapshot.index)
  }

  /** 0 for an entry that is compacted or missing. */
  termAt(index: number) {
    if (index === this.snapshot.index) return this.snapshot.term
    return this.log[index - this.snapshot.index - 1]?.term ?? 0
  }

  lastIndex() {
    return this.snapshot.index + this.log.length
  }

  isLeader() {
    return this.leader === this.host.self
  }

  majority() {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  restartElectionTimer() {
    this.host.setTimer('election', Math.floor(electionMicros * (1 + this.host.random())))
  }
}

export default defineProtocol({
  name: 'snapshot-log',
  family: 'crash',
  shape: 'log',
  node: SnapshotLog,
})
