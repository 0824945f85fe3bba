// Raft with single-server membership changes (Ongaro's dissertation, 2014, section 4.1), with reads
// that go through the log. It tolerates the crash of a minority of the voters, and servers may
// restart. At first all servers vote.
//
// The bug (Zeebe, issue 57393 of camunda/camunda): a server adopts a configuration when it appends
// the entry, and replaces it only by a configuration with a higher index. If a new leader truncates
// the entry, the server goes on counting quorums in a configuration that no longer exists. With
// fixed=1 a server always uses the latest configuration in its log. The bug shows with 4 nodes.
//
// Zeebe changes one server at a time too, but passes through a joint configuration, which this
// model leaves out.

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

const Command = union({
  write: { body: bytes },
  read: { body: bytes },
  configure: { voters: list(nodeId) },
})
const Operation = struct({ request: requestId, command: Command })
const Entry = struct({ term: natural, operation: option(Operation) })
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
  // On failure, `index` is the follower's commit index, from which the leader can safely resume.
  appendReply: { term: natural, success: bool, index: natural },
})
const Record = union({
  term: { term: natural, votedFor: option(nodeId) },
  entries: { after: natural, entries: list(Entry) },
})

const isConfiguration = ({ operation }: Infer<typeof Entry>) =>
  operation?.command.kind === 'configure'
const isMajority = (voters: readonly NodeId[], includes: (node: NodeId) => boolean) =>
  2 * voters.filter(includes).length > voters.length

