import type { NodeId, Violation } from '@quorate/protocol-api'
import type { Examined, PropertyStatus, Verdict } from '@quorate/protocol-api/contract/verdict'
import type { DrawnTransactionsReport } from '../simulation/workload/drawn-transactions.ts'
import type { Scenario } from './scenario/scenario.ts'

export type { Verdict }

/** The result of checking one property in a run. */
export interface PropertyReport {
  /** The name of the property, such as `election safety`. */
  readonly name: string
  readonly kind: 'safety' | 'liveness'
  /** False if the property was violated or is inconclusive. */
  readonly held: boolean
  /**
   * What the checker examined. If `count` is 0, the run never exercised the property, so `held` is no evidence that the
   * property is true.
   */
  readonly examined?: Examined
  /** The violation, if there is one: a message, and the nodes and events involved. */
  readonly witness?: Pick<Violation, 'message' | 'nodes' | 'events'> & {
    /** If clients still wait at the end of a stall: the one that has waited longest, and since when. */
    readonly stalled?: { readonly client: number; readonly sinceMicros: number }
  }
  /** Why the property is inconclusive: a limit was reached, or the premise of a liveness property was not met. */
  readonly undecided?: string
  /** If the property is inconclusive because the run was too short: the duration that would decide it. */
  readonly neededSeconds?: number
  /**
   * Set only for a lemma, which is a property that is merely a step in the protocol's proof. If a lemma is violated
   * while the run is outside the protocol's assumptions, the run continues, and this field equals `witness`.
   */
  readonly beyond?: Pick<Violation, 'message' | 'nodes' | 'events'>
}

/** A block and its miner. */
interface BlockReport {
  readonly block: string
  readonly miner: number
}

/** A height at which more than one block was mined. */
export interface ForkReport {
  readonly height: number
  /** The block that stayed on the chain; null while the fork is unresolved. */
  readonly chain: BlockReport | null
  readonly stale: readonly BlockReport[]
}

/** The part of the report that is specific to chain protocols. */
export interface ChainReport {
  readonly height: number
  /** The number of blocks that were mined. */
  readonly blocks: number
  /** The share of them that did not stay on the chain. */
  readonly staleRate: number
  readonly maxReorgDepth: number
  /** Each node's share of the blocks on the chain, in the order of nodes. */
  readonly minerShares: readonly number[]
  /** Likewise, its share of the rewards. Absent unless the protocol declares `rewardsOf`. */
  readonly rewardShares?: readonly number[]
  /** The duration of the run divided by the height, and its target. Absent without a block or a declared interval. */
  readonly intervalSeconds?: { readonly mean: number; readonly target: number }
  /** For a mined chain from `defineChain`: the lowest and the highest difficulty on the chain. */
  readonly difficulty?: { readonly min: number; readonly max: number }
  /** Present if honest miners alone miss the target by a factor of more than 1.5, but do not violate `pace`. */
  readonly paceRemark?: string
  /** Absent unless the chain has the rule `apply`. */
  readonly state?: ChainStateReport
  /** The latest forks, at most five, lowest first. */
  readonly lastForks: readonly ForkReport[]
  /** The median time, over the chain's blocks, until 50%, 90% and 100% of the nodes had adopted a block. */
  readonly propagationSeconds: { readonly p50: number; readonly p90: number; readonly p100: number }
  /** Absent unless some node has finalised a block. */
  readonly finalised?: {
    /** The greatest height that a node has finalised. */
    readonly height: number
    /** The time from the proposal of a block until the first node finalised it. */
    readonly afterSeconds: { readonly p50: number; readonly p99: number }
  }
}

/** What a run has done to the state of a chain. */
export interface ChainStateReport extends DrawnTransactionsReport {
  /** The most transactions that a correct node has in its blocks, on all branches. */
  readonly appliedTransactions: number
  /** The first keys of the state at the highest head, each with its value as JSON. Absent if no correct node is up. */
  readonly entries?: readonly (readonly [key: string, json: string])[]
  readonly hasMoreKeys: boolean
}

