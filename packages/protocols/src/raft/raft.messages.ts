import {
  ascendingNodes,
  bool,
  bytes,
  type Infer,
  list,
  natural,
  nodeId,
  oneOf,
  option,
  shared,
  struct,
  union,
} from '@quorate/protocol-api'

/** The request id of a client's operation, as stored in the log. */
const requestId = struct({ client: natural, sequence: natural })

/**
 * The cluster's membership. `oldVoters` is empty except in joint consensus (§4.3), where this is C_old,new:
 * `oldVoters` are the voters of C_old, and the other fields are C_new.
 */
export const Configuration = shared('Configuration', {
  voters: ascendingNodes,
  /** Learners receive the log but do not vote (§4.2.1). */
  learners: ascendingNodes,
  oldVoters: ascendingNodes,
})
export type Configuration = Infer<typeof Configuration>

/** The servers' network addresses: see address-book.ts. */
export const AddressBook = shared('AddressBook', { version: natural, content: bytes })

export const EntryContent = union({
  /** A new leader's first entry, which lets it commit the entries of earlier terms (§3.6.2, §6.4). */
  noOp: {},
  write: { request: requestId, body: bytes },
  configuration: { configuration: Configuration, request: option(requestId) },
  addressBook: { book: AddressBook, request: requestId },
})
export type EntryContent = Infer<typeof EntryContent>

/** One entry of the log. Its index is implied by its position. */
export const Entry = shared('Entry', { term: natural, content: EntryContent })
export type Entry = Infer<typeof Entry>

/** The state after all entries up to `index`, which it replaces (§5.1, figure 5.1). */
export const Snapshot = shared('Snapshot', {
  index: natural,
  term: natural,
  configuration: Configuration,
  /** A `SnapshotHandle`. */
  content: bytes,
})
export type Snapshot = Infer<typeof Snapshot>

/** Every message carries its sender's `term`. */
export const RaftMessage = union({
  appendEntries: {
    term: natural,
    prevLogIndex: natural,
    prevLogTerm: natural,
    entries: list(Entry),
    leaderCommit: natural,
    /** The leader's latest heartbeat round. A reply that echoes it confirms the leadership (§6.4). */
    round: natural,
  },
  appendEntriesAccepted: { term: natural, matchIndex: natural, round: natural },
  appendEntriesRejected: {
    term: natural,
    /** Which request was rejected. */
    prevLogIndex: natural,
    /** The term of the entry in conflict, or 0 if the log is too short (§3.5). */
    conflictTerm: natural,
    /** The first index of that term; or the one after the end of the log. */
    conflictIndex: natural,
    round: natural,
  },
  /** `term` is the sender's current term. It asks about a vote in the next one (§9.6). */
  requestPreVote: { term: natural, lastLogIndex: natural, lastLogTerm: natural },
  requestPreVoteReply: { term: natural, granted: bool },
  requestVote: {
    term: natural,
    lastLogIndex: natural,
    lastLogTerm: natural,
    /** The leader requested this election (§3.10), so leader stickiness does not apply (§4.2.3). */
    transfer: bool,
  },
  requestVoteReply: { term: natural, granted: bool },
  installSnapshot: {
    term: natural,
    lastIncludedIndex: natural,
    lastIncludedTerm: natural,
    configuration: Configuration,
    totalBytes: natural,
    offset: natural,
    data: bytes,
  },
  /** The follower has received the first `received` bytes. */
  installSnapshotReply: { term: natural, lastIncludedIndex: natural, received: natural },
  timeoutNow: { term: natural },
  /** A follower asks for a read index, for a batch of its reads (§6.4). */
  readIndex: { term: natural, epoch: natural, batch: natural, lease: bool },
  readIndexReply: { term: natural, epoch: natural, batch: natural, index: natural },
})
export type RaftMessage = Infer<typeof RaftMessage>
export type Message<K extends RaftMessage['kind']> = Extract<RaftMessage, { kind: K }>

/** The records of the write-ahead log. */
export const RaftRecord = union({
  vote: { term: natural, votedFor: option(nodeId) },
  /** Removes what the log holds from `index` on, then appends. */
  append: { index: natural, entries: list(Entry) },
  /** Replaces the snapshot, and drops the log up to `discardedIndex`; all of it if it conflicts with the snapshot. */
  snapshot: { snapshot: Snapshot, discardedIndex: natural },
  /** Counts the restarts of a node that reads, so that an answer from before a restart is recognised. */
  readEpoch: { epoch: natural },
})
export type RaftRecord = Infer<typeof RaftRecord>

/** The commands that a client may submit. */
export const RaftCommand = union({
  /** Apply `body` to the state machine, exactly once per request (§6.3). */
  write: { body: bytes },
  /** Answer the query `body` linearizably, by ReadIndex or as a lease read (§6.4). */
  read: { body: bytes, consistency: oneOf('index', 'lease') },
  /** Change the membership (§4.3). */
  configure: { voters: list(nodeId), learners: list(nodeId) },
  /** Transfer the leadership to `to`, or else to the voter whose log is most up to date (§3.10). */
  transfer: { to: option(nodeId) },
  /** Replace the address book by its next version. */
  addressBook: { book: AddressBook },
})
export type RaftCommand = Infer<typeof RaftCommand>
export type Command<K extends RaftCommand['kind']> = Extract<RaftCommand, { kind: K }>
