import type { History } from '../history.ts'

/**
 * A sequential specification: how an object behaves when it is used by one client at a time. A concurrent
 * history is checked against it.
 */
export interface SequentialModel<Command, Result> {
  /**
   * Splits a history into independent partitions, keeping the order of operations. By locality (Herlihy and Wing 1990,
   * theorem 1; also called P-compositionality), the history is linearizable if and only if every partition is
   * linearizable. Many short searches can therefore replace one long search.
   */
  partition(history: History<Command, Result>): readonly HistoryPart<Command, Result>[]

  /**
   * Compiles the operations of one partition for the search.
   * @throws HistoryError if a result does not fit its command
   */
  specify(operations: History<Command, Result>): Specification
}

export interface HistoryPart<Command, Result> {
  /** The partition's name, for display: `key "a"`. */
  readonly name: string
  readonly operations: History<Command, Result>
}

/**
 * The model of one partition, compiled for the search. Operations are identified by their index in the partition, and
 * states by id. Equal states have equal ids, so the search need not know what a state contains.
 */
export interface Specification {
  readonly initial: number

  /** The approximate memory used by the states seen so far, in bytes. */
  readonly bytes: number

  /** Formats a state for display: `3`, `"x" at key "a"`. */
  describe(state: number): string

  /**
   * Returns the state after `operation` has run in `state`, or `impossible` if the operation's result is not legal in
   * that state. A pending operation may have had any result, so it is legal in every state.
   */
  step(state: number, operation: number): number

  /** Whether `operation` is read-only in every state in which it is legal, such as a read or a failed CAS. */
  isPure(operation: number): boolean

  /**
   * Tries to decide the partition's `operations` without a search. Returns a linearization, a contradiction, or
   * undefined if a search is needed. The linearization includes only the pending operations that are needed to explain
   * the history.
   */
  decide(
    operations: History<unknown, unknown>,
  ): readonly number[] | Contradiction | 'contradicted' | undefined

  /**
   * Called when a search begins. At that point, all of the partition's `operations` remain to be linearized. If the
   * `purpose` of the search is to find a linearization, the model may from now on give one id to states that no
   * operation can distinguish.
   */
  beginSearch?(operations: History<unknown, unknown>, purpose: SearchPurpose): void

  /**
   * The equivalence class of an operation. Equivalent operations are legal in the same states, and lead to
   * the same state. By default no two operations are equivalent.
   */
  equivalenceClass?(operation: number): number

  /** Called when the search linearizes `operation`. */
  take(operation: number): void

  /** Called when the search backtracks over `operation`. */
  putBack(operation: number): void

  /**
   * Whether linearizing `operation` leads to a dead end, where some remaining operation is not legal in any reachable
   * state. It is called only for an operation that is legal in `state` and changes the state. If the answer is hard to
   * compute, the method is allowed to return false.
   */
  isDeadEnd(state: number, operation: number): boolean

  /** Whether `operation` is a blind write: legal in every state, and always leading to the same state. */
  overwrites(operation: number): boolean

  /**
   * Whether the effect of a blind write goes unseen. It is called for an `operation` that is completed, overwrites the
   * state, and remains to be linearized. The real-time order determines which of the other remaining operations could
   * observe the write. The write is unseen if none of those operations can distinguish the new state from the previous
   * state. If the answer is hard to compute, the method is allowed to return false.
   */
  isUnseen(operation: number): boolean
}

/** A search looks for a linearization, or for the states that the object may be in. */
export type SearchPurpose = 'linearization' | 'states'

/** An operation is equivalent only to itself, unless the specification says otherwise. */
export function equivalenceClassOf(specification: Specification, operation: number): number {
  return specification.equivalenceClass?.(operation) ?? operation
}

/** Evidence that the operations are not linearizable. */
export interface Contradiction {
  /**
   * A hint for the time of the violation: the operations that returned by then are probably not linearizable
   * either.
   */
  readonly contradictedBy: number
}

/** The result of `step` for an operation whose result is not legal in the state. */
export const impossible = -1
