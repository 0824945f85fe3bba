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
import { checkpointState } from '../../bft-log/checkpoints.ts'
import { logState } from '../../bft-log/log-node.ts'
import { Block, BlockRef, Certificate, genesis, Statement } from './messages.ts'

const finalisation: Type<Certificate> = { ...Certificate, initial: () => genesis }

const Signers = perNode(struct({ block: bytes, signature: bytes }))

/** The first statement of each kind that each node has sent in one view. */
export const Tally = struct({ vote: Signers, nullify: Signers, finalize: Signers })
export type Tally = Infer<typeof Tally>

export const replicaState = {
  // Durable state.
  /** The highest finalisation known. Nothing is signed or counted in its view or before it. */
  finalisation: durable(finalisation),
  /** The notarisations and nullifications of later views, by view. */
  certificates: durable(map(natural, list(Certificate))),
  /** What this node has signed in later views, by view. */
  signed: durable(map(natural, list(Statement))),
  /** The blocks after the checkpoint, by view: the leader's first proposal, or the block that is final. */
  blocks: durable(map(natural, Block)),

  // Volatile state.
  view: natural,
  tallies: map(natural, Tally),
  /** This node's own statements count only once they are on disk, like those of the others. */
  unsynced: list(struct({ position: natural, statement: Statement, signature: bytes })),
  timerIsSet: bool,
  /** The timer has fired in the current view. */
  timedOut: bool,
  /** The number of views in which the timer has fired since the last finalisation. */
  timeouts: natural,

  /** The last block that was executed. `height` is the number of blocks up to it. */
  executed: struct({ view: natural, block: bytes, height: natural }),
  ...logState,
  ...checkpointState,

  // Catching up.
  /** The view whose certificate this node has asked for, or 0. */
  wantedCertificate: natural,
  /** The final block that cannot be executed yet, and the block of its branch that is being fetched. */
  fetching: option(struct({ target: BlockRef, missing: BlockRef })),
  /** The index in `host.peers` of the peer that is asked for blocks. */
  fetchPeer: natural,
}
