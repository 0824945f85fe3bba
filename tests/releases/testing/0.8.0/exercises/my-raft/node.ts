// Your Raft node. README.md gives the rules, stage by stage.

import {
  bool,
  bytes,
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

const Entry = struct({ term: natural, request: requestId, body: bytes })
type Entry = Infer<typeof Entry>

const Message = union({
  requestVote: { term: natural, lastLogIndex: natural, lastLogTerm: natural },
  requestVoteReply: { term: natural, voteGranted: bool },
  appendEntries: {
    term: natural,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: list(Entry),
    leaderCommit: natural,
  },
  appendEntriesReply: { term: natural, success: bool, matchIndex: natural },
})
type Message = Infer<typeof Message>
type MessageOf<Kind> = Extract<Message, { kind: Kind }>

/** What a node writes to its disk, from stage 7 on. */
const DiskRecord = union({
  termAndVote: { term: natural, votedFor: option(nodeId) },
  entries: { after: natural, entries: list(Entry) },
})

const Command = union({ write: { body: bytes } })

export class RaftNode extends machine({
  // Each field is a property of `this`. You may add fields, but the stages read these.
  state: {
    // TODO stage 7: make the fields durable that must survive a crash.
    currentTerm: natural,
    votedFor: option(nodeId),
    log: list(Entry),

    role: oneOf('follower', 'candidate', 'leader'),
    leaderId: option(nodeId),
    votes: nodeSet,
    nextIndex: perNode(natural),
    matchIndex: perNode(natural),
    commitIndex: natural,
    lastApplied: natural,
    sessions: Sessions,
  },
  message: Message,
  record: DiskRecord,
  command: Command,
  timers: ['election', 'heartbeat'],
  parameters: {},
}) {
  /** Called when the node starts, and again after each crash. */
  start() {
    // TODO stage 1: start the election timer.
  }

  timeout(timer: 'election' | 'heartbeat') {
    // TODO stages 1 and 3: start an election, or send heartbeats.
  }

  receive(from: NodeId, message: Message) {
    // TODO stages 1 and 2: if the message has a later term, adopt that term and become a follower.
    switch (message.kind) {
      case 'requestVote':
        return this.onRequestVote(from, message)
      case 'requestVoteReply':
        return this.onRequestVoteReply(from, message)
      case 'appendEntries':
        return this.onAppendEntries(from, message)
      case 'appendEntriesReply':
        return this.onAppendEntriesReply(from, message)
    }
  }

  onRequestVote(from: NodeId, message: MessageOf<'requestVote'>) {
    // TODO stages 1, 2 and 5: grant or refuse the vote.
  }

  onRequestVoteReply(from: NodeId, message: MessageOf<'requestVoteReply'>) {
    // TODO stages 1, 2 and 3: count the vote, and become the leader with a majority.
  }

  onAppendEntries(from: NodeId, message: MessageOf<'appendEntries'>) {
    // TODO stages 1 and 2: follow the leader.
    // TODO stages 3 and 4: check and store the entries, commit, and reply.
  }

  onAppendEntriesReply(from: NodeId, message: MessageOf<'appendEntriesReply'>) {
    // TODO stages 3, 4 and 6: update matchIndex and nextIndex, and commit.
  }

  /** Called when a client sends this node a command. */
  propose(command: Infer<typeof Command>, request: RequestId) {
    // TODO stage 3: the leader appends the command to its log. Other nodes refuse it.
  }

  /** The only method that changes `currentTerm` and `votedFor`. */
  setTermAndVote(term: number, votedFor: NodeId | undefined) {
    // TODO stage 7: write a record instead.
    this.currentTerm = term
    this.votedFor = votedFor
  }

  /** The only method that changes `log`. It deletes all entries after the index `after`, and appends these. */
  storeEntries(after: number, entries: readonly Entry[]) {
    // TODO stage 7: write a record instead.
    this.log = [...this.log.slice(0, after), ...entries]
  }

  /** Called by `this.record`, and after a crash for each record on the disk. */
  apply(record: Infer<typeof DiskRecord>) {
    // TODO stage 7: update the durable fields.
  }

  // The methods below are complete.

  majority(): number {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  /** The term of the entry at this index, or 0 if there is none. Indexes start at 1, as in the paper. */
  termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0
  }

  /** Starts or restarts the election timer, with a random delay of 150 to 300 ms. */
  resetElectionTimer() {
    this.host.setTimer('election', 150_000 + Math.floor(this.host.random() * 150_000))
  }

  /** Starts or restarts the heartbeat timer, with a delay of 30 ms. */
  resetHeartbeatTimer() {
    this.host.setTimer('heartbeat', 30_000)
  }

  /** Tells a client that its command was not executed, and which node to try next. */
  refuse(request: RequestId, reason = 'not the leader') {
    this.host.reply(request, { kind: 'refused', reason, leader: this.leaderId })
  }

  /** Executes the entries up to `commitIndex`, and reports them to the checkers. The leader replies to the clients. */
  applyCommitted() {
    while (this.lastApplied < this.commitIndex) {
      const index = ++this.lastApplied
      const entry = this.log[index - 1]
      if (entry === undefined)
        throw new Error(`commitIndex is ${this.commitIndex}, but the log has no entry ${index}`)
      const { term, request, body } = entry
      // A client that retries may get its command into the log twice, but it must run only once.
      const run = runOnce(this.host.application, this.sessions, request, body, index, 10_000)
      const applied = run.kind === 'ran'
      this.host.output({ kind: 'committed', index, term, command: body, request, applied })
      if (this.role !== 'leader') continue
      if (run.kind === 'expired') this.refuse(request, 'session expired')
      else if (run.result) this.host.reply(request, { kind: 'done', result: run.result })
    }
  }
}
