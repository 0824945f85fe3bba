import { HistoryError } from '@quorate/properties/history'
import { checkLineOrder, repeatedIndexError } from '../readers/line-order.ts'
import { type EventType, eventTypeOf, isClientName } from '../readers/recorded-event.ts'
import { mayBeSorted } from '../readers/sorted-lines.ts'
import {
  EventRecorder,
  excerpt,
  isOtherFunction,
  PairingError,
  type TransactionEvent,
} from './event-recorder.ts'
import { EventTimes } from './event-times.ts'
import type { TransactionModel } from './report.ts'
import { IntList } from './storage/int-list.ts'
import { outcomes } from './storage/transaction-table.ts'
import { ValueCodes } from './storage/value-codes.ts'

/**
 * Records a history in the order in which its events happened: by time, then by index, and then by arrival.
 *
 * Events go into the table as they arrive, because keeping them as objects would take far more memory. If they
 * turn out to be out of order, they are rebuilt from that table, in the right order, and recorded again.
 */
export class EventOrder {
  /** The events of the nemesis. */
  private faults = 0
  /** The events of clients that were not transactions. */
  private skipped = 0
  /** The functions of those events. */
  readonly otherFunctions = new Set<string>()
  private recorder: EventRecorder
  private clock: EventTimes | undefined
  private arrivals = 0
  /** Whether each event has an index that numbers events. Some recorders number transactions instead. */
  private areIndexed = true
  /** Set once an event cannot be paired in the order of arrival. That event and all later ones wait for the sort. */
  private isDeferring = false

  // By event of a client, in the order of arrival.
  private readonly times: number[] = []
  private readonly indexes = new IntList()
  private readonly lines = new IntList()
  /** -1 for an event that the recorder does not have. */
  private readonly transactions = new IntList()
  private readonly isCompletion = new IntList()
  /** The events that cannot be rebuilt from the table. */
  private readonly kept = new Map<number, TransactionEvent>()

  constructor(model: TransactionModel | undefined, maxExamples: number) {
    this.recorder = new EventRecorder(model, new ValueCodes(), maxExamples)
  }

  /** The events that were not transactions. */
  get otherEvents(): number {
    return this.faults + this.skipped
  }

  add(event: TransactionEvent, line = this.arrivals + 1): void {
    const position = this.arrivals++
    if (typeof event !== 'object' || event === null) {
      throw new HistoryError(`line ${line} has ${excerpt(event)}; expected an event`)
    }
    if (typeof event.process === 'string' && !isClientName(event.process)) {
      this.faults++
      return
    }
    const type = typeOf(event, line)
    this.clock ??= new EventTimes(event, line)
    const time = this.clock.of(event, line)
    const hasIndex = event.index === ((event.index as number) | 0)
    const index = hasIndex ? (event.index as number) : position
    // Jepsen gives events the index -1 until it numbers them.
    if (!hasIndex || index < 0) this.areIndexed = false
    const transaction = this.recordOrDefer(event, type, index, line)
    const { outcome } = this.recorder.table
    if (
      transaction < 0 ||
      outcome.get(transaction) === outcomes.mismatched ||
      isOtherFunction(event)
    ) {
      this.kept.set(this.times.length, event)
    }
    this.times.push(time)
    this.indexes.push(index)
    this.lines.push(line)
    this.transactions.push(transaction)
    this.isCompletion.push(Number(type !== 'invoke'))
  }

  /** @throws HistoryError if the order of the events is contradictory, or does not pair them */
  finish(): EventRecorder {
    const isTimed = this.clock?.giveOrder === true
    if (this.areIndexed && this.isIndexSharedWithinTransaction()) this.areIndexed = false
    const { times, indexes, areIndexed } = this
    const compare = (a: number, b: number) =>
      (isTimed ? (times[a] as number) - (times[b] as number) : 0) ||
      (areIndexed ? indexes.get(a) - indexes.get(b) : 0)
    const order = times.map((_, event) => event)
    const isSorted = order.every((event) => event === 0 || compare(event - 1, event) <= 0)
    if (!isSorted) order.sort(compare)
    if (!isTimed && areIndexed) this.refuseRepeatedIndex(order)
    if (!isSorted || this.isDeferring) this.recordAgain(order)
    // In other files, `finishAsSorted` may record the kept events again.
    if (isTimed || areIndexed) this.kept.clear()
    if (isTimed) this.overlapEqualTimes(order)
    else checkLineOrder(this.timedEvents(order), areIndexed)
    return this.recorder
  }

