import {
  bool,
  bytes,
  type Digest,
  encode,
  type Infer,
  list,
  natural,
  nodeId,
  option,
  sha256,
  shared,
  struct,
  union,
} from '@quorate/protocol-api'
import { Sessions } from '@quorate/state-machines/session'
import { Request } from '@quorate/state-machines/signed-request'

/** The requests that share one sequence number. The null request is an empty batch (§4.4). */
export const Batch = shared('Batch', { requests: list(Request) })
export type Batch = Infer<typeof Batch>

/** The null request, a no-op with which a new primary fills gaps. */
export const nullBatch: Batch = Batch({ requests: [] })
export const nullDigest: Digest = sha256(encode(Batch, nullBatch))

/** ⟨PRE-PREPARE, v, n, d⟩, signed by the primary of v. The batch is sent alongside it (§4.2). */
export const PrePrepare = shared('PrePrepare', {
  view: natural,
  sequence: natural,
  digest: bytes,
  signature: bytes,
})
export type PrePrepare = Infer<typeof PrePrepare>

/** A replica's signature. The signed statement is given by the enclosing certificate. */
export const Vote = struct({ replica: nodeId, signature: bytes })
export type Vote = Infer<typeof Vote>

/** The proof of prepared(m, v, n): the pre-prepare, and matching prepares of 2f backups, in order of their ids. */
export const PreparedCertificate = shared('PreparedCertificate', {
  prePrepare: PrePrepare,
  prepares: list(Vote),
})
export type PreparedCertificate = Infer<typeof PreparedCertificate>

/** The proof of committed(m, v, n): matching commits of a quorum, in order of their ids. */
export const CommittedCertificate = shared('CommittedCertificate', {
  view: natural,
  sequence: natural,
  digest: bytes,
  commits: list(Vote),
})
export type CommittedCertificate = Infer<typeof CommittedCertificate>

/** The proof that a checkpoint is stable: matching checkpoint messages of a quorum (§4.3). */
export const StableCertificate = shared('StableCertificate', {
  sequence: natural,
  digest: bytes,
  checkpoints: list(Vote),
})
export type StableCertificate = Infer<typeof StableCertificate>

/** ⟨VIEW-CHANGE, v + 1, n, C, P, i⟩ (§4.4); `stable` is n and C, and undefined if n is 0. */
export const ViewChange = shared('ViewChange', {
  view: natural,
  replica: nodeId,
  stable: option(StableCertificate),
  /** By sequence number. */
  prepared: list(PreparedCertificate),
  signature: bytes,
})
export type ViewChange = Infer<typeof ViewChange>

/** ⟨NEW-VIEW, v + 1, V, O⟩ (§4.4). */
export const NewView = shared('NewView', {
  view: natural,
  /** V, in order of the replicas. */
  viewChanges: list(ViewChange),
  /** O, by sequence number. */
  prePrepares: list(PrePrepare),
  signature: bytes,
})
export type NewView = Infer<typeof NewView>

/** The replicated state at a checkpoint. The checkpoint's digest covers it. */
export const CheckpointContent = struct({
  /** The number of log entries that the batches have produced so far. */
  index: natural,
  sessions: Sessions,
  machine: bytes,
})

/** The statements that replicas sign. The kind is included, so a signature is not valid for another kind. */
export const Statement = union({
  prePrepare: { view: natural, sequence: natural, digest: bytes },
  prepare: { view: natural, sequence: natural, digest: bytes },
  commit: { view: natural, sequence: natural, digest: bytes },
  checkpoint: { sequence: natural, digest: bytes },
  viewChange: {
    view: natural,
    stable: option(StableCertificate),
    prepared: list(PreparedCertificate),
  },
  newView: { view: natural, viewChanges: list(ViewChange), prePrepares: list(PrePrepare) },
})
export type Statement = Infer<typeof Statement>

export const PbftMessage = union({
  /** ⟨⟨PRE-PREPARE, v, n, d⟩, m⟩. */
  prePrepare: { prePrepare: PrePrepare, batch: Batch },
  /** ⟨PREPARE, v, n, d, i⟩. */
  prepare: { view: natural, sequence: natural, digest: bytes, signature: bytes },
  /** ⟨COMMIT, v, n, D(m), i⟩. */
  commit: { view: natural, sequence: natural, digest: bytes, signature: bytes },
  /** ⟨CHECKPOINT, n, d, i⟩. */
  checkpoint: { sequence: natural, digest: bytes, signature: bytes },
  viewChange: { viewChange: ViewChange },
  newView: { newView: NewView },
  /** A backup forwards a request that the primary may not have received (§4.1). */
  request: { request: Request },
  /**
   * The sender's progress, so that others retransmit what it lacks (thesis, §5.2). Unsigned, as it proves
   * nothing.
   */
  status: {
    view: natural,
    changing: bool,
    /** The sender has executed all sequence numbers up to this one. */
    executed: natural,
    /** The sender's latest stable checkpoint. */
    stable: natural,
    /** One `Progress` for each of the sequence numbers after `executed`, as far as the sender knows any. */
    progress: bytes,
    /** During a view change: the replicas whose view-change messages for `view` the sender has. */
    viewChanges: list(nodeId),
    /** The replica that should also retransmit the others' messages, as certificates. */
    helper: nodeId,
  },
  /** A batch for which the receiver has only the digest. */
  batch: { sequence: natural, batch: Batch },
  /** A committed batch with its certificate. With `more`, the receiver asks for the rest. */
  committed: { certificate: CommittedCertificate, batch: option(Batch), more: bool },
  /** The log before this checkpoint is discarded, but its state can be fetched. */
  stable: { certificate: StableCertificate },
  /** Asks for the digests of the parts of a checkpoint's state (part 0), or for one part (from 1 on). */
  fetchState: { sequence: natural, part: natural },
  stateParts: { sequence: natural, digests: list(bytes) },
  statePart: { sequence: natural, part: natural, data: bytes },
})
export type PbftMessage = Infer<typeof PbftMessage>
export type Message<K extends PbftMessage['kind']> = Extract<PbftMessage, { kind: K }>

/** The records of the write-ahead log: a replica's promises, and what it needs to recover from a crash. */
export const PbftRecord = union({
  /** Accepts a pre-prepare: the replica will accept no other in this view under this sequence number. */
  prePrepare: { prePrepare: PrePrepare, batch: Batch },
  /** A batch that was missing. */
  batch: { sequence: natural, digest: bytes, batch: Batch },
  prepared: { certificate: PreparedCertificate },
  committed: { certificate: CommittedCertificate, batch: option(Batch) },
  /** Leaves the current view and starts a view change to this one. */
  viewChange: { view: natural },
  newView: { newView: NewView },
  /** Replaces the stable checkpoint, and drops the log up to it. */
  stable: { certificate: StableCertificate, content: bytes },
})
export type PbftRecord = Infer<typeof PbftRecord>

/** A client's command: apply `body` to the state machine, exactly once per request. */
export const PbftCommand = union({ request: { body: bytes, signature: bytes } })
export type PbftCommand = Infer<typeof PbftCommand>
