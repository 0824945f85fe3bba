import type { DesignAxes, Protocol } from '@quorate/protocol-api'
import type { Verdict } from '@quorate/simulator/experiments/report'
import type { EvenSplitResult, OfflineResult, SplitResult } from './availability.ts'
import type { DecisionCost } from './decision-cost.ts'
import type { Finality } from './finality.ts'
import type { LoadPoint } from './load.ts'
import type { OutageResult } from './outage.ts'

/** The median and the 99th percentile. */
export interface Quantiles {
  readonly p50: number
  readonly p99: number
}

/**
 * What keeps a protocol's throughput from being higher.
 * - `window`: no resource is fully used, because the protocol has only so many requests in flight.
 * - `clients`: the given numbers of clients are too few to saturate the protocol.
 * - `block size`: a chain's blocks are full.
 */
export type Limit = 'uplink' | 'processor' | 'disk' | 'window' | 'clients' | 'block size'

/** A protocol's maximum throughput. */
export interface Throughput {
  readonly perSecond: number
  /** The median latency at that throughput. Absent for a chain. */
  readonly latencyMs?: number
  /** How it was measured or derived, as the rest of a sentence. */
  readonly how: string
  /** The parameters that were chosen for it, without those that the user gave. */
  readonly parameters: { readonly [name: string]: number }
  /** Absent if no request was answered. */
  readonly limit?: Limit
}

/** The cost of one block. */
export interface BlockCost {
  readonly messagesPerDecision: number
  readonly bytesPerDecision: number
  /** Null: a block is not a round of messages. */
  readonly messageDelays: null
  readonly staleRate: number
  readonly spacingSeconds: number
  readonly paymentsPerSecond: number
  /** How that rate was derived. */
  readonly paymentsHow: string
  /** The bytes per payment that the busiest node sends at that rate. */
  readonly busiestNodeBytes: number
  readonly verdict: Verdict
  readonly because?: string
}

/** The figures that are measured in one way for logs, and in another for chains. */
export interface Figures {
  /** One request at a time, on a network where every message takes the same time. */
  readonly alone: DecisionCost | BlockCost
  /** Throughput and latency for each number of clients. The last one saturates the protocol, or nearly. */
  readonly load: readonly LoadPoint[]
  readonly throughput: Throughput
  /** The latency at the settings' `rate`, if they have one. It is null if the protocol cannot keep up. */
  readonly atRate?: {
    readonly perSecond: number
    readonly latencyMs: Quantiles | null
    /** For a log that keeps up: the clients' mean latency at that rate. */
    readonly meanLatencyMs?: number
  }
  /** The latency under light load, in milliseconds. For a chain, the time until a payment is final. */
  readonly latencyMs: Quantiles
  /**
   * The mean over the clients of their regions' medians. If reads need no quorum, the medians of reads and of writes
   * count by their shares. If finality takes a number of blocks, it is the mean wait for those blocks.
   */
  readonly meanLatencyMs: number
  /** The median and the 99th percentile for the clients in each region. */
  readonly latencyByRegionMs: { readonly [region: string]: Quantiles }
  /** The same for reads and for writes alone. Present only if there are both. */
  readonly readLatencyByRegionMs?: { readonly [region: string]: Quantiles }
  readonly writeLatencyByRegionMs?: { readonly [region: string]: Quantiles }
  /**
   * The same latencies for clients that have been idle for ten seconds. Present only for a log whose clients sign their
   * requests. Such a client confirms its session before a write, which takes another round of consensus.
   */
  readonly idleClients?: {
    readonly latencyMs: Quantiles
    readonly meanLatencyMs: number
    readonly latencyByRegionMs: { readonly [region: string]: Quantiles }
  }
  /** The time until a request is in a block, which may still be undone. For a log, it equals `latencyMs`. */
  readonly inclusionMs: Quantiles
  /** The bytes per request that the busiest node sends to the others, at the maximum throughput. */
  readonly busiestNodeBytes: number
  readonly finality: Finality
  /** The worst verdict of the runs behind these figures. */
  readonly verdict: Verdict
  readonly because?: string
}

