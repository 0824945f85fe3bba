import type { Goal } from '../../model/goal.ts'
import type { NodeId } from '../../model/identity.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { ExploredNode } from '../node/explored-node.ts'
import { none } from '../node/local-state.ts'
import type { Exploration } from '../search/exploration.ts'
import type { StateGraph } from '../states/state-graph.ts'
import { VectorTable } from '../tables/vector-table.ts'
import type { Step } from '../world/step.ts'
import { type Component, Components } from './components.ts'
import { type Continuation, FairContinuation } from './fair-continuation.ts'

/**
 * The assumption behind "the goal is reached in the end".
 *
 * If every transition is strongly fair, a run of a finite graph ends in a component that it cannot leave,
 * and visits all of it. So the goal is reached in every fair run if and only if it can be reached from
 * every state. Where draws are random, and every value has a chance, this means that the goal is reached
 * with probability 1.
 */
export const fairness =
  'what can happen again and again does happen (strong fairness); where a bound is used up, the run goes on with nothing going wrong: messages arrive, who is down comes back, timers fire in turn, clients ask again'

/** A path to a state, and a cycle from there back to it. */
export interface Lasso {
  readonly path: readonly Step[]
  readonly cycle: readonly Step[]
}

export interface LivenessViolation {
  readonly property: string
  readonly message: string
  readonly nodes: readonly NodeId[]
  readonly path: readonly Step[]
  /** A cycle within the bounds that never reaches the goal. Empty if nothing happens any more. */
  readonly cycle: readonly Step[]
}

export interface LivenessResult {
  readonly property: string
  /** `inconclusive`: the exploration did not see everything within its bounds, or this check is not finished. */
  readonly verdict: 'held' | 'violated' | 'inconclusive'
  readonly assumption: string
  readonly states: number
  readonly goalStates: number
  /** States from which no goal can be reached within the bounds. */
  readonly statesWithoutGoal: number
  /** Strongly connected components. */
  readonly components: number
  /** Components without the goal that no transition within the bounds leaves. From each, a run was continued beyond the bounds. */
  readonly deadEnds: { readonly count: number; readonly longestContinuation: number }
  /**
   * Components in which a run can go round for ever without the goal, though a transition that leads out is
   * possible again and again: it is never taken. This is no violation. Fischer, Lynch and Paterson showed
   * that every protocol has such runs if nothing is known of time.
   */
  readonly detours: { readonly count: number; readonly example: Lasso | undefined }
  readonly violation: LivenessViolation | undefined
}

/** If a continuation has not reached the goal after so many steps, it counts as never reaching it. */
const defaultMaxSteps = 10_000

/**
 * Whether every fair run reaches the goal, from every state that a finished exploration has seen.
 * @param maxSteps the most steps that a run takes beyond the bounds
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

/** The same check, done in slices, so that its caller can show progress and stop it. */
export class LivenessCheck<N extends AnyNode> {
  readonly #goal: Goal<N>
  readonly #graph: StateGraph<N>
  /** Undefined if the exploration is not finished. Then nothing can be said. */
  readonly #components: Components | undefined
  readonly #continuation: FairContinuation<N>
  /** By the fields of each live node that follows the protocol, whether the goal is reached. */
  readonly #pictures = new VectorTable()
  readonly #judged: boolean[] = []
  #isWhole = false
  #continued = 0
  #longest = 0
  #failed: { readonly component: Component; readonly end: Continuation } | undefined = undefined

  constructor(exploration: Exploration<N>, goal: Goal<N>, maxSteps: number = defaultMaxSteps) {
    this.#goal = goal
    this.#graph = exploration.graph()
    const { setting, space } = this.#graph
    if (setting.symmetry || setting.reduction !== 'none') {
      throw new RangeError('liveness is decided on the whole graph: without symmetry and reduction')
    }
    const isGoal = (state: number) =>
      this.#isGoal((place) => this.#node(place).fieldsOf(space.local(state, place)))
    const successors = (state: number, tell: (next: number) => void): void => {
      if (!this.#graph.isExplored(state)) return
      space.expand(state, { reached: tell, threw: () => {} })
    }
    this.#components = exploration.result().complete
      ? new Components(space.states.count, successors, isGoal)
      : undefined
    this.#continuation = new FairContinuation(
      setting,
      space,
      (fields) => this.#isGoal(fields),
      maxSteps,
    )
  }

