import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { FingerprintTable } from '../fingerprints/fingerprint-table.ts'
import type { Visited } from '../fingerprints/visited-set.ts'
import { evidenceIn } from '../setup/evidence.ts'
import type { ExploreOptions } from '../setup/options.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { unreducedSetupOf } from '../setup/unreduced-setup.ts'
import { allowsSleepSets, emptySleepSet, type SleepSet } from '../states/sleep-set.ts'
import { StateSpace } from '../states/state-space.ts'
import type { Visitor } from '../states/visitor.ts'
import { type Tally, tallied } from './combined-result.ts'
import type { ExplorationResult, ExploredViolation, SearchProgress } from './exploration.ts'
import { type Finding, PropertyChecker } from './property-checker.ts'
import { expanded, left, SearchStack, waiting } from './search-stack.ts'
import { minimized } from './shortened-path.ts'
import { stackPath } from './stack-path.ts'

/** Only the stack needs actor states, so the others are freed whenever this many have been added. */
const actorsPerCollection = 200_000

/** Options for one of several searches that share a visited set. */
export interface SharedSearch {
  readonly visited: Visited
  /** True for the one search that starts at the initial state. The others start empty, and are handed states. */
  readonly begins: boolean
}

/**
 * An exhaustive depth-first search of a small world, within bounds. It visits the same states as
 * breadth-first search in far less memory, because it keeps only a 64-bit fingerprint of each finished state.
 *
 * This has two costs. States with the same fingerprint are merged, and the result gives the probability of
 * that. And a counterexample may not be a shortest one, although unnecessary steps are removed afterwards.
 *
 * With a depth bound, a state is expanded again when a shorter path to it is found. Otherwise states that are
 * within the bound only by the shorter path would be missed.
 */
export class DepthFirst<N extends AnyNode> implements Visitor {
  readonly #options: ExploreOptions<N>
  readonly #setup: SearchSetup<N>
  readonly #visited: Visited
  readonly #stack: SearchStack<N>
  readonly #space: StateSpace<N>
  readonly #checker: PropertyChecker<N>
  /** By stack index. Undefined if the search takes every move. */
  readonly #sleepSets: SleepSet[] | undefined
  readonly #depthLimit: number
  readonly #stateLimit: number
  #maxActors = actorsPerCollection
  #unique = 0
  #generated = 0
  #depth = 0
  /** The number of unexpanded states whose shortest known path ends at the depth bound. */
  #atLimit = 0
  /** Whether transitions are counted. They are not when a state is expanded again. */
  #counting = true
  /** No state below this stack index is waiting to be expanded. */
  #noneWaitingBelow = 0
  #violation: ExploredViolation | undefined = undefined
  /** Which states are pushed: unclaimed ones, the initial one, the wanted one, or none. */
  #admission: 'unclaimed' | 'first' | 'wanted' | 'none' = 'unclaimed'
  #wantedLow = 0
  #wantedHigh = 0

  /** @throws RangeError for invalid options */
  constructor(options: ExploreOptions<N>, shared?: SharedSearch) {
    this.#options = options
    this.#setup = unreducedSetupOf(options)
    this.#depthLimit = this.#setup.bounds.depth ?? Number.POSITIVE_INFINITY
    this.#stateLimit = this.#setup.bounds.states ?? Number.POSITIVE_INFINITY
    this.#visited = shared?.visited ?? new FingerprintTable(this.#depthLimit)
    const { begins } = shared ?? { begins: true }
    this.#stack = new SearchStack(this.#setup, (low, high, depth) => this.#admits(low, high, depth))
    this.#space = new StateSpace(this.#setup, this.#stack)
    this.#checker = new PropertyChecker(
      this.#setup,
      this.#space,
      (state) => this.#stack.depths[state] as number,
    )
    // With a depth bound or a lossy visited set, the other path to a state may not be taken.
    const isWhole = !Number.isFinite(this.#depthLimit) && this.#visited instanceof FingerprintTable
    this.#sleepSets = isWhole && allowsSleepSets(this.#setup) ? [] : undefined
    if (begins) this.#space.begin(this)
    else this.#beginWithNothing()
  }

