import type { Examined } from '@quorate/protocol-api/contract/verdict'
import type { AnomalyType } from './anomalies.ts'
import type { ConsistencyModel, IsolationLevel } from './isolation-levels.ts'

/** The data models of a history: each key holds either a list or a register. The names are those of elle-cli. */
export const transactionModels = ['list-append', 'rw-register'] as const
/** One of `transactionModels`. */
export type TransactionModel = (typeof transactionModels)[number]

/** A key, an element of a list, or the value of a register. Other data is reported as its JSON text. */
export type Scalar = number | string | boolean

/** One read or write of a transaction. The value of a read is `null` if the key was empty or the result is unknown. */
export type MicroOperation =
  | readonly [f: 'append' | 'w', key: Scalar, value: Scalar]
  | readonly [f: 'r', key: Scalar, value: Scalar | readonly Scalar[] | null]

/** A transaction that takes part in an anomaly. */
export interface ReportedTransaction {
  /**
   * The transaction's name: the letter `T`, followed by the `index` of the transaction's last event. If the events have
   * no index, they are numbered from 0.
   */
  readonly name: string
  readonly process: Scalar | null
  /**
   * How the transaction ended. `info` means that the outcome is unknown, which includes a transaction that never
   * completed.
   */
  readonly outcome: 'ok' | 'fail' | 'info'
  /**
   * The line of the transaction's invocation, if it has an invocation. Events that were given without a line are
   * numbered from 1.
   */
  readonly invocationLine: number | null
  readonly completionLine: number | null
  readonly operations: readonly MicroOperation[]
  /** The indexes of the micro-operations that show the anomaly. */
  readonly involved: readonly number[]
}

/** An edge of a cycle: the reason why one transaction must precede another. */
export interface Dependency {
  readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime'
  /** The name of the transaction that must come first. */
  readonly from: string
  readonly to: string
  /** The key of a ww, wr or rw edge. */
  readonly key?: Scalar
  /** For a ww, wr or rw edge: the index of the micro-operation in the transaction `from` that causes the edge. */
  readonly fromOperation?: number
  readonly toOperation?: number
  /** A sentence with the key and the values, which a person can verify in the history. */
  readonly explanation: string
}

/** One part of a proof by cases: the cycle that follows if some writes are in a certain order. */
export interface AnomalyCase {
  /** The order of the writes, such as `If 1 precedes 2 in key x`. */
  readonly condition: string
  /**
   * The edges of the cycle. Each edge leads to the source of the next edge, and the last edge leads back to the first.
   */
  readonly cycle: readonly Dependency[]
}

/** One occurrence of an anomaly. */
export interface AnomalyExample {
  /** The transactions involved. For a cycle, they are in the order of its edges. */
  readonly transactions: readonly ReportedTransaction[]
  readonly explanation: string
  /** The key, if the anomaly concerns only one key. */
  readonly key?: Scalar
  /**
   * The edges of the cycle. Edge `i` leads from `transactions[i]` to the next transaction, and the last edge leads back
   * to the first transaction.
   */
  readonly cycle?: readonly Dependency[]
  /**
   * For an anomaly that the exact search found: a proof by cases. Together, the cases cover every version order. The
   * list is empty if there are more than 64 cases.
   */
  readonly cases?: readonly AnomalyCase[]
}

/** All occurrences of one type of anomaly. */
export interface Anomaly {
  readonly type: AnomalyType
  /** What the type means, in one sentence. */
  readonly definition: string
  /** Whether one of the requested consistency models forbids this type of anomaly. */
  readonly isForbidden: boolean
  /** How often the anomaly was found. All cycles in one strongly connected component count as one occurrence. */
  readonly count: number
  /**
   * Examples of the anomaly. For a cycle, these are the shortest cycles. For other anomalies, they are the first
   * occurrences.
   */
  readonly examples: readonly AnomalyExample[]
}

/**
 * The verdict on an isolation level. `held` means that the history was proved to satisfy the level. If the search gave
 * up, the verdict is `inconclusive`.
 */
export type TransactionVerdict = 'held' | 'violated' | 'inconclusive'

/** The result of a check. It is plain data, so `JSON.stringify` loses nothing of it. */
export interface TransactionReport {
  /** The worst verdict of the requested consistency models. */
  readonly verdict: TransactionVerdict
  /** Why the verdict is inconclusive. */
  readonly reason?: string
  /** What the check examined: the reads of committed transactions. If there are no such reads, no level is `held`. */
  readonly examined?: Examined
  /**
   * The data model. It is null if no model was given and none could be detected, because the history has neither a
   * write nor a read of a value.
   */
  readonly model: TransactionModel | null
  /** Whether the verdict is proved: a violation was found, or every requested model certainly holds. */
  readonly isComplete: boolean
  /** The requested consistency models. */
  readonly consistencyModels: readonly ConsistencyModel[]
  /** The verdict for every isolation level, whether it was requested or not. */
  readonly levels: Readonly<Record<IsolationLevel, TransactionVerdict>>
  /** The levels whose verdict is `inconclusive`. A violation of these levels may have gone undetected. */
  readonly incompleteLevels?: readonly IsolationLevel[]
  /** All anomalies that were found, whether they are forbidden or not. The most severe come first. */
  readonly anomalies: readonly Anomaly[]
  readonly counts: {
    readonly transactions: number
    readonly ok: number
    readonly fail: number
    readonly info: number
    readonly keys: number
    readonly processes: number
    /** The number of events that are not transactions, such as the events of the nemesis. */
    readonly otherEvents: number
  }
  /** Sentences about what the check assumed or could not decide. */
  readonly notes: readonly string[]
}
