import type { History } from '../history.ts'
import type { Predecessors } from './client-order.ts'

/** The position of an event that never happens: after all others. */
export const never = 0x7fffffff

/**
 * The relative order of calls and returns, as positions in one sequence. At equal times calls come before
 * returns, so that operations that may have overlapped count as concurrent.
 */
export interface Timeline {
  /** The operations of interest, by call. */
  readonly byCall: readonly number[]
  /** Those of them that returned, by return. */
  readonly byReturn: readonly number[]
  /** The position of each operation's call. An extra last entry, `never`, stands for no operation. */
  readonly callAt: Int32Array
  /** The position of each operation's return, or `never` if it is pending. Also has an extra last entry. */
  readonly returnAt: Int32Array
  /**
   * The lowest number that no concurrent operation has. It is reused once the operation returns. Pending
   * operations keep theirs.
   */
  readonly lane: Int32Array
  readonly lanes: number
  /** For operations that must follow another although their times may overlap; undefined if there are none. */
  readonly predecessors: Predecessors | undefined
}

/**
 * The timeline of those of `operations` that are `included`. They are sorted by call. All
 * predecessors are included.
 */
export function timelineOf(
  operations: History<unknown, unknown>,
  included: readonly boolean[],
  predecessors?: Predecessors,
): Timeline {
  const count = operations.length
  const returnTime = operations.map((operation) => operation.return ?? Number.POSITIVE_INFINITY)
  const byCall: number[] = []
  const byReturn: number[] = []
  for (let operation = 0; operation < count; operation++) {
    if (!included[operation]) continue
    byCall.push(operation)
    if (returnTime[operation] !== Number.POSITIVE_INFINITY) byReturn.push(operation)
  }
  byReturn.sort((a, b) => (returnTime[a] as number) - (returnTime[b] as number))

  const callAt = new Int32Array(count + 1).fill(never)
  const returnAt = new Int32Array(count + 1).fill(never)
  const lane = new Int32Array(count)
  const freeLanes: number[] = []
  let lanes = 0
  let position = 0
  let called = 0
  const callUntil = (time: number) => {
    for (; called < byCall.length; called++) {
      const operation = byCall[called] as number
      if ((operations[operation]?.call as number) > time) return
      callAt[operation] = position++
      lane[operation] = freeLanes.pop() ?? lanes++
    }
  }
  for (const operation of byReturn) {
    callUntil(returnTime[operation] as number)
    returnAt[operation] = position++
    freeLanes.push(lane[operation] as number)
  }
  callUntil(Number.POSITIVE_INFINITY)
  return { byCall, byReturn, callAt, returnAt, lane, lanes, predecessors }
}
