import {
  bool,
  bytes,
  durable,
  type Infer,
  list,
  map,
  natural,
  nodeId,
  oneOf,
  option,
  struct,
} from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines/session'
import { Request } from '@quorate/state-machines/signed-request'
import {
  Batch,
  CommittedCertificate,
  NewView,
  PrePrepare,
  PreparedCertificate,
  StableCertificate,
  ViewChange,
} from './pbft.messages.ts'

/** A replica's log entry for one sequence number. */
export const LogEntry = struct({
  /** The pre-prepare accepted last, in the highest view. */
  prePrepare: option(PrePrepare),
  /** The certificate of the highest view in which the sequence number was prepared here. */
  prepared: option(PreparedCertificate),
  committed: option(CommittedCertificate),
  /** All batches ever accepted here: a later view may propose one of an earlier view again. */
  batches: list(struct({ digest: bytes, batch: Batch })),
})
export type LogEntry = Infer<typeof LogEntry>

/** A prepare or a commit, as its sender signed it. */
export const Ballot = struct({ view: natural, digest: bytes, signature: bytes })
export type Ballot = Infer<typeof Ballot>

/** The prepares and commits for one sequence number, the latest of each replica, by replica. */
export const Ballots = struct({
  prepares: list(option(Ballot)),
  commits: list(option(Ballot)),
  /** How many of them match the accepted pre-prepare. */
  matchingPrepares: natural,
  matchingCommits: natural,
})
export type Ballots = Infer<typeof Ballots>

/** This replica's own vote. It counts, here as elsewhere, only once the record behind it is on disk. */
const OwnVote = struct({
  position: natural,
  phase: oneOf('prepare', 'commit'),
  sequence: natural,
  ballot: Ballot,
})

/** A checkpoint message as it was received. */
const CheckpointVote = struct({
  replica: nodeId,
  sequence: natural,
  digest: bytes,
  signature: bytes,
})

/** A checkpoint of this replica's own that is not stable yet. */
const OwnCheckpoint = struct({ sequence: natural, digest: bytes, content: bytes })

/** A pending request. `since` is the tick in which it arrived. */
const Waiting = struct({ client: natural, sequence: natural, since: natural })

/** A state transfer in progress, and its source. */
const Transfer = struct({
  certificate: StableCertificate,
  source: nodeId,
  /** The digests of the parts, once they are known; then the parts, from the first on. */
  digests: option(list(bytes)),
  parts: list(bytes),
  /** The source has replied since the last tick. */
  heard: bool,
})
export type Transfer = Infer<typeof Transfer>

export const pbftState = {
  // Durable state.
  view: durable(natural),
  /** A view change to `view` is in progress. */
  changing: durable(bool),
  /** The new-view message that began `view`, for replicas that missed it; none in view 0. */
  newView: durable(option(NewView)),
  /** By sequence number, those after the stable checkpoint. */
  log: durable(map(natural, LogEntry)),
  stable: durable(option(StableCertificate)),
  stableContent: durable(bytes),

  // The replicated state that is outside the state machine.
  /** last-executed: the sequence number up to which all is executed. */
  executed: natural,
  /** The number of log entries produced so far, one per request. */
  index: natural,
  sessions: Sessions,

  // The normal case (§4.2).
  ballots: map(natural, Ballots),
  ownVotes: list(OwnVote),
  /** At the primary: the last sequence number assigned. */
  assigned: natural,
  /** The highest sequence number in the window that this replica has seen. */
  highest: natural,

  // Clients' requests: the latest of each, and their order of arrival.
  requests: map(natural, Request),
  queue: list(Waiting),
  /** At the primary: the requests not yet proposed. */
  proposals: list(struct({ client: natural, sequence: natural })),

  // Checkpoints (§4.3).
  checkpointVotes: list(CheckpointVote),
  ownCheckpoints: list(OwnCheckpoint),

  // View changes (§4.4, §4.5.2).
  /** The latest view change of each replica, by replica. */
  viewChanges: list(option(ViewChange)),
  /** The request that the view-change timer runs for. */
  awaited: option(struct({ client: natural, sequence: natural })),
  /** A quorum has asked for the view, and the timer is running for its new-view message. */
  newViewAwaited: bool,
  /** min-s of the current view: it orders nothing up to there (§4.4). */
  viewFloor: natural,
  /** View changes since a request was last executed. Each one after the first doubles the timeout. */
  consecutiveViewChanges: natural,

  // Retransmission and state transfer (thesis, chapter 5).
  transfer: option(Transfer),
  /** Another replica is known to be ahead of this one. */
  heardAhead: bool,
  /** The number of status messages sent. Each names the next replica in turn as the helper. */
  asked: natural,
  ticks: natural,
  /** At the latest tick. */
  tickedAt: struct({ view: natural, changing: bool, executed: natural }),
}
