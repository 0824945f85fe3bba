import type { History, Operation } from '../history.ts'
import { CertainWrites, noValue, type ValueUses } from './value-uses.ts'

/**
 * The limit on stored pairs: this many, plus some for each operation. With more, real time excludes too
 * little to be worth it.
 */
const fewPairs = 100_000
const pairsPerOperation = 64

const bytesPerPair = 16
const bytesPerOperation = 40

/** Adjacency lists: the partners of operation `n` are from `first[n]` up to `first[n + 1]`. */
interface Partners {
  readonly first: Int32Array
  readonly partners: Int32Array
}

/**
 * The possible reads-from relation: which operations may have observed which writes, by real time alone (see
 * `CertainWrites`). As the search linearizes operations, this tracks two things:
 * - An operation is *stranded* if it needs a value and no remaining write can supply it. While a stranded
 *   operation needs the current value, that value must not be overwritten: `mustStay`.
 * - A write is *unseen* if no remaining operation may observe it: neither one that needs the written value,
 *   nor one that only excludes some other value. See `isUnseen`.
 */
export class ValueFlow {
  readonly bytes: number
  private readonly uses: ValueUses
  /**
   * `observers`: for a write, the operations that may observe it. `found`: for the others, the writes that
   * they may observe.
   */
  private readonly observers: Partners
  private readonly found: Partners
  /** By operation that needs a value: the number of remaining writes that it may observe. */
  private readonly writesLeft: Int32Array
  /** By write: the number of remaining operations that may observe it. */
  private readonly observersLeft: Int32Array
  private readonly isTaken: Uint8Array
  /**
   * By value: how many remaining operations that need it have no write left, apart from those counted
   * in `timeless`.
   */
  private readonly stranded: Int32Array
  /** By value: the number of remaining pending writes of it, which may be observed at any time. */
  private readonly timeless: Int32Array
  /** By value: the number of remaining CAS operations with an unknown outcome that compare with it. */
  private readonly compared: Int32Array
  /** Whether the pairs were few enough to store. Otherwise all writes are treated like pending ones. */
  private readonly isSparse: boolean
  private readonly isPending: readonly boolean[]

  /** `operations` are sorted by call; value ids are below `values`. */
  constructor(uses: ValueUses, operations: History<unknown, unknown>, values: number) {
    const count = operations.length
    const pairs = pairsOf(uses, operations)
    this.uses = uses
    this.isSparse = pairs !== undefined
    const { writes, observers } = pairs ?? { writes: [], observers: [] }
    this.observers = partnersOf(count, writes, observers)
    this.found = partnersOf(count, observers, writes)
    this.writesLeft = new Int32Array(count)
    this.observersLeft = new Int32Array(count)
    this.isTaken = new Uint8Array(count)
    this.stranded = new Int32Array(values)
    this.timeless = new Int32Array(values)
    this.compared = new Int32Array(values)
    this.isPending = operations.map((operation) => operation.return === undefined)
    this.bytes = bytesPerPair * writes.length + bytesPerOperation * count
    for (let operation = 0; operation < count; operation++) {
      this.observersLeft[operation] = countOf(this.observers, operation)
      const needsOne = uses.neededBy(operation) !== noValue
      if (needsOne) this.writesLeft[operation] = countOf(this.found, operation)
    }
    for (let operation = 0; operation < count; operation++) this.countAlone(operation, 1)
  }

  /**
   * Whether a remaining operation other than `operation` needs `value`, and no remaining write can restore
   * it.
   */
  mustStay(value: number, operation: number): boolean {
    if ((this.timeless[value] as number) > 0) return false
    const isOwn = this.uses.neededBy(operation) === value && this.writesLeft[operation] === 0
    return (this.stranded[value] as number) > (isOwn ? 1 : 0)
  }

  /** Whether `operation` is a remaining, completed write that no remaining operation may observe. */
  isUnseen(operation: number): boolean {
    return (
      this.isSparse &&
      this.observersLeft[operation] === 0 &&
      !this.isPending[operation] &&
      (this.compared[this.uses.writtenBy(operation)] as number) === 0
    )
  }

  take(operation: number): void {
    this.countAlone(operation, -1)
    this.isTaken[operation] = 1
    this.countPairs(operation, -1)
  }

  putBack(operation: number): void {
    this.countPairs(operation, 1)
    this.isTaken[operation] = 0
    this.countAlone(operation, 1)
  }

  /** Adds or subtracts an operation's contribution to the counters. */
  private countAlone(operation: number, change: 1 | -1): void {
    const { uses } = this
    const needed = uses.neededBy(operation)
    if (needed !== noValue && this.writesLeft[operation] === 0) add(this.stranded, needed, change)
    const compared = uses.comparedBy(operation)
    if (compared !== noValue) add(this.compared, compared, change)
    const written = uses.writtenBy(operation)
    const isTimeless = this.isPending[operation] || !this.isSparse
    if (written !== noValue && isTimeless) add(this.timeless, written, change)
  }

