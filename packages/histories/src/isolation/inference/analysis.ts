import type { AnomalyType } from '../anomalies.ts'
import type { Findings } from '../findings.ts'
import { operationKinds, outcomes, type TransactionTable } from '../storage/transaction-table.ts'
import { Dependencies, edgeKinds } from './dependencies.ts'

/** What the inference for lists and for registers share: their state, and the rules for a single read. */
export class Analysis {
  readonly table: TransactionTable
  readonly findings: Findings
  readonly edges: Dependencies
  /** By micro-operation, the previous one of the same transaction and key, or -1. */
  readonly previous: Int32Array
  /** By micro-operation, the previous write of the same transaction and key, or -1. */
  readonly previousWrite: Int32Array
  /** By micro-operation, the next write of the same transaction and key, or -1. */
  readonly nextWrite: Int32Array
  /** Whether several transactions appended to a list after its longest read, so that their order is unknown. */
  hasUnorderedAppends = false
  /** By indeterminate transaction, a read that returned one of its writes. */
  private readonly observers = new Map<number, number>()

  constructor(table: TransactionTable, findings: Findings) {
    const count = table.operationCount
    this.table = table
    this.findings = findings
    this.edges = new Dependencies(table)
    const previous = new Int32Array(count).fill(-1)
    this.previous = previous
    this.previousWrite = new Int32Array(count).fill(-1)
    this.nextWrite = new Int32Array(count).fill(-1)
    const lastOfKey = new Int32Array(table.keyCodes.length).fill(-1)
    for (let operation = 0; operation < count; operation++) {
      const key = table.key.get(operation)
      const last = lastOfKey[key] as number
      lastOfKey[key] = operation
      if (last < 0 || !table.isSameTransaction(last, operation)) continue
      previous[operation] = last
      this.previousWrite[operation] = this.isWrite(last)
        ? last
        : (this.previousWrite[last] as number)
    }
    for (let operation = count - 1; operation >= 0; operation--) {
      const last = previous[operation] as number
      if (last < 0) continue
      this.nextWrite[last] = this.isWrite(operation)
        ? operation
        : (this.nextWrite[operation] as number)
    }
  }

  isWrite(operation: number): boolean {
    return this.table.kind.get(operation) === operationKinds.write
  }

  /** Whether it is a read of a committed transaction, whose result is known. */
  isRead(operation: number): boolean {
    return this.table.kind.get(operation) === operationKinds.read
  }

  isAborted(write: number): boolean {
    return this.table.outcomeOf(write) === outcomes.fail
  }

  observe(write: number, read: number): void {
    const transaction = this.table.transaction.get(write)
    if (this.table.outcome.get(transaction) !== outcomes.ok) this.observers.set(transaction, read)
  }

  /** The read that shows that an indeterminate transaction committed, or -1. */
  observerOf(transaction: number): number {
    return this.observers.get(transaction) ?? -1
  }

  /** A transaction with an unknown outcome counts as committed once one of its writes was read. */
  isCommitted(operation: number): boolean {
    const transaction = this.table.transaction.get(operation)
    const outcome = this.table.outcome.get(transaction)
    return outcome === outcomes.ok || (outcome !== outcomes.fail && this.observers.has(transaction))
  }

  /** Whether a read is its transaction's first use of a key that it goes on to write. */
  isReadForUpdate(read: number): boolean {
    return this.previous[read] === -1 && this.nextWrite[read] !== -1
  }

  /** Records that a read returned the version that a write installed. */
  readFrom(write: number, read: number): void {
    if (this.isAborted(write) || this.table.isSameTransaction(write, read)) return
    this.edges.add(write, read, edgeKinds.wr)
    if (this.nextWrite[write] !== -1) this.reportIntermediateRead(write, read)
  }

  reportGarbageRead(read: number, code: number): void {
    const { findings } = this
    findings.addAt(
      'garbage-read',
      [read],
      () =>
        `${findings.clause(read)}, but no transaction wrote ${findings.codeText(code)} to that key.`,
    )
  }

  reportAbortedRead(write: number, read: number): void {
    const { findings } = this
    findings.addAt(
      'G1a',
      [write, read],
      () => `${findings.clause(write)} and aborted, but ${findings.clause(read)}.`,
    )
  }

  reportFutureRead(write: number, read: number): void {
    const { findings } = this
    findings.addAt(
      'future-read',
      [read, write],
      () => `${findings.clause(read)} before it ${findings.did(write)}.`,
    )
  }

  /** `earlier` are the micro-operations of the read's own transaction that it contradicts. */
  reportInternal(earlier: readonly number[], read: number): void {
    this.reportContradiction('internal', earlier, read)
  }

  /** Such a read is also `internal`, as in Elle. It has a name of its own because no level allows it. */
  reportMissedOwnWrite(write: number, read: number): void {
    this.reportContradiction('missed-own-write', [write], read)
  }

  private reportContradiction(type: AnomalyType, earlier: readonly number[], read: number): void {
    const { findings } = this
    findings.addAt(type, [...earlier, read], () => {
      const before = earlier.map((operation) => findings.did(operation)).join(' and ')
      return `${findings.name(read)} ${before}, but then ${findings.did(read)}.`
    })
  }

  reportLostUpdate(one: number, other: number): void {
    const { findings } = this
    const [write, otherWrite] = [this.nextWrite[one] as number, this.nextWrite[other] as number]
    findings.addAt(
      'lost-update',
      [one, write, other, otherWrite],
      () =>
        `${findings.name(one)} and ${findings.name(other)} both ${findings.did(one)}. Then ${findings.clause(write)}, and ${findings.clause(otherWrite)}.`,
    )
  }

  private reportIntermediateRead(write: number, read: number): void {
    const { findings } = this
    const next = this.nextWrite[write] as number
    findings.addAt(
      'G1b',
      [write, next, read],
      () =>
        `${findings.clause(write)} and then ${findings.valueText(next)}, but ${findings.clause(read)}, which is the state in between.`,
    )
  }
}
