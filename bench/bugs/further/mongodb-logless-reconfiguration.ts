// MongoDB's logless reconfiguration (Schultz, Zhou, Dardik and Tripakis, "Design and Analysis of a
// Logless Dynamic Reconfiguration Protocol", OPODIS 2021). A configuration is not an entry of the
// log: it spreads in heartbeats, and the one with the highest term and version wins. The protocol
// tolerates the crash of a minority of the voters, and servers may restart. At first all servers
// vote.
//
// The bug (MongoDB before 4.4, whose protocol the paper replaces): the leader changes the
// configuration although a quorum of the current one lacks committed entries. After a second
// change, a quorum can elect a leader without those entries. With fixed=1 the leader first waits
// for that quorum, which the paper calls oplog commitment. The bug needs two changes with 5 nodes,
// and more changes with fewer nodes.
//
// The old protocol also lacked the paper's other conditions, which this model has in both forms.
// The leader pushes its entries as in Raft, and reads go through the log.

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
const Operation = struct({
  request: requestId,
  command: union({ write: { body: bytes }, read: { body: bytes } }),
})
const Configuration = struct({ term: natural, version: natural, voters: list(nodeId) })
const Entry = struct({ term: natural, operation: option(Operation) })
const Message = union({
  heartbeat: { term: natural, configuration: Configuration },
  heartbeatReply: { term: natural, configuration: Configuration },
  requestVote: {
    term: natural,
    configuration: Configuration,
    lastLogIndex: natural,
    lastLogTerm: natural,
  },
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
  configuration: { configuration: Configuration },
})

const compare = (left: Infer<typeof Configuration>, right: Infer<typeof Configuration>) =>
  left.term - right.term || left.version - right.version
const isMajority = (voters: readonly NodeId[], includes: (node: NodeId) => boolean) =>
  2 * voters.filter(includes).length > voters.length

