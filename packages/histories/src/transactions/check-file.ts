import { textPieces } from '@quorate/jobs/input/text-stream'
import type { Job } from '@quorate/jobs/job'
import { formatInteger } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { HistoryError } from '@quorate/properties/history'
import {
  type EventFormat,
  EventReader,
  TransactionChecker,
  type TransactionOptions,
  type TransactionReport,
} from '../isolation/index.ts'

export interface FileOptions extends TransactionOptions {
  readonly format?: EventFormat
}

/**
 * Streams a history file through the checker.
 * @throws UsageError if the file cannot be read, or is not a history of transactions
 */
export async function checkTransactionsFile(
  path: string,
  options: FileOptions,
  job: Job,
): Promise<TransactionReport> {
  const checker = new TransactionChecker(options)
  let events = 0
  const reader = new EventReader((event, line) => {
    events++
    checker.add(event, line)
  }, options.format)
  try {
    for await (const piece of textPieces(path)) {
      reader.write(piece)
      job.progress(() => `${path}: read ${formatInteger(events)} events`)
    }
    reader.end()
    const report = checker.finish()
    if (report.counts.transactions > 0) return report
    throw new HistoryError(
      events === 0
        ? 'the history is empty'
        : 'no event has micro-operations such as [["append", 1, 5]]; for single reads and writes, use quorate linearizable',
    )
  } catch (error) {
    if (error instanceof HistoryError) throw new UsageError(`${path}: ${error.message}`)
    throw error
  }
}
