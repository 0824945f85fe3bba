import type { Commuting } from '../states/visitor.ts'
import type { StateStore } from '../tables/state-store.ts'

/**
 * Tells a depth-first search which deliveries lead to a state that it also reaches another way, so that it
 * can skip building and looking up that state. The states and the transition count stay the same.
 *
 * Suppose that the search first reached state s from state p by step a. Let b be a delivery in s, to a node with a
 * lower slot than the node of a. If a did not send that message, then b was already possible in p. Unless both
 * steps are visible, they commute: b and then a leads from p to the same state. So the search can skip b in s.
 *
 * The search may also skip a step of that other path, but this cannot go on forever. Each time, either b moves to an
 * earlier state, or the last step has a higher slot. All threads agree on slots, so this also holds across threads.
 */
export class CommutingOnStack implements Commuting {
  readonly #stack: StateStore
  /**
   * Four numbers for each state on the stack, about the step that led to it: the slot of its node, the least and the
   * greatest envelope that it sent, and `visible`.
   */
  readonly #steps: number[] = [0, 0, 0, 0]
  #expanded = 0

  constructor(stack: StateStore) {
    this.#stack = stack
  }

  add(slot: number, visible: number, received: number, leastSent = 0, greatestSent = -1): void {
    const at = 4 * (this.#stack.count - 1)
    this.#steps[at] = received === 0 ? 0 : slot
    this.#steps[at + 1] = leastSent
    this.#steps[at + 2] = greatestSent
    this.#steps[at + 3] = visible
  }

  /** The top state came from another thread, so none of its deliveries is skipped. */
  addForeign(): void {
    this.add(0, 0, 0)
  }

  /** Called when the state at this stack index is expanded. */
  goTo(state: number): void {
    this.#expanded = 4 * state
  }

  leadsToKnown(slot: number, visible: number, envelope: number): boolean {
    const steps = this.#steps
    const at = this.#expanded
    if (slot >= (steps[at] as number) || visible & (steps[at + 3] as number)) return false
    return envelope < (steps[at + 1] as number) || envelope > (steps[at + 2] as number)
  }
}