export class ReplicaSet extends machine({
  state: {
    currentTerm: durable(natural),
    votedFor: durable(option(nodeId)),
    log: durable(list(Entry)),
    installed: durable(option(Configuration)),
    leader: option(nodeId),
    isCandidate: bool,
    votes: nodeSet,
    commitIndex: natural,
    matchIndex: perNode(natural),
    // The servers that have confirmed the leader's configuration in the leader's term.
    confirmed: nodeSet,
    pendingChange: option(requestId),
    sessions: Sessions,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {
    fixed: {
      what: 'change the configuration only when a quorum of the current one has all committed entries',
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
    if (timer === 'election') this.campaign()
    else if (this.isLeader()) this.heartbeat()
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (!this.isLeader()) return this.refuse(request, 'not the leader')
    if (command.kind !== 'configure') return this.append({ request, command })
    const { voters } = command
    if (!voters.includes(this.host.self))
      return this.refuse(request, 'the leader must remain a voter')
    if (!this.mayReconfigure() || !this.isSingleChange(voters))
      return this.refuse(request, 'one server at a time')
    this.pendingChange = request
    this.reconfigure(this.configuration().version + 1, voters)
  }

  mayReconfigure() {
    if (!this.isConfirmed() || this.termAt(this.commitIndex) !== this.currentTerm) return false
    return !this.parameters.fixed || this.isStoredByQuorum(this.commitIndex)
  }

  /** Any two majorities overlap if their configurations differ in at most one server. */
  isSingleChange(voters: readonly NodeId[]) {
    const changed = this.host.nodes.filter(
      (node) => voters.includes(node) !== this.configuration().voters.includes(node),
    )
    return changed.length <= 1
  }

  reconfigure(version: number, voters: readonly NodeId[]) {
    this.record({
      kind: 'configuration',
      configuration: { term: this.currentTerm, version, voters: [...voters] },
    })
    this.confirmed.clear()
    for (const node of this.host.nodes) this.sendConfiguration(node, 'heartbeat')
  }

  sendConfiguration(to: NodeId, kind: 'heartbeat' | 'heartbeatReply') {
    this.host.send(to, { kind, term: this.currentTerm, configuration: this.configuration() })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.term > this.currentTerm) this.enterTerm(message.term, undefined)
    if (message.term < this.currentTerm) {
      if (message.kind === 'appendEntries') this.reject(from)
      return
    }
    if ('configuration' in message) this.install(message.configuration)
    if (message.kind === 'heartbeat') this.sendConfiguration(from, 'heartbeatReply')
    else if (message.kind === 'heartbeatReply') this.onHeartbeatReply(from, message.configuration)
    else if (message.kind === 'vote') this.onVote(from)
    else if (message.kind === 'appendEntries') this.onAppendEntries(from, message)
    else if (message.kind === 'appendReply')
      this.onAppendReply(from, message.success, message.index)
    // A candidate with an old configuration gets the newer one instead of a vote.
    else if (compare(message.configuration, this.configuration()) < 0)
      this.sendConfiguration(from, 'heartbeatReply')
    else this.onRequestVote(from, message.lastLogIndex, message.lastLogTerm)
  }

  /** Votes were granted for the candidate's old configuration, so a newer one ends its election. */
  install(configuration: Infer<typeof Configuration>) {
    if (compare(configuration, this.configuration()) <= 0) return
    this.record({ kind: 'configuration', configuration })
    this.isCandidate = false
  }

  onHeartbeatReply(from: NodeId, configuration: Infer<typeof Configuration>) {
    if (!this.isLeader() || compare(configuration, this.configuration()) !== 0) return
    this.confirmed.add(from)
    if (!this.pendingChange || !this.isConfirmed()) return
    this.host.reply(this.pendingChange, { kind: 'done', result: new Uint8Array() })
    this.pendingChange = undefined
  }

  enterTerm(term: number, votedFor: NodeId | undefined) {
    this.record({ kind: 'term', term, votedFor })
    this.leader = undefined
    this.isCandidate = false
    this.votes.clear()
    this.matchIndex.clear()
    this.pendingChange = undefined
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
      configuration: this.configuration(),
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
    // The new term makes this configuration newer than any that an earlier leader left unconfirmed.
    const { version, voters } = this.configuration()
    this.reconfigure(version, voters)
    this.append(undefined)
    this.host.setTimer('heartbeat', 100_000)
  }

  heartbeat() {
    for (const node of this.host.nodes)
      if (!this.confirmed.has(node)) this.sendConfiguration(node, 'heartbeat')
    for (const peer of this.host.peers)
      this.replicate(peer, Math.max(this.matchIndex.get(peer) ?? 0, this.commitIndex))
    if (this.commitIndex < this.log.length) this.acknowledge(this.host.self, this.log.length)
    this.host.setTimer('heartbeat', 100_000)
  }

  /** Servers that do not vote get the entries too, so they are up to date when they are added. */
  append(operation: Infer<typeof Operation> | undefined) {
    const after = this.log.length
    this.record({ kind: 'entries', after, entries: [{ term: this.currentTerm, operation }] })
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
      let last = this.log.length;
      last > this.commitIndex && this.termAt(last) === this.currentTerm;
      last--
    )
      if (this.isStoredByQuorum(last)) this.commitUpTo(last)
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

  configuration() {
    return this.installed ?? { term: 0, version: 0, voters: [...this.host.nodes] }
  }

  isConfirmed() {
    return this.isQuorum((node) => this.confirmed.has(node))
  }

  isRemoved() {
    return !this.configuration().voters.includes(this.host.self)
  }

  isQuorum(includes: (node: NodeId) => boolean) {
    return isMajority(this.configuration().voters, includes)
  }

  restartElectionTimer() {
    this.host.setTimer('election', Math.floor(1_000_000 * (1 + this.host.random())))
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'term') {
      this.currentTerm = record.term
      this.votedFor = record.votedFor
    } else if (record.kind === 'configuration') this.installed = record.configuration
    else {
      this.log.splice(record.after)
      for (const entry of record.entries) this.log.push(entry)
    }
  }
}

export default defineProtocol({
  name: 'mongodb-logless-reconfiguration',
  family: 'crash',
  shape: 'log',
  node: ReplicaSet,
  requests: {
    write: (body) => ({ kind: 'write', body }),
    read: (body) => ({ kind: 'read', body }),
    configure: (voters) => ({ kind: 'configure', voters: [...voters] }),
  },
  membershipOf: (node) => ({ voters: node.configuration().voters, learners: [], oldVoters: [] }),
})
