import { comparing } from './compare.ts'
import type { Cost } from './cost.ts'
import type {
  OperationResponse,
  RangeRequest,
  RangeResponse,
  Transaction,
  TransactionResponse,
} from './messages.ts'
import type { MvccHistory } from './mvcc-history.ts'
import { noResponse } from './operations.ts'
import { checkRevision, readingRange } from './range-query.ts'

/**
 * Reads at one revision, with pauses in which the store may be changed and compacted. A caller that
 * abandons one of its generators must call `return` on it, so that the history is released.
 */
export class ReadTransaction {
  readonly revision: number
  private readonly history: MvccHistory
  private readonly cost: Cost

  /** The first step of a generator must follow before the store changes. */
  constructor(history: MvccHistory, cost: Cost) {
    this.history = history
    this.revision = history.revision
    this.cost = cost
  }

  /** @throws Refusal */
  *range(request: RangeRequest): Generator<void, RangeResponse> {
    const { history } = this
    checkRevision(history, request, this.revision)
    const revision = request.revision > 0 ? request.revision : this.revision
    const release = history.retain(revision)
    try {
      const { kvs, more, count } = yield* readingRange(history, request, this.cost, revision)
      return { header: { revision: this.revision }, kvs, more, count }
    } finally {
      release()
    }
  }

  /** Evaluates a transaction that only reads. @throws Refusal */
  *transaction({ compare, success, failure }: Transaction): Generator<void, TransactionResponse> {
    const { history, revision, cost } = this
    const release = history.retain(revision)
    try {
      let succeeded = true
      for (const comparison of compare) {
        succeeded &&= yield* comparing(history, comparison, revision, cost)
        if (comparison.rangeEnd !== '') yield
      }
      const responses: OperationResponse[] = []
      for (const { requestRange, requestTxn } of succeeded ? success : failure) {
        if (requestRange)
          responses.push({ ...noResponse, responseRange: yield* this.range(requestRange) })
        if (requestTxn)
          responses.push({ ...noResponse, responseTxn: yield* this.transaction(requestTxn) })
        if (requestRange?.rangeEnd) yield
      }
      // etcd leaves the revision out of the header of a nested transaction.
      return { header: { revision: 0 }, succeeded, responses }
    } finally {
      release()
    }
  }
}
