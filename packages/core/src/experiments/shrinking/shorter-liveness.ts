import { edited, lengthOf, type Reductions, type Search } from './reduction.ts'
import type { FailingRun } from './shrinking.ts'

/**
 * Shortens a run in which something that must happen does not. The run waits only as long as it
 * takes to show that, on a network where less happens meanwhile.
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
    longest: lengthOf(search.best()) * 0.8,
  }
}

/**
 * These properties say themselves by when a run must show them. Finds the shortest run that is long
 * enough, by halving.
 */
function* shorterRun(search: Search): Reductions {
  let tooShortMs = 0
  for (;;) {
    const endMs = search.best().plan.endMicros / 1_000
    const ms = Math.round((tooShortMs + endMs) / 2)
    if (ms <= tooShortMs || ms >= endMs || endMs - tooShortMs < endMs / 20) return
    if (!(yield edited(search.best(), { for: `${ms}ms` }))) tooShortMs = ms
  }
}
