import type { Excerpt } from './excerpt.ts'

/**
 * The logic of a figure that the reader operates, without its picture. A game is deterministic: its state
 * follows from the switches and the moves, so Back, an address and a test all replay it from the start.
 *
 * A move is a short word of letters, digits and hyphens, such as `crash2`. It becomes part of an address.
 * A text may contain `**bold**`, a value as `{A}` or `{B:to Ben}`, and a fault as `{fault:has crashed}`.
 */
export interface Game<State> {
  /** What the reader should do, as an imperative or a question. */
  readonly title: string
  /** One or two sentences under the title. */
  readonly goal?: string
  /** @param switched the names of the rules that are off, and of the options that are on */
  start(switched: ReadonlySet<string>): State
  /** Every move that is allowed now. */
  moves(state: State): readonly string[]
  /** Changes the state in place. */
  play(state: State, move: string): void
  /** The move that Next makes. Without this, Next only redoes a move or follows the solution. */
  next?(state: State): string | undefined
  /** @param viewer the node to whose view the picture is limited */
  narration(state: State, viewer: number | undefined): string
  /** A sentence for when the figure has reached its last view or epoch. The real protocol has no such limit. */
  limit?(state: State): string | false
  verdicts?(state: State): readonly Verdict[]
  /** Whether the reader has reached the goal. */
  isWon(state: State): boolean
  /** What "Show me" plays. With `rules`, each rule has its own instead. */
  readonly solution?: Solution
  /** The switches of a "Break it" figure. While all are on, no moves win. */
  readonly rules?: readonly Rule[]
  /**
   * With `rules`: what the nodes have done, as JSON data. A rule blocks an attack where this begins to differ. It
   * leaves out what they only remember, so that a replay stops at the refusal, and not at the restart before it.
   */
  behaviour?(state: State): unknown
  /** What the figure says about the rules (default: that the reader cannot win with all of them on). */
  readonly rulesNote?: string
  /** Switches that change the setting, such as a second Byzantine node. They are off at first. */
  readonly options?: readonly { readonly name: string; readonly label: string }[]
  /** The nodes whose view the reader can take, and the word for one of them. */
  readonly viewers?: { readonly noun: string; readonly nodes: readonly number[] }
}

export interface Solution {
  /** The options that it turns on. */
  readonly options?: readonly string[]
  /** Separated by spaces. */
  readonly moves: string
}

export interface Rule extends Solution {
  /** The planted bug that runs while the rule is off. */
  readonly name: string
  /** The rule, as an imperative. */
  readonly label: string
  /** How hard it is to win without the rule. */
  readonly difficulty: 'easy' | 'medium' | 'hard'
  /** A reader who follows these hints in order wins. `chapters/hints.slow.test.ts` has the moves for each hint. */
  readonly hints: readonly string[]
  /** Why the rule blocks the attack. It must be true of every attack, not only of the solution. */
  readonly lesson: string
  /** The lines of the protocol that enforce the rule. */
  readonly code: readonly Excerpt[]
}

export interface Verdict {
  /** `open`: a liveness property that is not met yet. */
  readonly kind: 'held' | 'violated' | 'open'
  readonly text: string
}

/** @param violation what to say instead of `property` if it is violated */
export function verdict(property: string, violation: string | false | undefined): Verdict {
  return violation ? { kind: 'violated', text: violation } : { kind: 'held', text: property }
}
