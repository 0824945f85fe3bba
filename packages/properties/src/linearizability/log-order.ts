import type { History, Operation } from '../history.ts'
import { keepsClientOrder, predecessorsOf, sequentialClients } from './client-order.ts'
import { impossible, type SequentialModel, type Specification } from './model.ts'
import { checkWitness } from './witness.ts'

/** The progress of `unexplainedByLog`, in partitions. */
export interface LogOrderProgress {
  readonly partsDone: number
  readonly parts: number
}

/**
 * Tries the order of a replicated log as the linearization, and returns the operations of the partitions for
 * which that fails. All other partitions are proved linearizable, because the order was replayed against the
 * model and real time. The returned partitions still need a search.
 *
 * This costs little more than a sort, however many clients there are. It yields after each partition.
 * @param history sorted by call
 * @param log the mutating operations of `history` (the same objects), in log order
 */
export function* unexplainedByLog<Command, Result>(
  history: History<Command, Result>,
  log: History<Command, Result>,
  model: SequentialModel<Command, Result>,
): Generator<LogOrderProgress, History<Command, Result>, void> {
  const logs = new Map(model.partition(log).map(({ name, operations }) => [name, operations]))
  const parts = model.partition(history)
  const sequential = sequentialClients(history)
  const unexplained: Operation<Command, Result>[] = []
  for (const [partsDone, { name, operations }] of parts.entries()) {
    yield { partsDone, parts: parts.length }
    const specification = model.specify(operations)
    const order = orderByLog(operations, numbersOf(logs.get(name) ?? [], operations), specification)
    const isOrder =
      order !== undefined && keepsClientOrder(order, predecessorsOf(operations, sequential))
    if (!isOrder) for (const operation of operations) unexplained.push(operation)
    else checkWitness(operations, specification, order)
  }
  return unexplained
}

/** The indexes in `operations` of those members of `logged` that it contains. */
function numbersOf(
  logged: History<unknown, unknown>,
  operations: History<unknown, unknown>,
): number[] {
  const numbers: number[] = []
  for (const operation of logged) {
    let low = 0
    for (let high = operations.length; low < high; ) {
      const middle = (low + high) >>> 1
      if ((operations[middle]?.call as number) < operation.call) low = middle + 1
      else high = middle
    }
    const number = operations.indexOf(operation, low)
    if (number >= 0) numbers.push(number)
  }
  return numbers
}

/**
 * A linearization in which the mutating operations are in log order. Undefined if there is none; then either
 * the log or the history is wrong.
 *
 * Read-only operations need not be in the log. Each gets the first position at which it is legal and that is
 * not before any operation that returned before its call. If this greedy choice fails, so does every other,
 * because an earlier position never leaves later operations fewer choices.
 * @param operations one partition, sorted by call
 * @param logged the indexes of those in the log, in log order
 */
function orderByLog(
  operations: History<unknown, unknown>,
  logged: readonly number[],
  specification: Specification,
): readonly number[] | undefined {
  const changes = logged.filter((number) => !specification.isPure(number))
  const versions = versionsAfter(changes, operations, specification)
  if (versions === undefined) return undefined
  const isLogged = new Uint8Array(operations.length)
  for (const number of changes) isLogged[number] = 1
  const pure: number[] = []
  const earlier = new EarlierPositions(operations, specification)
  for (let number = 0; number < operations.length; number++) {
    const { call, return: returned } = operations[number] as Operation<unknown, unknown>
    if (returned === undefined || isLogged[number] === 1) continue
    // Completed, but not in the log.
    if (!specification.isPure(number)) return undefined
    let version = Math.max(versions.firstAt(call), earlier.latestBefore(call))
    while (specification.step(versions.states[version] as number, number) === impossible) {
      version++
      if (version === versions.states.length) return undefined
    }
    if ((versions.latestCalls[version] as number) > returned) return undefined
    earlier.note(number, version)
    pure.push(number)
  }
  return merged(changes, pure, earlier.positions)
}

/** Puts each read-only operation after the write that created its version, by counting sort. */
function merged(
  changes: readonly number[],
  pure: readonly number[],
  versions: Int32Array,
): number[] {
  const order = new Array<number>(changes.length + pure.length).fill(0)
  const starts = new Int32Array(changes.length + 2)
  for (const number of pure) (starts[(versions[number] as number) + 1] as number)++
  for (let version = 1; version <= changes.length; version++) {
    const position = (starts[version - 1] as number) + (starts[version] as number)
    order[position] = changes[version - 1] as number
    starts[version] = position + 1
  }
  for (const number of pure) order[(starts[versions[number] as number] as number)++] = number
  return order
}

/** The states that a log goes through; version 0 is the initial state. */
interface Versions {
  readonly states: readonly number[]
  /** By version: the latest call of a change up to it. */
  readonly latestCalls: readonly number[]
  /** The first version that an operation called at this time may observe. Must be queried in call order. */
  firstAt(call: number): number
}

/** Undefined if the changes are not legal in this order. */
function versionsAfter(
  changes: readonly number[],
  operations: History<unknown, unknown>,
  specification: Specification,
): Versions | undefined {
  const states = [specification.initial]
  const latestCalls = [Number.NEGATIVE_INFINITY]
  for (let position = 0; position < changes.length; position++) {
    const change = changes[position] as number
    const state = specification.step(states[position] as number, change)
    const { call, return: returned } = operations[change] as Operation<unknown, unknown>
    const latestCall = Math.max(latestCalls[position] as number, call)
    if (state === impossible || (returned ?? Number.POSITIVE_INFINITY) < latestCall)
      return undefined
    states.push(state)
    latestCalls.push(latestCall)
  }
  /** By version: the earliest return of a change after it. */
  const earliestReturns = new Array<number>(states.length).fill(Number.POSITIVE_INFINITY)
  for (let version = changes.length - 1; version >= 0; version--) {
    const { return: returned } = operations[changes[version] as number] as Operation<
      unknown,
      unknown
    >
    earliestReturns[version] = Math.min(
      earliestReturns[version + 1] as number,
      returned ?? Number.POSITIVE_INFINITY,
    )
  }
  let first = 0
  const firstAt = (call: number) => {
    while ((earliestReturns[first] as number) < call) first++
    return first
  }
  return { states, latestCalls, firstAt }
}

/** The positions of read-only operations. An operation called after one of them returned must not precede it. */
class EarlierPositions {
  private readonly operations: History<unknown, unknown>
  private readonly byReturn: readonly number[]
  readonly positions: Int32Array
  private passed = 0
  private latest = 0

  constructor(operations: History<unknown, unknown>, specification: Specification) {
    this.operations = operations
    this.positions = new Int32Array(operations.length)
    const returned = (number: number) => operations[number]?.return as number
    const pure: number[] = []
    for (let number = 0; number < operations.length; number++)
      if (returned(number) !== undefined && specification.isPure(number)) pure.push(number)
    this.byReturn = pure.sort((left, right) => returned(left) - returned(right))
  }

  note(number: number, position: number): void {
    this.positions[number] = position
  }

  /** The latest position of any that returned before `call`. Must be queried in call order. */
  latestBefore(call: number): number {
    for (; this.passed < this.byReturn.length; this.passed++) {
      const number = this.byReturn[this.passed] as number
      if ((this.operations[number]?.return as number) >= call) break
      this.latest = Math.max(this.latest, this.positions[number] as number)
    }
    return this.latest
  }
}
