import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { PackedVectors } from '../tables/packed-vectors.ts'
import { StateTable } from '../tables/state-table.ts'
import { withRoom } from '../tables/with-room.ts'
import { NodeProjections } from './node-projections.ts'

export const allSlots = -1

/** Interns the projections of global states onto some members of the nodes. Ids count up from 0. */
export class ProjectedStates<N extends AnyNode> {
  readonly #states: PackedVectors
  /** By slot. */
  readonly #nodes: readonly NodeProjections<N>[]
  readonly #table: StateTable
  /** By state: its projection plus one; 0 if that is not known. */
  #byState: Int32Array = new Int32Array(64)
  readonly #vector: Int32Array

  constructor(setup: SearchSetup<N>, states: PackedVectors, members: ReadonlySet<string>) {
    this.#states = states
    this.#nodes = setup.nodes.map((_, slot) => new NodeProjections(setup, slot, members))
    this.#table = new StateTable(setup.nodes.length)
    this.#vector = new Int32Array(states.elements)
  }

  get count(): number {
    return this.#table.count
  }

  /** An upper bound on the bytes used while some more states are projected. */
  get bytesSoon(): number {
    return this.#table.bytesSoon + 2 * this.#byState.byteLength
  }

  /** @param changedSlots has a bit for each slot whose local state may differ from that in `parent` */
  of(state: number, parent: number, changedSlots: number): number {
    this.#byState = withRoom(this.#byState, state + 1)
    const before = changedSlots === allSlots ? -1 : (this.#byState[parent] as number) - 1
    if (before < 0) this.#states.read(state, this.#vector)
    const id = before < 0 ? this.ofVector(this.#vector) : this.#changed(before, state, changedSlots)
    this.#byState[state] = id + 1
    return id
  }

  ofVector(vector: Int32Array): number {
    const nodes = this.#nodes
    for (let slot = 0; slot < nodes.length; slot += 1)
      this.#vector[slot] = (nodes[slot] as NodeProjections<N>).of(vector[slot] as number)
    this.#table.vectors.push(this.#vector)
    return this.#table.enter()
  }

  #changed(before: number, state: number, changedSlots: number): number {
    const { vectors } = this.#table
    let isChanged = false
    for (let left = changedSlots; left !== 0; left &= left - 1) {
      const slot = 31 - Math.clz32(left & -left)
      const node = (this.#nodes[slot] as NodeProjections<N>).of(this.#states.get(state, slot))
      if (node === vectors.get(before, slot)) continue
      if (!isChanged) vectors.pushCopy(before)
      isChanged = true
      vectors.setLast(slot, node)
    }
    return isChanged ? this.#table.enter() : before
  }
}
