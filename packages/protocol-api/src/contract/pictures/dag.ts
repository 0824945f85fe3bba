import type { NodeId } from '../identity.ts'

/** A picture of a DAG of blocks, in which every node proposes in every round. Items name blocks by their ids. */
export type DagItem = DagBlock | DagSlot

export interface DagBlock {
  readonly kind: 'block'
  readonly key: string
  /** A short form of its hash. */
  readonly id: number
  readonly author: NodeId
  readonly round: number
  /** The blocks that it refers to. Some may be older than the picture. */
  readonly references: readonly number[]
  /** The number of its requests. */
  readonly requests: number
  /** Whether it has been output, or dropped because a later block of its author has. */
  readonly isOutput: boolean
}

/** The leader slot of one round, with the evidence for its status. */
export interface DagSlot {
  readonly kind: 'slot'
  readonly key: string
  readonly round: number
  readonly leader: NodeId
  /** The number of authors that a pattern needs. */
  readonly quorum: number
  readonly status: 'commit' | 'skip' | 'undecided'
  /** The round of the slot that decided this one, if it was decided indirectly. */
  readonly anchor?: number
  /** The leader's block, if the node holds one. If the leader equivocates, the one with the most votes. */
  readonly proposal?: number
  /** The blocks of the next round that refer to `proposal`. */
  readonly votes: readonly number[]
  /** The blocks of the next round that refer to no block of the slot. */
  readonly nonVotes: readonly number[]
  /** The blocks of the round after that which refer to a quorum of `votes`. */
  readonly certificates: readonly number[]
}
