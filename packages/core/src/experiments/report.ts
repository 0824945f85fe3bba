import type { NodeId, Violation } from '../model/index.ts'
import type { Scenario } from './scenario/scenario.ts'

export type Verdict = 'held' | 'violated' | 'inconclusive'

/** One named property of a run, as a report states it. */
export interface PropertyReport {
  readonly name: string
  readonly kind: 'safety' | 'liveness'
  readonly held: boolean
  /** If it did not hold: the nodes, the events, and one sentence. */
  readonly witness?: Pick<Violation, 'message' | 'nodes' | 'events'>
  /** Why nothing can be said: a limit was reached, or the premise of a liveness property was not met. */
  readonly undecided?: string
  /**
   * Equal to `witness` if the property is a lemma that broke outside of what the protocol assumes.
   * The run went on after it.
   */
  readonly beyond?: Pick<Violation, 'message' | 'nodes' | 'events'>
}

/** A block, for people: who mined it. */
interface BlockReport {
  readonly block: string
  readonly miner: number
}

/** A height at which more than one block was mined. */
export interface ForkReport {
  readonly height: number
  /** The one that stayed on the chain; null while the fork is open. */
  readonly chain: BlockReport | null
  readonly stale: readonly BlockReport[]
}

/** What a chain protocol adds to the report. */
export interface ChainReport {
  readonly height: number
  /** Blocks that anybody mined. */
  readonly blocks: number
  /** The share of them that did not stay on the chain. */
  readonly staleRate: number
  readonly maxReorgDepth: number
  /** Each node's share of the blocks on the chain, in the order of nodes. */
  readonly minerShares: readonly number[]
  /** The latest forks, at most five, lowest first. */
  readonly lastForks: readonly ForkReport[]
  /** Median time from a block's mining until these shares of the nodes had adopted it, over the blocks of the chain. */
  readonly propagationSeconds: { readonly p50: number; readonly p90: number; readonly p100: number }
}

/** A value that was decided, and by which of the nodes that follow the protocol, in order. */
export interface DecidedReport {
  /** As text if it is text, else its bytes as `0x` and hexadecimal digits. */
  readonly value: string
  readonly nodes: readonly NodeId[]
}

/** One simulated run: what `quorate run --json` prints. */
export interface RunReport {
  readonly schema: 'quorate.run/1'
  readonly protocol: string
  readonly nodes: number
  readonly seed: number
  readonly scenario: Scenario
  /** Who did not follow the protocol, and how: `3=twins:500ms`; absent if everybody did. */
  readonly byzantine?: readonly string[]
  readonly virtualSeconds: number
  readonly verdict: Verdict
  /** Why the verdict is not `held`, in one sentence. */
  readonly because?: string
  /** Whether that is what the scenario expects; absent if it expects nothing. */
  readonly asExpected?: boolean
  /**
   * What happened in the run that the protocol assumes never happens, a sentence each; absent if
   * there is nothing.
   */
  readonly outside?: readonly string[]
  /**
   * Faults that changed nothing, since the message at which they were aimed was not on its way, in a
   * sentence each; absent if there are none.
   */
  readonly missed?: readonly string[]
  /** What became of each scripted request, in one line each. */
  readonly requests?: readonly string[]
  readonly properties: readonly PropertyReport[]
  readonly metrics: {
    readonly decisions: number
    readonly messages: number
    readonly messagesPerDecision: number | null
    readonly bytes: number
    /**
     * How long clients waited, from when an operation was due until it was answered or given up.
     * For those of `stillWaiting`, until the end of the run. Null if nobody waited.
     */
    readonly latencyMs: { readonly p50: number; readonly p99: number; readonly max: number } | null
    /** Operations that were never answered, and that their clients gave up. */
    readonly givenUp: number
    /** Operations that still had no answer at the end, and had waited longer than 99% of the others. */
    readonly stillWaiting: number
    /**
     * The longest time in which clients waited and none of them got an answer. Null if nobody
     * waited. Every run reports it; reports that were stored by older versions do not have it.
     */
    readonly longestOutageMs?: number | null
    readonly faults: number
    readonly events: number
    readonly wallSeconds: number
    readonly eventsPerSecond: number
  }
  /** What a protocol that decides once has decided: one value, if agreement holds. */
  readonly decided?: readonly DecidedReport[]
  readonly chain?: ChainReport
  readonly traceHash: string
  /** The command that gives this run again, event for event. */
  readonly replay: string
}