export class Raft extends machine({
  state: {
    currentTerm: durable(natural),
    votedFor: durable(option(nodeId)),
    log: durable(list(Entry)),
    // The configuration in force, and the index of its entry.
    configuration: struct({ index: natural, voters: list(nodeId) }),
    leader: option(nodeId),
    isCandidate: bool,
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
      what: 'fall back to the previous configuration when a configuration entry is truncated',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.configuration = this.latestConfiguration()
    this.restartElectionTimer()
  }

  timeout(timer: 'election' | 'heartbeat') {
    if (timer === 'election') this.campaign()
    else if (this.isLeader()) this.heartbeat()
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (!this.isLeader()) return this.refuse(request, 'not the leader')
    if (
      command.kind === 'configure' &&
      !(this.mayReconfigure() && this.isSingleChange(command.voters))
    )
      return this.refuse(request, 'one server at a time')
    this.append({ request, command })
  }

  mayReconfigure() {
    return (
      this.configuration.index <= this.commitIndex &&
      this.termAt(this.commitIndex) === this.currentTerm
    )
  }

  /** Any two majorities overlap if their configurations differ in at most one server. */
  isSingleChange(voters: readonly NodeId[]) {
    const changed = this.host.nodes.filter(
      (node) => voters.includes(node) !== this.configuration.voters.includes(node),
    )
    return voters.length > 0 && changed.length <= 1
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
    else this.onAppendReply(from, message.success, message.index)
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.leader = undefined
    this.isCandidate = false
    this.votes.clear()
    this.matchIndex.clear()
  }

  campaign() {
    this.restartElectionTimer()
    if (this.isLeader() || this.isRemoved()) return
    const term = this.currentTerm + 1
    this.enterTerm(term, this.host.self)
    this.isCandidate = true
    // A server may be a quorum by itself, so its own vote must wait for the disk too.
    this.host.send(this.host.self, { kind: 'vote', term })
    const lastLogIndex = this.log.length
    this.broadcast({
      kind: 'requestVote',
      term,
      lastLogIndex,
      lastLogTerm: this.termAt(lastLogIndex),
    })
  }

  onRequestVote(from: NodeId, lastLogIndex: number, lastLogTerm: number) {
    const lead = lastLogTerm - this.termAt(this.log.length) || lastLogIndex - this.log.length
    if (lead < 0 || (this.votedFor ?? from) !== from) return
    this.record({ kind: 'term', term: this.currentTerm, votedFor: from })
    this.restartElectionTimer()
    this.host.send(from, { kind: 'vote', term: this.currentTerm })
  }

  onVote(from: NodeId) {
    if (!this.isCandidate) return
    this.votes.add(from)
    if (!this.isQuorum((node) => this.votes.has(node))) return
    this.isCandidate = false
    this.leader = this.host.self
    this.append(undefined)
    this.host.setTimer('heartbeat', 100_000)
  }

  heartbeat() {
    for (const peer of this.host.peers)
      this.replicate(peer, Math.max(this.matchIndex.get(peer) ?? 0, this.commitIndex))
    if (!this.hasStored(this.host.self, this.log.length))
      this.acknowledge(this.host.self, this.log.length)
    this.host.setTimer('heartbeat', 100_000)
  }

  /** Servers that do not vote get the entries too, so they are up to date when they are added. */
  append(operation: Infer<typeof Operation> | undefined) {
    const after = this.log.length
    this.store(after, [{ term: this.currentTerm, operation }])
    this.acknowledge(this.host.self, after + 1)
    for (const peer of this.host.peers) this.replicate(peer, after)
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
    const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    this.leader = from
    this.isCandidate = false
    this.restartElectionTimer()
    if (this.termAt(prevLogIndex) !== prevLogTerm) return this.reject(from)
    const firstNew = entries.findIndex(
      (entry, i) => this.termAt(prevLogIndex + i + 1) !== entry.term,
    )
    if (firstNew >= 0) this.store(prevLogIndex + firstNew, entries.slice(firstNew))
    const index = prevLogIndex + entries.length
    this.commitUpTo(Math.min(leaderCommit, index))
    this.acknowledge(from, index)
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

  noteMatch(from: NodeId, index: number) {
    this.matchIndex.set(from, Math.max(index, this.matchIndex.get(from) ?? 0))
    for (
      let last = index;
      last > this.commitIndex && this.termAt(last) === this.currentTerm;
      last--
    )
      if (this.isStoredByQuorum(last)) this.commitUpTo(last)
    if (this.isRemoved()) this.leader = undefined
  }

  isStoredByQuorum(index: number) {
    return this.isQuorum((node) => this.hasStored(node, index))
  }

  hasStored(node: NodeId, index: number) {
    return (this.matchIndex.get(node) ?? 0) >= index
  }

  commitUpTo(last: number) {
    for (const { term, operation } of this.log.slice(this.commitIndex, last)) {
      this.execute(++this.commitIndex, term, operation)
    }
  }

  /** Executes and reports a committed entry. Only a write is reported with its command. */
  execute(index: number, term: number, operation: Infer<typeof Operation> | undefined) {
    const { application } = this.host
    const entry = { kind: 'committed', index, term } as const
    if (operation?.command.kind !== 'write') {
      this.host.output({ ...entry, command: new Uint8Array(), request: undefined, applied: false })
      if (!operation || !this.isLeader()) return
      const { request, command } = operation
      const result = command.kind === 'read' ? application.query(command.body) : new Uint8Array()
      return this.host.reply(request, { kind: 'done', result })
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

  /** Replaces the entries that follow the index `after`. */
  store(after: number, entries: Infer<typeof Entry>[]) {
    this.record({ kind: 'entries', after, entries })
    const mayChange = after < this.configuration.index || entries.some(isConfiguration)
    if (!mayChange) return
    const latest = this.latestConfiguration()
    if (this.parameters.fixed || latest.index > this.configuration.index)
      this.configuration = latest
  }

  latestConfiguration() {
    const index = this.log.findLastIndex(isConfiguration) + 1
    const command = this.log[index - 1]?.operation?.command
    return {
      index,
      voters: [...(command?.kind === 'configure' ? command.voters : this.host.nodes)],
    }
  }

  /** A server may be needed as the leader until its removal is committed (section 4.2.2). */
  isRemoved() {
    const { index, voters } = this.configuration
    return index <= this.commitIndex && !voters.includes(this.host.self)
  }

  isQuorum(includes: (node: NodeId) => boolean) {
    return isMajority(this.configuration.voters, includes)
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
  name: 'raft-truncated-configuration',
  family: 'crash',
  shape: 'log',
  node: Raft,
  requests: {
    write: (body) => ({ kind: 'write', body }),
    read: (body) => ({ kind: 'read', body }),
    configure: (voters) => ({ kind: 'configure', voters: [...voters] }),
  },
  membershipOf: (node) => ({ voters: node.configuration.voters, learners: [], oldVoters: [] }),
})
