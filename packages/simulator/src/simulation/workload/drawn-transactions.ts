/** Signs that a chain's own `transactions` do not test what their author meant. */
export interface DrawnTransactionsReport {
  /**
   * The drawn transactions that were refused every time, each with the first reason. Absent if there are none, or if the
   * clients drew more than 100 different transactions.
   */
  readonly alwaysRefused?: readonly { readonly transaction: string; readonly reason: string }[]
}

/** A drawn transaction, and why it was first refused. The reason is null if it was ever applied. */
export type DrawnOutcome = readonly [transaction: string, reason: string | null]

/** A function may draw a new text every time, and then a refused text is no sign of anything. */
const maxTexts = 100

/** What has become of each text that the clients of one or more runs have drawn. */
export class DrawnTransactions {
  readonly #outcomes = new Map<string, string | null>()

  get outcomes(): DrawnOutcome[] {
    return [...this.#outcomes]
  }

  add([transaction, reason]: DrawnOutcome): void {
    const isNew = !this.#outcomes.has(transaction)
    if (isNew ? this.#outcomes.size <= maxTexts : reason === null)
      this.#outcomes.set(transaction, reason)
  }

  report(): DrawnTransactionsReport {
    const all = this.outcomes.sort(([one], [other]) => (one < other ? -1 : 1))
    const alwaysRefused = all.flatMap(([transaction, reason]) =>
      reason === null || all.length > maxTexts ? [] : { transaction, reason },
    )
    return alwaysRefused.length > 0 ? { alwaysRefused } : {}
  }
}
