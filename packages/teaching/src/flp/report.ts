import type { Step } from '@quorate/model-checker/world/step'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { Verdict } from '@quorate/simulator/experiments/report'

/**
 * How many of the two values can be decided, as far as the look-ahead found; `unknown` if it found
 * none within its limits.
 */
export type Valency = 'bivalent' | 'univalent' | 'unknown'

/**
 * For each value, after how many steps some process can have decided it; null if no schedule was found.
 */
export type StepsToDecide = { readonly [value: string]: number | null }

export interface InitialReport {
  /** The proposal of each process. */
  readonly proposals: readonly string[]
  readonly valency: Valency
  readonly stepsToDecide: StepsToDecide
}

export interface StageReport {
  readonly process: NodeId
  /** The events that the adversary schedules first, to keep the configuration bivalent. */
  readonly before: readonly Step[]
  /** The process's oldest waiting message or timer; null if there was none. */
  readonly event: Step | null
  readonly waitedSteps: number
  readonly stepsToDecide: StepsToDecide
}

/** The non-deciding schedule. */
export interface ScheduleReport {
  readonly steps: number
  readonly received: number
  readonly timeouts: number
  /** The number of steps that each process has taken in the schedule. */
  readonly stepsOfProcess: readonly number[]
  /** The longest wait of any message in steps, including messages that are still waiting. */
  readonly longestWaitSteps: number
  /** The longest wait of any timer in steps, including timers that are still armed. */
  readonly longestTimerSteps: number
  readonly pending: number
  readonly oldestPendingSteps: number
  /** After the last stage: for each value, a schedule after which a process has decided it. */
  readonly witnesses: { readonly [value: string]: readonly Step[] }
}

/** The same protocol with bounded delays: one run in the simulator. */
export interface BoundedReport {
  readonly verdict: Verdict
  readonly because?: string
  readonly decisions: number
  readonly virtualSeconds: number
  readonly replay: string
}

/** A randomized protocol, in the same asynchronous model and against the same adversary. */
export interface CoinReport {
  readonly protocol: string
  readonly nodes: number
  readonly runs: number
  /** The runs in which every process decided. */
  readonly decided: number
  /** The number of steps until the last process decided. */
  readonly steps: { readonly mean: number; readonly most: number }
  /**
   * The number of these steps for which the adversary kept the configuration bivalent, according to its
   * look-ahead.
   */
  readonly openSteps: { readonly mean: number; readonly most: number }
  readonly rounds: { readonly mean: number; readonly most: number }
}

/** The output of `quorate run flp --json`. */
export interface FlpReport {
  readonly schema: 'quorate.flp/1'
  readonly protocol: string
  readonly nodes: number
  readonly seed: number
  readonly stepsAsked: number
  /**
   * `held`: the configuration stayed bivalent for the requested steps, and both bounded delays and
   * randomization led to a decision. `violated`: the protocol violated a property. `inconclusive`: a search
   * limit was reached.
   */
  readonly verdict: Verdict
  readonly because?: string
  readonly violation?: {
    readonly property: string
    readonly message: string
    /** Each process's proposal at the start of the path. */
    readonly proposals: readonly string[]
    readonly path: readonly Step[]
  }
  readonly values: readonly [string, string]
  readonly initial: readonly InitialReport[]
  /** The index in `initial` at which the schedule starts; null if no configuration is bivalent. */
  readonly start: number | null
  readonly stages: readonly StageReport[]
  readonly schedule: ScheduleReport | null
  readonly bounded: BoundedReport | null
  readonly coins: CoinReport | null
  readonly wallSeconds: number
}
