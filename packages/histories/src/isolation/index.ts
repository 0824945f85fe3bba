/**
 * The checker of transaction isolation, for histories of lists and of registers.
 * @module quorate/transactions
 */

export { HistoryError } from '@quorate/properties/history'
export type { AnomalyType } from './anomalies.ts'
export type { TransactionEvent } from './event-recorder.ts'
export type { VersionOrderOptions } from './inference/version-order.ts'
export {
  type ConsistencyModel,
  consistencyModelOf,
  forbids,
  type IsolationLevel,
  isolationLevels,
} from './isolation-levels.ts'
export { type EventFormat, EventReader } from './reading/event-reader.ts'
export {
  type Anomaly,
  type AnomalyCase,
  type AnomalyExample,
  type Dependency,
  type MicroOperation,
  type ReportedTransaction,
  type Scalar,
  type TransactionModel,
  type TransactionReport,
  type TransactionVerdict,
  transactionModels,
} from './report.ts'
export {
  checkTransactions,
  TransactionChecker,
  type TransactionOptions,
} from './transaction-checker.ts'
