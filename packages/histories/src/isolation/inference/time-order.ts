import { outcomes, type TransactionTable } from '../storage/transaction-table.ts'
import { nil } from '../storage/value-codes.ts'
import { type Dependencies, edgeKinds, labelOf, needs } from './dependencies.ts'

/** Whether a transaction can be part of a cycle at all. */
function mayHaveEffect(table: TransactionTable, transaction: number): boolean {
  const isEmpty = table.firstOperation.get(transaction) === table.endOperation(transaction)
  return !isEmpty && table.outcome.get(transaction) !== outcomes.fail
}

/**
 * Orders each `ok` transaction before those that were invoked after it completed. A chain of helper
 * vertices, which stand for moments in time, keeps the number of edges linear.
 */
export function addRealtimeEdges(edges: Dependencies): void {
  const { table } = edges
  const count = table.transactionCount
  const label = labelOf(edgeKinds.order, needs.realtime)
  // By transaction, the moment just before its invocation, or 0 if nothing completed since the last one.
  const moments = new Int32Array(count)
  let now = 0
  for (let transaction = 0; transaction < count; transaction++) {
    const moment = moments[transaction] as number
    if (moment !== 0) {
      if (now !== 0) edges.add(now, moment, edgeKinds.helper)
      now = moment
    }
    if (!mayHaveEffect(table, transaction)) continue
    const endpoint = table.firstOperation.get(transaction)
    if (now !== 0) edges.add(now, endpoint, edgeKinds.helper)
    const next = table.invokedBeforeCompletion.get(transaction)
    if (table.outcome.get(transaction) !== outcomes.ok || next === count) continue
    if (moments[next] === 0) moments[next] = edges.addHelper(next)
    edges.add(endpoint, moments[next] as number, label)
  }
}

/**
 * Orders each `ok` transaction before the later ones of its process. Helper vertices make that one edge,
 * however many transactions lie in between.
 */
export function addProcessEdges(
  edges: Dependencies,
  isIncluded: (transaction: number) => boolean,
): void {
  const { table } = edges
  const label = labelOf(edgeKinds.order, needs.process)
  const lastHelper = new Int32Array(table.processCodes.length)
  const lastOk = new Int32Array(table.processCodes.length).fill(-1)
  for (let transaction = 0; transaction < table.transactionCount; transaction++) {
    if (!isIncluded(transaction) || !mayHaveEffect(table, transaction)) continue
    const process = table.process.get(transaction)
    if (table.processCodes.get(process) === nil) continue
    const endpoint = table.firstOperation.get(transaction)
    const previous = lastOk[process] as number
    if (previous >= 0) {
      const helper = edges.addHelper(transaction)
      edges.add(previous, helper, label)
      edges.add(helper, endpoint, edgeKinds.helper)
      if (lastHelper[process] !== 0)
        edges.add(lastHelper[process] as number, helper, edgeKinds.helper)
      lastHelper[process] = helper
    }
    if (table.outcome.get(transaction) === outcomes.ok) lastOk[process] = endpoint
  }
}
