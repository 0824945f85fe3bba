import type { Examined } from '../../model/verdict.ts'
import type { AnomalyType } from './anomalies.ts'
import type { ConsistencyModel, IsolationLevel } from './isolation-levels.ts'

/** What the keys of a history hold, by elle-cli's names. */
export const transactionModels = ['list-append', 'rw-register'] as const
/** One of `transactionModels`. */
export type TransactionModel = (typeof transactionModels)[number]

/** A key, an element of a list, or the value of a register. Other data is reported as its JSON text. */
export type Scalar = number | string | boolean

/** One read or write of a transaction. A read has `null` if the key was empty or the result is unknown. */
export type MicroOperation =
  | readonly [f: 'append' | 'w', key: Scalar, value: Scalar]
  | readonly [f: 'r', key: Scalar, value: Scalar | readonly Scalar[] | null]

/** A transaction that takes part in an anomaly. */
export interface ReportedTransaction {
  /** `T` and the `index` of its last event. If events have no index, they are counted from 0. */
  readonly name: string
  readonly process: Scalar | null
  /** `info` also stands for a transaction that never completed. */
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The line of its invocation, if it has one. Events that come without lines are counted from 1. */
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
  /** The index of the micro-operation of `from` that causes a ww, wr or rw edge. */
  readonly fromOperation?: number
  readonly toOperation?: number
  /** A sentence with the key and the values, which a person can verify in the history. */
  readonly explanation: string
}

/** One part of a proof by cases: the cycle that follows if some writes are in a certain order. */
export interface AnomalyCase {
  /** The order of the writes, such as `If 1 precedes 2 in key x`. */
  readonly condition: string
  /** Each edge leads to the source of the next, and the last edge leads back to the first. */
  readonly cycle: readonly Dependency[]
}

/** One occurrence of an anomaly. */
export interface AnomalyExample {
  /** For a cycle, in the order of its edges. */
  readonly transactions: readonly ReportedTransaction[]
  readonly explanation: string
  /** The key, if the anomaly concerns only one. */
  readonly key?: Scalar
  /** Edge `i` leads from transaction `i` to the next one, and the last edge leads back to the first. */
  readonly cycle?: readonly Dependency[]
  /** For an anomaly that the exact search found: cases that cover every version order. Empty if over 64. */
  readonly cases?: readonly AnomalyCase[]
}

/** All occurrences of one type of anomaly. */
export interface Anomaly {
  readonly type: AnomalyType
  /** What the type means, in one sentence. */
  readonly definition: string
  /** Whether one of the requested consistency models forbids it. */
  readonly isForbidden: boolean
  /** How often it was found. Cycles count once per strongly connected component. */
  readonly count: number
  /** The shortest cycles, or else the first occurrences. */
  readonly examples: readonly AnomalyExample[]
}

/** `held` means that the level is proved for this history. A search that gave up is `inconclusive`. */
export type TransactionVerdict = 'held' | 'violated' | 'inconclusive'

/** The result of a check. It is plain data, which `JSON.stringify` keeps whole. */
export interface TransactionReport {
  /** The worst verdict of the requested consistency models. */
  readonly verdict: TransactionVerdict
  /** Why the verdict is inconclusive. */
  readonly reason?: string
  /** The reads of committed transactions. Without any, no level is `held`. */
  readonly examined?: Examined
  /** Null if it was not given, and the history has neither a write nor a read of a value. */
  readonly model: TransactionModel | null
  /** Whether the verdict is proved: a violation was found, or every requested model certainly holds. */
  readonly isComplete: boolean
  /** The requested consistency models. */
  readonly consistencyModels: readonly ConsistencyModel[]
  /** The verdict for every isolation level, whether it was requested or not. */
  readonly levels: Readonly<Record<IsolationLevel, TransactionVerdict>>
  /** The levels that are `inconclusive`, so that a violation may have gone unseen. */
  readonly incompleteLevels?: readonly IsolationLevel[]
  /** All that were found, forbidden or not, with the most severe first. */
  readonly anomalies: readonly Anomaly[]
  readonly counts: {
    readonly transactions: number
    readonly ok: number
    readonly fail: number
    readonly info: number
    readonly keys: number
    readonly processes: number
    /** Events that are not transactions, such as those of the nemesis. */
    readonly otherEvents: number
  }
  /** Sentences about what the check assumed or could not decide. */
  readonly notes: readonly string[]
}