  /** After `finish`: the history in the order of its timestamps, if its lines may have been sorted by them. */
  finishAsSorted(): EventRecorder | undefined {
    if (this.clock?.giveOrder || this.areIndexed || this.times.some(Number.isNaN)) return undefined
    const order = this.times.map((_, event) => event)
    if (!mayBeSorted(this.timedEvents(order))) return undefined
    this.recordAgain(order)
    this.overlapEqualTimes(order)
    return this.recorder
  }

  private recordOrDefer(
    event: TransactionEvent,
    type: EventType,
    index: number,
    line: number,
  ): number {
    if (this.isDeferring) return -1
    try {
      return this.record(event, type, index, line)
    } catch (error) {
      const maySort = this.clock?.giveOrder === true || this.areIndexed
      if (!(error instanceof PairingError && maySort)) throw error
      this.isDeferring = true
      return -1
    }
  }

  private record(event: TransactionEvent, type: EventType, index: number, line: number): number {
    const transaction = this.recorder.add(event, type, index, line)
    if (transaction < 0) {
      this.skipped++
      this.otherFunctions.add(excerpt(event.f))
    }
    return transaction
  }

  private recordAgain(order: readonly number[]): void {
    const { recorder: first, transactions } = this
    this.recorder = new EventRecorder(
      first.table.model,
      first.table.codes,
      first.findings.maxExamples,
    )
    this.skipped = 0
    this.otherFunctions.clear()
    for (const one of order) {
      const event =
        this.kept.get(one) ?? first.eventOf(transactions.get(one), this.isCompletion.get(one) === 1)
      const line = this.lines.get(one)
      transactions.set(one, this.record(event, typeOf(event, line), this.indexes.get(one), line))
    }
  }

  private isIndexSharedWithinTransaction(): boolean {
    const { index, completionLine } = this.recorder.table
    return this.times.some((_, event) => {
      const transaction = this.transactions.get(event)
      if (transaction < 0 || this.isCompletion.get(event) === 1) return false
      // The table has the index of the completion.
      return (
        completionLine.get(transaction) >= 0 && index.get(transaction) === this.indexes.get(event)
      )
    })
  }

  private refuseRepeatedIndex(order: readonly number[]): void {
    const { indexes, lines } = this
    for (let i = 1; i < order.length; i++) {
      const [earlier, later] = [order[i - 1] as number, order[i] as number]
      if (indexes.get(earlier) === indexes.get(later))
        throw repeatedIndexError(indexes.get(later), lines.get(later), lines.get(earlier))
    }
  }

  /** A transaction does not precede those that were invoked at the same time as its completion. */
  private overlapEqualTimes(order: readonly number[]): void {
    const { table } = this.recorder
    if (!table.hasInvocations) return
    // Going backwards, the last transaction that was invoked at the current time, or -1.
    let lastInvoked = -1
    let now = Number.NaN
    for (const event of order.toReversed()) {
      const transaction = this.transactions.get(event)
      if (transaction < 0) continue
      if (this.times[event] !== now) lastInvoked = -1
      now = this.times[event] as number
      if (this.isCompletion.get(event) === 0) lastInvoked = Math.max(lastInvoked, transaction)
      else if (lastInvoked >= 0) {
        table.invokedBeforeCompletion.set(transaction, lastInvoked + 1)
        table.hasEqualTimes = true
      }
    }
  }

  private *timedEvents(order: readonly number[]) {
    const { table } = this.recorder
    for (const event of order) {
      const time = this.times[event] as number
      const transaction = this.transactions.get(event)
      if (transaction < 0 || Number.isNaN(time)) continue
      const isCompletion = this.isCompletion.get(event) === 1
      yield {
        line: this.lines.get(event),
        process: String(table.process.get(transaction)),
        isClient: true,
        type: isCompletion ? table.outcomeNameOf(transaction) : ('invoke' as const),
        f: 'transaction',
        time,
      }
    }
  }
}

function typeOf({ type }: TransactionEvent, line: number): EventType {
  if (type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info') return type
  const known = typeof type === 'string' ? eventTypeOf(type) : undefined
  if (known !== undefined) return known
  const found = type === undefined ? 'no type' : `the type ${excerpt(type)}`
  throw new HistoryError(`line ${line} has ${found}; expected invoke, ok, fail or info`)
}
