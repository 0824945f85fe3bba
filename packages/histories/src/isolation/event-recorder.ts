import { shortened } from '@quorate/primitives/shortened-text'
import { HistoryError } from '@quorate/properties/history'
import { type EventType, withoutColon } from '../readers/recorded-event.ts'
import { Findings } from './findings.ts'
import type { TransactionModel } from './report.ts'
import { IntList } from './storage/int-list.ts'
import { operationKinds, outcomes, TransactionTable } from './storage/transaction-table.ts'
import { jsonText, nil, type ValueCodes } from './storage/value-codes.ts'

/** An event of a history, as Jepsen records it. Other fields are ignored. */
export interface TransactionEvent {
  /**
   * A transaction has an `invoke` event, followed by `ok` (committed), `fail` (certainly aborted) or `info` (unknown).
   */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  /** The client, which runs one transaction at a time. Events of the process `nemesis` are skipped. */
  readonly process?: number | string
  /** The micro-operations: `['append', key, element]`, `['w', key, value]` and `['r', key, result]`. */
  readonly value?: unknown
  /**
   * The event's function, normally `txn`. An event with another function is skipped, unless it has micro-operations.
   */
  readonly f?: string
  /**
   * The event's number, by which the report names the transaction. Events without times are ordered by their
   * indexes, and so are the events of one process that have equal times.
   */
  readonly index?: number
  /**
   * When the event happened, as a number or as a date in the format of RFC 3339. If one event of a client has a time, all
   * need one, and the times give the order of the events.
   */
  readonly time?: number | bigint | string
  /** @internal Jepsen's EDN is ordered by index or by line, and its times can only contradict that order. */
  readonly isTimeAdvisory?: boolean
}

/** An event cannot be paired with the events before it. Sorting the events may fix that. */
export class PairingError extends HistoryError {}

const expected = 'expected micro-operations such as [["append", 1, 5], ["r", 2, null]]'
export const excerpt = (value: unknown) => shortened(jsonText(value), 200)

/** Validates the events of clients, pairs completions with their invocations, and fills a table. */
export class EventRecorder {
  readonly table: TransactionTable
  readonly findings: Findings
  private readonly keys = new Map<number, number>()
  private readonly processes = new Map<number, number>()
  /** By process, its transaction that has not completed. */
  private readonly pending = new IntList()
  /** The line from which the model was detected. */
  private modelLine: number | undefined

  constructor(model: TransactionModel | undefined, codes: ValueCodes, maxExamples: number) {
    this.table = new TransactionTable(model, codes)
    this.findings = new Findings(this.table, maxExamples)
  }

  /**
   * Returns the event's transaction, or -1 if the event belongs to another function.
   * @throws PairingError before it has stored anything of the event
   */
  add(event: TransactionEvent, type: EventType, index: number, line: number): number {
    const process = this.processOf(event.process)
    const pending = this.pending.get(process)
    if (type !== 'invoke' && pending >= 0) {
      this.complete(pending, type, event.value, index, line)
      return pending
    }
    if (isOtherFunction(event)) return -1
    this.checkPairing(event, type, pending, line)
    const transaction = this.begin(process, event.value, type, index, line)
    if (type !== 'invoke') this.complete(transaction, type, event.value, index, line)
    return transaction
  }

  /** One of a transaction's two events, rebuilt from the table. */
  eventOf(transaction: number, isCompletion: boolean): TransactionEvent {
    const { table } = this
    const { codes } = table
    const isList = table.model === 'list-append'
    const value: unknown[] = []
    const end = table.endOperation(transaction)
    for (let operation = table.firstOperation.get(transaction); operation < end; operation++) {
      const key = codes.originalOf(table.keyCodes.get(table.key.get(operation)))
      const kind = table.kind.get(operation)
      const code = table.value.get(operation)
      if (kind === operationKinds.write)
        value.push([isList ? 'append' : 'w', key, codes.originalOf(code)])
      else if (kind === operationKinds.unknownRead || !isCompletion) value.push(['r', key, null])
      else if (!isList) value.push(['r', key, codes.originalOf(code)])
      else value.push(['r', key, table.elementsOf(operation).map((one) => codes.originalOf(one))])
    }
    const process = codes.originalOf(table.processCodes.get(table.process.get(transaction)))
    return {
      type: isCompletion ? table.outcomeNameOf(transaction) : 'invoke',
      ...(process !== null && { process: process as number | string }),
      value,
    }
  }

