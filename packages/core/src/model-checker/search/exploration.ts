import type { NodeId } from '../../model/identity.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { Certainty } from '../fingerprints/certainty.ts'
import { ReducedExpansion } from '../partial-order/reduced-expansion.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { type Setting, settingOf } from '../setup/setting.ts'
import { CommutingDeliveries } from '../states/commuting-deliveries.ts'
import type { StateGraph } from '../states/state-graph.ts'
import { StateSpace } from '../states/state-space.ts'
import type { Visitor } from '../states/visitor.ts'
import { BitSet } from '../tables/bit-set.ts'
import { IntList } from '../tables/int-list.ts'
import { VectorTable } from '../tables/vector-table.ts'
import type { Bounds } from '../world/bounds.ts'
import type { Step } from '../world/step.ts'
import { Judge } from './judge.ts'
import { pathThroughOrbits } from './symmetric-path.ts'

/** A property that does not hold, with a path to where it does not. */
export interface ExploredViolation {
  readonly property: string
  readonly message: string
  readonly nodes: readonly NodeId[]
  /** A shortest path. If `foundAfter` is given, it may not be the shortest, but each of its steps is needed. */
  readonly path: readonly Step[]
  /** How many steps the path had when it was found. Given if the search does not find shortest paths. */
  readonly foundAfter?: number
}

export interface ExplorationResult {
  /**
   * `held`: every state within the bounds was seen, and nothing is violated. `inconclusive`: nothing was
   * violated, but `depth`, `states` or memory ended the search before all was seen.
   */
  readonly verdict: 'held' | 'violated' | 'inconclusive'
  /** Distinct states of the world, including the first. */
  readonly uniqueStates: number
  /** How many transitions were taken, including those to states that were known, plus one for the first state. */
  readonly generatedStates: number
  /** The fewest events that lead to the last state found. If the verdict is `held`, so many events reach every state. */
  readonly depth: number
  /** Whether everything within the bounds was seen. */
  readonly complete: boolean
  readonly certainty: Certainty
  readonly bounds: Bounds
  /** Distinct states of single nodes, of all nodes together. */
  readonly nodeStates: number
  /** Distinct messages, with their senders and addressees. */
  readonly envelopes: number
  /** The kinds of messages that were sent. Only the breadth-first search reports them. */
  readonly messageKinds?: readonly string[]
  /** How often a protocol's code was really run for a step. All other steps were remembered. */
  readonly runs: number
  /** For each thing that should be possible, how many events lead to the first state that shows it. Undefined if none does. */
  readonly sometimes: readonly { readonly property: string; readonly depth: number | undefined }[]
  readonly violation: ExploredViolation | undefined
  /** Given if the search ended early for another reason than its bounds: there was no memory left. */
  readonly endedBy?: 'memory'
  /** Given if nodes are interchangeable. Then each state counted is an orbit, and `group` is the number of ways to exchange the nodes. */
  readonly symmetry?: { readonly group: number }
  /**
   * Given if orders of events were left out that lead to the same. Then `uniqueStates` counts only the
   * states that were not left out, and a path may not be a shortest one.
   */
  readonly reduction?: 'partial-order'
}

/**
 * Explores every order of events of a small world, within bounds. The search is breadth first, so the
 * first counterexample is a shortest one. It is deterministic: the same options give the same result.
 *
 * @throws RangeError for options that make no world, saying which
 */
export function explore<N extends AnyNode>(options: ExploreOptions<N>): ExplorationResult {
  const exploration = new Exploration(options)
  exploration.advance(Number.POSITIVE_INFINITY)
  return exploration.result()
}

/** How far a search has come. */
export interface SearchProgress {
  readonly uniqueStates: number
  /** States that were reached, but not expanded yet. */
  readonly waiting: number
  /** The most events in a row that were taken so far. */
  readonly depth: number
}

/** Memory is checked after so many states. */
const statesBetweenLooks = 1024
/** Memory for one remembered step, with the new state of the node and the new envelopes. 750 bytes were measured. */
const bytesPerRun = 1000
/** Engines end a process with a larger heap, no matter how much memory the machine has. */
const maxHeapBytes = 1.5 * 2 ** 30

