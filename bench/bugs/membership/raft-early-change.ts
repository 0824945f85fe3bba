// Raft with single-server membership changes (Ongaro's dissertation, 2014, chapter 4). Reads go through
// the log. It tolerates the crash of a minority of the voters, and servers may restart.
//
// The bug (Ongaro's "bug in single-server membership changes" on raft-dev, 2015, and issue 23 of
// atomix/copycat): a leader changes the membership before it has committed an entry of its own term.
// Two leaders can then make changes whose quorums do not overlap. With fixed=1 the leader waits for that
// commit. The bug needs 4 nodes.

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

const Entry = struct({
  term: natural,
  type: oneOf('noop', 'write', 'read', 'configure'),
  request: option(requestId),
  body: bytes,
  voters: list(nodeId),
})
const Message = union({
  requestVote: { term: natural, lastIndex: natural, lastTerm: natural },
  vote: { term: natural },
  append: {
    term: natural,
    prevIndex: natural,
    prevTerm: natural,
    entries: list(Entry),
    commit: natural,
  },
  appended: { term: natural, ok: bool, index: natural },
})
const Record = union({
  term: { term: natural, votedFor: option(nodeId) },
  entry: { index: natural, entry: Entry },
})
const Command = union({
  write: { body: bytes },
  read: { body: bytes },
  configure: { voters: list(nodeId) },
})
const empty = new Uint8Array()

