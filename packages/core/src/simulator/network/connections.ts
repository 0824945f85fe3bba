import type { NodeId } from '../../model/index.ts'

/** Stands for the number of a link where two endpoints are not neighbours. */
export const noLink = -1

/**
 * Who has a link to whom. Each link has a number, so that facts about links can be kept in a
 * column.
 */
export interface Connections {
  readonly nodes: number
  /** The numbers of all links are below this. */
  readonly linkNumbers: number
  /** Whom a node has a link to, in ascending order. */
  neighboursOf(node: NodeId): readonly NodeId[]
  /** The number of the link from one endpoint to another, or `noLink`. */
  linkOf(from: number, to: number): number
  /** A node's links have consecutive numbers, in the order of `neighboursOf`, from this one on. */
  firstLinkOf(node: NodeId): number
  /** The link that goes the other way. */
  reverseOf(link: number): number
  /** Whom a link leads to. */
  receiverOf(link: number): NodeId
}
