import { utf8Length } from '@quorate/primitives/utf8'
import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import { maxRangeBytes } from '@quorate/state-machines/key-value-encoding'
import type { History, Operation } from '../history.ts'
import { absent, type Cell } from './cell.ts'
import { type Contradiction, impossible, type Specification } from './model.ts'
import { TupleNumbers } from './tuple-numbers.ts'

/** A command of the key-value store, or an append. Appends occur in the recorded histories of other stores. */
export type KeyValueAction =
  | KeyValueCommand
  /** Appends `value` to the key's current value. An absent value counts as the empty string. */
  | { readonly kind: 'append'; readonly key: string; readonly value: string }

/** The result of a `KeyValueAction`. */
export type KeyValueOutcome =
  | KeyValueResult
  | { readonly kind: 'append' }
  /** A delete in a store that does not report whether the key existed. */
  | { readonly kind: 'delete'; readonly existed: undefined }

type RangeCommand = Extract<KeyValueAction, { kind: 'range' }>
type RangeResult = Extract<KeyValueOutcome, { kind: 'range' }>

/** The operations on one key, and their indexes in the whole partition. */
export interface KeyOperations {
  readonly key: string
  readonly cell: Cell
  readonly indexes: readonly number[]
}

/** The result of a range, with keys and values as ids. */
interface RangeAnswer {
  /** The keys that begin with the prefix: from `first` up to, not including, `end`. */
  readonly first: number
  readonly end: number
  readonly keys: readonly number[]
  readonly values: readonly number[]
  /**
   * Whether entries were left out. That is legal if the limit was reached (`full`), or if the next entry does
   * not fit.
   */
  readonly more: boolean
  readonly full: boolean
  readonly bytesLeft: number
}

/** Stands for the key of a range. */
const none = -1

/**
 * Operations on several keys, including ranges. Keys are numbered in ascending order, and the state is the id
 * of the tuple of their values.
 */
export class ManyKeys implements Specification {
  readonly initial: number
  private readonly keys: readonly string[]
  private readonly cells: readonly Cell[]
  private readonly perKey: readonly KeyOperations[]
  /** The key of an operation, and the operation's index in that key's cell. */
  private readonly keyOf: Int32Array
  private readonly numberInCell: Int32Array
  /** Completed ranges. */
  private readonly answers = new Map<number, RangeAnswer>()
  private readonly states: TupleNumbers

  /** `perKey` has all keys that operations name or that ranges returned, in ascending order. */
  constructor(
    operations: History<KeyValueAction, KeyValueOutcome>,
    perKey: readonly KeyOperations[],
  ) {
    this.keys = perKey.map(({ key }) => key)
    this.cells = perKey.map(({ cell }) => cell)
    this.perKey = perKey
    this.keyOf = new Int32Array(operations.length).fill(none)
    this.numberInCell = new Int32Array(operations.length)
    for (const [key, { indexes }] of perKey.entries()) {
      for (const [number, operation] of indexes.entries()) {
        this.keyOf[operation] = key
        this.numberInCell[operation] = number
      }
    }
    const keyNumbers = new Map(this.keys.map((key, number) => [key, number]))
    for (const [operation, { command, result }] of operations.entries()) {
      if (command.kind !== 'range' || result?.kind !== 'range') continue
      this.answers.set(operation, this.answer(command, result, keyNumbers))
    }
    this.states = new TupleNumbers(this.keys.length)
    for (const [key, cell] of this.cells.entries()) this.states.next[key] = cell.initial
    this.initial = this.states.numberOfNext()
  }

  get bytes(): number {
    let bytes = this.states.bytesForNext
    for (const cell of this.cells) bytes += cell.bytes
    return bytes
  }

  describe(state: number): string {
    const entries: string[] = []
    for (const [key, cell] of this.cells.entries()) {
      const value = this.states.word(state, key)
      if (value === absent) continue
      entries.push(`${JSON.stringify(this.keys[key])} = ${cell.describe(value)}`)
    }
    return entries.length === 0 ? 'nothing' : entries.join(', ')
  }

