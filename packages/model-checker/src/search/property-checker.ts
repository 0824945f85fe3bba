import type { Invariant } from '@quorate/protocol-api/contract/checker'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { liveNodes } from '../setup/live-nodes.ts'
import type { Sometimes, WorldView } from '../setup/options.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'
import { inFlightIn } from '../states/state-vector.ts'
import type { Symmetry } from '../symmetry/symmetry.ts'
import { BitSet } from '../tables/bit-set.ts'
import { withRoom } from '../tables/with-room.ts'
import type { Histories } from '../world/history.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'
import type { Step } from '../world/step.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { allSlots, ProjectedStates } from './projected-states.ts'
import { ReadMembers } from './read-members.ts'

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

/** The results of the check of a history; 0 if it was not checked. */
const included = 1
const excluded = 2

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
  /** The members of nodes that the invariants and the constraint have read. */
  readonly #read: ReadMembers<N>
  /** Each projection of a state onto those members is checked once. */
  #projections: ProjectedStates<N>
  #projectionsOutside = new BitSet()
  /** By id: `included` or `excluded`. */
  #histories: Int32Array = new Int32Array(64)

  /** @param depthOf returns the depth of a state */
  constructor(setup: SearchSetup<N>, space: StateSpace<N>, depthOf: (state: number) => number) {
    this.#setup = setup
    this.#space = space
    this.#depthOf = depthOf
    this.#layout = layoutOf(setup)
    this.exampleDepths = setup.sometimes.map(() => undefined)
    this.#hasNodeProperties = setup.invariants.length > 0 || setup.constraint !== undefined
    this.#read = new ReadMembers(setup.nodeClass)
    this.#projections = new ProjectedStates(setup, space.states.vectors, this.#read.names)
  }

  /**
   * Checks a new state.
   * @param parent a state that was checked before
   * @param changedSlots has a bit for each slot whose local state may differ from that in `parent`
   * @returns whether the state satisfies the state constraint
   */
  check(state: number, parent = -1, changedSlots = allSlots): boolean {
    const { histories, sometimes } = this.#setup
    const history = this.#space.history(state)
    const known = history < this.#histories.length ? this.#histories[history] : 0
    if (known === excluded) return false
    if (histories && known === 0 && !this.#noteHistory(histories, history)) return false
    const within = !this.#hasNodeProperties || this.#checkNodes(state, parent, changedSlots)
    if (histories && known === 0) this.#checkHistory(histories, state)
    if (sometimes.length > 0) this.#findExamples(state)
    return within
  }

  /** An upper bound on the bytes used while some more states are checked. */
  get bytesSoon(): number {
    return this.#projections.bytesSoon + this.#projectionsOutside.bytes
  }

  /** Needed when the actor states have got new ids, or a property has read a new member. */
  forgetProjections(): void {
    const { vectors } = this.#space.states
    this.#projections = new ProjectedStates(this.#setup, vectors, this.#read.names)
    this.#projectionsOutside = new BitSet()
  }

  #checkNodes(state: number, parent: number, changedSlots: number): boolean {
    const { count } = this.#projections
    const projection = this.#projections.of(state, parent, changedSlots)
    if (projection < count) return !this.#projectionsOutside.has(projection)
    const { names } = this.#read
    const { size } = names
    const within = this.#evaluate(state, undefined, projection)
    if (this.#setup.symmetry) this.#checkImages(this.#setup.symmetry, state, within)
    if (names.size === size) return within
    // Equal projections no longer imply equal results, so even this state may have skipped an image that it needs.
    this.forgetProjections()
    return this.#checkNodes(state, parent, changedSlots)
  }

  /**
   * Checks the other states of an orbit. Properties need not be symmetric, because every state of the orbit is
   * reachable and is checked. A state constraint must be symmetric.
   */
  #checkImages(symmetry: Symmetry<N>, state: number, within: boolean): void {
    for (const permutation of symmetry.permutations.keys()) {
      const { count } = this.#projections
      const projection = this.#projections.ofVector(this.#vectorOf(state, permutation))
      if (projection < count || this.#evaluate(state, permutation, projection) === within) continue
      const message = 'symmetry: the state constraint distinguishes interchangeable nodes'
      symmetry.refuse(new UnsoundReduction(message))
    }
  }

  /** Checks the invariants, and returns whether the state constraint holds. */
  #evaluate(state: number, permutation: number | undefined, projection: number): boolean {
    const { invariants, constraint } = this.#setup
    const within = this.#read.watch(this.#liveNodes(state, permutation), (live) => {
      this.#check(invariants, live, state, permutation)
      return constraint?.(live) ?? true
    })
    if (!within) this.#projectionsOutside.add(projection)
    return within
  }

  /** Checks a quiescent state: one in which no delivery or sync changes anything. */
  checkSettled(state: number): void {
    const { settled, symmetry, histories } = this.#setup
    for (const { property, broken } of histories?.settled ?? []) {
      const found = broken(histories?.at(this.#space.history(state)))
      if (found)
        this.finding ??= { property, ...found, state, last: undefined, permutation: undefined }
    }
    if (settled.length === 0) return
    for (const permutation of [undefined, ...(symmetry?.permutations.keys() ?? [])])
      this.#check(settled, this.#liveNodes(state, permutation), state, permutation)
  }

  /** Records that the protocol threw in a transition from this state. */
  reportThrown(message: string, node: NodeId, state: number, last: Step | undefined): void {
    const found = { property: 'assertion', message: `node ${node}: ${message}`, nodes: [node] }
    this.finding ??= { ...found, state, last, permutation: undefined }
  }

  /** Returns whether the history is included. */
  #noteHistory(histories: Histories<unknown>, history: number): boolean {
    this.#histories = withRoom(this.#histories, history + 1)
    this.#histories[history] = histories.isExcluded(history) ? excluded : included
    return this.#histories[history] === included
  }

  /** Checks the history of a state, and those of the other states of its orbit. */
  #checkHistory(histories: Histories<unknown>, state: number): void {
    const own = this.#space.history(state)
    const images = this.#setup.symmetry?.permutations.map((one) => one.history(own)) ?? []
    for (const history of new Set([own, ...images])) {
      for (const { property, broken } of histories.always) {
        const found = broken(histories.at(history))
        if (!found) continue
        const permutation = history === own ? undefined : images.indexOf(history)
        this.finding ??= { property, ...found, state, last: undefined, permutation }
      }
    }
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
    if (wanted.holds(this.#viewOf(state, undefined))) return true
    return (
      this.#setup.symmetry?.permutations.some((_, permutation) =>
        wanted.holds(this.#viewOf(state, permutation)),
      ) ?? false
    )
  }

  /** @param permutation if given, is applied to the state first */
  #vectorOf(state: number, permutation?: number): Int32Array {
    const vector = this.#space.vector(state)
    if (permutation === undefined) return vector
    return this.#setup.symmetry?.permutations[permutation]?.imageOf(vector) as Int32Array
  }

  #viewOf(state: number, permutation: number | undefined): WorldView<N> {
    const setup = this.#setup
    const { envelopes } = setup.world
    const vector = this.#vectorOf(state, permutation)
    return {
      nodes: this.#liveNodes(state, permutation),
      // Few properties read the messages, and listing them would take most of the time.
      get inFlight() {
        return inFlightIn(setup, vector).map((id) => ({
          from: envelopes.from(id),
          to: envelopes.to(id),
          message: envelopes.message(id),
        }))
      },
      history: setup.histories?.at(vector[this.#layout.historyWord] as number),
    }
  }

  #liveNodes(state: number, permutation: number | undefined): Map<NodeId, N> {
    const setup = this.#setup
    if (permutation === undefined) return liveNodes(setup, (slot) => this.#space.local(state, slot))
    const image = this.#vectorOf(state, permutation)
    return liveNodes(setup, (slot) => setup.actors[slot]?.localOf(image[slot] as number))
  }

  /** @param permutation if given, maps `state` to the state whose nodes these are */
  #check(
    invariants: readonly Invariant<N>[],
    live: ReadonlyMap<NodeId, N>,
    state: number,
    permutation: number | undefined,
  ): void {
    if (this.finding) return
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
