// Raft with Pre-Vote (Ongaro's dissertation, 2014, section 9.6), with reads that go through the
// log. It tolerates the crash of f servers of 2f + 1, and servers may restart.
//
// The bug (issue 196 of canonical/raft): the answer to a pre-vote request looks like a real vote.
// If it arrives after the candidate has begun the real election, the candidate counts it, so one
// term can have two leaders. With fixed=1 the answer says that it is a pre-vote. The bug needs 3
// nodes.
//
// In this model a granted pre-vote always has the term of its request.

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
  oneOf,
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
const Message = union({
  // A pre-vote request, and a vote that grants it, have the term in which the election would be held.
  requestVote: { term: natural, preVote: bool, lastLogIndex: natural, lastLogTerm: natural },
  vote: { term: natural, preVote: bool },
  voteRefused: { term: natural },
  appendEntries: {
    term: natural,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: list(Entry),
    leaderCommit: natural,
  },
  // On failure, `index` is the follower's commit index, from which the leader can safely resume.
  appendReply: { term: natural, success: bool, index: natural },
})
const Record = union({
  term: { term: natural, votedFor: option(nodeId) },
  entries: { after: natural, entries: list(Entry) },
})
type RequestVote = Extract<Infer<typeof Message>, { kind: 'requestVote' }>

export class Raft extends machine({
  state: {
    currentTerm: durable(natural),
    votedFor: durable(option(nodeId)),
    log: durable(list(Entry)),
    leader: option(nodeId),
    election: oneOf('none', 'preVote', 'vote'),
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
      what: 'mark the answer to a pre-vote request as a pre-vote',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.restartElectionTimer()
  }

  timeout(timer: 'election' | 'heartbeat') {
    if (timer === 'election') {
      this.restartElectionTimer()
      if (!this.isLeader()) this.campaign(true)
    } else if (this.isLeader()) this.heartbeat()
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (!this.isLeader()) return this.refuse(request, 'not the leader')
    this.append({ request, command })
    for (const peer of this.host.peers) this.replicate(peer, this.log.length - 1)
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.kind === 'vote') return this.onVote(from, message.term, message.preVote)
    if (message.kind === 'requestVote' && message.preVote)
      return this.onRequestPreVote(from, message)
    if (message.term > this.currentTerm) this.enterTerm(message.term, undefined)
    if (message.term < this.currentTerm) {
      if (message.kind === 'appendEntries') this.reject(from)
    } else if (message.kind === 'requestVote') this.onRequestVote(from, message)
    else if (message.kind === 'appendEntries') this.onAppendEntries(from, message)
    else if (message.kind === 'appendReply')
      this.onAppendReply(from, message.success, message.index)
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.leader = undefined
    this.election = 'none'
    this.matchIndex.clear()
  }

  campaign(preVote: boolean) {
    const term = this.currentTerm + 1
    if (!preVote) this.enterTerm(term, this.host.self)
    this.leader = undefined
    this.election = preVote ? 'preVote' : 'vote'
    this.votes = new Set([this.host.self])
    this.restartElectionTimer()
    const lastLogIndex = this.log.length
    this.broadcast({
      kind: 'requestVote',
      term,
      preVote,
      lastLogIndex,
      lastLogTerm: this.termAt(lastLogIndex),
    })
  }

  /** A pre-vote binds nobody, so a server may grant any number of them. */
  onRequestPreVote(from: NodeId, request: RequestVote) {
    const { term } = request
    if (term <= this.currentTerm)
      this.host.send(from, { kind: 'voteRefused', term: this.currentTerm })
    else if (this.leader === undefined && this.isUpToDate(request))
      this.host.send(from, { kind: 'vote', term, preVote: this.parameters.fixed === 1 })
  }

  isUpToDate({ lastLogIndex, lastLogTerm }: RequestVote) {
    return (lastLogTerm - this.termAt(this.log.length) || lastLogIndex - this.log.length) >= 0
  }

  onRequestVote(from: NodeId, request: RequestVote) {
    if (!this.isUpToDate(request) || (this.votedFor ?? from) !== from) return
    this.record({ kind: 'term', term: this.currentTerm, votedFor: from })
    this.restartElectionTimer()
    this.host.send(from, { kind: 'vote', term: this.currentTerm, preVote: false })
  }

  onVote(from: NodeId, term: number, preVote: boolean) {
    if (this.election === 'preVote' && term === this.currentTerm + 1) {
      if (this.votes.add(from).size >= this.majority()) this.campaign(false)
      return
    }
    if (this.election !== 'vote' || term !== this.currentTerm || preVote) return
    if (this.votes.add(from).size < this.majority()) return
    this.election = 'none'
    this.leader = this.host.self
    this.append(undefined)
    this.heartbeat()
  }

  heartbeat() {
    for (const peer of this.host.peers)
      this.replicate(peer, Math.max(this.matchIndex.get(peer) ?? 0, this.commitIndex))
    this.host.setTimer('heartbeat', 100_000)
  }

  append(operation: Infer<typeof Operation> | undefined) {
    const entries = [{ term: this.currentTerm, operation }]
    this.record({ kind: 'entries', after: this.log.length, entries })
  }

  replicate(peer: NodeId, prevLogIndex: number) {
    this.host.send(peer, {
      kind: 'appendEntries',
      term: this.currentTerm,
      prevLogIndex,
      prevLogTerm: this.termAt(prevLogIndex),
      entries: this.log.slice(prevLogIndex),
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
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    this.leader = from
    this.election = 'none'
    this.restartElectionTimer()
    if (this.termAt(prevLogIndex) !== prevLogTerm) return this.reject(from)
    const firstNew = entries.findIndex(
      (entry, i) => this.termAt(prevLogIndex + i + 1) !== entry.term,
    )
    if (firstNew >= 0)
      this.record({
        kind: 'entries',
        after: prevLogIndex + firstNew,
        entries: entries.slice(firstNew),
      })
    const index = prevLogIndex + entries.length
    this.commitUpTo(Math.min(leaderCommit, index))
    this.host.send(from, { kind: 'appendReply', term, success: true, index })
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
    for (const { term, operation } of this.log.slice(this.commitIndex, last)) {
      this.execute(++this.commitIndex, term, operation)
    }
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
    return this.log[index - 1]?.term ?? 0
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
    } else {
      this.log.splice(record.after)
      for (const entry of record.entries) this.log.push(entry)
    }
  }
}

export default defineProtocol({
  name: 'raft-late-pre-vote',
  family: 'crash',
  shape: 'log',
  node: Raft,
})
