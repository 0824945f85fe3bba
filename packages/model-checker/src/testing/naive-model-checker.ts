import type { AnyNode } from '@quorate/protocol-api'
import type { WorldView } from '../setup/options.ts'
import { NaiveTransitions } from './naive-transitions.ts'
import type { NaiveOptions, NaiveWorld } from './naive-world.ts'

export type { NaiveOptions, NaiveRole } from './naive-world.ts'

/** A state that properties are checked in. */
export interface NaiveState extends WorldView<AnyNode> {
  readonly depth: number
  /** Whether the state was expanded, and had no delivery and no sync. */
  isQuiescent: boolean
}

export interface NaiveResult {
  readonly uniqueStates: number
  readonly generatedStates: number
  readonly depth: number
  /** If not, the states at `depth` were not expanded. */
  readonly complete: boolean
  /** The length of the shortest path to an exception, a broken state or a broken history. */
  readonly violationDepth: number | undefined
  /** In order of depth. A state whose history is excluded is counted, but is not listed. */
  readonly states: readonly NaiveState[]
}

/**
 * A second model checker, as simple as possible, to compare results with. It shares no code with the real search, takes
 * every transition, and runs the protocol's code for each. A state is plain data, and is compared as one long string.
 * The search goes on after a violation.
 * @param maxStates the search starts no further level once it has more states than this
 * @throws AmbiguousWorld
 */
export function naiveModelCheck(
  options: NaiveOptions,
  maxStates = Number.POSITIVE_INFINITY,
): NaiveResult {
  const { history, constraint, broken } = options
  const transitions = new NaiveTransitions(options)
  const seen = new Set<string>()
  const states: NaiveState[] = []
  let frontier: (readonly [NaiveWorld, NaiveState])[] = []
  let generatedStates = 0
  let violationDepth: number | undefined
  let maxDepth = 0

  function reach(world: NaiveWorld | undefined, depth: number): void {
    generatedStates += 1
    if (!world) {
      violationDepth ??= depth
      return
    }
    const key = transitions.key(world)
    if (seen.has(key)) return
    seen.add(key)
    maxDepth = depth
    if (history?.isExcluded?.(world.history)) return
    const state = { ...transitions.view(world), depth, isQuiescent: false }
    states.push(state)
    if (broken(state.nodes) || history?.always.some((one) => one.broken(world.history)))
      violationDepth ??= depth
    if (constraint?.(state.nodes) ?? true) frontier.push([world, state])
  }

  reach(transitions.first(), 0)
  while (frontier.length > 0 && seen.size <= maxStates) {
    const level = frontier
    frontier = []
    for (const [world, state] of level) {
      const all = transitions.from(world)
      state.isQuiescent = !all.some(({ kind }) => kind === 'deliver' || kind === 'sync')
      for (const { next } of all) reach(next, state.depth + 1)
    }
  }
  const complete = frontier.length === 0
  return {
    uniqueStates: seen.size,
    generatedStates,
    depth: maxDepth,
    complete,
    violationDepth,
    states,
  }
}