/** A decided value, and the correct nodes that decided it, in order. */
export interface DecidedReport {
  /** The value as text if it is text, else as `0x` and hexadecimal digits. */
  readonly value: string
  readonly nodes: readonly NodeId[]
}

/** The report on one simulated run, as `quorate run --json` prints it. */
export interface RunReport {
  readonly schema: 'quorate.run/2'
  readonly protocol: string
  readonly nodes: number
  /**
   * The name of each node's region. Absent if the network has only one region and the scenario does not set `regions`.
   */
  readonly placement?: readonly string[]
  readonly seed: number
  readonly scenario: Scenario
  /** The Byzantine nodes and their strategies, such as `3=twins:500ms`; absent if there are none. */
  readonly byzantine?: readonly string[]
  /** The duration of the run in virtual time. */
  readonly virtualSeconds: number
  readonly verdict: Verdict
  /** Why the verdict is not `held`, in one sentence. */
  readonly because?: string
  /** Whether the verdict matches the scenario's `expect`; absent if the scenario has no `expect`. */
  readonly asExpected?: boolean
  /** One sentence for each assumption of the protocol that the run broke; absent if there are none. */
  readonly outside?: readonly string[]
  /**
   * One sentence for each fault that had no effect, for example because the message that it targets was not in flight.
   * Absent if every fault had an effect.
   */
  readonly missed?: readonly string[]
  /**
   * Says whether the faults from time 0 applied to the nodes' `start()`. Present only if that matters, and if the
   * scenario has neither the current `version` nor `nodeStart`.
   */
  readonly note?: string
  /**
   * The parts of the protocol's declaration that the run did not exercise, such as `the goal 'totality'`. Absent if the
   * run exercised all of them.
   */
  readonly unexercised?: readonly string[]
  /** The outcome of each scripted request, one line each. */
  readonly requests?: readonly string[]
  readonly properties: readonly (PropertyReport & { readonly status: PropertyStatus })[]
  readonly metrics: {
    /** The commands of a log, the blocks of a chain, or the decided values. Each counts once, and not once per node. */
    readonly decisions: number
    readonly messages: number
    readonly messagesPerDecision: number | null
    readonly bytes: number
    /**
     * Client latency. It is measured from the time at which an operation was due to start, until the operation
     * completed or its client gave up. For the operations that `stillWaiting` counts, it is measured until the end of
     * the run. Null if there were no operations.
     */
    readonly latencyMs: { readonly p50: number; readonly p99: number; readonly max: number } | null
    /** The number of operations that clients gave up on without a reply. */
    readonly givenUp: number
    /**
     * The number of operations that were still outstanding at the end, and had waited longer than 99% of the other
     * operations.
     */
    readonly stillWaiting: number
    /**
     * The longest period during which clients were waiting and no client got a reply. Null if there were no operations.
     */
    readonly longestOutageMs: number | null
    readonly faults: number
    readonly events: number
    readonly wallSeconds: number
    readonly eventsPerSecond: number
  }
  /**
   * Compares the load that was served with the load that the scenario's `rate` asks for. Absent if the scenario has no
   * `rate`.
   */
  readonly rate?: {
    readonly offeredPerSecond: number
    readonly completedPerSecond: number
    /** The number of clients, each of which has at most one request outstanding. */
    readonly clients: number
    /**
     * Whether the rate was reached. It is true if at most 5% of the operations that were due to start are abandoned
     * or overdue.
     */
    readonly reached: boolean
    /**
     * Explains why the rate was not reached. It also says whether the latency includes time that operations spent
     * waiting for the first reply of the run, or waiting for a busy client to become free.
     */
    readonly remark?: string
  }
  /** The decided values of a single-decree protocol. If agreement holds, there is only one value. */
  readonly decided?: readonly DecidedReport[]
  /** The metrics of a chain protocol. */
  readonly chain?: ChainReport
  /** A hash of all events. The same scenario gives the same hash on every machine. */
  readonly traceHash: string
  /** The command that reproduces this run, event for event. */
  readonly replay: string
}
