import type { History } from '../history.ts'
import { AppendFlow } from './append-flow.ts'
import { lostAppend, type TextUses } from './lost-appends.ts'
import { type Contradiction, impossible, type SearchPurpose, type Specification } from './model.ts'
import { ValueFlow } from './value-flow.ts'
import { noValue } from './value-uses.ts'
import { orderByZones } from './zones.ts'

/** The id of the absent value: the key does not exist, or the register was never written. */
export const absent = 0

/** The effect of an operation, as derived from its command and result. */
const actions = {
  /** No effect in any state: a read without a response, or a malformed command. */
  nothing: 0,
  read: 1,
  write: 2,
  swap: 3,
  failedSwap: 4,
  pendingSwap: 5,
  append: 6,
  removal: 7,
} as const

/** Formats a value for display; undefined means absent. */
export type ValueText = (value: string | undefined) => string

const plainValueText: ValueText = (value) => value ?? 'nothing'

/** The approximate table overhead of a value in bytes, excluding its text. */
const bytesPerValue = 120

/**
 * The operations on one cell: a value that can be read, written, compared-and-swapped, removed and appended
 * to. A register is a cell, and so is each key of a key-value store. The state is the id of the interned
 * value.
 */
export class Cell implements Specification, TextUses {
  readonly initial: number
  private ownBytes = 0
  private readonly actions: Uint8Array
  /** The value that an operation read or compares with. */
  private readonly expected: Int32Array
  /** The value that it writes or appends. */
  private readonly written: Int32Array

  private readonly values: (string | undefined)[] = []
  private readonly numbers = new Map<string | undefined, number>()
  /** By value and suffix: the id of their concatenation. */
  private readonly appended = new Map<number, Map<number, number>>()

  /** The number of remaining appends, which may turn any value into any other. */
  private appends = 0
  /** Which operations may have observed which writes. Set during a search. */
  private flow: ValueFlow | undefined
  private appendFlow: AppendFlow | undefined
  /** All values that some operation expects, sorted. Set during a search for a linearization. */
  private sought: readonly string[] | undefined
  /** One value that represents all values that are not a prefix of an expected one. */
  private unsought = noValue

  private readonly valueText: ValueText
  private readonly equivalenceClasses = new Map<string, number>()

  /** Creates `count` operations, which have no effect until `read`, `write` and so on define them. */
  constructor(count: number, initialValue: string | undefined, valueText = plainValueText) {
    this.valueText = valueText
    this.actions = new Uint8Array(count)
    this.expected = new Int32Array(count)
    this.written = new Int32Array(count)
    this.numberOf(undefined)
    this.initial = this.numberOf(initialValue)
  }

  get bytes(): number {
    return this.ownBytes + (this.flow?.bytes ?? 0)
  }

  /** A read that returned `value`. */
  read(operation: number, value: string | undefined): void {
    this.set(operation, actions.read, value, undefined)
  }

  write(operation: number, value: string | undefined): void {
    this.set(operation, actions.write, undefined, value)
  }

  /** `swapped` is undefined if the outcome is unknown. */
  compareAndSwap(
    operation: number,
    expected: string | undefined,
    value: string | undefined,
    swapped: boolean | undefined,
  ): void {
    const known = swapped ? actions.swap : actions.failedSwap
    this.set(operation, swapped === undefined ? actions.pendingSwap : known, expected, value)
  }

  /** `existed`: there was a value to remove; undefined if the outcome is unknown. */
  remove(operation: number, existed: boolean | undefined): void {
    const known = existed ? actions.removal : actions.read
    this.set(operation, existed === undefined ? actions.write : known, undefined, undefined)
  }

  /** Appends `value` to the key's current value. An absent value counts as the empty string. */
  append(operation: number, value: string): void {
    this.set(operation, actions.append, undefined, value)
  }

  private set(
    operation: number,
    action: number,
    expected: string | undefined,
    written: string | undefined,
  ): void {
    this.actions[operation] = action
    this.expected[operation] = expected === undefined ? absent : this.numberOf(expected)
    this.written[operation] = written === undefined ? absent : this.numberOf(written)
    if (action === actions.append) this.appends++
  }

  describe(state: number): string {
    return this.valueText(this.valueOf(state))
  }

  step(state: number, operation: number): number {
    const written = this.written[operation] as number
    const asExpected = state === this.expected[operation]
    switch (this.actions[operation]) {
      case actions.nothing:
        return state
      case actions.read:
        return asExpected ? state : impossible
      case actions.write:
        return written
      case actions.swap:
        return asExpected ? written : impossible
      case actions.failedSwap:
        return asExpected ? impossible : state
      case actions.pendingSwap:
        return asExpected ? written : state
      case actions.append:
        return this.concatenation(state, written)
      case actions.removal:
        return state === absent ? impossible : absent
      default:
        throw new Error(`operation ${operation} does not belong to this cell`)
    }
  }