/** What clients see of five faults. */
export interface FaultFigures {
  readonly leaderCrash: OutageResult
  readonly partition: OutageResult
  readonly offline: OfflineResult
  readonly split: SplitResult
  /** With one node more than `split`, if the number of nodes that vote is odd. */
  readonly evenSplit: EvenSplitResult
}

/** What clients see while all nodes of one region are down. The figures are null if the protocol halts. */
export interface RegionLoss {
  readonly continues: boolean
  /** The longest time in which clients wait and none gets a reply. */
  readonly gapMs: number | null
  /** Under light load, after the gap. */
  readonly latencyByRegionMs: Figures['latencyByRegionMs'] | null
  readonly meanLatencyMs: number | null
  /** The number of nodes that are lost. */
  readonly nodes: number
  /** The region of a stable leader meanwhile. If the old one was lost, that is the result of an election. */
  readonly leader?: string
  readonly verdict: Verdict
  readonly because?: string
}

/** What clients see while one node, one zone or one region is down. */
export interface Loss {
  readonly kind: 'node' | 'zone' | 'region'
  /** The zone or the region. For a node, its location in the network. */
  readonly name: string
  /** The number of nodes that are lost. */
  readonly nodes: number
  /** For a node: its role. Of several nodes with one role in one location, only one is tried, besides the leader. */
  readonly role?: 'voter' | 'witness' | 'non-voter'
  /** Whether a stable leader is among them. */
  readonly hasLeader: boolean
  readonly continues: boolean
  /** The longest time in which clients wait and none gets a reply. Null if the protocol halts. */
  readonly gapMs: number | null
  /**
   * The clients' mean latency afterwards, with the best and with the worst leader that an election can bring. The two are
   * equal if the leader stays. Null if the protocol halts.
   */
  readonly meanLatencyMs: { readonly best: number; readonly worst: number } | null
  /** If a stable leader was lost: the locations of those two leaders. */
  readonly leaders?: { readonly best: string; readonly worst: string }
  readonly verdict: Verdict
  readonly because?: string
}

/** The settings that decide how long a gap is. */
export interface FaultTimeouts {
  /** The protocol's parameters that are times. */
  readonly parameters: { readonly [name: string]: number }
  /** How long a client waits before it asks again. Absent for a chain. */
  readonly clientRetryMs?: number
}

/** Where a stable leader was for all of a protocol's figures. */
export interface PlacedLeader {
  readonly region: string
  /** The mean over the clients of their regions' median latency, for each region that the leader was tried in. */
  readonly meanLatencyByRegionMs: { readonly [region: string]: number }
}

/** One protocol's column of the comparison. */
export interface Compared extends Figures, FaultFigures {
  readonly protocol: string
  /** Present if several columns have this protocol: the name that was given for this column, such as `etcd`. */
  readonly name?: string
  readonly title: string
  readonly family: Protocol['family']
  /** Absent if the protocol declares none. */
  readonly axes?: DesignAxes
  readonly faults: string
  readonly synchrony: string
  /** Qualifies `synchrony`, if that is true of only a part of the protocol. */
  readonly synchronyNote?: string
  /** `note` replaces `bound` in a report, if the protocol has no sharp bound. */
  readonly tolerance: {
    readonly bound: string
    readonly maximumFaulty: number
    readonly note?: string
  }
  /** For each region that has nodes. */
  readonly regionLoss: { readonly [region: string]: RegionLoss }
  /** The loss of each kind of node, then of each zone, then of each region. Nodes are tried only for a log. Above 20 nodes, only the leader and one node of each role are. */
  readonly losses: readonly Loss[]
  readonly faultTimeouts: FaultTimeouts
  /** Absent unless the protocol has a stable leader. */
  readonly leader?: PlacedLeader
}
