import { DeltaDebugger } from '@quorate/primitives/delta-debugging'
import { type Micros, maxOf } from '@quorate/protocol-api'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Experiment } from '../experiments/experiment.ts'
import { faultsEndOf, progressBoundOf } from '../experiments/plan/derived-settings.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import type { PropertyReport } from '../experiments/report.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import { withoutEmptySettings } from './explicit-scenario.ts'

/** A run to try. */
export interface Candidate {
  readonly scenario: Scenario
  /** The scenario's plan, if it is known already, so that its faults and steps need not be parsed again. */
  readonly plan?: Plan
  /** The candidate only drops steps, so it cannot violate anything new. */
  readonly onlyDropsSteps?: boolean
  /** Records what is sent, so that the steps can be listed. */
  readonly recordSendings?: boolean
  /**
   * The run must show the violation within this many events. If left out, it may be a little longer
   * than the best.
   */
  readonly eventLimit?: number
}

/** Yields candidate runs, and receives whether each reproduces the violation. One that does becomes the best. */
export type Reductions = Generator<Candidate, void, boolean>

/** The interface of the search for reductions. */
export interface Search {
  /** The run that is being shrunk: the last one that reproduced the violation. */
  best(): FailingRun
  /** Marks the best run as minimal. It is the result, unless a restart finds a smaller one. */
  settle(): void
  /** The events of all runs that were tried, and the cost of setting them up, counted in events. */
  spentEvents(): number
  /** The share of the budget that is spent. */
  spentShare(): number
}

/** The events of a run. */
export function lengthOf({ experiment }: Pick<FailingRun, 'experiment'>): number {
  return experiment.world.trace.length
}

export function edited({ scenario, plan }: FailingRun, changes: Partial<Scenario>): Candidate {
  return { scenario: withoutEmptySettings({ ...scenario, ...changes }, plan) }
}

/** Truncates the run at the violation. */
export function* untilViolation(search: Search): Reductions {
  const endMicros = violationMicrosOf(search.best())
  if (endMicros < search.best().plan.endMicros)
    yield edited(search.best(), { for: formatDuration(endMicros) })
}

/** The time by which a run shows its violation. */
export function violationMicrosOf({ experiment, property, plan }: FailingRun): Micros {
  const { trace, nowMicros } = experiment.world
  const events = property.witness?.events ?? []
  const sawAll = events.length > 0 && events.every((event) => event < trace.length)
  if (property.kind === 'liveness') return faultsEndOf(plan) + progressBoundOf(plan)
  const times = sawAll ? events.map((event) => trace.at(event).timeMicros) : [nowMicros]
  return maxOf(times, 1)
}

/** A trial may show the violation later than the best run, by this share of the time and by this much more. */
const slackShare = 0.1
const slackMicros = 10_000

/**
 * A later end for the trials of a run with listed commands. The best run ends at its violation, so a removal that
 * changes a latency would otherwise lose the violation by microseconds. Empty for other runs.
 */
export function laterEnd(run: FailingRun): Pick<Scenario, 'for'> {
  if (!run.plan.commands || run.property.kind !== 'safety') return {}
  const micros = Math.round(violationMicrosOf(run) * (1 + slackShare)) + slackMicros
  return { for: formatDuration(micros) }
}

/** Shrinks one list of the scenario by delta debugging. */
export function* fewest<T>(
  search: Search,
  list: readonly T[],
  withList: (part: readonly T[]) => Candidate,
  smallest = 1,
): Reductions {
  const minimisation = new DeltaDebugger(list, smallest)
  while (!minimisation.over) minimisation.answer(yield withList(minimisation.candidate))
  yield* untilViolation(search)
}

const maxEventsForMoreSeeds = 500

/** Tries a short, random run with a few seeds, since one seed may miss the violation. */
export function* trySeeds(
  search: Search,
  scenario: Scenario,
): Generator<Candidate, boolean, boolean> {
  const { plan, experiment } = search.best()
  const isShort = !plan.steps && experiment.world.trace.length <= maxEventsForMoreSeeds
  const seeds = isShort ? [0, 1, 2, 3].map((more) => plan.seed + more) : [plan.seed]
  for (const seed of seeds) if (yield { scenario: { ...scenario, seed } }) return true
  return false
}

/** A run that reproduced the violation. */
export interface FailingRun {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly experiment: Experiment
  readonly property: PropertyReport
}
