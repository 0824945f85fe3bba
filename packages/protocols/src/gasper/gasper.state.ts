import {
  durable,
  type Infer,
  list,
  map,
  natural,
  nodeId,
  option,
  perNode,
  set,
  shared,
  struct,
  type Type,
  text,
} from '@quorate/protocol-api'
import { chainState } from '../chains/chain-node.ts'
import { BeaconState, genesisState } from './beacon-state.ts'
import {
  Attestation,
  AttesterSlashing,
  Block,
  Checkpoint,
  ProposerSlashing,
} from './gasper.messages.ts'

/** A valid block with all that follows from its chain. Nodes share it through the arena. */
export const BlockEntry = shared('BlockEntry', {
  block: Block,
  state: BeaconState,
  unrealizedJustified: Checkpoint,
  unrealizedFinalized: Checkpoint,
  /** An ancestor, chosen so that `getAncestor` reaches any other in a few jumps. */
  jump: text,
})
export type BlockEntry = Infer<typeof BlockEntry>

// Placeholders until the node starts.
const emptyState = genesisState('', 0)
const beaconState: Type<BeaconState> = { ...BeaconState, initial: () => emptyState }
const checkpoint: Type<Checkpoint> = { ...Checkpoint, initial: () => emptyState.finalized }

export const gasperState = {
  // Durable state.
  /** Every block that this node has accepted, except those that conflict with its finalised checkpoint. */
  database: durable(map(text, Block)),
  /** Slashing protection: the node signs only for these slots or later ones, and with no older source. */
  nextProposalSlot: durable(natural),
  nextAttestationSlot: durable(natural),
  minSourceEpoch: durable(natural),

  // The specification's `Store`.
  timeMicros: natural,
  slot: natural,
  justified: checkpoint,
  finalized: checkpoint,
  unrealizedJustified: checkpoint,
  unrealizedFinalized: checkpoint,
  /** Empty if no block has the boost. */
  proposerBoostRoot: text,
  equivocatingIndices: set(natural),
  blocks: map(text, BlockEntry),
  /** The state at the justified checkpoint, which gives votes their weights. */
  justifiedState: beaconState,
  /** By validator. */
  latestMessages: list(option(Attestation)),

  // The shape of the tree in `blocks`.
  children: map(text, list(text)),
  leaves: set(text),
  head: text,

  // The validator client.
  /** The head's state, advanced to the current epoch. */
  headState: beaconState,
  /** The attestations of recent slots, by slot, for this node's next block. */
  attestationPool: map(natural, list(Attestation)),
  /** Attestations that the fork choice has not counted yet, in order of arrival. */
  queuedAttestations: list(Attestation),
  attesterSlashings: list(AttesterSlashing),
  proposerSlashings: list(ProposerSlashing),

  // Blocks from peers.
  /** The blocks of each slot that is not finalised, and which node each came from. */
  blocksBySlot: map(natural, list(struct({ block: Block, from: nodeId }))),
  /** From each peer, a block whose slot has not begun. */
  earlyBlocks: perNode(Block),
  /** From each peer, a branch whose oldest block lacks its parent. Newest first. */
  fetching: perNode(list(Block)),

  ...chainState,
}
