import { bytes, durable, list, map, natural, option, perNode, struct } from '@quorate/protocol-api'
import { checkpointState } from '../bft-log/checkpoints.ts'
import { logState } from '../bft-log/log-node.ts'
import { Block, Rounds } from './mysticeti.messages.ts'

export const mysticetiState = {
  /** The blocks above `prunedRound`, by round. Each is here with its whole history above that round. */
  dag: durable(map(natural, list(Block))),
  /** The highest round in the DAG. */
  highestRound: durable(natural),
  /** The round of this node's latest block. */
  ownRound: durable(natural),
  /** The WAL position of this node's latest block until it is on disk, and then 0. */
  unsyncedPosition: natural,

  // The output so far. Recovery computes it again from the checkpoint and the DAG.
  /** Every slot up to this round is decided, and output if it is committed. */
  decidedRound: natural,
  /** For each author, the highest round of its blocks that have been output. */
  outputRounds: Rounds,
  /** For the last `gcDepth` decided slots, the id of the committed block; none if the slot is skipped. */
  decisions: map(natural, struct({ committed: option(bytes) })),

  /** The round for which the leader timer is set or has fired, or 0. */
  timedRound: natural,
  /** The latest round in which it fired. */
  timedOutRound: natural,

  /** Blocks that wait for their history, sorted, by the peer that sent them. No list is empty. */
  suspended: perNode(list(Block)),
  /** While the fetch timer is set: the round that this node was in when it set it. */
  roundAtFetchTimer: option(natural),

  ...logState,
  ...checkpointState,
}
