import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import type { NodeId } from '@quorate/protocol-api'
import { raftElectionMutants } from '@quorate/protocols/raft/checks/election.mutants'
import { ElectionSafety } from '@quorate/protocols/raft/checks/election-safety'
import { LogMatching } from '@quorate/protocols/raft/checks/log-matching'
import { raftReadMutants } from '@quorate/protocols/raft/checks/reads.mutants'
import { raftReplicationMutants } from '@quorate/protocols/raft/checks/replication.mutants'
import { Raft } from '@quorate/protocols/raft/raft'
import type { Entry, RaftMessage, RaftRecord } from '@quorate/protocols/raft/raft.messages'
import { Cluster } from '../../kit/cluster.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import { bytesOf, type Value, valueIn, values } from '../../kit/values.ts'

/** With this limit and only two values, a log fits the picture. */
export const maxTerm = 5
/** More than a leader needs to find where a log of this size agrees with its own. */
const maxRoundTrips = 12
const readingClient = values.length

const mutants = [...raftElectionMutants, ...raftReplicationMutants, ...raftReadMutants]

/** The write in an entry. The empty entry with which a leader starts its term has none. */
export function writeIn({ content }: Entry): Value | undefined {
  return content.kind === 'write' ? valueIn(content.body) : undefined
}

/**
 * Raft servers that the reader drives by the moves `elect0`, `send01`, `write0`, `read0`, `crash0`,
 * `restart0`, `cut01` and `heal01`. As in the paper, a message and its reply are one remote procedure call.
 */
export class RaftServers {
  readonly cluster: Cluster<Raft, RaftMessage>
  readonly rulesOff: ReadonlySet<string>
  /** Pairs of servers, the lower first: `01`. */
  readonly cuts = new Set<string>()
  /** The writes that the client has sent. */
  readonly writes: Value[] = []
  /** The server that a client has asked to read. */
  reader: NodeId | undefined
  /** The servers whose disks caught up with their logs during the last move. */
  caughtUp: NodeId[] = []
  /** The writes that a follower refused to erase in the last move, by stopping with an error. */
  refusedErasures: Value[] = []

  constructor(servers: number, rulesOff: ReadonlySet<string>) {
    this.rulesOff = rulesOff
    this.cluster = new Cluster({
      nodeClass: withPlantedBugs<Raft>(Raft, mutants, rulesOff),
      nodes: servers,
      // One entry per message, so that the reader decides how far a log gets.
      parameters: { maxEntriesPerAppend: 1, maxAppendsInFlight: 1 },
      checkers: [new ElectionSafety(), new LogMatching(), new StateMachineSafety()],
    })
  }

  isLeader(id: NodeId): boolean {
    return this.cluster.living.get(id)?.role === 'leader'
  }

  isCut(one: NodeId, other: NodeId): boolean {
    return this.cuts.has(`${Math.min(one, other)}${Math.max(one, other)}`)
  }

  get nextWrite(): Value | undefined {
    return values[this.writes.length]
  }

  /** The reply to the read, once it has come. */
  get readOutcome() {
    return this.cluster.replies.find(({ request }) => request.client === readingClient)?.outcome
  }

  /** Whether a server has answered for entries that its disk does not have yet. */
  hasUnwrittenEntries(id: NodeId): boolean {
    return this.cluster.host(id).durable < this.cluster.host(id).records.length
  }

  hasUnwrittenVote(id: NodeId): boolean {
    const records = this.cluster.host(id).records as RaftRecord[]
    const written = records.findLast((record) => record.kind === 'vote')
    return written?.votedFor !== this.cluster.stateOf(id).votedFor
  }

  /** See `Game.behaviour`. */
  get behaviour() {
    return this.cluster.nodes.map((id) => {
      const { role, votes, log, commitIndex } = this.cluster.stateOf(id)
      return [role, [...votes], log.map((entry) => [entry.term, writeIn(entry)]), commitIndex]
    })
  }

  /** Whether a candidate has yet to ask this server. It keeps trying while the server is down or cut off. */
  isAsking(from: NodeId, to: NodeId): boolean {
    return this.cluster.inFlight.some((sent) => sent.from === from && sent.to === to)
  }

  /** What one server has to send to another, if it can reach it. */
  waiting(from: NodeId, to: NodeId): 'vote request' | 'heartbeat' | Entry | undefined {
    const [sender, receiver] = [from, to].map((id) => this.cluster.living.get(id))
    if (from === to || !sender || !receiver || this.isCut(from, to)) return undefined
    if (sender.role !== 'leader') return this.isAsking(from, to) ? 'vote request' : undefined
    if ((sender.matchIndex[to] as number) < sender.lastIndex) return nextEntry(sender, receiver, to)
    const hasNews =
      receiver.commitIndex < sender.commitIndex ||
      receiver.currentTerm !== sender.currentTerm ||
      sender.reads.length > 0
    return hasNews ? 'heartbeat' : undefined
  }

