import type { Invariant } from '@quorate/protocol-api/contract/checker'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { none } from '../node/local-state.ts'
import type { Sometimes, WorldView } from '../setup/options.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'
import { BitSet } from '../tables/bit-set.ts'
import { VectorTable } from '../tables/vector-table.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'
import type { Step } from '../world/step.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'

/** A violation whose path is not known yet. */
export interface Finding {
  readonly property: string
  readonly message: string
  readonly nodes: readonly NodeId[]
  /** The last state of the path; −1 if the protocol threw before the initial state was reached. */
  readonly state: number
  /** One more step after that state, in which the protocol threw. */
  readonly last: Step | undefined
  /** Set if the violation is in another state of the same orbit: the permutation that maps to that state. */
  readonly permutation: number | undefined
}

/** A state as its vector. */
type Vector = ArrayLike<number>

/**
 * Checks the states of a search against the invariants, the state constraint, the history's invariants and
 * the `sometimes` properties.
 */
export class PropertyChecker<N extends AnyNode> {
  /** The first violation. */
  finding: Finding | undefined = undefined
  /** For each `sometimes` property: the depth of its first example. */
  readonly exampleDepths: (number | undefined)[]
  readonly #setup: SearchSetup<N>
  readonly #space: StateSpace<N>
  readonly #depthOf: (state: number) => number
  readonly #layout: StateLayout
  /** Whether any property looks at the nodes in every state. */
  readonly #hasNodeProperties: boolean
  /** Invariants see only the fields of the live nodes, so each distinct combination is checked once. */
  readonly #projections = new VectorTable()
  readonly #projectionsOutside = new BitSet()
  /** The number of histories checked. */
  #historiesChecked = 0

  /** @param depthOf returns the depth of a state */
  constructor(setup: SearchSetup<N>, space: StateSpace<N>, depthOf: (state: number) => number) {
    this.#setup = setup
    this.#space = space
    this.#depthOf = depthOf
    this.#layout = layoutOf(setup)
    this.exampleDepths = setup.sometimes.map(() => undefined)
    this.#hasNodeProperties = setup.invariants.length > 0 || setup.constraint !== undefined
  }

