import type { History, Operation } from '../history.ts'

/** Not a value id. */
export const noValue = -1

/** How the operations on one cell use values, which are given by id. Each method may return `noValue`. */
export interface ValueUses {
  /** The initial value. */
  readonly initial: number
  /** The only value with which an operation is legal. */
  neededBy(operation: number): number
  /** The only value with which it is illegal. */
  avoidedBy(operation: number): number
  /** The value that an operation of unknown outcome compares with. */
  comparedBy(operation: number): number
  /** The value that an operation writes or, if it is pending, may write. */
  writtenBy(operation: number): number
}

/**
 * The writes that certainly took effect, because they returned.
 *
 * An operation R can have observed a write W only if W was called before R returned, and no other write U
 * lies between them in every linearization. Such a U was called after W returned, and returned before R was
 * called. So among all writes that were called after W returned, R was called no later than the earliest
 * return. That time is the *horizon* of W. A pending write has none.
 */
export class CertainWrites {
  private readonly calls: number[] = []
  /** The earliest return of a write and all that were called after it. */
  private readonly earliestReturns: number[] = []

  /** `operations` are sorted by call. */
  constructor(uses: ValueUses, operations: History<unknown, unknown>) {
    for (let number = 0; number < operations.length; number++) {
      const { call, return: returned } = operations[number] as Operation<unknown, unknown>
      if (returned === undefined || uses.writtenBy(number) === noValue) continue
      this.calls.push(call)
      this.earliestReturns.push(returned)
    }
    for (let index = this.calls.length - 2; index >= 0; index--) {
      const later = this.earliestReturns[index + 1] as number
      this.earliestReturns[index] = Math.min(this.earliestReturns[index] as number, later)
    }
  }

  /** The horizon of a write that returned at `time`. */
  firstReturnAfter(time: number): number {
    let low = 0
    let high = this.calls.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.calls[middle] as number) <= time) low = middle + 1
      else high = middle
    }
    return this.earliestReturns[low] ?? Number.POSITIVE_INFINITY
  }
}
