import { goalsOf } from '@quorate/properties/specification/goals'
import type { CheckSubject } from './check-subject.ts'
import type { DeepOutcome } from './random-searches.ts'
import type { SearchedWorld } from './search-world.ts'
import type { SimulationsOutcome } from './simulations/simulations-report.ts'

interface Searches {
  readonly searched: readonly SearchedWorld[]
  readonly deep?: DeepOutcome | undefined
  readonly simulations?: SimulationsOutcome | undefined
}

/**
 * Why the check is inconclusive, if it was to check a declared goal and no engine has decided that goal. A world that
 * leaves a goal open does not count against `held` if another world or a random run has decided the goal.
 */
export function undecidedGoal(
  { protocol, worlds }: CheckSubject,
  { searched, deep, simulations }: Searches,
): string | undefined {
  if (!protocol) return undefined
  for (const { property } of goalsOf(protocol)) {
    const isWanted = worlds.some(({ goals }) => goals?.some((one) => one.property === property))
    const isSampled =
      deep?.trials.some(({ result }) => result.examined?.[property]?.count) ||
      simulations?.batches.some(({ examined }) =>
        examined.some(({ name, count }) => name === property && count > 0),
      )
    if (!isWanted || isSampled) continue
    const goal = `the goal '${property}'`
    const verdicts = searched.flatMap(({ world, searched: { liveness } }) =>
      liveness.flatMap((one) => (one.property === property ? { world, ...one } : [])),
    )
    if (verdicts.some(({ verdict, states }) => verdict === 'held' && states > 0)) continue
    // A check skips the goals of a large capped world.
    const open =
      verdicts.find(({ verdict }) => verdict === 'inconclusive') ??
      searched.find(
        ({ world, searched: { result, liveness } }) =>
          world.capped && world.goals?.length && result.complete && liveness.length === 0,
      )
    if (open)
      return `${goal} was not decided in the world '${open.world.name}': add --liveness, which lifts the limit on that work`
    if (verdicts.length === 0)
      return `${goal} was not decided by any search: check it with the default search, or choose the other properties with --property`
  }
  return undefined
}