  private checkPairing(event: TransactionEvent, type: string, pending: number, line: number): void {
    const { table } = this
    if (table.transactionCount === 0) table.hasInvocations = type === 'invoke'
    if (pending < 0 && table.hasInvocations === (type === 'invoke')) return
    const who =
      event.process === undefined ? 'without a process' : `of process ${excerpt(event.process)}`
    if (pending >= 0) {
      throw new PairingError(
        `line ${line} invokes a transaction ${who}, but the one of line ${table.invocationLine.get(pending)} has not completed; give each concurrent client its own process`,
      )
    }
    throw new PairingError(
      table.hasInvocations
        ? `line ${line} completes a transaction ${who} that was not invoked`
        : `line ${table.completionLine.get(0)} completes a transaction that was not invoked; events must be in the order in which they happened`,
    )
  }

  private begin(
    process: number,
    value: unknown,
    type: EventType,
    index: number,
    line: number,
  ): number {
    if (!Array.isArray(value)) {
      const message = `line ${line} has the value ${excerpt(value)}; ${expected}`
      // A completion needs no value if its invocation turns up later.
      throw type === 'invoke' ? new HistoryError(message) : new PairingError(message)
    }
    const { table } = this
    const transaction = table.transactionCount
    table.outcome.push(outcomes.info)
    table.process.push(process)
    table.index.push(index)
    table.invocationLine.push(type === 'invoke' ? line : -1)
    table.completionLine.push(-1)
    table.invokedBeforeCompletion.push(-1)
    table.firstOperation.push(table.operationCount)
    this.pending.set(process, transaction)
    for (const operation of value) this.addOperation(transaction, operation, line)
    return transaction
  }

  private addOperation(transaction: number, operation: unknown, line: number): void {
    const { table } = this
    const f = functionOf(operation)
    const parts = operation as readonly unknown[]
    const keyCode = f === undefined ? nil : table.codes.codeOf(parts[1])
    if (keyCode === nil || parts.length > 3) {
      throw new HistoryError(`line ${line} has ${excerpt(operation)}; ${expected}`)
    }
    const key = this.keyOf(keyCode)
    const code = f === 'r' ? nil : table.codes.codeOf(parts[2])
    if (f !== 'r') {
      this.expectModel(f === 'append' ? 'list-append' : 'rw-register', operation, line)
      if (code === nil) {
        throw new HistoryError(
          `line ${line} has ${excerpt(operation)}; nil cannot be written, because it stands for an empty key`,
        )
      }
      const earlier = table.writes.add(key, code, table.operationCount)
      if (earlier >= 0) throw this.writtenTwice(earlier, line)
    }
    table.transaction.push(transaction)
    table.kind.push(f === 'r' ? operationKinds.unknownRead : operationKinds.write)
    table.key.push(key)
    table.value.push(code)
    table.readLength.push(0)
  }

  private writtenTwice(earlier: number, line: number): HistoryError {
    const { table } = this
    const transaction = table.transaction.get(earlier)
    const lines = table.hasInvocations ? table.invocationLine : table.completionLine
    const earlierLine = transaction === table.transactionCount - 1 ? line : lines.get(transaction)
    return new HistoryError(
      `line ${line} repeats a write: line ${earlierLine} already ${this.findings.did(earlier)}; a value may be written to a key only once, also in a retry`,
    )
  }

  private expectModel(model: TransactionModel, operation: unknown, line: number): void {
    const { table } = this
    if (table.model === model) return
    if (table.model !== undefined) {
      const why = this.modelLine === undefined ? 'the model is' : `line ${this.modelLine} is`
      throw new HistoryError(
        `line ${line} has ${excerpt(operation)}, which is ${model}, but ${why} ${table.model}`,
      )
    }
    table.model = model
    this.modelLine = line
  }

