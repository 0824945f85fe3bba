import { DeepSearch, type DeepSearchResult } from '@quorate/model-checker'
import { optionsOfSubject } from '@quorate/model-checker/counterexample/counterexample-replay'
import type { Trial } from '@quorate/model-checker/deep/trials'
import { withUsageErrors } from '@quorate/primitives/usage-error'
import type { AnyNode } from '@quorate/protocol-api'
import type { LinesNeverRun } from '@quorate/user-code/loader/lines-never-run'
import {
  SimulationBatch,
  type SimulationResult,
  type SimulationTask,
} from './simulations/simulation-batch.ts'

/** One trial of a deep search, as it is sent to a thread or a worker. */
export interface TrialTask extends Trial {
  /** The protocol, as the user typed it. */
  readonly protocol: string
  /** With a time budget: how long the trial may take at most. */
  readonly maxMs?: number
}

export interface TrialResult {
  readonly result: DeepSearchResult
  /** The lines of the user's files that did not run in this trial. */
  readonly linesNeverRun?: LinesNeverRun
}

/** A piece of a check's random searches. */
export type Task = (TrialTask | SimulationTask) & {
  /** Small tasks of each kind that is to come, which a new thread runs before it starts to collect coverage. */
  readonly warmUps?: readonly Task[]
}

export type TaskResult =
  | TrialResult
  | { readonly simulated: SimulationResult; readonly linesNeverRun?: LinesNeverRun }

export const isTrial = (task: Task): task is TrialTask => 'world' in task

/** Steps between two looks at the clock. */
const stepsPerSlice = 20_000

/** @throws UsageError for a world that the deep search cannot take */
export function searchOf({ protocol, world, ...settings }: TrialTask): DeepSearch<AnyNode> {
  return withUsageErrors(
    () => new DeepSearch(optionsOfSubject({ protocol, world: world as never }), settings),
  )
}

/** A task that has begun. */
interface StartedTask {
  /** Does a few milliseconds of work. Returns whether the task is over. */
  advance(): boolean
  result(): TaskResult
}

export function started(task: Task): StartedTask {
  if (!isTrial(task)) {
    const batch = new SimulationBatch(task)
    return { advance: () => batch.advance(), result: () => ({ simulated: batch.result() }) }
  }
  const search = searchOf(task)
  const endMs = performance.now() + (task.maxMs ?? Number.POSITIVE_INFINITY)
  return {
    advance: () => !search.advance(stepsPerSlice) || performance.now() >= endMs,
    result: () => ({ result: search.result() }),
  }
}

/** Enough of a task to make V8 compile the code that it needs. */
export function warmUpFor(task: Task): Task {
  return isTrial(task) ? { ...task, steps: 15_000 } : { ...task, work: 10_000 }
}
