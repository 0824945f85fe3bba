/**
 * The offsets of the parts of a state in its vector. The actor states come first: those of the nodes, then those of the
 * second copies of twins.
 */
export interface StateLayout {
  /** The first of the words that count how much of each bound is used up. */
  readonly budgetWords: number
  /** The word with one bit per command, which is set once a client has submitted it. */
  readonly commandWord: number
  /** The word with the id of the history, if there is one. */
  readonly historyWord: number
  /** The length of the vector. */
  readonly length: number
}

/** The inputs that determine the layout. */
interface StateParts {
  /** The nodes, and after them the second copies of twins. */
  readonly nodes: readonly unknown[]
  readonly budgets: { readonly limits: readonly number[] }
  readonly commands: readonly unknown[]
  /** Undefined where no history is kept. */
  readonly histories: unknown
}

export function layoutOf(parts: StateParts): StateLayout {
  const budgetWords = parts.nodes.length
  const commandWord = budgetWords + parts.budgets.limits.length
  const historyWord = commandWord + (parts.commands.length > 0 ? 1 : 0)
  const length = historyWord + (parts.histories ? 1 : 0)
  return { budgetWords, commandWord, historyWord, length }
}