  /** Visits up to so many states, or continues up to so many runs. Returns whether there is anything left to do. */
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
      const end = this.#continuation.from(component.first)
      this.#continued += 1
      if (end.kind !== 'reached') {
        this.#failed = { component, end }
        return false
      }
      this.#longest = Math.max(this.#longest, end.steps)
    }
    return this.#continued < deadEnds.length
  }

  /** How many states have been visited, of how many. */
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
    const isDone = this.#isWhole && this.#continued === deadEnds.length
    return {
      property: this.#goal.property,
      verdict: this.#failed ? 'violated' : isDone ? 'held' : 'inconclusive',
      assumption: fairness,
      states: this.#graph.space.states.count,
      goalStates: goals,
      statesWithoutGoal: hopeless,
      components: count,
      deadEnds: { count: deadEnds.length, longestContinuation: this.#longest },
      detours: {
        count: detours.length,
        example: isDone ? this.#shortestLasso(detours) : undefined,
      },
      violation: this.#violation(),
    }
  }

  #isGoal(fields: (place: number) => number): boolean {
    const { nodes } = this.#graph.setting
    const words = this.#pictures.reserve(nodes.length)
    for (let place = 0; place < nodes.length; place += 1) {
      words[this.#pictures.end + place] = fields(place)
    }
    const picture = this.#pictures.enter(nodes.length)
    if (this.#pictures.added) this.#judged.push(this.#judge(picture))
    return this.#judged[picture] as boolean
  }

  #judge(picture: number): boolean {
    const { nodes, liars } = this.#graph.setting
    const live = new Map<NodeId, N>()
    for (let place = 0; place < nodes.length; place += 1) {
      const node = nodes[place] as ExploredNode<N>
      const fields = this.#pictures.word(picture, place)
      if (fields !== none && !liars.isLiar(node.self)) live.set(node.self, node.fieldsAt(fields))
    }
    return this.#goal.reached(live)
  }

  #node(place: number): ExploredNode<N> {
    return this.#graph.setting.nodes[place] as ExploredNode<N>
  }

  #violation(): LivenessViolation | undefined {
    if (!this.#failed) return undefined
    const { component, end } = this.#failed
    const { first, isCyclic } = component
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
      if (state === undefined) throw new Error('no way round in a component that goes round')
      space.expand(state, {
        reached: (next) => {
          if (cameFrom.has(next) || !this.#components?.areTogether(first, next)) return
          cameFrom.set(next, { state, step: space.step() })
          waiting.push(next)
        },
        threw: () => {},
      })
    }
    const cycle: Step[] = []
    let state = first
    do {
      const came = cameFrom.get(state)
      if (!came) throw new Error('the way back is broken')
      cycle.unshift(came.step)
      state = came.state
    } while (state !== first)
    return cycle
  }
}

/** Puts cycles first, since they say more than runs that just end. After that, the nearest to the first state. */
function byEvidence(left: Component, right: Component): number {
  return Number(right.isCyclic) - Number(left.isCyclic) || left.first - right.first
}

function describe({ kind, steps, thrown }: Continuation, cycle: readonly Step[]): string {
  const within =
    cycle.length === 0
      ? 'nothing within the bounds leads there any more'
      : `within the bounds the same ${cycle.length} events may come again and again, and nothing leads there any more`
  switch (kind) {
    case 'reached':
      return `reached after ${steps} more steps`
    case 'endless':
      return `${within}, and a fair run beyond them repeats itself after ${steps} steps`
    case 'long':
      return `${within}, and a fair run beyond them has not got there after ${steps} steps`
    case 'threw':
      return `${within}, and a fair run beyond them throws after ${steps} steps: ${thrown}`
  }
}
