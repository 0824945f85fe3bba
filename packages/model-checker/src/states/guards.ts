import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Budget } from '../world/bounds.ts'
import { layoutOf } from '../world/state-layout.ts'

/** The guard of a move that is always possible. */
const unguarded = 0

const guardWords = 3

/**
 * The conditions that the rest of a global state puts on a move: its bound is not used up, its command is not submitted
 * yet, or the sender of its message is down. Each has the form `(vector[word] & mask) < limit`. For the last kind, the
 * vector is followed by one word per slot, which is 1 while that node is up.
 */
export class Guards<N extends AnyNode> {
  readonly #firstCommand: number
  readonly #firstSender: number
  /** By guard: its word, its mask and its limit. */
  readonly #words: Int32Array

  constructor(setup: SearchSetup<N>) {
    const { budgets, commands, nodes } = setup
    const layout = layoutOf(setup)
    this.#firstCommand = 1 + budgets.limits.length
    this.#firstSender = this.#firstCommand + commands.length
    this.#words = Int32Array.from(
      [
        [0, 0, 1],
        ...budgets.limits.map((limit, i) => [layout.budgetWords + i, -1, Math.min(limit, 2 ** 30)]),
        ...commands.map((_, command) => [layout.commandWord, 1 << command, 1]),
        ...nodes.map((_, slot) => [layout.length + slot, -1, 1]),
      ].flat(),
    )
  }

  /** @param budget has a limit above 0 */
  ofBudget({ word }: Budget): number {
    return word === undefined ? unguarded : 1 + word
  }

  ofCommand(command: number): number {
    return this.#firstCommand + command
  }

  ofSenderDown(slot: number): number {
    return this.#firstSender + slot
  }

  holds(guard: number, vector: Int32Array): boolean {
    const words = this.#words
    const at = guard * guardWords
    const value = (vector[words[at] as number] as number) & (words[at + 1] as number)
    return value < (words[at + 2] as number)
  }

  /** The word of the state that counts the moves with this guard. */
  wordOf(guard: number): number {
    return this.#words[guard * guardWords] as number
  }

  /** What each such move adds to that word. */
  incrementOf(guard: number): number {
    const mask = this.#words[guard * guardWords + 1] as number
    return mask & -mask
  }
}
