import type { Draws } from './draws.ts'
import { equalButForDelays, type LocalState } from './local-state.ts'
import type { SharedWorld } from './shared-world.ts'
import { type StepWay, sameEffect } from './step-outcome.ts'

/**
 * Runs a step with each combination of draws, and returns the distinct outcomes. Unless the world gives the draws,
 * timer jitter counts neither as an outcome nor as a run.
 */
export function waysOf(
  draws: Draws,
  world: SharedWorld,
  states: { at(local: number): LocalState },
  attempt: () => StepWay,
): { readonly ways: StepWay[]; readonly runs: number } {
  const ways: StepWay[] = []
  let runs = 0
  draws.reset()
  do {
    const way = attempt()
    draws.addTo(world.draws)
    world.maxDraws = Math.max(world.maxDraws, draws.count)
    const isJitterOf = (known: StepWay) =>
      equalButForDelays(states.at(known.next), states.at(way.next)) &&
      sameEffect(known, { ...way, next: known.next })
    if (draws.isDefault && ways.some(isJitterOf)) continue
    runs += 1
    if (!ways.some((known) => sameEffect(known, way))) ways.push(way)
  } while (draws.another())
  world.hasBranched ||= ways.length > 1
  return { ways, runs }
}
