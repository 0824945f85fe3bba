import type { DrawnTransactionsReport } from '@quorate/core/simulator/workload/drawn-transactions'
import { itemsText } from '@quorate/core/user-chains/state/state-words'
import { oneLine } from '../usage-error.ts'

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
