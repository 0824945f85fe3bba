import type { NodeId } from '@quorate/protocol-api'

/** The link number of two endpoints that are not neighbours. */
export const noLink = -1

/** The network's topology. Each link has a number, so that per-link data can be kept in arrays. */
export interface Connections {
  readonly nodes: number
  /** The numbers of all links are below this. */
  readonly linkNumbers: number
  /** A node's neighbours, in ascending order. */
  neighboursOf(node: NodeId): readonly NodeId[]
  /** The number of the link from one endpoint to another, or `noLink`. */
  linkOf(from: number, to: number): number
  /** A node's links have consecutive numbers, in the order of `neighboursOf`, from this one on. */
  firstLinkOf(node: NodeId): number
  /** The link in the opposite direction. */
  reverseOf(link: number): number
  /** The receiver of a link. */
  receiverOf(link: number): NodeId
}
