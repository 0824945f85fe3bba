import type { TransactionModel } from '../report.ts'
import { IntList } from './int-list.ts'
import { PairTable } from './pair-table.ts'
import type { ValueCodes } from './value-codes.ts'

/** `mismatched` is an `ok` that differs from its invocation. Like `info`, it may have had any effect. */
export const outcomes = { ok: 0, fail: 1, info: 2, mismatched: 3 } as const
const outcomeNames = ['ok', 'fail', 'info', 'ok'] as const

/** A read stays `unknownRead` unless its transaction completes with `ok`. */
export const operationKinds = { write: 0, read: 1, unknownRead: 2 } as const

/**
 * A history in columns. Transactions and their micro-operations are numbered in the order of invocation,
 * and keys and processes in the order of their first use. Absent numbers are -1.
 */
export class TransactionTable {
  model: TransactionModel | undefined
  /** False for a history of completions only, which says nothing about real time. */
  hasInvocations = false
  /**
   * Whether a transaction completed at the same time as a later one was invoked. Real time then does not order the
   * two, so it no longer implies the order within a process.
   */
  hasEqualTimes = false
  readonly codes: ValueCodes
  readonly keyCodes = new IntList()
  readonly processCodes = new IntList()

  // By transaction.
  readonly outcome = new IntList()
  readonly process = new IntList()
  /** The number in the transaction's name. */
  readonly index = new IntList()
  readonly invocationLine = new IntList()
  readonly completionLine = new IntList()
  /** How many transactions had been invoked when this one completed. It precedes all later ones. */
  readonly invokedBeforeCompletion = new IntList()
  readonly firstOperation = new IntList()

  // By micro-operation.
  readonly transaction = new IntList()
  readonly kind = new IntList()
  readonly key = new IntList()
  /** The code of the value. For a read of a list, an index into `lists`. */
  readonly value = new IntList()
  /** For a read of a list, how many elements it returned. */
  readonly readLength = new IntList()

  /** The write of each key and value. */
  readonly writes = new PairTable()
  /** Lists of codes. Each read is a prefix of one, so that a key normally needs only its longest read. */
  readonly lists: number[][] = []
  /** By list, the first read that returned all of it. */
  readonly wholeRead = new IntList()
  /** By key, the list of its first read that was not empty. */
  readonly firstList = new IntList()
  /** By key, its newest list. It differs from the first only if reads disagree. */
  readonly lastList = new IntList()

  constructor(model: TransactionModel | undefined, codes: ValueCodes) {
    this.model = model
    this.codes = codes
  }

  get transactionCount(): number {
    return this.outcome.length
  }

  get operationCount(): number {
    return this.kind.length
  }

  /** The micro-operation after a transaction's last. */
  endOperation(transaction: number): number {
    const next = transaction + 1
    return next < this.transactionCount ? this.firstOperation.get(next) : this.operationCount
  }

  /** The outcome of a micro-operation's transaction. */
  outcomeOf(operation: number): number {
    return this.outcome.get(this.transaction.get(operation))
  }

  /** The type of a transaction's completion. */
  outcomeNameOf(transaction: number): 'ok' | 'fail' | 'info' {
    return outcomeNames[this.outcome.get(transaction)] as 'ok' | 'fail' | 'info'
  }

  isSameTransaction(a: number, b: number): boolean {
    return this.transaction.get(a) === this.transaction.get(b)
  }

  /** The codes of the elements that a read returned. */
  elementsOf(read: number): number[] {
    return this.lists[this.value.get(read)]?.slice(0, this.readLength.get(read)) ?? []
  }

  /** Stores what a read of a list returned. */
  setListRead(read: number, elements: readonly unknown[]): void {
    const key = this.key.get(read)
    let list = this.firstList.get(key)
    if (elements.length > 0 && !this.extend(list, elements, read)) {
      list = this.lastList.get(key)
      if (!this.extend(list, elements, read)) {
        list = this.lists.length
        this.lists.push(elements.map((element) => this.codes.codeOf(element)))
        this.wholeRead.push(read)
        this.lastList.set(key, list)
        if (this.firstList.get(key) < 0) this.firstList.set(key, list)
      }
    }
    this.value.set(read, list)
    this.readLength.set(read, elements.length)
  }

  /** Makes the elements a prefix of a list. Returns false if they disagree with it. */
  private extend(list: number, elements: readonly unknown[], read: number): boolean {
    if (list < 0) return false
    const known = this.lists[list] as number[]
    const shared = Math.min(known.length, elements.length)
    for (let i = 0; i < shared; i++) if (known[i] !== this.codes.codeOf(elements[i])) return false
    if (elements.length === shared) return true
    for (let i = shared; i < elements.length; i++) known.push(this.codes.codeOf(elements[i]))
    this.wholeRead.set(list, read)
    return true
  }
}
