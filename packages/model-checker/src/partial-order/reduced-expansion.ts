import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import { emptySleepSet } from '../states/sleep-set.ts'
import type { StateSpace } from '../states/state-space.ts'
import type { Visitor } from '../states/visitor.ts'
import { IntList } from '../tables/int-list.ts'
import { PartialOrder } from './partial-order.ts'

/** Recorded instead of a slot for a state that was fully expanded. */
const fullyExpanded = -1

/**
 * Expands states under partial-order reduction. For each state it records the node whose events were chosen
 * as the persistent set. A choice that was made when fewer steps were known may be wrong. So once all states
 * are expanded, every choice is reviewed and the missing events are explored.
 */
export class ReducedExpansion<N extends AnyNode> implements Visitor {
  readonly #space: StateSpace<N>
  readonly #slotCount: number
  readonly #partialOrder: PartialOrder<N>
  /** By state: the slot of the chosen node. */
  readonly #choices = new IntList()
  /** The number of states that the current review has examined. */
  #reviewed = 0
  #isReviewing = false
  /** Receives the transitions. */
  #visitor: Visitor | undefined = undefined
  /** The highest state id among the successors of the expanded state. */
  #latest = -1

  /** @throws UnsoundReduction if the reduction would not preserve the properties to check */
  constructor(setup: SearchSetup<N>, space: StateSpace<N>) {
    this.#space = space
    this.#slotCount = setup.nodes.length
    this.#partialOrder = new PartialOrder(setup)
  }

  get bytes(): number {
    return this.#choices.bytes
  }

  /** Expands the next state. States must come in order of their ids. */
  expand(state: number, visitor: Visitor): void {
    this.#visitor = visitor
    const slot = this.#partialOrder.choose(this.#space, state)
    if (slot === undefined) {
      this.#space.expand(state, visitor)
      this.#choices.push(fullyExpanded)
    } else if (this.#expandOnly(state, slot)) this.#choices.push(slot)
    else {
      this.#expandOthers(state, [slot])
      this.#choices.push(fullyExpanded)
    }
  }

  /** Whether any choice may be wrong. Valid once all states are expanded. */
  get hasToReview(): boolean {
    return this.#isReviewing || this.#partialOrder.hasLearned
  }

  /**
   * Reviews the choice at the next state, and explores the omitted events if it is no longer persistent.
   * @param expanding called with the state before the visitor receives its transitions
   */
  review(visitor: Visitor, expanding: (state: number) => void): void {
    if (!this.#isReviewing) {
      this.#isReviewing = true
      this.#reviewed = 0
      this.#partialOrder.beginReview()
    }
    const state = this.#reviewed
    this.#reviewed += 1
    if (this.#reviewed === this.#choices.length) this.#isReviewing = false
    const slot = this.#choices.at(state)
    if (slot === fullyExpanded || this.#partialOrder.isStillPersistent(this.#space, state, slot))
      return
    this.#visitor = visitor
    expanding(state)
    const other = this.#partialOrder.choose(this.#space, state)
    if (other !== undefined && this.#expandOnly(state, other)) {
      this.#choices.set(state, other)
      return
    }
    this.#expandOthers(state, other === undefined ? [slot] : [slot, other])
    this.#choices.set(state, fullyExpanded)
  }

  reached(next: number, added: boolean): void {
    if (next > this.#latest) this.#latest = next
    this.#visitor?.reached(next, added)
  }

  threw(message: string, node: NodeId): void {
    this.#visitor?.threw(message, node)
  }

  /**
   * Explores the events of one node, and returns whether they lead to a state that was found after this one.
   * If not, the state must be fully expanded, or other events could be postponed forever (the cycle proviso).
   */
  #expandOnly(state: number, slot: number): boolean {
    this.#latest = -1
    this.#space.expand(state, this, emptySleepSet, slot)
    return this.#latest > state
  }

  #expandOthers(state: number, explored: readonly number[]): void {
    for (let slot = 0; slot < this.#slotCount; slot += 1) {
      if (!explored.includes(slot)) this.#space.expand(state, this, emptySleepSet, slot)
    }
  }
}
