import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { verdictOfSearch } from '@quorate/protocol-api/contract/verdict'
import type { DeclaredFault } from '@quorate/protocol-api/system-model/declared-faults'
import type { Certainty } from '../fingerprints/certainty.ts'
import { ReducedExpansion } from '../partial-order/reduced-expansion.ts'
import { evidenceIn } from '../setup/evidence.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { type SearchSetup, searchSetupOf } from '../setup/search-setup.ts'
import { makesProgress, throws } from '../states/move-lists.ts'
import { SleepQueue } from '../states/sleep-queue.ts'
import { allowsSleepSets, emptySleepSet } from '../states/sleep-set.ts'
import type { StateGraph } from '../states/state-graph.ts'
import { StateSpace } from '../states/state-space.ts'
import { BitSet } from '../tables/bit-set.ts'
import { IntList } from '../tables/int-list.ts'
import { StateTable } from '../tables/state-table.ts'
import type { Bounds } from '../world/bounds.ts'
import type { ExaminedProperties } from '../world/history.ts'
import { layoutOf } from '../world/state-layout.ts'
import type { Step } from '../world/step.ts'
import { PropertyChecker } from './property-checker.ts'
import { pathThroughOrbits } from './symmetric-path.ts'

/** A violated property, with its counterexample. */
export interface ExploredViolation {
  /** The name of the violated property. */
  readonly property: string
  /** Describes the violation in one sentence. */
  readonly message: string
  /** The nodes involved in the violation. */
  readonly nodes: readonly NodeId[]
  /**
   * A shortest counterexample. If `foundAfter` is set, a shorter counterexample may exist, but no step can be removed
   * from this path.
   */
  readonly path: readonly Step[]
  /** The length of the path before it was shortened. Set only by searches that do not find shortest paths. */
  readonly foundAfter?: number
}

/** The verdict and the statistics of a search. */
export interface ExplorationResult {
  /**
   * `held`: every state within the bounds was visited, without a violation. `inconclusive`: no violation was found, but
   * the search ended early at its limit on depth, states or memory.
   */
  readonly verdict: 'held' | 'violated' | 'inconclusive'
  /** The number of distinct states, including the initial state. */
  readonly uniqueStates: number
  /** The number of transitions taken, including those to visited states, plus one for the initial state. */
  readonly generatedStates: number
  /**
   * The depth of the last state found. If the verdict is `held`, every state is reachable in at most this many events.
   */
  readonly depth: number
  /** Whether every state within the bounds was visited. */
  readonly complete: boolean
  /** How certain it is that the search missed no state. */
  readonly certainty: Certainty
  /** The bounds that the search used. */
  readonly bounds: Bounds
  /** The number of distinct local states, summed over all nodes. */
  readonly nodeStates: number
  /** The number of distinct envelopes: messages with their sender and recipient. */
  readonly envelopes: number
  /** The values that `host.random()` returned. */
  readonly draws?: readonly number[]
  /** @internal The kinds of fault that the search has tried. */
  readonly faults?: readonly DeclaredFault[]
  /** The kinds of messages that were sent. Only the breadth-first search reports them. */
  readonly messageKinds?: readonly string[]
  /** The kinds of command that clients have sent. Absent if the search does not track them. */
  readonly commandKinds?: readonly string[]
  /** Whether any correct node decided a value, committed a client's request or adopted a block. */
  readonly hasDecided?: boolean
  /** @internal The values that any run decided, and the requests that any run committed. The deep search omits them. */
  readonly decidedValues?: readonly string[]
  /**
   * Whether any node's fields ever changed, other than through a start or a crash. If they never changed, no invariant
   * was exercised.
   */
  readonly hasChangedState?: boolean
  /**
   * For each property that concerns outputs and replies: the largest number of cases, such as reads, that its check
   * examined in a single run.
   */
  readonly examined?: ExaminedProperties
  /** The number of times that the protocol's code was run. All other steps came from the cache. */
  readonly runs: number
  /**
   * For each `sometimes` property: the depth of the first state that satisfies it, or undefined if no state satisfies
   * it.
   */
  readonly sometimes: readonly { readonly property: string; readonly depth: number | undefined }[]
  /** The first violation found, if any. */
  readonly violation: ExploredViolation | undefined
  /** Set if the search ended early because it ran out of memory. */
  readonly endedBy?: 'memory'
  /**
   * Set under symmetry reduction. States that differ only by a permutation of the nodes then count as one state.
   * `group` is the number of such permutations.
   */
  readonly symmetry?: { readonly group: number }
  /**
   * Set under partial-order reduction. `uniqueStates` then counts only the states of the reduced graph, and a
   * counterexample may be longer than necessary.
   */
  readonly reduction?: 'partial-order'
}

