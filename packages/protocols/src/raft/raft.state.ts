import {
  ascendingNodes,
  bool,
  byNode,
  bytes,
  durable,
  type Infer,
  int,
  list,
  natural,
  nodeId,
  nodeSet,
  oneOf,
  option,
  struct,
  type Type,
} from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines/session'
import { AddressBook, Configuration, Entry, Snapshot } from './raft.messages.ts'

const noConfiguration = Configuration({ voters: [], learners: [], oldVoters: [] })

/** A configuration, which is empty before `start`. */
const configuration: Type<Configuration> = { ...Configuration, initial: () => noConfiguration }

/** A leader's flow control state for one follower. With nextIndex and matchIndex, it is etcd/raft's Progress. */
export const Flow = struct({
  /**
   * Probe: one AppendEntries at a time, until one matches. Replicate: pipelined (§10.2.1), with nextIndex
   * running ahead of the replies. Snapshot: the entries that the follower needs have been compacted.
   */
  state: oneOf('probe', 'replicate', 'snapshot'),
  /** The follower has replied since the last CheckQuorum (RecentActive in etcd/raft). */
  heard: bool,
  /** A probe with entries is unanswered. Heartbeats repeat it without entries. */
  awaitingProbe: bool,
  /**
   * The inflight window. An estimate: a lost message counts until the follower acknowledges all that was
   * sent.
   */
  appendsInFlight: natural,
  bytesInFlight: natural,
  /** The snapshot being sent, which a newer one does not interrupt. */
  snapshot: option(Snapshot),
  /** The next byte of it to send. */
  snapshotOffset: natural,
  /** How many of its bytes have arrived. */
  snapshotReceived: natural,
  /** Nothing of it has arrived since the last heartbeat. */
  snapshotStalled: bool,
})
export type Flow = Infer<typeof Flow>

/** A read that waits for its read index, or for that index to be applied. */
const PendingRead = struct({
  client: natural,
  sequence: natural,
  body: bytes,
  lease: bool,
  batch: natural,
  index: option(natural),
})

/** A ReadIndex request. The leader queues its own in the same way. */
const ReadIndexRequest = struct({ node: nodeId, epoch: natural, batch: natural })

/** A snapshot whose chunks are still arriving. */
const ArrivingSnapshot = struct({
  index: natural,
  term: natural,
  received: natural,
  chunks: list(bytes),
})

export const raftState = {
  // Persistent state (figure 3.1). The log holds the entries after `discardedIndex`, in order.
  currentTerm: durable(natural),
  votedFor: durable(option(nodeId)),
  log: durable(list(Entry)),
  discardedIndex: durable(natural),
  discardedTerm: durable(natural),
  snapshot: durable(option(Snapshot)),
  /** The configurations in the snapshot and in the log, each with its index. The last one is in force. */
  configurations: durable(list(struct({ index: natural, configuration: Configuration }))),
  readEpoch: durable(natural),

  // The configuration in force, and all nodes that it names.
  configuration,
  members: ascendingNodes,

  // Volatile state (figure 3.1), and the replicated state that is outside the state machine.
  role: oneOf('follower', 'preCandidate', 'candidate', 'leader'),
  commitIndex: natural,
  lastApplied: natural,
  sessions: Sessions,
  addressBook: option(AddressBook),

  // Log writes that may not have reached the disk yet.
  durableIndex: natural,
  writes: list(struct({ position: natural, index: natural })),

  // Elections (§3.4, §4.2.3, §9.6).
  leader: option(nodeId),
  /** Leader stickiness: this server heard from a leader within the minimum election timeout. */
  leaderAlive: bool,
  /** The connection to the leader was lost after its last message. */
  leaderGone: bool,
  votes: nodeSet,
  /** The WAL position of a candidate's vote for itself, which counts only once it is on disk. */
  ownVote: option(natural),
  /** The latest term that this node led since it started. It replies to the requests that it accepted then. */
  ledTerm: natural,

  // Volatile state on leaders (figure 3.1), by node.
  nextIndex: byNode(natural),
  matchIndex: byNode(natural),
  flows: byNode(Flow),
  /** The index of the first entry of the leader's term. */
  termStart: natural,

  // Heartbeat rounds, which confirm the leadership for CheckQuorum, ReadIndex and leases (§6.2, §6.4).
  round: natural,
  acknowledgedRound: byNode(natural),
  confirmedRound: natural,
  /** The start times of the unconfirmed rounds, by the leader's clock. */
  roundStarts: list(struct({ round: natural, at: int })),
  /** CheckQuorum: a quorum has confirmed a round since the last check. */
  quorumHeard: bool,
  /** Until then, by the leader's clock, no other leader can be elected (§6.4.1). */
  leaseEnd: int,
  /** The leader has sent TimeoutNow, so another leader may be elected at any time (§3.10). */
  leaseForfeited: bool,

  // Reads (§6.4): this node's own, and those that it answers as the leader.
  reads: list(PendingRead),
  readBatch: natural,
  readAsked: bool,
  readEpochOpen: bool,
  readAsks: list(ReadIndexRequest),
  confirmingAsks: list(ReadIndexRequest),
  confirmingRound: natural,
  confirmingIndex: natural,

  arrivingSnapshot: option(ArrivingSnapshot),
  /** The snapshot that is being written: this server's own, or one from the leader of a term. */
  pendingSnapshot: option(struct({ snapshot: Snapshot, receivedInTerm: option(natural) })),

  /** A change of the configuration whose new voters are not yet caught up (§4.2.1). */
  change: option(
    struct({
      voters: ascendingNodes,
      learners: ascendingNodes,
      client: natural,
      sequence: natural,
      /** The current catch-up round: its target index and its start time. */
      catchUpIndex: natural,
      roundStartedAt: int,
    }),
  ),
  /** A leadership transfer in progress (§3.10). `asked` is set once TimeoutNow has been sent. */
  transfer: option(struct({ to: nodeId, client: natural, sequence: natural, asked: bool })),
}
