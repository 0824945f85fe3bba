import { goalsOf } from '@quorate/properties/specification/goals'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Experiment } from '../experiments/experiment.ts'
import { faultsEndOf, progressBoundOf } from '../experiments/plan/derived-settings.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { FailingRun } from './reduction.ts'
import { edited, lengthOf, type Reductions, type Search } from './reduction.ts'

/**
 * Shortens a run with a liveness violation. The run lasts only as long as is needed to show it, on a network
 * with less traffic.
 */
export function* shorterLiveness(search: Search, given: FailingRun): Reductions {
  const { plan, property } = search.best()
  if (property.kind !== 'liveness') return
  if (property.name !== 'progress' && property.name !== 'termination') {
    yield* shorterRun(search)
    return
  }
  // The timers in `parameters` fit the old network; for the slowest one they are set for its long
  // bound. So only the parameters that were given stay.
  const { network: _network, parameters: _parameters, ...rest } = plan.scenario
  const { parameters } = given.scenario
  yield {
    scenario: { ...rest, network: 'wan', ...(parameters && { parameters }) },
    eventLimit: lengthOf(search.best()) * 0.8,
  }
}

/**
 * The duration of a run that misses a goal, without its wait for that goal. The wait begins at the scenario's end, so
 * a scenario that included the wait would wait twice. Empty for other violations.
 */
export function durationBeforeGoal(run: FailingRun): Pick<Scenario, 'for'> {
  const { plan, property, experiment } = run
  if (!goalsOf(plan.protocol).some((goal) => goal.property === property.name)) return {}
  return { for: formatDuration(Math.max(1, experiment.world.nowMicros - progressBoundOf(plan))) }
}

/** A trial must have stalled after this share of the liveness bound. */
const shareOfBound = 1 / 6

/**
 * Ends a trial early if all of its clients are served soon after the time at which one of them stalled in the best
 * run. Most trials do not stall, and each would otherwise run until the liveness bound.
 */
export function stopUnlessStalled(trial: Experiment, { property }: FailingRun): void {
  const { plan, world: simulator } = trial
  const stalled = property.witness?.stalled
  if (!stalled) return
  const sinceMicros = Math.max(faultsEndOf(plan), stalled.sinceMicros) + (plan.thinkMicros ?? 0)
  simulator.at(Math.round(sinceMicros + progressBoundOf(plan) * shareOfBound), () => {
    if (trial.properties(false).some(({ name, held }) => name === property.name && held))
      simulator.stopped = true
  })
}

/** These properties have their own deadline. Finds the shortest sufficient run by binary search. */
function* shorterRun(search: Search): Reductions {
  let tooShortMs = 0
  for (;;) {
    const endMs = search.best().plan.endMicros / 1_000
    const ms = Math.round((tooShortMs + endMs) / 2)
    if (ms <= tooShortMs || ms >= endMs || endMs - tooShortMs < endMs / 20) return
    if (!(yield edited(search.best(), { for: `${ms}ms` }))) tooShortMs = ms
  }
}
