import { minimize } from '@quorate/primitives/delta-debugging'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { liveNodes } from '../setup/live-nodes.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { type SearchSetup, searchSetupOf } from '../setup/search-setup.ts'
import { StateSpace } from '../states/state-space.ts'
import type { Step } from '../world/step.ts'
import type { ExploredViolation } from './exploration.ts'

/** The limits for all trials together: steps taken, and states expanded. */
const maxSteps = 20_000_000
const maxStates = 50_000

/**
 * Minimizes a counterexample: the result violates the same property, and no single step can be removed from
 * it. (A shorter path with other steps may exist.) The original path is first replayed in a fresh world.
 * @throws Error if that replay does not violate the property
 */
export function minimized<N extends AnyNode>(
  options: ExploreOptions<N>,
  violation: ExploredViolation,
): ExploredViolation {
  const { property, path } = violation
  const trials = new PathTrials(options, property)
  if (trials.conflictOn(path) === undefined) {
    throw new Error(`the path to a violation of '${property}' does not lead there again`)
  }
  const { kept } = minimize(path, (part) => trials.conflictOn(part) !== undefined, {
    exhausted: () => trials.steps > maxSteps || trials.states > maxStates,
  })
  return { property, ...(trials.conflictOn(kept) as Conflict), path: kept, foundAfter: path.length }
}

type Conflict = Pick<ExploredViolation, 'message' | 'nodes'>

/** The result of a step: a state, or a violation because the protocol threw. */
type Successor = number | Conflict

/** A state that was expanded. */
interface KnownState {
  /** By the text of each step. */
  readonly successors: ReadonlyMap<string, Successor>
  readonly conflict: Conflict | undefined
}

/** Tries candidate paths in one world, expanding no state twice. */
class PathTrials<N extends AnyNode> {
  steps = 0
  states = 0
  readonly #property: string
  readonly #setup: SearchSetup<N>
  readonly #space: StateSpace<N>
  readonly #known: (KnownState | undefined)[] = []
  readonly #texts = new Map<Step, string>()
  /** Set if the protocol threw before the initial state was reached. */
  #thrownAtOnce: Conflict | undefined = undefined

  constructor(options: ExploreOptions<N>, property: string) {
    this.#setup = searchSetupOf(options)
    this.#property = property
    this.#space = new StateSpace(this.#setup)
    this.#space.begin({
      reached: () => {},
      threw: (message, node) => {
        this.#thrownAtOnce = thrownBy(node, message)
      },
    })
  }

  /** The violation on this path. Undefined if there is none, or if a step is not enabled. */
  conflictOn(path: readonly Step[]): Conflict | undefined {
    if (this.#thrownAtOnce) return this.#thrownAtOnce
    let state = this.#stateAt(0)
    for (const step of path) {
      if (state.conflict) return state.conflict
      this.steps += 1
      const successor = state.successors.get(this.#textOf(step))
      if (successor === undefined) return undefined
      if (typeof successor !== 'number')
        return this.#property === 'assertion' ? successor : undefined
      state = this.#stateAt(successor)
    }
    return state.conflict
  }

  #textOf(step: Step): string {
    let text = this.#texts.get(step)
    if (text === undefined) {
      text = JSON.stringify(step)
      this.#texts.set(step, text)
    }
    return text
  }

  #stateAt(id: number): KnownState {
    let known = this.#known[id]
    if (!known) {
      this.states += 1
      const successors = new Map<string, Successor>()
      const note = (successor: Successor) => {
        const text = JSON.stringify(this.#space.step())
        if (!successors.has(text)) successors.set(text, successor)
      }
      const moved = this.#space.expand(id, {
        reached: (next) => note(next),
        threw: (message, node) => note(thrownBy(node, message)),
      })
      known = { successors, conflict: this.#conflictIn(id, !moved) }
      this.#known[id] = known
    }
    return known
  }

  #conflictIn(state: number, isSettled: boolean): Conflict | undefined {
    const { invariants, settled, histories } = this.#setup
    const live = liveNodes(this.#setup, (slot) => this.#space.local(state, slot))
    for (const invariant of isSettled ? [...invariants, ...settled] : invariants) {
      const broken = invariant.property === this.#property ? invariant.broken(live) : undefined
      if (broken) return broken
    }
    if (!histories) return undefined
    const history = histories.at(this.#space.history(state))
    for (const invariant of histories.always) {
      const broken = invariant.property === this.#property ? invariant.broken(history) : undefined
      if (broken) return broken
    }
    return undefined
  }
}

function thrownBy(node: NodeId, message: string): Conflict {
  return { message: `node ${node}: ${message}`, nodes: [node] }
}
