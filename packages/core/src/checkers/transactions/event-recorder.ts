import { shortened } from '../../base/shortened-text.ts'
import { HistoryError } from '../history.ts'
import {
  eventTypeOf,
  isClientName,
  withoutColon,
} from '../linearizability/recorded/recorded-event.ts'
import type { Findings } from './findings.ts'
import type { TransactionModel } from './report.ts'
import { IntList } from './storage/int-list.ts'
import { operationKinds, outcomes, type TransactionTable } from './storage/transaction-table.ts'
import { jsonText, nil } from './storage/value-codes.ts'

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
  /** The event's number, by which the report names the transaction. */
  readonly index?: number
  /**
   * When the event happened. The checker takes the real-time order from the order of the events. It uses the times only
   * to detect events that are out of order.
   */
  readonly time?: number | bigint
}

const expected = 'expected micro-operations such as [["append", 1, 5], ["r", 2, null]]'
const excerpt = (value: unknown) => shortened(jsonText(value), 200)

/** Validates events, pairs completions with their invocations, and fills a table. */
export class EventRecorder {
  /** The events that were not transactions. */
  otherEvents = 0
  /** The functions of the clients' events among them. */
  readonly otherFunctions = new Set<string>()
  /** The first completion whose time is before that of an `ok` that precedes its invocation. */
  lineOutOfOrder: number | undefined
  private lastCompletionTime = Number.NEGATIVE_INFINITY
  /** By process, `lastCompletionTime` at its latest invocation. */
  private readonly timesAtInvocation: number[] = []
  private events = 0
  private readonly table: TransactionTable
  private readonly findings: Findings
  private readonly keys = new Map<number, number>()
  private readonly processes = new Map<number, number>()
  /** By process, its transaction that has not completed. */
  private readonly pending = new IntList()
  /** The line from which the model was detected. */
  private modelLine: number | undefined

  constructor(table: TransactionTable, findings: Findings) {
    this.table = table
    this.findings = findings
  }

  add(event: TransactionEvent, line = this.events + 1): void {
    const position = this.events++
    if (typeof event !== 'object' || event === null) {
      throw new HistoryError(`line ${line} has ${excerpt(event)}; expected an event`)
    }
    if (typeof event.process === 'string' && !isClientName(event.process)) {
      this.otherEvents++
      return
    }
    const type = typeOf(event, line)
    const process = this.processOf(event.process)
    this.checkTime(type, process, event.time, line)
    const pending = this.pending.get(process)
    const index = event.index === ((event.index as number) | 0) ? event.index : position
    if (type !== 'invoke' && pending >= 0) {
      this.complete(pending, type, event.value, index, line)
    } else if (isOtherFunction(event)) {
      this.otherEvents++
      this.otherFunctions.add(excerpt(event.f))
    } else {
      this.checkPairing(event, type, pending, line)
      const transaction = this.begin(process, event.value, index, line)
      if (type === 'invoke') return
      this.table.invocationLine.set(transaction, -1)
      this.complete(transaction, type, event.value, index, line)
    }
  }

  /** Jepsen's times are a little out of order, so only the reversal of whole transactions counts. */
  private checkTime(type: string, process: number, given: unknown, line: number): void {
    const time = typeof given === 'bigint' ? Number(given) : given
    if (typeof time !== 'number') return
    if (type === 'ok' && time > this.lastCompletionTime) this.lastCompletionTime = time
    if (type === 'invoke') this.timesAtInvocation[process] = this.lastCompletionTime
    else if (time < (this.timesAtInvocation[process] ?? time)) this.lineOutOfOrder ??= line
  }

  private checkPairing(event: TransactionEvent, type: string, pending: number, line: number): void {
    const { table } = this
    if (table.transactionCount === 0) table.hasInvocations = type === 'invoke'
    if (pending < 0 && table.hasInvocations === (type === 'invoke')) return
    const who =
      event.process === undefined ? 'without a process' : `of process ${excerpt(event.process)}`
    if (pending >= 0) {
      throw new HistoryError(
        `line ${line} invokes a transaction ${who}, but the one of line ${table.invocationLine.get(pending)} has not completed; give each concurrent client its own process`,
      )
    }
    throw new HistoryError(
      table.hasInvocations
        ? `line ${line} completes a transaction ${who} that was not invoked`
        : `line ${table.completionLine.get(0)} completes a transaction that was not invoked; events must be in the order in which they happened`,
    )
  }

  private begin(process: number, value: unknown, index: number, line: number): number {
    if (!Array.isArray(value)) {
      throw new HistoryError(`line ${line} has the value ${excerpt(value)}; ${expected}`)
    }
    const { table } = this
    const transaction = table.transactionCount
    table.outcome.push(outcomes.info)
    table.process.push(process)
    table.index.push(index)
    table.invocationLine.push(line)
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

function typeOf({ type }: TransactionEvent, line: number): TransactionEvent['type'] {
  if (type === 'invoke' || type === 'ok' || type === 'fail' || type === 'info') return type
  const known = typeof type === 'string' ? eventTypeOf(type) : undefined
  if (known !== undefined) return known
  const found = type === undefined ? 'no type' : `the type ${excerpt(type)}`
  throw new HistoryError(`line ${line} has ${found}; expected invoke, ok, fail or info`)
}

/** The function of a micro-operation, or undefined if the value is not one. */
function functionOf(operation: unknown): 'r' | 'w' | 'append' | undefined {
  if (!Array.isArray(operation)) return undefined
  const f: unknown = operation[0]
  if (f === 'r' || f === 'append' || f === 'w') return f
  return f === ':r' || f === ':append' || f === ':w' ? functionOf([withoutColon(f)]) : undefined
}

function isOtherFunction({ f, value }: TransactionEvent): boolean {
  if (f === 'txn' || f === undefined || f === null || f === ':txn') return false
  return !(Array.isArray(value) && value.some((operation) => functionOf(operation) !== undefined))
}
