import { NumberRows } from './number-rows.ts'

/**
 * The history of a run as its clients saw it: what each asked, when, and what it was answered.
 *
 * Times are numbers of any clock common to all clients: virtual microseconds, nanoseconds of one
 * machine, positions in a log. Operations overlap unless one returned strictly before the other was
 * called; so equal times count as overlapping, which never accuses a correct system. Where a client
 * has one operation at a time, the order of its operations counts even at equal times: those that
 * it called at the same time must be listed in that order.
 *
 * Errors are definite or indefinite. An operation that certainly did not take place does not belong
 * to a history. One whose outcome is unknown (timed out, connection lost) may have taken place, may
 * still do so at any later time, or never: it stays open.
 */
export interface Operation<Command, Result> {
  readonly client: number
  readonly call: number
  /** When the answer came; undefined: the outcome is unknown and the operation stays open. */
  readonly return: number | undefined
  readonly command: Command
  /** Undefined exactly if `return` is. */
  readonly result: Result | undefined
}

export type History<Command, Result> = readonly Operation<Command, Result>[]

/** A history that contradicts itself. */
export class HistoryError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'HistoryError'
  }
}

/** @throws HistoryError at the first operation that contradicts itself. */
export function checkHistory(history: History<unknown, unknown>): void {
  for (let index = 0; index < history.length; index++) {
    const operation = history[index] as Operation<unknown, unknown>
    if ((operation.return === undefined) !== (operation.result === undefined)) {
      throw new HistoryError(`operation ${index} has only one of return time and result`)
    }
    // Not `>`: a time that is not a number must not pass.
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
 * Collects a history while a run goes on. Calls are numbered in the order they are reported, and kept
 * in columns, since a long run has millions of them.
 */
export class HistoryRecorder<Command, Result> {
  /** Goes up with every report: as long as it is the same, so is the history. */
  revision = 0
  private readonly numbers = new NumberRows(3)
  private readonly commands: Command[] = []
  /** Undefined while an operation is open. */
  private readonly results: (Result | undefined)[] = []
  private readonly refused = new Set<number>()

  /** How many operations were called. */
  get length(): number {
    return this.commands.length
  }

  /** Returns the number of the operation, by which its end is reported. */
  call(client: number, time: number, command: Command): number {
    this.revision++
    const operation = this.commands.push(command) - 1
    this.results.push(undefined)
    this.numbers.set(operation, clientAt, client)
    this.numbers.set(operation, callAt, time)
    return operation
  }

  /** The operation was answered. One that never is stays open: its outcome is unknown. */
  return(operation: number, time: number, result: Result): void {
    this.checkOpen(operation)
    this.revision++
    this.numbers.set(operation, returnAt, time)
    this.results[operation] = result
  }

  /** The operation certainly did not take place, and leaves the history. */
  refuse(operation: number): void {
    this.checkOpen(operation)
    this.revision++
    this.refused.add(operation)
  }

  /** The history so far, in the order of calls. */
  history(): History<Command, Result> {
    return this.byNumber().filter((operation) => operation !== undefined)
  }

  /** The same by number; undefined where an operation has left the history. */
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

  private checkOpen(operation: number): void {
    const isKnown = operation >= 0 && operation < this.length
    if (isKnown && this.returnOf(operation) === undefined && !this.refused.has(operation)) return
    throw new HistoryError(`operation ${operation} is not open`)
  }
}