  private complete(
    transaction: number,
    type: 'ok' | 'fail' | 'info',
    value: unknown,
    index: number,
    line: number,
  ): void {
    const { table } = this
    this.pending.set(table.process.get(transaction), -1)
    table.index.set(transaction, index)
    table.completionLine.set(transaction, line)
    table.invokedBeforeCompletion.set(transaction, table.transactionCount)
    if (type !== 'ok') {
      table.outcome.set(transaction, type === 'fail' ? outcomes.fail : outcomes.info)
    } else if (this.matchesInvocation(transaction, value)) {
      table.outcome.set(transaction, outcomes.ok)
      this.addReads(table.firstOperation.get(transaction), value, line)
    } else {
      table.outcome.set(transaction, outcomes.mismatched)
      this.reportMismatch(transaction, value)
    }
  }

  private matchesInvocation(transaction: number, value: unknown): value is unknown[][] {
    const { table } = this
    const first = table.firstOperation.get(transaction)
    if (!Array.isArray(value) || value.length !== table.endOperation(transaction) - first) {
      return false
    }
    const isList = table.model === 'list-append'
    for (let i = 0; i < value.length; i++) {
      const f = functionOf(value[i])
      const parts = value[i] as readonly unknown[]
      if (f === undefined || parts.length !== 3) return false
      if (table.codes.codeOf(parts[1]) !== table.keyCodes.get(table.key.get(first + i)))
        return false
      if (table.kind.get(first + i) === operationKinds.write) {
        if (f !== (isList ? 'append' : 'w')) return false
        if (table.codes.codeOf(parts[2]) !== table.value.get(first + i)) return false
      } else if (f !== 'r' || (isList && !Array.isArray(parts[2] ?? []))) return false
    }
    return true
  }

  private addReads(first: number, operations: readonly unknown[][], line: number): void {
    const { table } = this
    for (let i = 0; i < operations.length; i++) {
      if (table.kind.get(first + i) === operationKinds.write) continue
      table.kind.set(first + i, operationKinds.read)
      const result = (operations[i] as unknown[])[2]
      if (result === null || result === undefined) continue
      if (table.model === undefined) {
        this.expectModel(Array.isArray(result) ? 'list-append' : 'rw-register', operations[i], line)
      }
      if (table.model === 'rw-register') table.value.set(first + i, table.codes.codeOf(result))
      else if (Array.isArray(result)) table.setListRead(first + i, result)
      else this.expectModel('rw-register', operations[i], line)
    }
  }

  private reportMismatch(transaction: number, value: unknown): void {
    this.findings.add('mismatched-completion', () => {
      const invoked = this.findings.transaction(transaction, [])
      return {
        transactions: [invoked],
        explanation: `${invoked.name} invoked ${excerpt(invoked.operations)}, but completed with ${excerpt(value)}.`,
      }
    })
  }

  private keyOf(code: number): number {
    const known = this.keys.get(code)
    if (known !== undefined) return known
    const { keyCodes, firstList, lastList } = this.table
    this.keys.set(code, keyCodes.length)
    keyCodes.push(code)
    firstList.push(-1)
    lastList.push(-1)
    return keyCodes.length - 1
  }

  private processOf(name: unknown): number {
    const { codes, processCodes } = this.table
    const code = codes.codeOf(name)
    const known = this.processes.get(code)
    if (known !== undefined) return known
    this.processes.set(code, processCodes.length)
    processCodes.push(code)
    this.pending.push(-1)
    return processCodes.length - 1
  }
}

/** The function of a micro-operation, or undefined if the value is not one. */
function functionOf(operation: unknown): 'r' | 'w' | 'append' | undefined {
  if (!Array.isArray(operation)) return undefined
  const f: unknown = operation[0]
  if (f === 'r' || f === 'append' || f === 'w') return f
  return f === ':r' || f === ':append' || f === ':w' ? functionOf([withoutColon(f)]) : undefined
}

/** Whether an event has another function than `txn`, and no micro-operations. It may still complete a transaction. */
export function isOtherFunction({ f, value }: TransactionEvent): boolean {
  if (f === 'txn' || f === undefined || f === null || f === ':txn') return false
  return !(Array.isArray(value) && value.some((operation) => functionOf(operation) !== undefined))
}
