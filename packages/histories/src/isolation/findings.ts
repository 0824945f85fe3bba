import type { AnomalyType } from './anomalies.ts'
import type { AnomalyExample, MicroOperation, ReportedTransaction, Scalar } from './report.ts'
import { operationKinds, type TransactionTable } from './storage/transaction-table.ts'
import { listText, scalarText } from './wording.ts'

/** Counts the anomalies of a history, and puts the first of each type into words. */
export class Findings {
  readonly found = new Map<AnomalyType, { count: number; examples: AnomalyExample[] }>()
  readonly maxExamples: number
  private readonly table: TransactionTable

  constructor(table: TransactionTable, maxExamples: number) {
    this.table = table
    this.maxExamples = maxExamples
  }

  /** The example is built only if it is among the first, since a history can have millions. */
  add(type: AnomalyType, example: () => AnomalyExample): void {
    const entry = this.found.get(type) ?? { count: 0, examples: [] }
    this.found.set(type, entry)
    if (entry.count++ < this.maxExamples) entry.examples.push(example())
  }

  /** Adds an anomaly that some micro-operations show. */
  addAt(type: AnomalyType, operations: readonly number[], explanation: () => string): void {
    this.add(type, () => {
      const { table } = this
      const transactions = new Set(operations.map((operation) => table.transaction.get(operation)))
      const keys = new Set(operations.map((operation) => table.key.get(operation)))
      return {
        transactions: [...transactions].map((one) => this.transaction(one, operations)),
        explanation: explanation(),
        ...(keys.size === 1 ? { key: this.keyOf(operations[0] as number) } : {}),
      }
    })
  }

  /** A transaction as the report has it. Of the micro-operations, its own are marked as involved. */
  transaction(transaction: number, involved: readonly number[]): ReportedTransaction {
    const { table } = this
    const first = table.firstOperation.get(transaction)
    const length = table.endOperation(transaction) - first
    const lineOrNull = (line: number) => (line < 0 ? null : line)
    const own = involved.filter((operation) => table.transaction.get(operation) === transaction)
    return {
      name: `T${table.index.get(transaction)}`,
      process: table.codes.valueOf(table.processCodes.get(table.process.get(transaction))),
      outcome: table.outcomeNameOf(transaction),
      invocationLine: lineOrNull(table.invocationLine.get(transaction)),
      completionLine: lineOrNull(table.completionLine.get(transaction)),
      operations: Array.from({ length }, (_, i) => this.microOperation(first + i)),
      involved: [...new Set(own)].map((operation) => operation - first).sort((a, b) => a - b),
    }
  }

  /** The name of a micro-operation's transaction. */
  name(operation: number): string {
    return `T${this.table.index.get(this.table.transaction.get(operation))}`
  }

  keyOf(operation: number): Scalar {
    const { codes, keyCodes, key } = this.table
    return codes.valueOf(keyCodes.get(key.get(operation))) as Scalar
  }

  codeText(code: number): string {
    return scalarText(this.table.codes.valueOf(code))
  }

  codesText(codes: readonly number[]): string {
    return listText(codes.map((code) => this.table.codes.valueOf(code)))
  }

  /** What a micro-operation read or wrote. */
  valueText(operation: number): string {
    const { table } = this
    return this.isListRead(operation)
      ? this.codesText(table.elementsOf(operation))
      : this.codeText(table.value.get(operation))
  }

  /** A micro-operation as the predicate of a sentence: `appended 3 to key x`. */
  did(operation: number): string {
    const [key, value] = [scalarText(this.keyOf(operation)), this.valueText(operation)]
    if (this.table.kind.get(operation) !== operationKinds.write) {
      return `read key ${key} as ${value}`
    }
    return `${this.table.model === 'list-append' ? 'appended' : 'wrote'} ${value} to key ${key}`
  }

  /** A micro-operation as a clause: `T7 appended 3 to key x`. */
  clause(operation: number): string {
    return `${this.name(operation)} ${this.did(operation)}`
  }

  private isListRead(operation: number): boolean {
    const { model, kind } = this.table
    return model === 'list-append' && kind.get(operation) === operationKinds.read
  }

  private microOperation(operation: number): MicroOperation {
    const { table } = this
    const key = this.keyOf(operation)
    const decoded = (code: number) => table.codes.valueOf(code) as Scalar
    if (this.isListRead(operation)) return ['r', key, table.elementsOf(operation).map(decoded)]
    const value = decoded(table.value.get(operation))
    if (table.kind.get(operation) !== operationKinds.write) return ['r', key, value]
    return [table.model === 'list-append' ? 'append' : 'w', key, value]
  }
}
