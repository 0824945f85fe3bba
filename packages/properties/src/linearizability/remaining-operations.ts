import type { Predecessors } from './client-order.ts'
import { never, type Timeline } from './timeline.ts'

/**
 * The operations that the search has not linearized yet, in two doubly linked lists: one by call, and one by
 * return that omits pending operations. Removing and restoring an operation take constant time, provided that
 * they happen in LIFO order (Knuth's dancing links).
 *
 * The lists are circular, with `end` as the sentinel of both. An operation whose predecessor still remains is
 * skipped as if it had not been called yet.
 */
export class RemainingOperations {
  readonly end: number
  private readonly callAt: Int32Array
  private readonly returnAt: Int32Array
  private readonly nextCall: Int32Array
  private readonly previousCall: Int32Array
  private readonly nextReturn: Int32Array
  private readonly previousReturn: Int32Array
  private readonly predecessors: Predecessors | undefined
  private readonly isTaken: Uint8Array

  constructor(timeline: Timeline) {
    this.predecessors = timeline.predecessors
    this.isTaken = new Uint8Array(timeline.lane.length)
    this.end = timeline.callAt.length - 1
    this.callAt = timeline.callAt
    this.returnAt = timeline.returnAt
    this.nextCall = new Int32Array(this.end + 1).fill(this.end)
    this.previousCall = new Int32Array(this.end + 1).fill(this.end)
    this.nextReturn = new Int32Array(this.end + 1).fill(this.end)
    this.previousReturn = new Int32Array(this.end + 1).fill(this.end)
    for (const operation of timeline.byCall) {
      append(this.nextCall, this.previousCall, this.end, operation)
    }
    for (const operation of timeline.byReturn) {
      append(this.nextReturn, this.previousReturn, this.end, operation)
    }
  }

  /** The operation that returned first, or `end` if only pending ones are left. */
  get firstReturn(): number {
    return this.nextReturn[this.end] as number
  }

  /** The operation that was called first, or `end`. */
  get firstCall(): number {
    return this.callAfter(this.end)
  }

  /** The operation called after `operation`, or `end`. Also works for the operation last restored. */
  callAfter(operation: number): number {
    let next = this.nextCall[operation] as number
    if (this.predecessors !== undefined) {
      // Stops at the first that may not be next, because all later ones may be blocked.
      while (this.isBlocked(next) && this.mayBeNext(next)) next = this.nextCall[next] as number
    }
    return next
  }

  /** Whether the predecessor of `operation` still remains. */
  isBlocked(operation: number): boolean {
    const before = this.predecessors?.[operation] ?? -1
    return before !== -1 && this.isTaken[before] === 0
  }

  /**
   * Whether `operation` may be linearized next: it was called before any other returned. False for `end`, and
   * for any operation called after one for which it is false.
   */
  mayBeNext(operation: number): boolean {
    return (this.callAt[operation] as number) < (this.returnAt[this.firstReturn] as number)
  }

  takeOut(operation: number): void {
    this.isTaken[operation] = 1
    unlink(this.nextCall, this.previousCall, operation)
    if (this.isPending(operation)) return
    unlink(this.nextReturn, this.previousReturn, operation)
  }

  putBack(operation: number): void {
    this.isTaken[operation] = 0
    if (!this.isPending(operation)) relink(this.nextReturn, this.previousReturn, operation)
    relink(this.nextCall, this.previousCall, operation)
  }

  private isPending(operation: number): boolean {
    return this.returnAt[operation] === never
  }
}

function append(next: Int32Array, previous: Int32Array, end: number, operation: number): void {
  const last = previous[end] as number
  next[last] = operation
  previous[operation] = last
  next[operation] = end
  previous[end] = operation
}

function unlink(next: Int32Array, previous: Int32Array, operation: number): void {
  const before = previous[operation] as number
  const after = next[operation] as number
  next[before] = after
  previous[after] = before
}

function relink(next: Int32Array, previous: Int32Array, operation: number): void {
  next[previous[operation] as number] = operation
  previous[next[operation] as number] = operation
}
