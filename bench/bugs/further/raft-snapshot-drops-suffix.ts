// Raft with snapshots (Ongaro and Ousterhout, USENIX ATC 2014, section 7 of the extended version),
// with reads that go through the log. It tolerates the crash of f servers of 2f + 1, and servers
// may restart.
//
// The bug (Zeebe, issue 6092 of camunda/camunda): a follower that installs a snapshot deletes the
// entries after it, even if the snapshot is a prefix of its log. The leader may have counted those
// entries towards a commit. With fixed=1 the follower keeps them. The bug needs 3 nodes.
//
// Unlike Zeebe, this model sends a snapshot in one message, and takes one after every two entries.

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
const Operation = struct({ request: requestId, command: Command })
const Entry = struct({ term: natural, operation: option(Operation) })
const Snapshot = struct({
  index: natural,
  term: natural,
  state: bytes,
  sessions: list(struct({ client: natural, sequence: natural, result: bytes, lastUsed: natural })),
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
  // On failure, `index` is the follower's commit index, from which the leader can safely resume.
  appendReply: { term: natural, success: bool, index: natural },
})
const Record = union({
  term: { term: natural, votedFor: option(nodeId) },
  entries: { after: natural, entries: list(Entry) },
  snapshot: { snapshot: Snapshot, keepsSuffix: bool },
})
const entriesPerSnapshot = 2

