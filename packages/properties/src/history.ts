import { NumberRows } from './number-rows.ts'

/**
 * One operation of a history: a client's invocation and, unless the operation is pending, its response.
 *
 * Times come from any clock that all clients share: virtual microseconds, one machine's nanoseconds, or positions in a
 * log. Two operations are concurrent unless one returned strictly before the other was called. Equal times therefore
 * count as concurrent, so that a correct system is never blamed. There is one exception: if a client runs one operation
 * at a time, its program order counts even at equal times. If several calls of such a client have the same timestamp,
 * list them in program order.
 *
 * Errors are definite or indefinite. An operation that definitely failed is left out of the history. An operation whose
 * outcome is unknown, as after a timeout or a lost connection, stays pending. It may have taken effect, it may take
 * effect at any later time, or it may never take effect.
 */
export interface Operation<Command, Result> {
  /** The client that invoked the operation. */
  readonly client: number
  /** The time of the invocation. */
  readonly call: number
  /** The time of the response. Undefined if the outcome is unknown, so that the operation is pending. */
  readonly return: number | undefined
  readonly command: Command
  /** The operation's result. It is undefined if and only if `return` is undefined. */
  readonly result: Result | undefined
}

/** The operations that clients observed, as input to `checkLinearizability`. */
export type History<Command, Result> = readonly Operation<Command, Result>[]

/** Thrown for a malformed history. */
export class HistoryError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'HistoryError'
  }
}

/** @throws HistoryError at the first malformed operation */
export function checkHistory(history: History<unknown, unknown>): void {
  for (let index = 0; index < history.length; index++) {
    const operation = history[index] as Operation<unknown, unknown>
    if ((operation.return === undefined) !== (operation.result === undefined)) {
      throw new HistoryError(`operation ${index} has only one of return time and result`)
    }
    // Not `>`, so that NaN fails the check.
    if (!(operation.call <= (operation.return ?? Number.POSITIVE_INFINITY))) {
      throw new HistoryError(
        `operation ${index} returns at ${operation.return}, before its call at ${operation.call}`,
      )
    }
  }
}

const clientAt = 0
const callAt = 1
const returnAt = 2

/**
 * Records a history during a run. Operations are numbered in the order of their calls, and stored in columns
 * because a long run has millions of them.
 */
export class HistoryRecorder<Command, Result> {
  /** Increases with every change to the history. */
  revision = 0
  private readonly numbers = new NumberRows(3)
  private readonly commands: Command[] = []
  /** Undefined while an operation is pending. */
  private readonly results: (Result | undefined)[] = []
  private readonly refused = new Set<number>()

  /** The number of operations called. */
  get length(): number {
    return this.commands.length
  }

  /** Records an invocation. Returns the operation's number, which you later pass to `return` or `refuse`. */
  call(client: number, time: number, command: Command): number {
    this.revision++
    const operation = this.commands.push(command) - 1
    this.results.push(undefined)
    this.numbers.set(operation, clientAt, client)
    this.numbers.set(operation, callAt, time)
    return operation
  }

  /** Records a response. An operation that never gets a response stays pending, with an unknown outcome. */
  return(operation: number, time: number, result: Result): void {
    this.checkPending(operation)
    this.revision++
    this.numbers.set(operation, returnAt, time)
    this.results[operation] = result
  }

  /** Records a definite failure, which removes the operation from the history. */
  refuse(operation: number): void {
    this.checkPending(operation)
    this.revision++
    this.refused.add(operation)
  }

  /** @internal The commands that have returned. */
  returned(): Command[] {
    return this.commands.filter((_, number) => this.results[number] !== undefined)
  }

  /** The history so far, in the order of calls. */
  history(): History<Command, Result> {
    return this.byNumber().filter((operation) => operation !== undefined)
  }

  /** The history, indexed by operation number. The entry of a removed operation is undefined. */
  byNumber(): (Operation<Command, Result> | undefined)[] {
    return this.commands.map((command, number) =>
      this.refused.has(number)
        ? undefined
        : {
            client: this.numbers.get(number, clientAt),
            call: this.numbers.get(number, callAt),
            return: this.returnOf(number),
            command,
            result: this.results[number],
          },
    )
  }

  private returnOf(operation: number): number | undefined {
    const time = this.numbers.get(operation, returnAt)
    return Number.isNaN(time) ? undefined : time
  }

  private checkPending(operation: number): void {
    const isKnown = operation >= 0 && operation < this.length
    if (isKnown && this.returnOf(operation) === undefined && !this.refused.has(operation)) return
    throw new HistoryError(`operation ${operation} is not pending`)
  }
}
