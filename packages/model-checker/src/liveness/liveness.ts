import type { Goal } from '@quorate/protocol-api/contract/goal'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { verdictOfSearch } from '@quorate/protocol-api/contract/verdict'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf } from '../node/local-event.ts'
import type { Exploration } from '../search/exploration.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateGraph } from '../states/state-graph.ts'
import type { StateSpace } from '../states/state-space.ts'
import type { Step } from '../world/step.ts'
import { type Component, Components } from './components.ts'
import { type Continuation, defaultMaxSteps, FairContinuation } from './fair-continuation.ts'
import { situationOf } from './fair-run.ts'
import { goalTest } from './goal-conditions.ts'

/**
 * What the model checker shows about a goal: it can be reached from every state. That is weaker than "every fair run
 * reaches it", because a run can give every event its turn and still avoid the goal for ever, as in FLP. Byzantine
 * nodes may fall silent in any state, so the way to the goal uses neither their steps nor their messages.
 */
export const livenessAssumption =
  'the goal stays reachable, without further faults or the help of Byzantine nodes; livelock and starvation are not excluded'

/** A path to a state, and a cycle from there back to it. */
export interface Lasso {
  readonly path: readonly Step[]
  readonly cycle: readonly Step[]
}

/**
 * A lasso-shaped counterexample. It consists of a path and a cycle. The path leads to a state from which the goal
 * cannot be reached.
 */
export interface LivenessViolation {
  /** The name of the violated property. */
  readonly property: string
  /** Describes the violation in one sentence. */
  readonly message: string
  /** The nodes involved in the violation. */
  readonly nodes: readonly NodeId[]
  readonly path: readonly Step[]
  /** A cycle within the bounds that never reaches the goal. Empty if the last state has no successor. */
  readonly cycle: readonly Step[]
}

/** The verdict and the statistics of a liveness check. */
export interface LivenessResult {
  readonly property: string
  /**
   * The verdict is `inconclusive` if the search did not cover the bounded state space, or if this check has not
   * finished.
   */
  readonly verdict: 'held' | 'violated' | 'inconclusive'
  /**
   * The step limit for runs that are continued beyond the bounds. It is set only if such a run hit the limit and made
   * the verdict inconclusive.
   */
  readonly stepLimit?: number
  /** What `held` proves and what it does not, in words. */
  readonly assumption: string
  /** The goal was not demanded while all nodes of one of these sets were down or Byzantine, as with a fixed leader. */
  readonly neededNodes?: readonly (readonly NodeId[])[]
  /** The number of states in the graph. */
  readonly states: number
  /** The number of states in which the goal holds. */
  readonly goalStates: number
  /** The number of states from which no goal can be reached within the bounds. */
  readonly statesWithoutGoal: number
  /** The number of strongly connected components. */
  readonly components: number
  /**
   * The bottom strongly connected components that contain no goal state. From each such component, the check continued
   * a fair run beyond the bounds.
   */
  readonly deadEnds: { readonly count: number; readonly longestContinuation: number }
  /**
   * The strongly connected components in which a run can loop forever, although the goal stays reachable. Such a
   * livelock is not reported as a violation: Fischer, Lynch and Paterson showed that every deterministic consensus
   * protocol has one in an asynchronous system.
   */
  readonly detours: { readonly count: number; readonly example: Lasso | undefined }
  readonly violation: LivenessViolation | undefined
}

/**
 * Checks that the goal can be reached from every state of a finished exploration.
 * @param maxSteps the step limit for a run that is continued beyond the bounds
 */
export function checkLiveness<N extends AnyNode>(
  exploration: Exploration<N>,
  goal: Goal<N>,
  maxSteps: number = defaultMaxSteps,
): LivenessResult {
  const check = new LivenessCheck(exploration, goal, maxSteps)
  while (check.advance(Number.POSITIVE_INFINITY));
  return check.result()
}

/** An incremental `checkLiveness`, so that the caller can show progress and stop it. */
export class LivenessCheck<N extends AnyNode> {
  readonly #goal: Goal<N>
  readonly #graph: StateGraph<N>
  /** Undefined if the exploration is incomplete, in which case the check is inconclusive. */
  readonly #components: Components | undefined
  readonly #continuation: FairContinuation<N>
  #isWhole = false
  #continued = 0
  #longest = 0
  #failed: { readonly component: Component; readonly end: Continuation } | undefined = undefined