/** An exploration that is done in slices, so that its caller can show progress and stop it. */
export class Exploration<N extends AnyNode> implements Visitor {
  readonly commuting: CommutingDeliveries | undefined
  readonly #setting: Setting<N>
  readonly #depthLimit: number
  readonly #stateLimit: number
  readonly #byteLimit: number
  readonly #states = new VectorTable()
  readonly #space: StateSpace<N>
  readonly #judge: Judge<N>
  /** By state, the state that it was first reached from. */
  readonly #parents = new IntList()
  /** States outside the constraint. */
  readonly #outside = new BitSet()
  /** Undefined if no orders of events are left out. */
  readonly #reduced: ReducedExpansion<N> | undefined
  #generated = 0
  #isOutOfMemory = false
  /** The state to expand next. */
  #next = 0
  #expanding = -1
  #depth = 0
  /** The first state that is deeper than `#depth`. */
  #levelEnd = 0

  constructor(options: ExploreOptions<N>) {
    this.#setting = settingOf(options)
    const { bounds, reduction } = this.#setting
    this.#depthLimit = bounds.depth ?? Number.POSITIVE_INFINITY
    this.#stateLimit = bounds.states ?? Number.POSITIVE_INFINITY
    this.#byteLimit = this.#setting.memoryBytes
    this.#space = new StateSpace(this.#setting, this.#states)
    this.#judge = new Judge(this.#setting, this.#space, (state) => this.#depthOf(state))
    this.#reduced =
      reduction === 'partial-order' ? new ReducedExpansion(this.#setting, this.#space) : undefined
    this.commuting = CommutingDeliveries.holdIn(this.#setting)
      ? new CommutingDeliveries()
      : undefined
    this.#space.begin(this)
    this.#levelEnd = this.#space.states.count
  }

  /** Expands up to so many more states. Returns whether there is anything left to do. */
  advance(states: number): boolean {
    for (let expanded = 0; expanded < states; expanded += 1) {
      if (!this.#finished()) this.#expandNext()
      else if (this.#hasToReview()) this.#review()
      else return false
    }
    return !this.#finished() || this.#hasToReview()
  }

  /** Whether every state is expanded, but choices of the reduction need a review. */
  #hasToReview(): boolean {
    if (this.#judge.finding || this.#next < this.#space.states.count) return false
    return this.#reduced?.hasToReview ?? false
  }

  #review(): void {
    this.#reduced?.review(this, (state) => {
      this.#expanding = state
    })
  }

  progress(): SearchProgress {
    const { count } = this.#space.states
    return { uniqueStates: count, waiting: count - this.#next, depth: this.#depth }
  }

  result(): ExplorationResult {
    const seen = this.#next === this.#space.states.count && !this.#hasToReview()
    const complete = !this.#judge.finding && seen
    const { nodes, world, bounds, symmetry, reduction } = this.#setting
    return {
      verdict: this.#judge.finding ? 'violated' : complete ? 'held' : 'inconclusive',
      uniqueStates: this.#space.states.count,
      generatedStates: this.#generated,
      depth: this.#levelEnd < this.#space.states.count ? this.#depth + 1 : this.#depth,
      complete,
      certainty: { kind: 'exact' },
      bounds,
      nodeStates: nodes.reduce((sum, node) => sum + node.states, 0),
      envelopes: world.envelopes.count,
      messageKinds: world.envelopes.kinds(),
      runs: nodes.reduce((sum, node) => sum + node.runs, 0),
      sometimes: this.#setting.sometimes.map(({ property }, i) => ({
        property,
        depth: this.#judge.exampleDepths[i],
      })),
      violation: this.#violation(),
      ...(this.#isOutOfMemory && !seen ? { endedBy: 'memory' as const } : {}),
      ...(symmetry ? { symmetry: { group: symmetry.group } } : {}),
      ...(reduction === 'none' ? {} : { reduction }),
    }
  }

  /** What was seen so far. */
  graph(): StateGraph<N> {
    return {
      setting: this.#setting,
      space: this.#space,
      isExplored: (state) => state < this.#next && !this.#outside.has(state),
      pathTo: (state) => this.#pathTo(state),
    }
  }

