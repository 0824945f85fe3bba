import type { Commuting } from '../states/visitor.ts'
import type { StateStore } from '../tables/state-store.ts'

/**
 * Tells a depth-first search which deliveries lead to a state that it reaches in another way, so that it need
 * not build that state and look it up. The states and the count of transitions stay the same.
 *
 * Say state s was first reached from p by a step a. Let b be a delivery that a did not send, to a node with a
 * lower place than that of a. Unless both change the history, a and b commute, so it is enough to
 * take b in p, and then a. Either may be left out in its turn. But that cannot go on for ever: b is put off to an
 * earlier state, and a to a step of a higher place. All threads agree on the places, so this holds for them too.
 */
export class CommutingOnStack implements Commuting {
  readonly #stack: StateStore
  /** By state, of the step that led to it: the place of its node, the least and greatest envelope sent, and `traces`. */
  readonly #steps: number[] = [0, 0, 0, 0]
  #expanded = 0

  constructor(stack: StateStore) {
    this.#stack = stack
  }

  add(place: number, traces: number, received: number, leastSent = 0, greatestSent = -1): void {
    const at = 4 * (this.#stack.count - 1)
    this.#steps[at] = received === 0 ? 0 : place
    this.#steps[at + 1] = leastSent
    this.#steps[at + 2] = greatestSent
    this.#steps[at + 3] = traces
  }

  /** The top state came from another search. Nothing is left out there. */
  addForeign(): void {
    this.add(0, 0, 0)
  }

  /** The state at this place of the stack is expanded. */
  goTo(state: number): void {
    this.#expanded = 4 * state
  }

  leadsToKnown(place: number, traces: number, envelope: number): boolean {
    const steps = this.#steps
    const at = this.#expanded
    if (place >= (steps[at] as number) || traces & (steps[at + 3] as number)) return false
    return envelope < (steps[at + 1] as number) || envelope > (steps[at + 2] as number)
  }
}
