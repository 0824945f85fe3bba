import { withoutNonce } from '../../model/chain-state.ts'

/** Signs that a chain's own `transactions` do not test what their author meant. */
export interface DrawnTransactionsReport {
  /** The first drawn transaction that ends with a nonce, which the rule `apply` does not get. Absent if none does. */
  readonly drawnWithNonce?: string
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
    const texts = all.map(([text]) => text)
    // With two nonces, the author has protected the first on purpose.
    const drawnWithNonce = texts.find((text) => hasNonce(text) && !hasNonce(withoutNonce(text)))
    const alwaysRefused = all.flatMap(([transaction, reason]) =>
      reason === null || all.length > maxTexts ? [] : { transaction, reason },
    )
    return {
      ...(drawnWithNonce !== undefined && { drawnWithNonce }),
      ...(alwaysRefused.length > 0 && { alwaysRefused }),
    }
  }
}

const hasNonce = (text: string) => withoutNonce(text) !== text