  private countPairs(operation: number, change: 1 | -1): void {
    const { found, observers, writesLeft, stranded, uses } = this
    for (let at = found.first[operation] as number; at < end(found, operation); at++) {
      add(this.observersLeft, found.partners[at] as number, change)
    }
    for (let at = observers.first[operation] as number; at < end(observers, operation); at++) {
      const observer = observers.partners[at] as number
      const needed = uses.neededBy(observer)
      if (needed === noValue) continue
      const before = writesLeft[observer] as number
      writesLeft[observer] = before + change
      if (this.isTaken[observer] === 1) continue
      if (before === 0) add(stranded, needed, -1)
      else if (before + change === 0) add(stranded, needed, 1)
    }
  }
}

function add(counts: Int32Array, index: number, change: number): void {
  counts[index] = (counts[index] as number) + change
}

function end({ first }: Partners, operation: number): number {
  return first[operation + 1] as number
}

function countOf(list: Partners, operation: number): number {
  return end(list, operation) - (list.first[operation] as number)
}

/** The pairs (`from[n]`, `to[n]`), by `from`. */
function partnersOf(count: number, from: readonly number[], to: readonly number[]): Partners {
  const first = new Int32Array(count + 1)
  for (const operation of from) add(first, operation + 1, 1)
  for (let operation = 0; operation < count; operation++) {
    add(first, operation + 1, first[operation] as number)
  }
  const next = first.slice()
  const partners = new Int32Array(from.length)
  for (let pair = 0; pair < from.length; pair++) {
    const operation = from[pair] as number
    partners[next[operation] as number] = to[pair] as number
    add(next, operation, 1)
  }
  return { first, partners }
}

/**
 * The completed writes, each paired with every operation that may observe it. Undefined if there are too
 * many.
 */
function pairsOf(
  uses: ValueUses,
  operations: History<unknown, unknown>,
): { readonly writes: readonly number[]; readonly observers: readonly number[] } | undefined {
  const most = fewPairs + pairsPerOperation * operations.length
  const certain = new CertainWrites(uses, operations)
  const needing = new Map<number, InTime>()
  const avoiding = new InTime(operations)
  for (let operation = 0; operation < operations.length; operation++) {
    const needed = uses.neededBy(operation)
    if (needed !== noValue) {
      let list = needing.get(needed)
      if (list === undefined) {
        list = new InTime(operations)
        needing.set(needed, list)
      }
      list.add(operation)
    }
    if (uses.avoidedBy(operation) !== noValue) avoiding.add(operation)
  }
  const writes: number[] = []
  const observers: number[] = []
  for (let write = 0; write < operations.length; write++) {
    const { call, return: returned } = operations[write] as Operation<unknown, unknown>
    const value = uses.writtenBy(write)
    if (value === noValue || returned === undefined) continue
    const horizon = certain.firstReturnAfter(returned)
    const pair = (observer: number) => {
      if (observer === write) return
      writes.push(write)
      observers.push(observer)
    }
    needing.get(value)?.forEach(call, horizon, pair)
    avoiding.forEach(call, horizon, (observer) => {
      if (uses.avoidedBy(observer) !== value) pair(observer)
    })
    if (writes.length > most) return undefined
  }
  return { writes, observers }
}

/** Operations in the order of their calls. */
class InTime {
  private readonly operations: History<unknown, unknown>
  private readonly numbers: number[] = []
  /** The latest return of an operation and all before it. */
  private readonly latestReturns: number[] = []

  constructor(operations: History<unknown, unknown>) {
    this.operations = operations
  }

  add(operation: number): void {
    const { return: returned = Number.POSITIVE_INFINITY } = this.operation(operation)
    this.numbers.push(operation)
    this.latestReturns.push(Math.max(this.latestReturns.at(-1) ?? returned, returned))
  }

  /** Those that returned at or after `from`, and were called by `until`. */
  forEach(from: number, until: number, visit: (operation: number) => void): void {
    let low = 0
    let high = this.numbers.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.latestReturns[middle] as number) < from) low = middle + 1
      else high = middle
    }
    for (let index = low; index < this.numbers.length; index++) {
      const operation = this.numbers[index] as number
      const { call, return: returned = Number.POSITIVE_INFINITY } = this.operation(operation)
      if (call > until) return
      if (returned >= from) visit(operation)
    }
  }

  private operation(number: number): Operation<unknown, unknown> {
    return this.operations[number] as Operation<unknown, unknown>
  }
}