  reached(next: number, added: boolean): void {
    this.#generated += 1
    if (!added) return
    this.#parents.push(this.#expanding)
    if (!this.#judge.judge(next)) this.#outside.add(next)
  }

  threw(message: string, node: NodeId): void {
    this.#generated += 1
    const last = this.#expanding < 0 ? undefined : this.#space.step()
    this.#judge.judgeThrown(message, node, this.#expanding, last)
  }

  #finished(): boolean {
    const { count } = this.#space.states
    if (this.#judge.finding || this.#next === count || count >= this.#stateLimit) return true
    if (this.#isOutOfMemory) return true
    const depth = this.#next < this.#levelEnd ? this.#depth : this.#depth + 1
    return depth >= this.#depthLimit
  }

  #expandNext(): void {
    const state = this.#next
    if (state === this.#levelEnd) {
      this.#depth += 1
      this.#levelEnd = this.#space.states.count
    }
    this.#next += 1
    if (state % statesBetweenLooks === 0) this.#lookAtMemory()
    if (this.#outside.has(state)) return
    this.#expanding = state
    if (this.#reduced) return this.#reduced.expand(state, this)
    this.commuting?.advance()
    const moved = this.#space.expand(state, this)
    if (!moved) this.#judge.judgeSettled(state)
  }

  /** Ends the search if there may not be enough memory until the next check. */
  #lookAtMemory(): void {
    const { nodes, histories } = this.#setting
    const remembered = nodes.reduce((sum, node) => sum + node.runs, histories?.count ?? 0)
    const heap = remembered * bytesPerRun
    const tables =
      this.#parents.bytes +
      this.#outside.bytes +
      this.#judge.bytesSoon +
      (this.commuting?.bytes ?? 0) +
      (this.#reduced?.bytes ?? 0)
    const all = heap + tables + this.#states.bytesSoon
    this.#isOutOfMemory = heap > maxHeapBytes || all > this.#byteLimit
  }

  #depthOf(state: number): number {
    let depth = 0
    for (let at = this.#parents.at(state); at >= 0; at = this.#parents.at(at)) {
      depth += 1
    }
    return depth
  }

  #violation(): ExploredViolation | undefined {
    if (!this.#judge.finding) return undefined
    const { property, message, nodes, state, last, permutation } = this.#judge.finding
    if (this.#setting.symmetry && state >= 0) {
      return { property, message, nodes, path: this.#realPath(state, permutation, last) }
    }
    const path = this.#pathTo(state)
    return { property, message, nodes, path: last ? [...path, last] : path }
  }

  /** Like `#pathTo`, for a search whose states are orbits. */
  #realPath(state: number, permutation: number | undefined, last: Step | undefined): Step[] {
    const { symmetry } = this.#setting
    const orbits = this.#statesTo(state).map((place) => this.#vector(place))
    const end = orbits.at(-1) as Int32Array
    const wanted = end.slice()
    if (permutation !== undefined) {
      symmetry?.permutations[permutation]?.writeImage(end, 0, end.length, wanted)
    }
    const destination = { state: last ? undefined : wanted, throws: last !== undefined }
    return pathThroughOrbits(this.#setting, orbits, destination)
  }

  #vector(place: number): Int32Array {
    const { states } = this.#space
    return states.wordsOf(place).slice(states.start(place), states.stop(place))
  }

  /** The events on the shortest path to a state. The event between two states is found by expanding the first again. */
  #pathTo(state: number): Step[] {
    const states = this.#statesTo(state)
    return states.slice(1).map((next, i) => stepBetween(this.#space, states[i] as number, next))
  }

  /** The states on the shortest path to a state, from the first one on. */
  #statesTo(state: number): number[] {
    const states: number[] = []
    for (let at = state; at >= 0; at = this.#parents.at(at)) states.push(at)
    return states.reverse()
  }
}

function stepBetween<N extends AnyNode>(space: StateSpace<N>, from: number, to: number): Step {
  let found: Step | undefined
  space.expand(from, {
    reached: (next) => {
      if (next === to) found ??= space.step()
    },
    threw: () => {},
  })
  if (!found) throw new Error(`no step leads from state ${from} to state ${to}`)
  return found
}
