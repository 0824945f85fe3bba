import { withoutNonce } from '@quorate/core/model/chain-state'
import type { DrawnTransactionsReport } from '@quorate/core/simulator/workload/drawn-transactions'
import { itemsText } from '@quorate/core/user-chains/state/state-words'
import { oneLine } from '@quorate/engines/usage-error'

const maxNamed = 5

/** What may have kept a chain's own transactions from testing it, in a sentence each. */
export function transactionNotes(report: DrawnTransactionsReport | undefined): string[] {
  const { drawnWithNonce: drawn, alwaysRefused } = report ?? {}
  const quoted = (text: string) => JSON.stringify(text)
  const notes: string[] = []
  if (drawn !== undefined)
    notes.push(
      `The rule apply gets ${quoted(drawn)} as ${quoted(withoutNonce(drawn))}, because its end is a nonce. To pass the whole text, write ${quoted(`${drawn} #1`)}.`,
    )
  if (alwaysRefused) {
    const texts = itemsText(
      alwaysRefused,
      maxNamed,
      ({ transaction, reason }) => `${quoted(transaction)} (${oneLine(reason)})`,
    )
    notes.push(`The rule apply always refused ${texts}.`)
  }
  return notes
}
