import type { DescribedStep } from '../diagram/described-steps.ts'
import type { Lane } from '../diagram/message-diagram.ts'

/**
 * Why a run violates a property, as plain data. The terminal, the HTML report and the lab draw it, and add no
 * words of their own but headings.
 */
export interface Explanation {
  /** The name of the violated property. */
  readonly property: string
  /** One sentence that says which promise broke in this run, and how. */
  readonly summary: string
  /** The fewest operations that contradict the property. For linearizability, the checker rejects them alone. */
  readonly operations: readonly ExplainedOperation[]
  /** The fewest events that contradict the property. If it has a monitor, they alone make the monitor fail. */
  readonly events: readonly ExplainedEvent[]
  /** For an invariant or a goal: the fields that it reads, with their values at the end. */
  readonly states: readonly string[]
  /** Every fault of the run, including Byzantine nodes and wrong clocks. */
  readonly faults: readonly ExplainedEvent[]
  /** Whether the run delays or withholds a message without a fault. A counterexample or a list of steps can. */
  readonly hasLateMessages: boolean
  /** Set if one of those messages has still not arrived when the run ends. */
  readonly hasUndeliveredMessages?: true
  /** The fields that depend on what the correct nodes drew as they started, with their values then. Absent if none do. */
  readonly drawnStates?: readonly string[]
  /** The participants, to which the steps refer by index. */
  readonly lanes: readonly Lane[]
  /** The causes of the violation, and the folded steps between them. */
  readonly steps: readonly DescribedStep[]
  /** The number of the run's steps that are not even among the folded ones. */
  readonly omittedSteps: number
  /** For a stall: who waits for what, and any half-open connection. */
  readonly waits: readonly string[]
  /** The state of the nodes at the end, if it is known. */
  readonly finalStates: readonly string[]
  /** What else a reader should know, such as the end of a crashed program's log. */
  readonly remarks: readonly string[]
  /** The command that repeats the run. */
  readonly command?: string
}

/** A client's request, and what became of it. */
export interface ExplainedOperation {
  /** Such as `client 2`. */
  readonly client: string
  readonly request: string
  /** `unknown`: it may have taken effect, or may yet. `failed`: it had no effect. */
  readonly outcome: 'ok' | 'unknown' | 'failed'
  /** Its result, or the error with which it ended. */
  readonly result?: string
  /** The positions of its call and its return among those of all these operations, from 0. */
  readonly call: number
  readonly return?: number
  /** The same in virtual time, if the run has any. */
  readonly callMicros?: number
  readonly returnMicros?: number
  /** Set if its result is the one that contradicts the others. */
  readonly isWrong?: true
}

/** Something that happens in a run. */
export interface ExplainedEvent {
  /** The number of its step, unless it has none or lasts for the whole run. */
  readonly step?: number
  readonly timeMicros?: number
  readonly text: string
}
