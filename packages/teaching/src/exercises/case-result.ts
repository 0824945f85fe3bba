import type { Job } from '@quorate/jobs/job'
import type { Recording } from '@quorate/lab-recorder'
import type { Replay } from '@quorate/protocol-checker/check-counterexample'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import type { Exercise } from './exercise.ts'
import type { UnmetExpectation } from './expectations.ts'

/** How much was checked without a failure. */
export interface Checked {
  /** The rules that expected something of at least one step. */
  readonly rules: readonly string[]
  readonly runs: number
  readonly states: number
  /** The number of worlds whose search ended at the limit on states. */
  readonly incompleteWorlds: number
  readonly deepSteps: number
}

export const nothingChecked: Checked = {
  rules: [],
  runs: 0,
  states: 0,
  incompleteWorlds: 0,
  deepSteps: 0,
}

/** The run that shows a failure. */
export interface ShownRun {
  readonly diagram: MessageDiagram
  /** A line for each node at the end of the run. Empty if the diagram lists the states. */
  readonly finalStates: readonly string[]
  /** For the lab. It can replay only a simulation or the violation of a property, and gets any other run as a recording. */
  readonly replay: Replay | { readonly kind: 'recording'; readonly record: () => Recording }
}

interface BrokenRule extends UnmetExpectation {
  /** The node, its state and the event, in words. */
  readonly step: string
}

/** What went wrong. It has a broken rule, a message, or both. */
export interface Problem {
  readonly brokenRule?: BrokenRule
  /** The violated property, if there is one. */
  readonly property?: string
  readonly message?: string
}

export interface CaseFailure extends Problem {
  readonly situation: string
  /** The size to which a run was shrunk. It may have fewer nodes and faults than the situation says. */
  readonly shrunkTo?: string
  readonly run: ShownRun
}

/** It is meaningless if the job was aborted. */
export type CaseResult =
  | ({ readonly kind: 'passed' } & Checked)
  | { readonly kind: 'inconclusive'; readonly because: string }
  | ({ readonly kind: 'failed' } & CaseFailure)

export interface CaseContext {
  readonly exercise: Exercise
  readonly job: Job
  /**
   * Called as a run begins. An endless loop in the node terminates the check, and the caller can then still get the
   * failure, with the run up to that step.
   */
  readonly onRun: (failure: (problem: Problem) => CaseFailure) => void
}

export function neverReached(condition: string): string {
  return `the stage expects that ${condition}, but that never happened`
}
