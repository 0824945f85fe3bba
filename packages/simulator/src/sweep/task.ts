import { protocolErrorText } from '@quorate/protocol-api'
import { type LinesNeverRun, linesNeverRunShape } from '@quorate/user-code/loader/lines-never-run'
import type { CodeStopped, StopCause } from '@quorate/user-code/watchdog/code-stopped'
import { type Scenario, ScenarioError, type ShrinkOptions } from '../experiments/index.ts'
import { checkData } from '../experiments/scenario/scenario.ts'
import {
  type CrashedRun,
  type RunRow,
  rowFrom,
  type ShrunkRow,
  shrunkRowFrom,
} from '../sweep-rows/index.ts'

/** A unit of work for an engine: one run of the sweep, or the shrinking of a failed run. */
export interface Task {
  readonly kind: 'run' | 'shrink'
  /** The run's number in its sweep. */
  readonly run: number
  readonly scenario: Scenario
  /** What the user has set, which is not shrunk. */
  readonly keep?: ShrinkOptions['keep']
}

/** @param given the scenario as the user gave it, without the settings that the seed drew */
export function taskOf(kind: Task['kind'], run: number, given: Scenario, scenario: Scenario): Task {
  const { nodes, parameters } = given
  return { kind, run, scenario, ...(kind === 'shrink' && { keep: { nodes, parameters } }) }
}

/** The outcome of a task. */
export type Result =
  | {
      readonly kind: 'run'
      readonly row: RunRow
      /** The coverage of this run and of those that its thread did with it. */
      readonly linesNeverRun?: LinesNeverRun
    }
  | { readonly kind: 'shrink'; readonly row: ShrunkRow }
  | Crash

export interface Crash extends CrashedRun {
  readonly kind: 'crashed'
  /** Present if the watchdog has stopped a user's code. */
  readonly stop?: StopCause['kind']
}

/** The message for a run whose thread ran out of memory. */
export const outOfMemory =
  'it needs more memory than Node.js may use: make it shorter, or allow more with NODE_OPTIONS=--max-old-space-size=MEGABYTES'

/**
 * Checks that data from a file or from another machine is a result that a sweep may keep.
 * @throws ScenarioError that says what is wrong
 */
export function resultFrom(data: unknown): Exclude<Result, { kind: 'crashed' }> {
  const { kind, row, linesNeverRun } = Object(data) as { readonly [field: string]: unknown }
  switch (kind) {
    case 'run':
      if (linesNeverRun === undefined) return { kind, row: rowFrom(row) }
      checkData(linesNeverRun, linesNeverRunShape, 'linesNeverRun')
      return { kind, row: rowFrom(row), linesNeverRun: linesNeverRun as LinesNeverRun }
    case 'shrink':
      return { kind, row: shrunkRowFrom(row) }
    default:
      throw new ScenarioError('this is not a result of a sweep')
  }
}

/**
 * The result of a task that threw.
 * @param details the message to report if the error did not come from a user's protocol
 */
export function crashOf({ run }: Task, error: unknown, details: string): Result {
  const message = protocolErrorText(error)
  if (message === undefined) return { kind: 'crashed', run, message: details }
  return { kind: 'crashed', run, message, inProtocol: true }
}

/** The result of a task that the watchdog has stopped. */
export function stopOf({ run }: Task, { message, stop, location }: CodeStopped): Result {
  if (!location) return { kind: 'crashed', run, message: outOfMemory }
  return { kind: 'crashed', run, message, inProtocol: true, stop: stop.kind }
}
