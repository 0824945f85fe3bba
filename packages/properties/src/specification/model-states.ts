import { exactKey } from '@quorate/protocol-api/plain-data/exact-key'
import { plainKey } from '@quorate/protocol-api/plain-data/plain-content'

/** A state of a user's model. */
export interface ModelState {
  /** Its `exactKey`. */
  readonly key: string
  readonly value: unknown
  /** The key of the first state with the same contents, in whatever order. It may be this state's own key. */
  readonly representative: string
}

/** Undefined if the command has to wait. */
export type ModelStep = { readonly state: ModelState; readonly result: string } | undefined

/** The test of the merged states may always take this many steps, however few the searches took. */
const minComparisons = 3_000

/**
 * The states of a model, and which of them a search may merge.
 *
 * Concurrent additions to a set give one state for each of their orders. A search that kept those states apart would
 * take exponential time, although most models never look at the order. So a search first merges the states that have
 * the same contents, and `isMergeVisible` tests afterwards whether the model can tell them apart.
 */
export class ModelStates {
  /** Whether any two states have the same contents. */
  hasMerged = false
  readonly #states = new Map<string, ModelState>()
  /** By `plainKey`. */
  readonly #representatives = new Map<string, string>()
  /** By representative: the commands that a search has tried in it, with their outcomes by client. */
  readonly #tried = new Map<string, Map<string, Map<number, ModelStep>>>()
  #triedCount = 0

  at(key: string): ModelState {
    return this.#states.get(key) as ModelState
  }

  /** @param value must not change afterwards */
  intern(value: unknown): ModelState {
    const key = exactKey(value)
    const known = this.#states.get(key)
    if (known) return known
    const contents = typeof value === 'object' ? plainKey(value) : undefined
    const representative = (contents && this.#representatives.get(contents)) ?? key
    if (representative !== key) this.hasMerged = true
    else if (contents) this.#representatives.set(contents, key)
    const state = { key, value, representative }
    this.#states.set(key, state)
    return state
  }

  /** Notes a step of a search that merges states. */
  noteStep({ key, value }: ModelState, command: string, client: number, outcome: ModelStep): void {
    if (typeof value !== 'object') return
    const commands = this.#tried.get(key) ?? new Map<string, Map<number, ModelStep>>()
    const clients = commands.get(command) ?? new Map<number, ModelStep>()
    if (clients.has(client)) return
    this.#tried.set(key, commands.set(command, clients.set(client, outcome)))
    this.#triedCount += 1
  }

  /**
   * Whether a noted step has another outcome in a state that was merged than in its representative. The states that
   * these steps lead to are tested too, breadth-first. In a long history there are too many of them, so the test ends
   * after about as many steps as the searches took.
   */
  isMergeVisible(step: (state: ModelState, command: string, client: number) => ModelStep): boolean {
    let comparisonsLeft = minComparisons + this.#triedCount
    for (const state of this.#states.values()) {
      if (state.representative === state.key) continue
      for (const [command, clients] of this.#tried.get(state.representative) ?? []) {
        for (const [client, merged] of clients) {
          const own = step(state, command, client)
          if (own?.result !== merged?.result) return true
          if (own?.state.representative !== merged?.state.representative) return true
          comparisonsLeft -= 1
        }
      }
      if (comparisonsLeft <= 0) break
    }
    return false
  }
}
