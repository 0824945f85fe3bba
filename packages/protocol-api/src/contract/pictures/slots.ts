import type { NodeId } from '../identity.ts'

/** The picture `slots`: a tree of blocks over a ruler of slots. It has one `position`, and the recent blocks. */
export type SlotsItem = SlotsPosition | SlotsBlock

/** Where a node is: its slot, and the blocks that it has chosen, by id. */
export interface SlotsPosition {
  readonly key: 'position'
  readonly kind: 'position'
  readonly slot: number
  readonly slotsPerEpoch: number
  readonly head: string
  /** This block and its ancestors are final. It may be older than the listed blocks. */
  readonly finalised: { readonly id: string; readonly slot: number }
  /** The justified checkpoint, if the protocol has checkpoints. */
  readonly justified?: { readonly id: string; readonly slot: number }
  /** Each node's share of the stake at genesis that it still has, if stakes can shrink. Round it to two digits. */
  readonly stakeLeft?: readonly number[]
  /** The checkpoints of the head's chain, oldest first: the finalised one, and those of the latest epochs. */
  readonly checkpoints?: readonly {
    readonly epoch: number
    /** The block's id. */
    readonly id: string
    readonly isJustified: boolean
    /** The epoch of the checkpoint from which the votes for this one link. */
    readonly sourceEpoch: number
    /** The share of the active stake whose vote for this checkpoint is in the chain. */
    readonly votes: number
  }[]
}

export interface SlotsBlock {
  /** The block's id. */
  readonly key: string
  readonly kind: 'block'
  /** Undefined for the genesis block. */
  readonly parent: string | undefined
  readonly slot: number
  readonly height: number
  /** Undefined for the genesis block. */
  readonly proposer: NodeId | undefined
  /**
   * For a fork choice that counts votes: the share of all stake whose latest vote is for this block or a
   * descendant, without the boost.
   */
  readonly weight?: number
  /** The proposer boost of this block or a descendant, as a share of all stake. */
  readonly boost?: number
}
