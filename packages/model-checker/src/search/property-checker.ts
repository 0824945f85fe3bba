import type { Invariant } from '@quorate/protocol-api/contract/checker'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import type { Sometimes, WorldView } from '../setup/options.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'
import { inFlightIn } from '../states/state-vector.ts'
import { BitSet } from '../tables/bit-set.ts'
import { StateTable } from '../tables/state-table.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { Histories } from '../world/history.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'
import type { Step } from '../world/step.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { NodeProjections } from './node-projections.ts'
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

const allSlots = -1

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
  /** By slot. */
  #projections: readonly NodeProjections<N>[] = []
  /** Each combination of the nodes' projections is checked once. */
  #combinations = new StateTable(0)
  #combinationsOutside = new BitSet()
  /** By state: its combination plus one; 0 if that is not known. */
  #combinationByState: Int32Array = new Int32Array(64)
  /** By id: `included` or `excluded`. */
  #histories: Int32Array = new Int32Array(64)
  readonly #vector: Int32Array
  readonly #combination: Int32Array

  /** @param depthOf returns the depth of a state */
  constructor(setup: SearchSetup<N>, space: StateSpace<N>, depthOf: (state: number) => number) {
    this.#setup = setup
    this.#space = space
    this.#depthOf = depthOf
    this.#layout = layoutOf(setup)
    this.exampleDepths = setup.sometimes.map(() => undefined)
    this.#hasNodeProperties = setup.invariants.length > 0 || setup.constraint !== undefined
    this.#read = new ReadMembers(setup.nodeClass)
    this.#forgetCombinations()
    this.#vector = new Int32Array(this.#layout.length)
    this.#combination = new Int32Array(setup.nodes.length)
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
    return (
      this.#combinations.bytesSoon +
      this.#combinationsOutside.bytes +
      2 * this.#combinationByState.byteLength
    )
  }

  #checkNodes(state: number, parent: number, changedSlots: number): boolean {
    const combinations = this.#combinations
    const { count } = combinations
    this.#combinationByState = withRoom(this.#combinationByState, state + 1)
    const before = changedSlots === allSlots ? -1 : (this.#combinationByState[parent] as number) - 1
    if (before < 0) this.#space.states.vectors.read(state, this.#vector)
    const combination =
      before < 0
        ? this.#combinationOf(this.#vector)
        : this.#changedCombination(before, state, changedSlots)
    this.#combinationByState[state] = combination + 1
    if (combination === count) return this.#checkNewCombination(state, combination)
    return !this.#combinationsOutside.has(combination)
  }

  #changedCombination(before: number, state: number, changedSlots: number): number {
    const { vectors } = this.#combinations
    let isChanged = false
    for (let left = changedSlots; left !== 0; left &= left - 1) {
      const slot = 31 - Math.clz32(left & -left)
      const actor = this.#space.states.vectors.get(state, slot)
      const projection = (this.#projections[slot] as NodeProjections<N>).of(actor)
      if (projection === vectors.get(before, slot)) continue
      if (!isChanged) vectors.pushCopy(before)
      isChanged = true
      vectors.setLast(slot, projection)
    }
    return isChanged ? this.#combinations.enter() : before
  }

  #combinationOf(vector: Int32Array): number {
    const projections = this.#projections
    const combination = this.#combination
    for (let slot = 0; slot < projections.length; slot += 1)
      combination[slot] = (projections[slot] as NodeProjections<N>).of(vector[slot] as number)
    this.#combinations.vectors.push(combination)
    return this.#combinations.enter()
  }

  /**
   * Also checks the other states of the orbit. Properties need not be symmetric, because every state of the orbit is
   * reachable and is checked. A state constraint must be symmetric.
   */
  #checkNewCombination(state: number, combination: number): boolean {
    const { symmetry } = this.#setup
    const readBefore = this.#read.names.size
    const within = this.#evaluate(this.#vectorOf(state), combination, state, undefined)
    for (
      let permutation = 0;
      permutation < (symmetry?.permutations.length ?? 0);
      permutation += 1
    ) {
      const image = this.#vectorOf(state, permutation)
      const other = this.#combinationOf(image)
      if (this.#combinations.added && this.#evaluate(image, other, state, permutation) !== within) {
        const message = 'symmetry: the state constraint distinguishes interchangeable nodes'
        symmetry?.refuse(new UnsoundReduction(message))
      }
    }
    if (this.#read.names.size > readBefore) this.#forgetCombinations()
    return within
  }

  /** Checks the invariants, and returns whether the state constraint holds. */
  #evaluate(
    vector: Int32Array,
    combination: number,
    state: number,
    permutation: number | undefined,
  ): boolean {
    const { invariants, constraint } = this.#setup
    const within = this.#read.watch(this.#liveNodes(vector), (live) => {
      this.#check(invariants, live, state, permutation)
      return constraint?.(live) ?? true
    })
    if (!within) this.#combinationsOutside.add(combination)
    return within
  }

  /** Equal combinations no longer imply equal results, once a property has read a member that they leave out. */
  #forgetCombinations(): void {
    const setup = this.#setup
    this.#projections = setup.nodes.map(
      (_, slot) => new NodeProjections(setup, slot, this.#read.names),
    )
    this.#combinations = new StateTable(this.#projections.length)
    this.#combinationsOutside = new BitSet()
    this.#combinationByState.fill(0)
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
      this.#check(settled, this.#liveNodes(this.#vectorOf(state, permutation)), state, permutation)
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
    if (wanted.holds(this.#viewOf(this.#vectorOf(state)))) return true
    return (
      this.#setup.symmetry?.permutations.some((_, permutation) =>
        wanted.holds(this.#viewOf(this.#vectorOf(state, permutation))),
      ) ?? false
    )
  }

  /** @param permutation if given, is applied to the state first */
  #vectorOf(state: number, permutation?: number): Int32Array {
    const vector = this.#space.vector(state)
    if (permutation === undefined) return vector
    return this.#setup.symmetry?.permutations[permutation]?.imageOf(vector) as Int32Array
  }

  #viewOf(vector: Int32Array): WorldView<N> {
    const setup = this.#setup
    const { envelopes } = setup.world
    return {
      nodes: this.#liveNodes(vector),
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

  #liveNodes(vector: Int32Array): Map<NodeId, N> {
    const { nodes, actors, byzantine } = this.#setup
    const live = new Map<NodeId, N>()
    for (let slot = 0; slot < nodes.length; slot += 1) {
      const node = nodes[slot] as ExploredNode<N>
      if (byzantine.includes(node.self)) continue
      const fields = node.inspected((actors[slot] as ActorStates).localOf(vector[slot] as number))
      if (fields) live.set(node.self, fields)
    }
    return live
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
