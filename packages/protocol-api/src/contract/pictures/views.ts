import type { NodeId } from '../identity.ts'

/** The picture `views`: one column for each recent view, with its block and its tallies. */
export interface ViewsItem {
  readonly key: string
  readonly view: number
  readonly leader: NodeId
  /** Whether the node is in this view. */
  readonly current: boolean
  /** The notarised or final block, or else the proposal. Absent if the node does not have it. */
  readonly block?: { readonly text: string; readonly parentView: number }
  /** A view may be both notarised and nullified. */
  readonly notarised: boolean
  readonly nullified: boolean
  /** Whether the view's block is committed. */
  readonly final: boolean
  /** A node may discard the tallies of a view once a later block is final. The lab then shows the last ones. */
  readonly tallies: readonly ViewTally[]
}

/** The nodes that have sent one kind of message in a view. */
export interface ViewTally {
  /** The message: `vote`. */
  readonly name: string
  readonly from: readonly NodeId[]
  /** The nodes that have sent it for another block. */
  readonly conflicting: readonly NodeId[]
  /** What happens at which count, in ascending order: `notarised` at 3. */
  readonly thresholds: readonly { readonly count: number; readonly outcome: string }[]
}
