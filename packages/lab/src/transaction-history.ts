import { EventReader } from '@quorate/histories/isolation'
import { HistoryError } from '@quorate/properties/history'

/** The first events are enough to tell the kind of a history. */
const maxExaminedLength = 1_000_000

/** What to do with a history of transactions, which the lab cannot draw. Undefined for any other text. */
export function transactionHistoryAdvice(text: string, file: string): string | undefined {
  let hasTransaction = false
  const reader = new EventReader(({ value }) => {
    hasTransaction ||= Array.isArray(value) && value.length > 0 && value.every(isMicroOperation)
  })
  try {
    reader.write(text.slice(0, maxExaminedLength))
    reader.end()
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error
  }
  return hasTransaction
    ? `the lab does not draw a history of transactions: check it with quorate transactions ${file} --html report.html`
    : undefined
}

function isMicroOperation(value: unknown): boolean {
  return Array.isArray(value) && value.length === 3 && /^:?(append|r|w)$/.test(String(value[0]))
}