export class Raft extends machine({
  state: {
    currentTerm: durable(natural),
    votedFor: durable(option(nodeId)),
    snapshot: durable(Snapshot),
    // The entries after the snapshot.
    log: durable(list(Entry)),
    leader: option(nodeId),
    votes: nodeSet,
    commitIndex: natural,
    matchIndex: perNode(natural),
    sessions: Sessions,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {
    fixed: {
      what: 'keep the entries that follow an installed snapshot',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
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

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (!this.isLeader()) return this.refuse(request, 'not the leader')
    this.append({ request, command })
    for (const peer of this.host.peers) this.replicate(peer, this.lastIndex() - 1)
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.term > this.currentTerm) this.enterTerm(message.term, undefined)
    if (message.term < this.currentTerm) {
      if (message.kind === 'appendEntries') this.reject(from)
      return
    }
    if (message.kind === 'requestVote')
      this.onRequestVote(from, message.lastLogIndex, message.lastLogTerm)
    else if (message.kind === 'vote') this.onVote(from)
    else if (message.kind === 'appendEntries') this.onAppendEntries(from, message)
    else if (message.kind === 'installSnapshot') this.onInstallSnapshot(from, message.snapshot)
    else this.onAppendReply(from, message.success, message.index)
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.leader = undefined
    this.votes.clear()
    this.matchIndex.clear()
  }

  campaign() {
    this.restartElectionTimer()
    if (this.isLeader()) return
    const term = this.currentTerm + 1
    this.enterTerm(term, this.host.self)
    this.votes.add(this.host.self)
    const lastLogIndex = this.lastIndex()
    this.broadcast({
      kind: 'requestVote',
      term,
      lastLogIndex,
      lastLogTerm: this.termAt(lastLogIndex),
    })
  }

  onRequestVote(from: NodeId, lastLogIndex: number, lastLogTerm: number) {
    const lead = lastLogTerm - this.termAt(this.lastIndex()) || lastLogIndex - this.lastIndex()
    if (lead < 0 || (this.votedFor ?? from) !== from) return
    this.record({ kind: 'term', term: this.currentTerm, votedFor: from })
    this.restartElectionTimer()
    this.host.send(from, { kind: 'vote', term: this.currentTerm })
  }

  onVote(from: NodeId) {
    if (this.isLeader() || !this.votes.has(this.host.self)) return
    if (this.votes.add(from).size < this.majority()) return
    this.leader = this.host.self
    this.append(undefined)
    this.heartbeat()
  }

  heartbeat() {
    for (const peer of this.host.peers)
      this.replicate(peer, this.matchIndex.get(peer) ?? this.commitIndex)
    this.host.setTimer('heartbeat', 100_000)
  }

  append(operation: Infer<typeof Operation> | undefined) {
    const entries = [{ term: this.currentTerm, operation }]
    this.record({ kind: 'entries', after: this.lastIndex(), entries })
  }

  replicate(peer: NodeId, prevLogIndex: number) {
    const { currentTerm: term, snapshot } = this
    if (prevLogIndex < snapshot.index)
      return this.host.send(peer, { kind: 'installSnapshot', term, snapshot })
    this.host.send(peer, {
      kind: 'appendEntries',
      term,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.log.slice(prevLogIndex - snapshot.index),
      leaderCommit: this.commitIndex,
    })
  }

  onAppendReply(from: NodeId, success: boolean, index: number) {
    if (!this.isLeader()) return
    if (success) this.noteMatch(from, index)
    else this.replicate(from, index)
  }

  onAppendEntries(
    from: NodeId,
    message: Extract<Infer<typeof Message>, { kind: 'appendEntries' }>,
  ) {
    const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    this.leader = from
    this.restartElectionTimer()
    // The entries in the snapshot are committed, so they match those of the leader.
    const matches = (index: number, term: number) =>
      index < this.snapshot.index || this.termAt(index) === term
    if (!matches(prevLogIndex, prevLogTerm)) return this.reject(from)
    const firstNew = entries.findIndex((entry, i) => !matches(prevLogIndex + i + 1, entry.term))
    if (firstNew >= 0)
      this.record({
        kind: 'entries',
        after: prevLogIndex + firstNew,
        entries: entries.slice(firstNew),
      })
    const index = prevLogIndex + entries.length
    this.commitUpTo(Math.min(leaderCommit, index))
    this.acknowledge(from, index)
  }

  onInstallSnapshot(from: NodeId, snapshot: Infer<typeof Snapshot>) {
    this.leader = from
    this.restartElectionTimer()
    if (snapshot.index > this.commitIndex) {
      const isPrefix = this.termAt(snapshot.index) === snapshot.term
      this.record({
        kind: 'snapshot',
        snapshot,
        keepsSuffix: isPrefix && this.parameters.fixed === 1,
      })
      this.restore()
    }
    this.acknowledge(from, this.commitIndex)
  }

  acknowledge(leader: NodeId, index: number) {
    this.host.send(leader, { kind: 'appendReply', term: this.currentTerm, success: true, index })
  }

  reject(leader: NodeId) {
    this.host.send(leader, {
      kind: 'appendReply',
      term: this.currentTerm,
      success: false,
      index: this.commitIndex,
    })
  }

  /** A node sends an entry only once it is on its own disk, so it counts itself. */
  noteMatch(from: NodeId, index: number) {
    this.matchIndex.set(from, Math.max(index, this.matchIndex.get(from) ?? 0))
    const indexes = this.host.peers.map((peer) => this.matchIndex.get(peer) ?? 0)
    const replicated = indexes.sort((a, b) => b - a)[this.majority() - 2] ?? 0
    if (this.termAt(replicated) === this.currentTerm) this.commitUpTo(replicated)
  }

  commitUpTo(last: number) {
    if (last <= this.commitIndex) return
    const { index } = this.snapshot
    for (const { term, operation } of this.log.slice(this.commitIndex - index, last - index))
      this.execute(++this.commitIndex, term, operation)
    if (this.commitIndex - index >= entriesPerSnapshot) this.compact()
  }

  compact() {
    const snapshot = {
      index: this.commitIndex,
      term: this.termAt(this.commitIndex),
      state: this.host.application.snapshot(),
      sessions: [...this.sessions].map(([client, session]) => ({ client, ...session })),
    }
    this.record({ kind: 'snapshot', snapshot, keepsSuffix: true })
  }

  restore() {
    const { index, term, state, sessions } = this.snapshot
    this.host.application.restore(state)
    this.sessions = new Map(sessions.map(({ client, ...session }) => [client, session]))
    this.commitIndex = index
    this.host.output({ kind: 'restored', index, term })
  }

  /** Executes and reports a committed entry. A read is reported as a no-op. */
  execute(index: number, term: number, operation: Infer<typeof Operation> | undefined) {
    const { application } = this.host
    const entry = { kind: 'committed', index, term } as const
    if (operation?.command.kind !== 'write') {
      this.host.output({ ...entry, command: new Uint8Array(), request: undefined, applied: false })
      if (operation && this.isLeader())
        this.host.reply(operation.request, {
          kind: 'done',
          result: application.query(operation.command.body),
        })
      return
    }
    const { request, command } = operation
    const run = runOnce(application, this.sessions, request, command.body, index, 10_000)
    this.host.output({ ...entry, command: command.body, request, applied: run.kind === 'ran' })
    if (!this.isLeader()) return
    if (run.kind === 'expired') this.refuse(request, 'session expired')
    else if (run.result) this.host.reply(request, { kind: 'done', result: run.result })
  }

  refuse(request: RequestId, reason: string) {
    this.host.reply(request, { kind: 'refused', reason, leader: this.leader })
  }

  isLeader() {
    return this.leader === this.host.self
  }

  termAt(index: number) {
    if (index === this.snapshot.index) return this.snapshot.term
    return this.log[index - this.snapshot.index - 1]?.term ?? 0
  }

  lastIndex() {
    return this.snapshot.index + this.log.length
  }

  majority() {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  restartElectionTimer() {
    this.host.setTimer('election', Math.floor(1_000_000 * (1 + this.host.random())))
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'term') {
      this.currentTerm = record.term
      this.votedFor = record.votedFor
    } else if (record.kind === 'snapshot') {
      this.log = record.keepsSuffix
        ? this.log.slice(record.snapshot.index - this.snapshot.index)
        : []
      this.snapshot = record.snapshot
    } else {
      this.log.splice(record.after - this.snapshot.index)
      for (const entry of record.entries) this.log.push(entry)
    }
  }
}

export default defineProtocol({
  name: 'raft-snapshot-drops-suffix',
  family: 'crash',
  shape: 'log',
  node: Raft,
})
