import type { LatencyModel } from './latency.ts'

/** A network model: the nodes' regions, the latencies between them, their bandwidth, and the topology. */
export interface NetworkProfile {
  /** The name on the command line: `wan`. */
  readonly name: string
  /** One sentence, with the source. */
  readonly summary: string
  readonly regions: readonly string[]
  /** From each region (row) to each (column). */
  readonly latency: readonly (readonly LatencyModel[])[]
  /** The bandwidth of one node in each region; Infinity if it is unlimited. */
  readonly uploadBitsPerSecond: readonly number[]
  readonly downloadBitsPerSecond: readonly number[]
  /** The bandwidth of every node, in place of its region's. Clients keep that of their region. */
  readonly nodeBitsPerSecond?: number
  readonly placement: Placement
  readonly topology: Topology
  /** Whether messages on one link arrive in the order in which they were sent, as over TCP. */
  readonly ordered: boolean
  /** The measured sizes of a chain's blocks on this network, if there are any. */
  readonly blocks?: BlockTraffic
}

/**
 * Nodes are assigned to regions round-robin, at random according to each region's share, or as listed. With a
 * list, the clients are assigned round-robin.
 */
export type Placement =
  | { readonly kind: 'roundRobin' }
  | { readonly kind: 'shares'; readonly shares: readonly number[] }
  | {
      readonly kind: 'listed'
      readonly regionOfNode: readonly number[]
      /** The regions that clients take in turn (default: all). */
      readonly regionOfClient?: readonly number[]
    }

/**
 * A full mesh, or a random graph in which each node's outbound degree follows a distribution: entry i is the
 * share of nodes that open at most i + 1 links.
 */
export type Topology =
  | { readonly kind: 'mesh' }
  | { readonly kind: 'peers'; readonly outboundDegreeCumulative: readonly number[] }

interface BlockTraffic {
  readonly blockBytes: number
  readonly compactBlockBytes: number
  /** The share of nodes that relay compact blocks. */
  readonly compactBlockUsage: number
  readonly blockIntervalSeconds: number
}