  isPure(operation: number): boolean {
    switch (this.actions[operation]) {
      case actions.nothing:
      case actions.read:
      case actions.failedSwap:
        return true
      case actions.swap:
      case actions.pendingSwap:
        return this.expected[operation] === this.written[operation]
      default:
        return false
    }
  }

  equivalenceClass(operation: number): number {
    const { actions: what, expected, written } = this
    const text = `${what[operation]} ${expected[operation]} ${written[operation]}`
    let number = this.equivalenceClasses.get(text)
    if (number === undefined) {
      number = this.equivalenceClasses.size
      this.equivalenceClasses.set(text, number)
    }
    return number
  }

  decide(operations: History<unknown, unknown>): readonly number[] | Contradiction | undefined {
    return this.appends > 0 ? lostAppend(this, operations) : orderByZones(this, operations)
  }

  beginSearch(operations: History<unknown, unknown>, purpose: SearchPurpose): void {
    if (purpose === 'linearization' && this.appends > 0) {
      this.appended.clear()
      const values = Array.from(this.expected, (number) => this.valueOf(number) ?? '')
      this.sought = [...new Set(values)].sort((a, b) => (a < b ? -1 : 1))
    }
    this.flow = new ValueFlow(this, operations, this.values.length)
    if (this.appends > 0) this.appendFlow = new AppendFlow(this, operations)
  }

  take(operation: number): void {
    if (this.actions[operation] === actions.append) this.appends--
    this.flow?.take(operation)
    this.appendFlow?.take(operation)
  }

  putBack(operation: number): void {
    if (this.actions[operation] === actions.append) this.appends++
    this.flow?.putBack(operation)
    this.appendFlow?.putBack(operation)
  }

  isDeadEnd(state: number, operation: number): boolean {
    if (this.appends === 0 && this.flow?.mustStay(state, operation)) return true
    const found = this.appendFlow?.grownInto(operation) ?? noValue
    if (found === noValue) return false
    const next = this.valueOf(this.step(state, operation))
    return next !== undefined && !(this.valueOf(found)?.startsWith(next) ?? false)
  }

  overwrites(operation: number): boolean {
    return this.actions[operation] === actions.write
  }

  isUnseen(operation: number): boolean {
    return (
      this.overwrites(operation) && this.appends === 0 && (this.flow?.isUnseen(operation) ?? false)
    )
  }

  neededBy(operation: number): number {
    const action = this.actions[operation]
    const needs = action === actions.read || action === actions.swap
    return needs ? (this.expected[operation] as number) : noValue
  }

  avoidedBy(operation: number): number {
    switch (this.actions[operation]) {
      case actions.failedSwap:
        return this.expected[operation] as number
      case actions.removal:
        return absent
      default:
        return noValue
    }
  }

  comparedBy(operation: number): number {
    const isPendingSwap = this.actions[operation] === actions.pendingSwap && !this.isPure(operation)
    return isPendingSwap ? (this.expected[operation] as number) : noValue
  }

  writtenBy(operation: number): number {
    switch (this.actions[operation]) {
      case actions.write:
      case actions.removal:
        return this.written[operation] as number
      case actions.swap:
      case actions.pendingSwap:
        return this.isPure(operation) ? noValue : (this.written[operation] as number)
      default:
        return noValue
    }
  }

  appendedBy(operation: number): number {
    return this.actions[operation] === actions.append
      ? (this.written[operation] as number)
      : noValue
  }

  /** Interns `value` and returns its id. */
  numberOf(value: string | undefined): number {
    const known = this.numbers.get(value)
    if (known !== undefined) return known
    const number = this.values.push(value) - 1
    this.numbers.set(value, number)
    this.ownBytes += bytesPerValue + 2 * (value?.length ?? 0)
    return number
  }

  /** The value with this id; undefined for `absent`. */
  valueOf(number: number): string | undefined {
    return this.values[number]
  }

  /**
   * Values that are not a prefix of any expected value are equivalent for the search, and stay so under
   * appends. Until they are overwritten, no operation that needs a value is legal, and all others are.
   */
  private merged(value: string): number {
    if (this.sought === undefined || isBeginning(value, this.sought)) return this.numberOf(value)
    if (this.unsought === noValue) this.unsought = this.numberOf(value)
    return this.unsought
  }

  private concatenation(first: number, second: number): number {
    if (first === this.unsought) return first
    let row = this.appended.get(first)
    if (row === undefined) {
      row = new Map()
      this.appended.set(first, row)
    }
    const known = row.get(second)
    if (known !== undefined) return known
    const number = this.merged((this.values[first] ?? '') + this.values[second])
    row.set(second, number)
    return number
  }
}

/** Whether `text` is a prefix of one of the sorted `texts`. */
function isBeginning(text: string, texts: readonly string[]): boolean {
  let low = 0
  let high = texts.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((texts[middle] as string) < text) low = middle + 1
    else high = middle
  }
  return texts[low]?.startsWith(text) ?? false
}