/**
 * Model-checks a small world: explores every interleaving within the bounds. The search is breadth-first, so the first
 * counterexample is as short as possible. It is deterministic: the same options give the same result.
 * @throws RangeError for invalid options
 */
export function explore<N extends AnyNode>(options: ExploreOptions<N>): ExplorationResult {
  const exploration = new Exploration(options)
  exploration.advance(Number.POSITIVE_INFINITY)
  return exploration.result()
}

/** The progress of a search. */
export interface SearchProgress {
  readonly uniqueStates: number
  /** The size of the frontier: states that were reached but not yet expanded. */
  readonly waiting: number
  /** The greatest depth reached. */
  readonly depth: number
}

/** The successors of this many states are looked up together. */
const statesPerBatch = 64
/** The number of states between memory checks. */
const statesPerMemoryCheck = 1024
/** Memory per cached step, including its new local state and envelopes. Measured at 750 bytes. */
const bytesPerRun = 1000
/** JavaScript engines abort with a larger heap, however much memory the machine has. */
const maxHeapBytes = 1.5 * 2 ** 30

/**
 * A breadth-first search that runs in increments, so that the caller can show its progress and stop it. See `explore`.
 */
export class Exploration<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #depthLimit: number
  readonly #stateLimit: number
  readonly #byteLimit: number
  readonly #states: StateTable
  readonly #space: StateSpace<N>
  readonly #checker: PropertyChecker<N>
  /** By state: its parent in the search tree. */
  readonly #parents = new IntList()
  /** States that fail the state constraint. */
  readonly #outside = new BitSet()
  /** Undefined without partial-order reduction. */
  readonly #reduced: ReducedExpansion<N> | undefined
  readonly #sleepSets = new SleepQueue()
  readonly #hasSleepSets: boolean
  // For each state of the batch: the number of candidates up to its last, its skipped moves, and the flags of its moves.
  readonly #candidateEnds = new Int32Array(statesPerBatch)
  readonly #skipped = new Int32Array(statesPerBatch)
  readonly #flags = new Int32Array(statesPerBatch)
  #nextMemoryCheck = 0
  #generated = 0
  #isOutOfMemory = false
  /** The state to expand next. */
  #next = 0
  #expanding = -1
  #depth = 0
  /** The first state that is deeper than `#depth`. */
  #levelEnd = 0

  /** @throws RangeError for invalid options */
  constructor(options: ExploreOptions<N>) {
    this.#setup = searchSetupOf(options)
    const { bounds, reduction } = this.#setup
    this.#depthLimit = bounds.depth ?? Number.POSITIVE_INFINITY
    this.#stateLimit = bounds.states ?? Number.POSITIVE_INFINITY
    this.#byteLimit = this.#setup.memoryBytes
    this.#states = new StateTable(layoutOf(this.#setup).length)
    this.#space = new StateSpace(this.#setup, this.#states)
    this.#checker = new PropertyChecker(this.#setup, this.#space, (state) => this.#depthOf(state))
    this.#reduced =
      reduction === 'partial-order' ? new ReducedExpansion(this.#setup, this.#space) : undefined
    this.#hasSleepSets = allowsSleepSets(this.#setup)
    this.#space.begin(this)
    this.#levelEnd = this.#space.states.count
  }

  /** Expands up to this many more states. Returns whether work remains. */
  advance(states: number): boolean {
    for (let left = states; left > 0; ) {
      if (!this.#finished()) left -= this.#expandNext(left)
      else if (this.#hasToReview()) {
        this.#review()
        left -= 1
      } else return false
    }
    return !this.#finished() || this.#hasToReview()
  }

  /** Whether every state is expanded, but choices of the reduction need a review. */
  #hasToReview(): boolean {
    if (this.#checker.finding || this.#next < this.#space.states.count) return false
    return this.#reduced?.hasToReview ?? false
  }

  #review(): void {
    this.#reduced?.review(this, (state) => {
      this.#expanding = state
    })
  }

  /** The progress so far. */
  progress(): SearchProgress {
    const { count } = this.#space.states
    return { uniqueStates: count, waiting: count - this.#next, depth: this.#depth }
  }

  /** @internal The number of times that the protocol's code has run so far. */
  get runs(): number {
    return this.#setup.nodes.reduce((sum, node) => sum + node.runs, 0)
  }

  /** The result so far. It is final once `advance` has returned false. */
  result(): ExplorationResult {
    const seen = this.#next === this.#space.states.count && !this.#hasToReview()
    const complete = !this.#checker.finding && seen
    const { nodes, world, bounds, symmetry, reduction } = this.#setup
    return {
      verdict: verdictOfSearch(this.#checker.finding, complete, this.#space.states.count),
      uniqueStates: this.#space.states.count,
      generatedStates: this.#generated,
      depth: this.#levelEnd < this.#space.states.count ? this.#depth + 1 : this.#depth,
      complete,
      certainty: { kind: 'exact' },
      bounds,
      nodeStates: nodes.reduce((sum, node) => sum + node.states, 0),
      envelopes: world.envelopes.count,
      ...evidenceIn(this.#setup),
      decidedValues: [...world.decidedValues].sort(),
      messageKinds: world.envelopes.kinds(),
      commandKinds: [...world.commandKinds],
      runs: this.runs,
      sometimes: this.#setup.sometimes.map(({ property }, i) => ({
        property,
        depth: this.#checker.exampleDepths[i],
      })),
      violation: this.#violation(),
      ...(this.#isOutOfMemory && !seen ? { endedBy: 'memory' as const } : {}),
      ...(symmetry ? { symmetry: { group: symmetry.group } } : {}),
      ...(reduction === 'none' ? {} : { reduction }),
    }
  }

  /** The state graph explored so far, which the liveness check traverses. */
  graph(): StateGraph<N> {
    return {
      setup: this.#setup,
      space: this.#space,
      isExplored: (state) => state < this.#next && !this.#outside.has(state),
      pathTo: (state) => this.#pathTo(state),
    }
  }

  /** @internal */
  reached(next: number, added: boolean): void {
    this.#generated += 1
    if (!added) return
    this.#sleepSets.add(emptySleepSet)
    this.#admit(next, this.#expanding, emptySleepSet.awakeSlots)
  }

  /** @internal */
  threw(message: string, node: NodeId): void {
    this.#generated += 1
    const last = this.#expanding < 0 ? undefined : this.#space.step()
    this.#checker.reportThrown(message, node, this.#expanding, last)
  }

  #finished(): boolean {
    const { count } = this.#space.states
    if (this.#checker.finding || this.#next === count || count >= this.#stateLimit) return true
    if (this.#isOutOfMemory) return true
    const depth = this.#next < this.#levelEnd ? this.#depth : this.#depth + 1
    return depth >= this.#depthLimit
  }

  /** Expands at least one state and at most this many, all of the same depth. Returns their number. */
  #expandNext(max: number): number {
    const first = this.#next
    if (first === this.#levelEnd) {
      this.#depth += 1
      this.#levelEnd = this.#states.count
    }
    if (first >= this.#nextMemoryCheck) this.#checkMemory()
    this.#sleepSets.release(first)
    const stop = Math.min(first + Math.min(Math.ceil(max), statesPerBatch), this.#levelEnd)
    const size = this.#reduced ? 0 : this.#appendSuccessors(first, stop)
    if (size > 0) this.#enterSuccessors(first, size)
    else this.#expandAlone(first)
    return this.#next - first
  }

  /**
   * Appends the successors of some states to the table's candidates, and returns the number of those states. It stops
   * before a state in which the protocol throws, since only a visitor is told the step.
   */
  #appendSuccessors(first: number, stop: number): number {
    const { vectors, count } = this.#states
    const sleepSets = this.#sleepSets
    for (let state = first; state < stop; state += 1) {
      const i = state - first
      const { length } = vectors
      const isOutside = this.#outside.has(state)
      const sleepSet = this.#hasSleepSets ? sleepSets.at(state) : emptySleepSet
      const flags = isOutside ? makesProgress : this.#space.expandInto(state, sleepSets, sleepSet)
      if (flags & throws) {
        vectors.length = length
        sleepSets.length = length
        return i
      }
      this.#candidateEnds[i] = vectors.length - count
      this.#skipped[i] = isOutside ? 0 : this.#space.skipped
      this.#flags[i] = flags
    }
    return stop - first
  }

  /** Ends after the same state as a search that expands one state at a time. */
  #enterSuccessors(first: number, size: number): void {
    const states = this.#states
    const firstCandidate = states.count
    states.prefetch()
    let candidate = 0
    let skipped = 0
    let i = 0
    do {
      for (const end = this.#candidateEnds[i] as number; candidate < end; candidate += 1) {
        const next = states.enterCandidate(candidate)
        if (!states.added) continue
        this.#admit(next, first + i, this.#sleepSets.copy(firstCandidate + candidate, next))
      }
      skipped += this.#skipped[i] as number
      if (((this.#flags[i] as number) & makesProgress) === 0) this.#checker.checkSettled(first + i)
      i += 1
    } while (i < size && !this.#checker.finding && states.count < this.#stateLimit)
    this.#next = first + i
    this.#generated += candidate + skipped
    states.vectors.length = states.count
    this.#sleepSets.length = states.count
  }

  #expandAlone(state: number): void {
    this.#next = state + 1
    this.#expanding = state
    if (this.#reduced) this.#reduced.expand(state, this)
    else if (!this.#space.expand(state, this)) this.#checker.checkSettled(state)
  }

  #admit(state: number, parent: number, awakeSlots: number): void {
    this.#parents.push(parent)
    if (!this.#checker.check(state, parent, awakeSlots)) this.#outside.add(state)
  }

  /** Ends the search if there may not be enough memory until the next check. */
  #checkMemory(): void {
    const { nodes, histories } = this.#setup
    this.#nextMemoryCheck = this.#next + statesPerMemoryCheck
    const remembered = nodes.reduce((sum, node) => sum + node.runs, histories?.count ?? 0)
    const heap = remembered * bytesPerRun
    const tables =
      this.#parents.bytes +
      this.#outside.bytes +
      this.#checker.bytesSoon +
      this.#sleepSets.bytes +
      this.#space.bytes +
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
    if (!this.#checker.finding) return undefined
    const { property, message, nodes, state, last, permutation } = this.#checker.finding
    if (this.#setup.symmetry && state >= 0) {
      return { property, message, nodes, path: this.#realPath(state, permutation, last) }
    }
    const path = this.#pathTo(state)
    return { property, message, nodes, path: last ? [...path, last] : path }
  }

  /** Like `#pathTo`, for a search whose states are orbits. */
  #realPath(state: number, permutation: number | undefined, last: Step | undefined): Step[] {
    const { symmetry } = this.#setup
    const orbits = this.#statesTo(state).map((id) => this.#space.vector(id))
    const end = orbits.at(-1) as Int32Array
    const wanted =
      permutation === undefined ? end : symmetry?.permutations[permutation]?.imageOf(end)
    const destination = { state: last ? undefined : wanted, throws: last !== undefined }
    return pathThroughOrbits(this.#setup, orbits, destination)
  }

  /** The events on the shortest path to a state. Each is recovered by expanding the state before it again. */
  #pathTo(state: number): Step[] {
    const states = this.#statesTo(state)
    return states.slice(1).map((next, i) => stepBetween(this.#space, states[i] as number, next))
  }

  /** The states on the shortest path from the initial state to this one. */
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