  constructor(exploration: Exploration<N>, goal: Goal<N>, maxSteps: number = defaultMaxSteps) {
    this.#goal = goal
    this.#graph = exploration.graph()
    const { setup, space } = this.#graph
    if (setup.symmetry || setup.reduction !== 'none') {
      throw new RangeError(
        'liveness checking needs the full state graph: turn off symmetry and partial-order reduction',
      )
    }
    const isReached = goalTest(setup, goal)
    const isGoal = (state: number) =>
      isReached({ locals: setup.world.nodes.map((slot) => space.local(state, slot)) })
    const successors = (state: number, visit: (next: number) => void): void => {
      if (this.#graph.isExplored(state)) this.#expandFairly(state, visit)
    }
    this.#components = exploration.result().complete
      ? new Components(space.states.count, successors, isGoal)
      : undefined
    this.#continuation = new FairContinuation(setup, isReached, maxSteps)
  }

  /** Visits up to this many states, or continues up to this many runs. Returns whether work remains. */
  advance(states: number): boolean {
    const components = this.#components
    if (!components || this.#failed) return false
    if (!this.#isWhole) {
      this.#isWhole = !components.advance(states)
      if (this.#isWhole) components.deadEnds.sort(byEvidence)
      return !this.#isWhole || components.deadEnds.length > 0
    }
    const { deadEnds } = components
    for (let done = 0; done < states && this.#continued < deadEnds.length; done += 1) {
      const component = deadEnds[this.#continued] as Component
      const end = this.#continuation.from(
        situationOf(this.#graph.setup, this.#graph.space, component.first),
      )
      this.#continued += 1
      if (end.kind !== 'reached') {
        this.#failed = { component, end }
        return false
      }
      this.#longest = Math.max(this.#longest, end.steps)
    }
    return this.#continued < deadEnds.length
  }

  /** The number of states visited, and the total. */
  progress(): { readonly visited: number; readonly states: number } {
    const { count } = this.#graph.space.states
    return { visited: this.#components?.visited ?? 0, states: count }
  }

  result(): LivenessResult {
    const {
      goals = 0,
      hopeless = 0,
      count = 0,
      deadEnds = [],
      detours = [],
    } = this.#components ?? {}
    const isDone = this.#isWhole && this.#continued === deadEnds.length && !this.#failed
    const violation = this.#violation()
    return {
      property: this.#goal.property,
      verdict: verdictOfSearch(violation, isDone, this.#graph.space.states.count),
      ...(this.#failed && !violation && { stepLimit: this.#failed.end.steps }),
      assumption: livenessAssumption,
      states: this.#graph.space.states.count,
      goalStates: goals,
      statesWithoutGoal: hopeless,
      components: count,
      deadEnds: { count: deadEnds.length, longestContinuation: this.#longest },
      detours: {
        count: detours.length,
        example: isDone ? this.#shortestLasso(detours) : undefined,
      },
      violation,
    }
  }

  /** Visits the successors by the transitions that need no Byzantine node. */
  #expandFairly(state: number, visit: (next: number) => void): void {
    const { setup, space } = this.#graph
    const reached = (next: number) => {
      if (!needsByzantineNode(setup, space)) visit(next)
    }
    space.expand(state, { reached, threw: () => {} })
  }

  #violation(): LivenessViolation | undefined {
    if (!this.#failed) return undefined
    const { component, end } = this.#failed
    const { first, isCyclic } = component
    // Without a loop, within the bounds or beyond them, the goal may only be far away.
    if (end.kind === 'long' && !isCyclic) return undefined
    const cycle = isCyclic ? this.#cycleFrom(first) : []
    return {
      property: this.#goal.property,
      message: describe(end, cycle),
      nodes: [],
      path: this.#graph.pathTo(first),
      cycle,
    }
  }

  #shortestLasso(components: readonly Component[]): Lasso | undefined {
    let nearest: number | undefined
    for (const { first } of components) if (first < (nearest ?? first + 1)) nearest = first
    if (nearest === undefined) return undefined
    return { path: this.#graph.pathTo(nearest), cycle: this.#cycleFrom(nearest) }
  }

  /** A shortest path from a state of a cyclic component back to it. */
  #cycleFrom(first: number): Step[] {
    const { space } = this.#graph
    const cameFrom = new Map<number, { readonly state: number; readonly step: Step }>()
    const waiting = [first]
    for (let at = 0; !cameFrom.has(first); at += 1) {
      const state = waiting[at]
      if (state === undefined) throw new Error('a cyclic component has no cycle')
      this.#expandFairly(state, (next) => {
        if (cameFrom.has(next) || !this.#components?.areTogether(first, next)) return
        cameFrom.set(next, { state, step: space.step() })
        waiting.push(next)
      })
    }
    const cycle: Step[] = []
    let state = first
    do {
      const came = cameFrom.get(state)
      if (!came) throw new Error('the parent chain of the cycle is broken')
      cycle.unshift(came.step)
      state = came.state
    } while (state !== first)
    return cycle
  }
}

/** Sorts cycles first, because they explain more than dead ends, and then by distance from the initial state. */
function byEvidence(left: Component, right: Component): number {
  return Number(right.isCyclic) - Number(left.isCyclic) || left.first - right.first
}

function describe({ kind, steps, thrown }: Continuation, cycle: readonly Step[]): string {
  const within =
    cycle.length === 0
      ? 'the goal is no longer reachable within the bounds'
      : `within the bounds the same ${cycle.length} events can repeat forever, and the goal is no longer reachable`
  if (kind === 'threw')
    return `${within}, and a fair run beyond them throws after ${steps} steps: ${thrown}`
  const outcome = kind === 'long' ? 'has not reached it' : 'repeats itself'
  return `${within}, and a fair run beyond them ${outcome} after ${steps} steps`
}

/** Whether the transition being visited is a step of a Byzantine node, or delivers a message from one. */
export function needsByzantineNode<N extends AnyNode>(
  { byzantine, world, nodes }: SearchSetup<N>,
  space: StateSpace<N>,
): boolean {
  if (byzantine.nodes.length === 0) return false
  const [slot, event] = space.localStep()
  if (typeof event === 'string') return false
  if (byzantine.includes((nodes[slot] as ExploredNode<N>).self)) return true
  return kindOf(event) === 'deliver' && byzantine.includes(world.envelopes.from(argumentOf(event)))
}
