import type { NodeId } from '../../model/identity.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { Setting } from '../setup/setting.ts'
import type { StateSpace } from '../states/state-space.ts'
import type { Visitor } from '../states/visitor.ts'
import { IntList } from '../tables/int-list.ts'
import { PartialOrder } from './partial-order.ts'

/** Stands for a node where the events of all nodes were explored. */
const everybody = -1

/**
 * Expands the states of a search that leaves out orders of events. For each state it remembers the node
 * whose events alone were explored. A choice that was made while fewer steps were known may have been
 * wrong. So once all states are expanded, every choice is reviewed, and what is missing is explored.
 */
export class ReducedExpansion<N extends AnyNode> implements Visitor {
  readonly #space: StateSpace<N>
  readonly #places: number
  readonly #partialOrder: PartialOrder<N>
  /** By state, the place of the node whose events were enough. */
  readonly #choices = new IntList()
  /** How many states the current review has looked at. */
  #reviewed = 0
  #isReviewing = false
  /** Is told of the transitions. */
  #visitor: Visitor | undefined = undefined
  /** Of the states that the expanded one leads to, the one that was found last. */
  #latest = -1

  /** @throws UnsoundReduction where the reduction would not preserve what is asked for */
  constructor(setting: Setting<N>, space: StateSpace<N>) {
    this.#space = space
    this.#places = setting.nodes.length
    this.#partialOrder = new PartialOrder(setting)
  }

  get bytes(): number {
    return this.#choices.bytes
  }

  /** Expands the next state. States must come in the order of their numbers. */
  expand(state: number, visitor: Visitor): void {
    this.#visitor = visitor
    const place = this.#partialOrder.choose(this.#space, state)
    if (place === undefined) {
      this.#space.expand(state, visitor)
      this.#choices.push(everybody)
    } else if (this.#expandOnly(state, place)) this.#choices.push(place)
    else {
      this.#expandOthers(state, [place])
      this.#choices.push(everybody)
    }
  }

  /** Whether any choice may have been wrong. To be asked once all states are expanded. */
  get hasToReview(): boolean {
    return this.#isReviewing || this.#partialOrder.hasLearned
  }

  /**
   * Reviews the choice at the next state. If it is not enough any more, explores what it left out.
   * @param expanding is called with the state before the visitor is told of transitions from it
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
    const place = this.#choices.at(state)
    if (place === everybody || this.#partialOrder.isStillEnough(this.#space, state, place)) return
    this.#visitor = visitor
    expanding(state)
    const other = this.#partialOrder.choose(this.#space, state)
    if (other !== undefined && this.#expandOnly(state, other)) {
      this.#choices.set(state, other)
      return
    }
    this.#expandOthers(state, other === undefined ? [place] : [place, other])
    this.#choices.set(state, everybody)
  }

  reached(next: number, added: boolean): void {
    if (next > this.#latest) this.#latest = next
    this.#visitor?.reached(next, added)
  }

  threw(message: string, node: NodeId): void {
    this.#visitor?.threw(message, node)
  }

  /**
   * Explores the events of one node. Returns whether they lead to a state that was found after this one.
   * If not, the events of the others must be explored too: they could be put off for ever, round a cycle.
   */
  #expandOnly(state: number, place: number): boolean {
    this.#latest = -1
    this.#space.expand(state, this, place)
    return this.#latest > state
  }

  #expandOthers(state: number, explored: readonly number[]): void {
    for (let place = 0; place < this.#places; place += 1) {
      if (!explored.includes(place)) this.#space.expand(state, this, place)
    }
  }
}