  step(state: number, operation: number): number {
    const key = this.keyOf[operation] as number
    if (key === none) return this.isAnswered(state, operation) ? state : impossible
    const before = this.states.word(state, key)
    const after = this.cellOf(key).step(before, this.numberInCell[operation] as number)
    if (after === impossible) return impossible
    if (after === before) return state
    this.states.copyToNext(state)
    this.states.next[key] = after
    return this.states.numberOfNext()
  }

  isPure(operation: number): boolean {
    const key = this.keyOf[operation] as number
    return key === none || this.cellOf(key).isPure(this.numberInCell[operation] as number)
  }

  /** Each range is in a separate equivalence class. */
  equivalenceClass(operation: number): number {
    const key = this.keyOf[operation] as number
    const own =
      key === none
        ? operation
        : this.cellOf(key).equivalenceClass(this.numberInCell[operation] as number)
    return own * (this.keys.length + 1) + key + 1
  }

  /**
   * A contradiction on one key is a contradiction overall, but a linearization of one key is not enough.
   * Ranges are ignored.
   */
  decide(operations: History<unknown, unknown>): Contradiction | undefined {
    for (const { cell, indexes } of this.perKey) {
      const decided = cell.decide(ofKey(operations, indexes))
      if (decided !== undefined && 'contradictedBy' in decided) return decided
    }
    return undefined
  }

  /** Always for 'states', because ranges observe values too, and cells do not know about ranges. */
  beginSearch(operations: History<unknown, unknown>): void {
    for (const { cell, indexes } of this.perKey) {
      cell.beginSearch(ofKey(operations, indexes), 'states')
    }
  }

  take(operation: number): void {
    const key = this.keyOf[operation] as number
    if (key !== none) this.cellOf(key).take(this.numberInCell[operation] as number)
  }

  putBack(operation: number): void {
    const key = this.keyOf[operation] as number
    if (key !== none) this.cellOf(key).putBack(this.numberInCell[operation] as number)
  }

  /** Does not consider what ranges need. */
  isDeadEnd(state: number, operation: number): boolean {
    const key = this.keyOf[operation] as number
    if (key === none) return false
    const value = this.states.word(state, key)
    return this.cellOf(key).isDeadEnd(value, this.numberInCell[operation] as number)
  }

  /** Never: an operation does not change the other keys. */
  overwrites(): boolean {
    return false
  }

  isUnseen(): boolean {
    return false
  }

  private cellOf(key: number): Cell {
    return this.cells[key] as Cell
  }

  private answer(
    { prefix, limit }: RangeCommand,
    { entries, more }: RangeResult,
    keyNumbers: ReadonlyMap<string, number>,
  ): RangeAnswer {
    const first = this.keys.findIndex((key) => key.startsWith(prefix))
    const covered = this.keys.filter((key) => key.startsWith(prefix)).length
    const keys = entries.map(({ key }) => keyNumbers.get(key) as number)
    let bytesLeft = maxRangeBytes
    for (const { key, value } of entries) bytesLeft -= utf8Length(key) + utf8Length(value)
    return {
      first,
      end: first + covered,
      keys,
      values: entries.map(({ value }, index) => this.cellOf(keys[index] as number).numberOf(value)),
      more,
      full: entries.length === limit,
      bytesLeft,
    }
  }

  /** Whether a range in `state` returns the recorded result. A pending range may return anything. */
  private isAnswered(state: number, operation: number): boolean {
    const answer = this.answers.get(operation)
    if (answer === undefined) return true
    let found = 0
    for (let key = answer.first; key < answer.end; key++) {
      const value = this.states.word(state, key)
      if (value === absent) continue
      // The first entry left out decides, whatever follows.
      if (found === answer.keys.length) return answer.more && this.hasNoRoom(key, value, answer)
      if (answer.keys[found] !== key || answer.values[found] !== value) return false
      found++
    }
    return found === answer.keys.length && !answer.more
  }

  private hasNoRoom(key: number, value: number, answer: RangeAnswer): boolean {
    if (answer.full) return true
    const text = this.cellOf(key).valueOf(value) as string
    return utf8Length(this.keys[key] as string) + utf8Length(text) > answer.bytesLeft
  }
}

function ofKey(
  operations: History<unknown, unknown>,
  indexes: readonly number[],
): History<unknown, unknown> {
  return indexes.map((index) => operations[index] as Operation<unknown, unknown>)
}
