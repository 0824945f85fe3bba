import type { Micros, NodeId } from './identity.ts'
import type { Output } from './output.ts'

/**
 * An optimisation for hosts with many nodes. It handles a protocol's routine messages instead of the
 * class, and writes to a node's fields only when they are read.
 *
 * It must make the same host calls as the class would, in the same order. So a run is the same with and
 * without it, event for event, and no host has to use it. The class must not override `durable`, which is
 * not called for the fast path's records.
 */
export interface FastPath<N> {
  /**
   * Takes over a node, if the message that it is about to get makes that worthwhile. The node's fields
   * are then out of date until `handBack`.
   */
  takeOver(node: N, message: unknown): boolean
  /**
   * Handles a redundant message to a node that it has taken over: one that needs no call to the host.
   * @param link from the receiver to the sender
   * @returns false if it did nothing
   */
  takesAsOldNews(to: NodeId, link: number, message: unknown): boolean
  /** Handles any other message to such a node. */
  receive(to: NodeId, from: NodeId, link: number, message: unknown): Handling
  /** Handles a timer of such a node, without a record. @returns false if it did nothing */
  timeout(id: NodeId, timer: number): boolean
  /** Brings such a node's fields up to date, and hands it back to the class. @returns the records that it has persisted */
  handBack(id: NodeId): readonly unknown[]
}

/** `recorded`: done, and a record was persisted. `not routine`: the class must handle it, after `handBack`. */
export type Handling = 'done' | 'recorded' | 'not routine'

/** The calls of `Host`, for any node on the fast path. A timer is given by its index in the schema. */
export interface FastPathHost {
  /** The links from nodes to their peers. They are numbered, so that per-link data fits in an array. */
  readonly connections: {
    readonly nodes: number
    /** The numbers of all links are below this. */
    readonly linkNumbers: number
    /** A node's links have consecutive numbers, in the order of its `peers`, from this one on. */
    firstLinkOf(node: NodeId): number
  }
  /** Equivalent to `sendEagerly` on the first `count` of a node's `links`. */
  sendOnLinks(from: NodeId, links: Int32Array, count: number, message: unknown): void
  now(id: NodeId): Micros
  random(id: NodeId): number
  setTimer(id: NodeId, timer: number, delay: Micros): void
  cancelTimer(id: NodeId, timer: number): void
  /** A record is on its way to the disk. No other may be persisted meanwhile. */
  isSyncing(id: NodeId): boolean
  persist(id: NodeId, record: unknown): void
  output(id: NodeId, output: Output): void
  mine(id: NodeId, nBits: number): void
}
