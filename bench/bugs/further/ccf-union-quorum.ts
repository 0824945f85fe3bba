// Raft with joint consensus (Ongaro's dissertation, 2014, section 4.3), with reads that go through
// the log. It tolerates the crash of a minority of the voters of each configuration, and servers
// may restart. At first all servers vote.
//
// The bug (issue 3948 and pull request 4018 of microsoft/CCF): during a membership change, a
// candidate needs only a majority of the union of the configurations. That majority may miss every
// server of a quorum of one configuration, so the new leader can overwrite committed entries. With
// fixed=1 a candidate needs a majority in each configuration. The bug needs 3 nodes.
//
// CCF writes one entry per change, and retires the old configuration when that entry commits. This
// model ends the joint configuration with a second entry, as Raft does.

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
/** A change has two entries with the same operation. Only the first, the joint one, has old voters. */
const Entry = struct({ term: natural, operation: option(Operation), oldVoters: list(nodeId) })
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
    // The index of the latest configuration entry, or 0.
    configurationIndex: durable(natural),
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
      what: 'count the votes of the old and the new voters separately',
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
    if (command.voters.length === 0) return this.refuse(request, 'no voters')
    if (!this.mayReconfigure() || this.isJoint())
      return this.refuse(request, 'one change at a time')
    this.append({ request, command }, [...this.configuration().voters])
  }

  mayReconfigure() {
    return (
      this.configurationIndex <= this.commitIndex &&
      this.termAt(this.commitIndex) === this.currentTerm
    )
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
    if (!this.isElected()) return
    this.isCandidate = false
    this.leader = this.host.self
    this.append(undefined)
    this.host.setTimer('heartbeat', 100_000)
  }

  isElected() {
    const hasVoted = (node: NodeId) => this.votes.has(node)
    return this.parameters.fixed ? this.isQuorum(hasVoted) : isMajority(this.allVoters(), hasVoted)
  }

  heartbeat() {
    for (const peer of this.host.peers)
      this.replicate(peer, Math.max(this.matchIndex.get(peer) ?? 0, this.commitIndex))
    if (!this.hasStored(this.host.self, this.log.length))
      this.acknowledge(this.host.self, this.log.length)
    this.host.setTimer('heartbeat', 100_000)
  }

  /** Servers that do not vote get the entries too, so they are up to date when they are added. */
  append(operation: Infer<typeof Operation> | undefined, oldVoters: NodeId[] = []) {
    const after = this.log.length
    this.record({
      kind: 'entries',
      after,
      entries: [{ term: this.currentTerm, operation, oldVoters }],
    })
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
      let last = index;
      last > this.commitIndex && this.termAt(last) === this.currentTerm;
      last--
    )
      if (this.isStoredByQuorum(last)) this.commitUpTo(last)
    if (this.isJoint() && this.mayReconfigure())
      this.append(this.log[this.configurationIndex - 1]?.operation)
    if (this.isRemoved()) this.leader = undefined
  }

  isStoredByQuorum(index: number) {
    return this.isQuorum((node) => this.hasStored(node, index))
  }

  hasStored(node: NodeId, index: number) {
    return (this.matchIndex.get(node) ?? 0) >= index
  }

  commitUpTo(last: number) {
    for (const entry of this.log.slice(this.commitIndex, last))
      this.execute(++this.commitIndex, entry)
  }

  /** Executes and reports a committed entry. Only a write is reported with its command. */
  execute(index: number, { term, operation, oldVoters }: Infer<typeof Entry>) {
    const { application } = this.host
    const entry = { kind: 'committed', index, term } as const
    if (operation?.command.kind !== 'write') {
      this.host.output({ ...entry, command: new Uint8Array(), request: undefined, applied: false })
      if (!operation || !this.isLeader() || oldVoters.length > 0) return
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

  configuration() {
    const entry = this.log[this.configurationIndex - 1]
    const command = entry?.operation?.command
    const voters = command?.kind === 'configure' ? command.voters : this.host.nodes
    return { voters, oldVoters: entry?.oldVoters ?? [] }
  }

  allVoters() {
    const { voters, oldVoters } = this.configuration()
    return [...new Set([...voters, ...oldVoters])]
  }

  isJoint() {
    return this.configuration().oldVoters.length > 0
  }

  /** A server may be needed as the leader until its removal is committed (section 4.2.2). */
  isRemoved() {
    return this.configurationIndex <= this.commitIndex && !this.allVoters().includes(this.host.self)
  }

  isQuorum(includes: (node: NodeId) => boolean) {
    const { voters, oldVoters } = this.configuration()
    return isMajority(voters, includes) && (!this.isJoint() || isMajority(oldVoters, includes))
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
      if (record.after < this.configurationIndex || record.entries.some(isConfiguration))
        this.configurationIndex = this.log.findLastIndex(isConfiguration) + 1
    }
  }
}

export default defineProtocol({
  name: 'ccf-union-quorum',
  family: 'crash',
  shape: 'log',
  node: Raft,
  requests: {
    write: (body) => ({ kind: 'write', body }),
    read: (body) => ({ kind: 'read', body }),
    configure: (voters) => ({ kind: 'configure', voters: [...voters] }),
  },
  membershipOf: (node) => ({ ...node.configuration(), learners: [] }),
})
