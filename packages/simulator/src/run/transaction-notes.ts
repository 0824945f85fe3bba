import { oneLine } from '@quorate/primitives/usage-error'
import { itemsText } from '@quorate/user-chains/state/state-words'
import type { DrawnTransactionsReport } from '../simulation/workload/drawn-transactions.ts'

const maxNamed = 5

/** What may have kept a chain's own transactions from testing it, in a sentence each. */
export function transactionNotes(report: DrawnTransactionsReport | undefined): string[] {
  if (!report?.alwaysRefused) return []
  const texts = itemsText(
    report.alwaysRefused,
    maxNamed,
    ({ transaction, reason }) => `${JSON.stringify(transaction)} (${oneLine(reason)})`,
  )
  return [`The rule apply always refused ${texts}.`]
}
