import type { History } from '../history.ts'
import { noValue, type ValueUses } from './value-uses.ts'

/**
 * Detects dead ends caused by appends. Until a value is overwritten, it only grows. So if no remaining
 * overwrite was called before a remaining read returned, the current value must be a prefix of what that read
 * returned. Otherwise the search is in a dead end.
 */
export class AppendFlow {
  private readonly uses: ValueUses
  private readonly operations: History<unknown, unknown>
  private readonly isTaken: Uint8Array
  /** Completed reads sorted by return, and overwrites sorted by call. */
  private readonly reads: Queue
  private readonly replacing: Queue

  /** `operations` are sorted by call. */
  constructor(uses: ValueUses, operations: History<unknown, unknown>) {
    this.uses = uses
    this.operations = operations
    this.isTaken = new Uint8Array(operations.length)
    const numbers = operations.map((_, number) => number)
    const returned = (number: number) => operations[number]?.return ?? Number.POSITIVE_INFINITY
    const reads = numbers
      .filter((n) => uses.neededBy(n) !== noValue && operations[n]?.return !== undefined)
      .sort((a, b) => returned(a) - returned(b))
    const replacing = numbers.filter((number) => uses.writtenBy(number) !== noValue)
    this.reads = new Queue(reads, operations.length)
    this.replacing = new Queue(replacing, operations.length)
  }

  /**
   * The result of the first remaining read other than `operation`, if the value can only grow until then once
   * `operation` is linearized. Otherwise `noValue`.
   */
  grownInto(operation: number): number {
    const read = this.reads.first(this.isTaken, operation)
    if (read === undefined) return noValue
    const replacing = this.replacing.first(this.isTaken, operation)
    const returned = this.operations[read]?.return as number
    const mayBeReplaced =
      replacing !== undefined && (this.operations[replacing]?.call as number) <= returned
    return mayBeReplaced ? noValue : this.uses.neededBy(read)
  }

  take(operation: number): void {
    this.isTaken[operation] = 1
  }

  putBack(operation: number): void {
    this.isTaken[operation] = 0
    this.reads.putBack(operation)
    this.replacing.putBack(operation)
  }
}

/** A fixed sequence of operations that can find the first remaining one. */
class Queue {
  private readonly numbers: readonly number[]
  /** The index of each operation, or -1. */
  private readonly indexOf: Int32Array
  /** No operation before this index remains. */
  private from = 0

  constructor(numbers: readonly number[], count: number) {
    this.numbers = numbers
    this.indexOf = new Int32Array(count).fill(-1)
    for (const [index, number] of numbers.entries()) this.indexOf[number] = index
  }

  /** The first remaining operation other than `except`. */
  first(isTaken: Uint8Array, except: number): number | undefined {
    const { numbers } = this
    while (this.from < numbers.length && isTaken[numbers[this.from] as number] === 1) this.from++
    for (let index = this.from; index < numbers.length; index++) {
      const number = numbers[index] as number
      if (number !== except && isTaken[number] === 0) return number
    }
    return undefined
  }

  putBack(operation: number): void {
    const index = this.indexOf[operation] as number
    if (index !== -1 && index < this.from) this.from = index
  }
}
