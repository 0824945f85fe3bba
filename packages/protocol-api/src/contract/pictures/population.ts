import type { NodeId } from '../identity.ts'

/** The picture `population`: every node as a dot, and the sample that one of them polled. */
export type PopulationItem = Opinion | Sample

/** What a node prefers, and how near it is to deciding. */
export interface Opinion {
  readonly key: 'opinion'
  readonly kind: 'opinion'
  /** Undefined while the node has no preference. */
  readonly choice: Choice | undefined
  /** Its successful polls in a row, and how many a decision needs. */
  readonly confidence: number
  readonly needed: number
  readonly isDecided: boolean
}

/** A value or a block. */
export interface Choice {
  /** A few characters. */
  readonly name: string
  /** See `Period.hue`. */
  readonly hue: number
}

/** A node's last complete poll. */
export interface Sample {
  readonly key: 'sample'
  readonly kind: 'sample'
  /** The votes that one choice needs. */
  readonly quorum: number
  /** A node that was drawn several times has as many votes. Its choice is undefined if it did not answer. */
  readonly votes: readonly {
    readonly node: NodeId
    readonly votes: number
    readonly choice: Choice | undefined
  }[]
}