export class Raft extends machine({
  state: {
    term: durable(natural),
    votedFor: durable(option(nodeId)),
    log: durable(list(Entry)),
    role: oneOf('follower', 'candidate', 'leader'),
    leader: option(nodeId),
    votes: nodeSet,
    next: perNode(natural),
    match: perNode(natural),
    commit: natural,
    sessions: Sessions,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {
    fixed: {
      what: 'apply the fix',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {
    this.resetElection()
  }
  resetElection() {
    this.host.setTimer('election', 1_000_000 + Math.floor(this.host.random() * 1_000_000))
  }
  termAt(index: number) {
    return this.log[index - 1]?.term ?? 0
  }
  configIndex() {
    return this.log.findLastIndex((entry) => entry.type === 'configure') + 1
  }
  voters(): readonly NodeId[] {
    return this.log[this.configIndex() - 1]?.voters ?? this.host.nodes
  }
  isQuorum(has: (node: NodeId) => boolean) {
    return 2 * this.voters().filter(has).length > this.voters().length
  }

  timeout(timer: 'election' | 'heartbeat') {
    if (timer === 'heartbeat') {
      for (const peer of this.host.peers) {
        const prevIndex = this.match.get(peer) ?? 0
        this.host.send(peer, {
          kind: 'append',
          term: this.term,
          prevIndex,
          prevTerm: this.termAt(prevIndex),
          entries: [],
          commit: this.commit,
        })
        if (prevIndex < this.log.length) this.sendAppend(peer)
      }
      return this.host.setTimer('heartbeat', 100_000)
    }
    this.resetElection()
    // A removed server may still be needed until its removal is committed (section 4.2.2).
    if (!this.voters().includes(this.host.self) && this.configIndex() <= this.commit) return
    this.record({ kind: 'term', term: this.term + 1, votedFor: this.host.self })
    this.role = 'candidate'
    this.leader = undefined
    this.votes.clear()
    this.host.send(this.host.self, { kind: 'vote', term: this.term })
    this.broadcast({
      kind: 'requestVote',
      term: this.term,
      lastIndex: this.log.length,
      lastTerm: this.termAt(this.log.length),
    })
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (this.role !== 'leader')
      return this.host.reply(request, {
        kind: 'refused',
        reason: 'not the leader',
        leader: this.leader,
      })
    if (command.kind !== 'configure')
      return this.append({
        term: this.term,
        type: command.kind,
        request,
        body: command.body,
        voters: [],
      })
    const changed = this.host.nodes.filter(
      (node) => this.voters().includes(node) !== command.voters.includes(node),
    )
    const isReady = this.configIndex() <= this.commit && this.mayChangeInTerm()
    if (!isReady || changed.length > 1 || command.voters.length === 0)
      return this.host.reply(request, {
        kind: 'refused',
        reason: 'one change at a time',
        leader: this.leader,
      })
    this.append({
      term: this.term,
      type: 'configure',
      request,
      body: empty,
      voters: [...command.voters],
    })
  }

  mayChangeInTerm() {
    return this.termAt(this.commit) === this.term || !this.parameters.fixed
  }

  append(entry: Infer<typeof Entry>) {
    this.record({ kind: 'entry', index: this.log.length + 1, entry })
    this.host.send(this.host.self, {
      kind: 'appended',
      term: this.term,
      ok: true,
      index: this.log.length,
    })
    for (const peer of this.host.peers) this.sendAppend(peer)
  }

  sendAppend(to: NodeId) {
    const prevIndex = (this.next.get(to) ?? 1) - 1
    const entries = this.log.slice(prevIndex, prevIndex + 64)
    this.host.send(to, {
      kind: 'append',
      term: this.term,
      prevIndex,
      prevTerm: this.termAt(prevIndex),
      entries,
      commit: this.commit,
    })
    this.next.set(to, prevIndex + entries.length + 1)
  }

  stepDown() {
    if (this.role === 'leader') this.resetElection()
    this.host.cancelTimer('heartbeat')
    this.role = 'follower'
    this.leader = undefined
    this.votes.clear()
    this.next.clear()
    this.match.clear()
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.term > this.term) {
      this.record({ kind: 'term', term: message.term, votedFor: undefined })
      this.stepDown()
    }
    if (message.term < this.term) {
      if (message.kind === 'append')
        this.host.send(from, {
          kind: 'appended',
          term: this.term,
          ok: false,
          index: this.log.length,
        })
      return
    }
    if (message.kind === 'requestVote') {
      const lastTerm = this.termAt(this.log.length)
      const isUpToDate =
        message.lastTerm > lastTerm ||
        (message.lastTerm === lastTerm && message.lastIndex >= this.log.length)
      if (!isUpToDate || (this.votedFor ?? from) !== from) return
      this.record({ kind: 'term', term: this.term, votedFor: from })
      this.resetElection()
      this.host.send(from, { kind: 'vote', term: this.term })
    } else if (message.kind === 'vote') {
      if (this.role !== 'candidate') return
      this.votes.add(from)
      if (!this.isQuorum((node) => this.votes.has(node))) return
      this.role = 'leader'
      this.leader = this.host.self
      this.host.cancelTimer('election')
      this.host.setTimer('heartbeat', 100_000)
      for (const peer of this.host.peers) this.next.set(peer, this.log.length + 1)
      this.append({ term: this.term, type: 'noop', request: undefined, body: empty, voters: [] })
    } else if (message.kind === 'append') {
      this.stepDown()
      this.leader = from
      this.resetElection()
      const { prevIndex, prevTerm, entries } = message
      if (prevIndex > this.log.length || this.termAt(prevIndex) !== prevTerm)
        return this.host.send(from, {
          kind: 'appended',
          term: this.term,
          ok: false,
          index: Math.min(prevIndex - 1, this.log.length),
        })
      entries.forEach((entry, offset) => {
        const index = prevIndex + offset + 1
        if (this.termAt(index) !== entry.term) this.record({ kind: 'entry', index, entry })
      })
      this.commitUpTo(Math.min(message.commit, prevIndex + entries.length))
      this.host.send(from, {
        kind: 'appended',
        term: this.term,
        ok: true,
        index: prevIndex + entries.length,
      })
    } else if (this.role === 'leader') this.onAppended(from, message)
  }

  onAppended(from: NodeId, message: { ok: boolean; index: number }) {
    const matched = this.match.get(from) ?? 0
    if (message.ok) this.match.set(from, Math.max(matched, message.index))
    else this.next.set(from, Math.min(Math.max(matched, message.index), this.log.length) + 1)
    if (from !== this.host.self && (this.next.get(from) ?? 1) <= this.log.length)
      this.sendAppend(from)
    for (
      let index = this.log.length;
      index > this.commit && this.termAt(index) === this.term;
      index--
    )
      if (this.isStored(index)) this.commitUpTo(index)
    if (!this.voters().includes(this.host.self) && this.configIndex() <= this.commit)
      this.stepDown()
  }

  isStored(index: number) {
    return this.isQuorum((node) => (this.match.get(node) ?? 0) >= index)
  }

  commitUpTo(last: number) {
    for (const { term, type, request, body } of this.log.slice(this.commit, last)) {
      const index = ++this.commit
      const leads = this.role === 'leader'
      if (type !== 'write' || !request) {
        this.host.output({
          kind: 'committed',
          index,
          term,
          command: empty,
          request: undefined,
          applied: false,
        })
        if (leads && request)
          this.host.reply(request, {
            kind: 'done',
            result: type === 'read' ? this.host.application.query(body) : empty,
          })
        continue
      }
      const run = runOnce(this.host.application, this.sessions, request, body, index, 10_000)
      this.host.output({
        kind: 'committed',
        index,
        term,
        command: body,
        request,
        applied: run.kind === 'ran',
      })
      if (!leads) continue
      if (run.kind === 'expired')
        this.host.reply(request, {
          kind: 'refused',
          reason: 'session expired',
          leader: this.leader,
        })
      else if (run.result) this.host.reply(request, { kind: 'done', result: run.result })
    }
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'entry') {
      this.log.length = record.index - 1
      this.log.push(record.entry)
    } else {
      this.term = record.term
      this.votedFor = record.votedFor
    }
  }
}

export const declaration = {
  family: 'crash',
  shape: 'log',
  roles: ['follower', 'candidate', 'leader'],
  roleOf: (node: Raft) => node.role,
  leader: 'leader',
  requests: {
    write: (body: Uint8Array) => ({ kind: 'write', body }),
    read: (body: Uint8Array) => ({ kind: 'read', body }),
    configure: (voters: readonly NodeId[]) => ({ kind: 'configure', voters: [...voters] }),
  },
  membershipOf: (node: Raft) => ({ voters: node.voters(), learners: [], oldVoters: [] }),
} as const

export default defineProtocol({ ...declaration, name: 'raft-early-change', node: Raft })