  /**
   * Checks a new state. Skips the invariants if a state with the same live nodes was already checked.
   * @returns whether the state satisfies the state constraint
   */
  check(state: number): boolean {
    const { histories } = this.#setup
    if (histories?.mayExclude && histories.isExcluded(this.#space.history(state))) return false
    const within = !this.#hasNodeProperties || this.#checkLiveNodes(state)
    this.#checkHistories(state)
    this.#findExamples(state)
    return within
  }

  #checkLiveNodes(state: number): boolean {
    const { states } = this.#space
    const projection = this.#projectionOf(states.wordsOf(state), states.start(state))
    if (this.#projections.added) {
      const { invariants, constraint, symmetry } = this.#setup
      this.#check(invariants, state)
      const within = constraint?.(this.#liveNodes(this.#vectorOf(state))) ?? true
      if (!within) this.#projectionsOutside.add(projection)
      const images = symmetry?.permutations.length ?? 0
      for (let image = 0; image < images; image += 1) this.#checkImage(state, image, within)
    }
    return !this.#projectionsOutside.has(projection)
  }

  /** An upper bound on the bytes used while some more states are checked. */
  get bytesSoon(): number {
    return this.#projections.bytesSoon + this.#projectionsOutside.bytes
  }

  /** Checks a quiescent state: one in which no delivery or sync changes anything. */
  checkSettled(state: number): void {
    const { settled, symmetry, histories } = this.#setup
    for (const { property, broken } of histories?.settled ?? []) {
      const found = broken(histories?.at(this.#space.history(state)))
      if (found)
        this.finding ??= { property, ...found, state, last: undefined, permutation: undefined }
    }
    this.#check(settled, state)
    const images = settled.length > 0 ? (symmetry?.permutations.length ?? 0) : 0
    for (let image = 0; image < images; image += 1) this.#check(settled, state, image)
  }

  /**
   * Checks another state of the same orbit. Properties need not be symmetric, because every state of the
   * orbit is reachable and is checked. A state constraint must be symmetric.
   */
  #checkImage(state: number, permutation: number, within: boolean): void {
    const { invariants, constraint } = this.#setup
    const image = this.#vectorOf(state, permutation)
    const projection = this.#projectionOf(image, 0)
    if (!this.#projections.added) return
    this.#check(invariants, state, permutation)
    if ((constraint?.(this.#liveNodes(image)) ?? true) !== within) {
      const message = 'symmetry: the state constraint distinguishes interchangeable nodes'
      this.#setup.symmetry?.refuse(new UnsoundReduction(message))
    }
    if (!within) this.#projectionsOutside.add(projection)
  }

  /** Records that the protocol threw in a transition from this state. */
  reportThrown(message: string, node: NodeId, state: number, last: Step | undefined): void {
    const found = { property: 'assertion', message: `node ${node}: ${message}`, nodes: [node] }
    this.finding ??= { ...found, state, last, permutation: undefined }
  }

  /** Checks the histories that are new since the last state. They arose in the transition to this one. */
  #checkHistories(state: number): void {
    const { histories } = this.#setup
    if (!histories) return
    for (; this.#historiesChecked < histories.count; this.#historiesChecked += 1) {
      const history = histories.at(this.#historiesChecked)
      for (const { property, broken } of histories.always) {
        const found = broken(history)
        if (!found || this.finding) continue
        const permutation = this.#imageWith(state, this.#historiesChecked)
        this.finding = { property, ...found, state, last: undefined, permutation }
      }
    }
  }

  /**
   * The permutation that maps a state to the member of its orbit that has this history. Undefined if the
   * state itself has it.
   */
  #imageWith(state: number, history: number): number | undefined {
    if (this.#space.history(state) === history) return undefined
    const found = this.#setup.symmetry?.permutations.findIndex(
      (permutation) => permutation.history(this.#space.history(state)) === history,
    )
    return found === -1 ? undefined : found
  }

  #findExamples(state: number): void {
    const { sometimes } = this.#setup
    for (let i = 0; i < sometimes.length; i += 1) {
      if (this.exampleDepths[i] !== undefined) continue
      if (this.#isExample(sometimes[i] as Sometimes<N>, state)) {
        this.exampleDepths[i] = this.#depthOf(state)
      }
    }
  }

  /** Whether any state of the orbit satisfies a `sometimes` property. */
  #isExample(wanted: Sometimes<N>, state: number): boolean {
    if (wanted.holds(this.#viewOf(this.#vectorOf(state)))) return true
    return (
      this.#setup.symmetry?.permutations.some((_, permutation) =>
        wanted.holds(this.#viewOf(this.#vectorOf(state, permutation))),
      ) ?? false
    )
  }

  /** @param permutation if given, is applied to the state first */
  #vectorOf(state: number, permutation?: number): Vector {
    const { states } = this.#space
    const start = states.start(state)
    const length = states.stop(state) - start
    const words = states.wordsOf(state)
    if (permutation === undefined) return words.subarray(start, start + length)
    const image = new Int32Array(length)
    const { symmetry } = this.#setup
    symmetry?.permutations[permutation]?.writeImage(words, start, length, image)
    return image
  }

  #viewOf(vector: Vector): WorldView<N> {
    const { world, histories } = this.#setup
    const { envelopes } = world
    const { historyWord, envelopeWords } = this.#layout
    return {
      nodes: this.#liveNodes(vector),
      inFlight: Array.from(vector)
        .slice(envelopeWords)
        .map((id) => ({
          from: envelopes.from(id),
          to: envelopes.to(id),
          message: envelopes.message(id),
        })),
      history: histories?.at(vector[historyWord] as number),
    }
  }

  #projectionOf(state: Vector, start: number): number {
    const { nodes } = this.#setup
    const words = this.#projections.reserve(nodes.length)
    for (let node = 0; node < nodes.length; node += 1) {
      const fields = nodes[node]?.appearanceOf(state[start + node] as number) ?? none
      words[this.#projections.end + node] = fields
    }
    return this.#projections.enter(nodes.length)
  }

  #liveNodes(vector: Vector): Map<NodeId, N> {
    const { nodes, byzantine } = this.#setup
    const live = new Map<NodeId, N>()
    for (let slot = 0; slot < nodes.length; slot += 1) {
      const node = nodes[slot] as ExploredNode<N>
      if (byzantine.includes(node.self)) continue
      const fields = node.inspected(vector[slot] as number)
      if (fields) live.set(node.self, fields)
    }
    return live
  }

  /** @param permutation if given, is applied to the state first */
  #check(invariants: readonly Invariant<N>[], state: number, permutation?: number): void {
    if (this.finding || invariants.length === 0) return
    const live = this.#liveNodes(this.#vectorOf(state, permutation))
    for (const invariant of invariants) {
      const broken = invariant.broken(live)
      if (!broken) continue
      const { property } = invariant
      const { nodes, message } = broken
      this.finding = { property, message, nodes, state, last: undefined, permutation }
      return
    }
  }
}
