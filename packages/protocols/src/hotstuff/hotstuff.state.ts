import {
  bool,
  bytes,
  durable,
  type Infer,
  list,
  map,
  natural,
  option,
  perNode,
  struct,
  type Type,
} from '@quorate/protocol-api'
import { logState } from '../bft-log/log-node.ts'
import {
  Block,
  Certificate,
  Checkpoint,
  genesis,
  genesisQC,
  TimeoutCertificate,
} from './hotstuff.messages.ts'

/** A certificate, initially that of the genesis block. */
const certificate: Type<Certificate> = { ...Certificate, initial: () => genesisQC }
const checkpoint: Type<Checkpoint> = { ...Checkpoint, initial: () => genesis }

const Vote = struct({ view: natural, block: bytes, signature: bytes })
export type Vote = Infer<typeof Vote>
/** `position` is the WAL position of a node's own vote, which counts once it is on disk. */
const OwnVote = struct({ view: natural, block: bytes, signature: bytes, position: natural })
export type OwnVote = Infer<typeof OwnVote>

export const hotStuffState = {
  // Durable state.
  /** The paper's vheight: the latest view in which this node voted. */
  votedView: durable(natural),
  /**
   * The block that it voted for in that view. The tree may by now hold another, certified block of that view.
   */
  votedBlock: durable(bytes),
  /** The paper's lockedQC: this node votes for a block that conflicts with it only by the liveness rule. */
  lockedQC: durable(certificate),
  /**
   * The blocks that descend from the checkpoint, by view: for each view, the first that its leader sent,
   * or the one that is certified.
   */
  tree: durable(map(natural, Block)),
  /** The highest timeout certificate known. */
  timeoutCertificate: durable(option(TimeoutCertificate)),
  checkpoint: durable(checkpoint),

  // Volatile state.
  curView: natural,
  /**
   * The paper's genericQC (and qc_high): the highest certificate known, of those whose block is in
   * the tree. After a crash it is recovered from the blocks in the tree.
   */
  genericQC: certificate,
  /** This node has timed out in the current view, and no longer votes in it. */
  interrupted: bool,
  /** The number of views that timed out since the last commit. */
  timeouts: natural,
  timerIsSet: bool,
  /** This node's latest vote. */
  ownVote: option(OwnVote),
  /** The latest view in which this node proposed a block. */
  proposedView: natural,

  // The latest messages received from each node.
  votes: perNode(Vote),
  newViews: perNode(struct({ view: natural, signature: bytes })),

  // The replicated state outside the state machine: the paper's b_exec, and the number of entries so far.
  executed: struct({ view: natural, height: natural, block: bytes }),
  ...logState,
  /** Requests were committed by a certificate that no block has carried to the other nodes yet. */
  unannounced: bool,

  // Blocks that this node lacks.
  /** The certificate of a block that is being fetched, with its ancestors. */
  wanted: option(Certificate),
  /** The highest certificate received meanwhile whose block is also missing. */
  wantedNext: option(Certificate),
  /** The part of the wanted block's branch that has arrived, newest first. */
  arriving: list(Block),
  fetchAttempts: natural,
  /** Blocks proposed meanwhile, whose parents are not here yet, by view. */
  waiting: map(natural, Block),

  // Checkpoints.
  /** This node's own state at the latest checkpoint height. */
  candidate: option(struct({ view: natural, height: natural, block: bytes, content: bytes })),
  checkpointVotes: perNode(struct({ height: natural, signature: bytes })),
}