  /** Expands up to this many more states. Returns whether work remains. */
  advance(states: number): boolean {
    for (let done = 0; done < states; ) {
      if (this.#finished()) return false
      const top = this.#stack.count - 1
      if (this.#stack.statuses[top] === waiting) {
        this.#expand(top)
        done += 1
      } else if (top > 0) this.#stack.cutTo(top)
      else return false
    }
    return !this.#finished()
  }

  progress(): SearchProgress {
    let waitingStates = 0
    for (let at = 0; at < this.#stack.count; at += 1) {
      if (this.#stack.statuses[at] === waiting) waitingStates += 1
    }
    return { uniqueStates: this.#unique, waiting: waitingStates, depth: this.#depth }
  }

  /** Whether no state on the stack waits to be expanded. */
  get exhausted(): boolean {
    return this.progress().waiting === 0
  }

  /** Whether a property is violated. Then nothing more is expanded. */
  get violated(): boolean {
    return this.#checker.finding !== undefined
  }

  tally(): Tally {
    const { nodes, world } = this.#setup
    return {
      uniqueStates: this.#unique,
      generatedStates: this.#generated,
      depth: this.#depth,
      atLimit: this.#atLimit,
      exhausted: this.exhausted,
      nodeStates: nodes.reduce((sum, node) => sum + node.states, 0),
      envelopes: world.envelopes.count,
      runs: nodes.reduce((sum, node) => sum + node.runs, 0),
      ...evidenceIn(this.#setup),
      decidedValues: [...this.#setup.world.decidedValues],
      exampleDepths: this.#checker.exampleDepths,
      violation: this.#violationFound(),
    }
  }

  result(): ExplorationResult {
    const tally = this.tally()
    return tallied(this.#options, [tally], this.#visited.certainty(tally.uniqueStates))
  }

  reached(next: number, added: boolean): void {
    if (this.#counting) this.#generated += 1
    if (!added) return
    const { statuses, depths } = this.#stack
    const depth = depths[next] as number
    if (depth > this.#depth) this.#depth = depth
    if (this.#sleepSets && depth > 0) this.#sleepSets[next] = this.#space.sleepSetBySlot()
    if (!this.#checker.check(next) || depth >= this.#depthLimit) statuses[next] = left
    if (next < this.#noneWaitingBelow) this.#noneWaitingBelow = next
  }

  threw(message: string, node: NodeId): void {
    if (this.#counting) this.#generated += 1
    const from = this.#stack.parent
    this.#checker.reportThrown(message, node, from, from < 0 ? undefined : this.#space.step())
  }

  /**
   * Gives away a waiting state: the shallowest one, which probably has the largest subtree.
   * @returns the fingerprints on the path to it, two words each; undefined if there is none to spare
   */
  handOver(): Int32Array | undefined {
    const { statuses, count, lows, highs } = this.#stack
    let at = this.#noneWaitingBelow
    while (at < count && statuses[at] !== waiting) at += 1
    this.#noneWaitingBelow = at
    // The last one is the next that this search expands itself.
    if (at >= count - 1) return undefined
    statuses[at] = left
    const way = this.#stack.pathTo(at)
    return Int32Array.from(way.flatMap((index) => [lows[index] as number, highs[index] as number]))
  }

  /** Continues from a state that another search gave away. This search must be exhausted. */
  takeOver(way: Int32Array): void {
    const stack = this.#stack
    stack.cutTo(1)
    this.#noneWaitingBelow = 0
    for (let i = 0; i < way.length; i += 2) {
      const from = stack.count - 1
      stack.statuses[from] = expanded
      if (!this.#follow(from, way[i] as number, way[i + 1] as number)) {
        throw new Error(`a state was handed over that cannot be reached: step ${i / 2}`)
      }
      if (this.#sleepSets) this.#sleepSets[stack.count - 1] = emptySleepSet
    }
  }

  /**
   * Another search owns the initial state. This one needs it too, because the paths that it is handed start
   * there.
   */
  #beginWithNothing(): void {
    this.#admission = 'first'
    this.#space.begin(noOpVisitor)
    this.#admission = 'unclaimed'
    this.#stack.statuses[0] = left
  }

  /** Whether to push a state. */
  #admits(low: number, high: number, depth: number): boolean {
    if (this.#admission === 'unclaimed') return this.#claims(low, high, depth)
    if (this.#admission === 'none') return false
    if (this.#admission === 'wanted' && (low !== this.#wantedLow || high !== this.#wantedHigh)) {
      return false
    }
    this.#admission = 'none'
    return true
  }

  /** Whether this search is the first to visit a state, or has found a shorter path to it. */
  #claims(low: number, high: number, depth: number): boolean {
    const claim = this.#visited.claim(low, high, depth)
    switch (claim) {
      case 'new':
        this.#unique += 1
        if (depth >= this.#depthLimit) this.#atLimit += 1
        return true
      case 'shallower, from the limit':
        this.#atLimit -= 1
        return true
      case 'shallower':
        return true
      case 'seen':
        return false
    }
  }

  #finished(): boolean {
    return this.violated || this.#unique >= this.#stateLimit || this.#stack.count === 0
  }

  get #actorCount(): number {
    return this.#setup.actors.reduce((sum, { count }) => sum + count, 0)
  }

  #freeUnusedActors(): void {
    this.#space.freeUnusedActors()
    this.#stack.fingerprints.forgetActors()
    this.#checker.forgetProjections()
    // Collecting takes time in proportion to the stack, which may be long.
    this.#maxActors = this.#actorCount + Math.max(actorsPerCollection, 2 * this.#stack.count)
  }

  #expand(state: number): void {
    if (this.#actorCount > this.#maxActors) this.#freeUnusedActors()
    const { statuses, lows, highs, depths } = this.#stack
    statuses[state] = left
    const expansion = this.#visited.expand(
      lows[state] as number,
      highs[state] as number,
      depths[state] as number,
    )
    if (expansion === 'no') return
    statuses[state] = expanded
    this.#counting = expansion === 'first'
    this.#stack.parent = state
    const moved = this.#space.expand(state, this, this.#sleepSets?.[state])
    this.#generated += this.#space.skipped
    if (!moved) this.#checker.checkSettled(state)
  }

  /** Pushes the successor of `from` that has this fingerprint. Returns whether there is one. */
  #follow(from: number, low: number, high: number): boolean {
    const { count } = this.#stack
    this.#stack.parent = from
    this.#admission = 'wanted'
    this.#wantedLow = low
    this.#wantedHigh = high
    this.#space.expand(from, noOpVisitor)
    this.#admission = 'unclaimed'
    return this.#stack.count > count
  }

  #violationFound(): ExploredViolation | undefined {
    const { finding } = this.#checker
    if (!finding) return undefined
    this.#violation ??= this.#violationOf(finding)
    return this.#violation
  }

  #violationOf({ property, message, nodes, state, last }: Finding): ExploredViolation {
    const steps = state < 0 ? [] : stackPath(this.#space, this.#stack, state)
    const path = last ? [...steps, last] : steps
    return minimized(this.#options, { property, message, nodes, path })
  }
}

const noOpVisitor: Visitor = { reached: () => {}, threw: () => {} }
