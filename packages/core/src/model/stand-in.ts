import type { NodeId } from './identity.ts'

/**
 * A shortcut for a host of many nodes. It handles a protocol's routine messages in the place of the
 * class, and writes to the node's fields only when somebody needs them.
 *
 * It must make the same calls to the node's host as the class would, in the same order. So a run is
 * the same with and without it, event for event, and no host has to use it. The class must not
 * override `durable`, which is called while the fields are out of date.
 */
export interface StandIn<N> {
  standsInFor(id: NodeId): boolean
  /**
   * Begins to stand in for a node, if the message that it is about to get makes that worthwhile. The node's fields
   * are then out of date until `handBack`.
   */
  takeOver(node: N, message: unknown): boolean
  /**
   * Handles a message to a node that it stands in for. It sends only by `sendOnLinks`.
   * @param link from the receiver to the sender; negative if there is none
   */
  receive(to: NodeId, from: NodeId, link: number, message: unknown): Handling
  /** Handles a timer of any node, without a record. @returns false if it did nothing */
  timeout(id: NodeId, timer: string): boolean
  /** Brings a node's fields up to date, if it stood in for the node, and stops doing so. */
  handBack(id: NodeId): void
}

/** `recorded`: done, and a record was persisted. `not routine`: the class must handle it, after `handBack`. */
export type Handling = 'done' | 'recorded' | 'not routine'

/** What a stand-in gets beside the hosts of the single nodes. */
export interface StandInHost {
  /** The links from nodes to their peers. They have numbers, so that facts about them fit in a column. */
  readonly connections: {
    readonly nodes: number
    /** The numbers of all links are below this. */
    readonly linkNumbers: number
    /** A node's links have consecutive numbers, in the order of its `peers`, from this one on. */
    firstLinkOf(node: NodeId): number
  }
  /** The same as `sendEagerly` on the first `count` of a node's `links`. */
  sendOnLinks(from: NodeId, links: Int32Array, count: number, message: unknown): void
}
