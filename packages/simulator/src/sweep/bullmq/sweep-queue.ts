import {
  type Scenario,
  ScenarioError,
  scenarioFrom,
  withDrawnSettings,
} from '../../experiments/index.ts'
import { type SweepPlan, scenarioName } from '../../sweep-rows/index.ts'
import { type Task, taskOf } from '../task.ts'

/** The most runs that a job may have. */
export const maxInBatch = 64

/**
 * A job: one run or, if runs are short, enough of them to be worth the round trip to Redis. They
 * share one scenario, and their seeds follow each other.
 */
export interface Batch {
  readonly kind: Task['kind']
  /** The scenario of the first run, as it was given. The seed grows by one from run to run. */
  readonly scenario: Scenario
  /** Whether each run draws the settings that the scenario leaves out from its seed. */
  readonly drawSettings?: boolean
  /** The numbers of the runs in their sweep. */
  readonly runs: readonly number[]
}

/** @param tasks at least one, all of one point of the sweep, with seeds that follow each other */
export function batchOf(tasks: readonly Task[], plan: SweepPlan): Batch {
  const { kind, run } = tasks[0] as Task
  return {
    kind,
    scenario: plan.givenOf(run),
    runs: tasks.map((task) => task.run),
    ...(plan.sweep.drawSettings ? { drawSettings: true } : {}),
  }
}

export function tasksOf({ kind, scenario, runs, drawSettings }: Batch): Task[] {
  const { seed = 1 } = scenario
  return runs.map((run, i) => {
    const given = { ...scenario, seed: seed + i }
    return taskOf(kind, run, given, drawSettings ? withDrawnSettings(given) : given)
  })
}

/**
 * A job is named by the scenario's fingerprint and the seed, or the first and the last, so that the
 * same runs are never queued twice.
 */
export function jobName(batch: Batch, name = scenarioName(batch.scenario)): string {
  const { kind, runs, scenario } = batch
  const { seed = 1 } = scenario
  const last = runs.length === 1 ? '' : `-${seed + runs.length - 1}`
  return `${name}-${seed}${last}${kind === 'run' ? '' : `-${kind}`}`
}

/**
 * Checks that data from Redis is a job.
 * @throws ScenarioError that says what is wrong
 */
export function batchFrom(data: unknown): Batch {
  const { kind, scenario, runs, drawSettings } = (data ?? {}) as {
    readonly [field: string]: unknown
  }
  const known = kind === 'run' || kind === 'shrink'
  const counted = Array.isArray(runs) && runs.length > 0 && runs.length <= maxInBatch
  if (!known || !counted || !runs.every((run) => Number.isSafeInteger(run) && run >= 0))
    throw new ScenarioError('this is not a task of a sweep')
  const drawn = drawSettings === true ? { drawSettings } : {}
  return { kind, scenario: scenarioFrom(scenario), runs, ...drawn }
}
