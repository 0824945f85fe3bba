import { goalsOf } from '@quorate/properties/specification/goals'
import { type AnyNode, type Micros, minOf, Random } from '@quorate/protocol-api'
import { userProtocolNamed } from '@quorate/protocols/define-protocol/registry'
import { GoalConditions } from '../liveness/goal-conditions.ts'
import { highestDraw } from '../node/draws.ts'
import type { SharedWorld } from '../node/shared-world.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { searchSetupOf } from '../setup/search-setup.ts'
import { Rounds } from './rounds.ts'
import type { Run } from './run.ts'
import { Runner } from './runner.ts'
import { calmGroup } from './strategies.ts'

/** What a protocol needs from its world, beyond messages and timers. */
export interface HostUse {
  readonly readsClock: boolean
  /** The results of `random` to try. Undefined if they make no difference, or if each step finds its own. */
  readonly draws: readonly number[] | undefined
}

/**
 * The deep search tries only these random numbers, unless the protocol chooses from a list. For a user's protocol, it
 * also tries `highestDraw`.
 */
const builtInDraws = [0, 0.4, 0.75]
/** Each draw in a step multiplies the times that it is run. */
const maxDrawsPerStep = 3
const runs = 15

function isUsers({ protocol }: { readonly protocol?: { readonly name: string } }): boolean {
  return protocol !== undefined && userProtocolNamed(protocol.name) !== undefined
}

/** Whether the initial state of a user's protocol depends on random draws. */
export function startsAtRandom<N extends AnyNode>(options: ExploreOptions<N>): boolean {
  return (
    isUsers(options) &&
    searchSetupOf(options, true).nodes.some((node) => node.start(0) !== node.start(1))
  )
}

/** By node: the deadline of the earliest timer that it sets when it starts, if it sets one. */
export function firstTimeoutsOf<N extends AnyNode>(
  options: ExploreOptions<N>,
): (Micros | undefined)[] {
  return searchSetupOf(options, true).nodes.map((node) => {
    const delays = node.start().timersSet.map(([, micros]) => Math.ceil(micros))
    return delays.length > 0 ? minOf(delays) : undefined
  })
}

/**
 * Finds out from a few runs. A clock that advances and several draws both make a search much slower.
 * @throws UnsoundProtocol if a step is not a pure function of the declared state
 */
export function hostUseOf<N extends AnyNode>(options: ExploreOptions<N>): HostUse {
  // These runs have all checks, so that the trials can do without them.
  const { hasReadClock, maxDraws, hasChosenFromList } = afterRuns(options, false)
  // A fixed set of values would miss items of the list.
  if (hasChosenFromList) return { readsClock: hasReadClock, draws: undefined }
  const draws = isUsers(options) ? [...builtInDraws, highestDraw] : builtInDraws
  const mayMatter = maxDraws > 0 && maxDraws <= maxDrawsPerStep
  const matters = mayMatter && afterRuns({ ...options, draws }, true).hasBranched
  return { readsClock: hasReadClock, draws: matters ? draws : undefined }
}

function afterRuns<N extends AnyNode>(options: ExploreOptions<N>, isTrusted: boolean): SharedWorld {
  const runner = new Runner(searchSetupOf(options, isTrusted))
  const rounds = new Rounds(runner, new Random(1), {}, () => {})
  const goals = goalsOf(options.protocol ?? {}).map(
    (goal) => new GoalConditions(runner.setup, goal),
  )
  // A goal may read the clock too.
  const inspect = (run: Run) => {
    for (const goal of goals) goal.at(run)
  }
  for (let run = 0; run < runs && !runner.broken; run += 1)
    rounds.continue(runner.initial.copy(), 10, calmGroup, inspect)
  return runner.setup.world
}