  moves(): string[] {
    const { nodes, living } = this.cluster
    return nodes.flatMap((id) => {
      const moves = nodes.flatMap((other) => [
        ...(this.waiting(id, other) ? [`send${id}${other}`] : []),
        ...(id < other ? [`${this.isCut(id, other) ? 'heal' : 'cut'}${id}${other}`] : []),
      ])
      const node = living.get(id)
      if (node === undefined) return [...moves, `restart${id}`]
      if (node.role !== 'leader' && node.currentTerm < maxTerm) moves.push(`elect${id}`)
      if (node.role === 'leader' && this.nextWrite) moves.push(`write${id}`)
      if (node.role === 'leader' && this.reader === undefined) moves.push(`read${id}`)
      return [...moves, `crash${id}`]
    })
  }

  play(move: string): void {
    const { cluster } = this
    const { verb, id, other } = parseMove(move)
    this.refusedErasures = []
    // A write to disk that no reply waited for finishes now, unless a crash comes first.
    this.caughtUp = cluster.nodes.filter(
      (node) => this.hasUnwrittenEntries(node) && move !== `crash${node}`,
    )
    for (const node of this.caughtUp) cluster.sync(node)
    if (verb === 'crash') cluster.crash(id)
    else if (verb === 'restart') cluster.restart(id)
    else if (verb === 'cut') this.cuts.add(`${id}${other}`)
    else if (verb === 'heal') this.cuts.delete(`${id}${other}`)
    // Plain Raft has neither pre-vote nor leader stickiness, and this kind of election skips both.
    else if (verb === 'elect') cluster.step(id, (node) => node.startElection(true))
    else if (verb === 'write') this.#write(id)
    else if (verb === 'read') this.#read(id)
    else if (this.isLeader(id)) this.#replicate(id, other)
    else this.#call(id, other)
    // Only a current request for a vote waits. A leader repeats whatever else is lost here.
    cluster.drop(({ from, message }) => {
      const sender = cluster.living.get(from)
      const isCurrent = sender?.role === 'candidate' && sender.currentTerm === message.term
      return !isCurrent || message.kind !== 'requestVote'
    })
  }

  #write(leader: NodeId): void {
    const value = this.nextWrite as Value
    const request = { client: this.writes.length, sequence: 1 }
    this.writes.push(value)
    this.cluster.propose(leader, { kind: 'write', body: bytesOf(value) }, request)
  }

  #read(leader: NodeId): void {
    this.reader = leader
    const command = { kind: 'read', body: new Uint8Array(), consistency: 'index' }
    this.cluster.propose(leader, command, { client: readingClient, sequence: 1 })
  }

  /** Lets the leader talk to a follower until that has accepted one entry, or has nothing more to get. */
  #replicate(leader: NodeId, follower: NodeId): void {
    const { cluster } = this
    const isWaiting = () =>
      cluster.inFlight.some(({ from, to }) => from === leader && to === follower)
    for (let trips = 0; trips < maxRoundTrips; trips += 1) {
      if (!isWaiting()) cluster.timeout(leader, 'heartbeat')
      const { request, reply } = this.#call(leader, follower)
      if (!cluster.isUp(follower)) this.#noteRefusedErasures(leader, follower)
      if (!this.isLeader(leader) || reply === undefined) return
      const hasEntry = request?.kind === 'appendEntries' && request.entries.length > 0
      if (reply.kind === 'appendEntriesAccepted' && (hasEntry || !isWaiting())) return
    }
  }

  #noteRefusedErasures(leader: NodeId, follower: NodeId): void {
    const { cluster } = this
    const failure = cluster.failures.at(-1)
    if (!failure || !isRefusedErasure(failure)) return
    const has = (id: NodeId, write: Value) =>
      cluster.stateOf(id).log.some((entry) => writeIn(entry) === write)
    this.refusedErasures = this.writes.filter(
      (write) => has(follower, write) && !has(leader, write),
    )
  }

  #call(caller: NodeId, callee: NodeId) {
    const { cluster } = this
    const deliver = (sender: NodeId, receiver: NodeId, isReply: boolean) =>
      cluster.deliver(
        ({ from, to, message: { kind } }) =>
          from === sender && to === receiver && isReply === /Reply|Accepted|Rejected/.test(kind),
      )?.message
    cluster.autoSync = false
    const request = deliver(caller, callee, false)
    cluster.autoSync = true
    const eagerReply = deliver(callee, caller, true)
    if (eagerReply === undefined && cluster.isUp(callee)) cluster.sync(callee)
    return { request, reply: eagerReply ?? deliver(callee, caller, true) }
  }
}

/**
 * The entry that a follower will acknowledge next: the one after the last that it takes for a match. If it takes
 * the whole log for a match, it acknowledges the last entry without having been sent it.
 */
function nextEntry(leader: Raft, follower: Raft, to: NodeId): Entry {
  let previous = (leader.nextIndex[to] as number) - 1
  const acknowledged = leader.matchIndex[to] as number
  while (previous > acknowledged && !follower.matchesLog(previous, leader.termAt(previous)))
    previous -= 1
  return leader.entryAt(Math.min(previous + 1, leader.lastIndex))
}

/** Raft has two assertions. Only a leader can fail the other one, by hearing of a second leader in its term. */
export function isRefusedErasure({ state }: { readonly state: Raft }): boolean {
  return state.role !== 'leader'
}

export function parseMove(move: string): { verb: string; id: NodeId; other: NodeId } {
  const [, verb = '', id, other] = /^([a-z]+)(\d)(\d?)$/.exec(move) ?? []
  return { verb, id: Number(id), other: Number(other) }
}
