import type { Analysis } from '../inference/analysis.ts'
import { edgeKinds, labelOf, needs } from '../inference/dependencies.ts'
import type { Criterion } from '../isolation-levels.ts'
import { Groups } from '../storage/groups.ts'
import { IntList } from '../storage/int-list.ts'
import { outcomes, type TransactionTable } from '../storage/transaction-table.ts'
import { nil } from '../storage/value-codes.ts'
import { OrderedGraph, type Reason } from './ordered-graph.ts'
import type { StepBudget } from './step-budget.ts'
import type { SubHistory } from './sub-history.ts'

/** What a search has to decide. */
export interface Question {
  readonly analysis: Analysis
  readonly criterion: Criterion
  /** The strongest of `needs` that the level respects. */
  readonly order: number
  /** Pairs of micro-operations whose versions the user's options put in order, one pair after another. */
  readonly assumed: readonly number[]
}

function known(label: number, source: number, target: number): Reason {
  return { label, source, target, literal: -1 }
}

const helperReason = known(edgeKinds.helper, -1, -1)

/**
 * The edges that every execution of a level respects. Where transactions read snapshots, each has one vertex
 * for its start and one for its commit; otherwise the two are the same (Biswas and Enea, 2019, section 4).
 */
export class ExecutionGraph {
  readonly graph: OrderedGraph
  readonly history: SubHistory
  readonly criterion: Criterion
  private readonly table: TransactionTable
  private readonly verticesPerMember: number
  private readonly hasRealtime: boolean

  constructor(question: Question, history: SubHistory, budget: StepBudget) {
    const { analysis, criterion, order } = question
    this.history = history
    this.criterion = criterion
    this.table = analysis.table
    this.verticesPerMember =
      criterion === 'no-snapshot-order' || criterion === 'no-prefix-order' ? 2 : 1
    this.hasRealtime = order === needs.realtime
    const vertices = history.transactions.length * (this.verticesPerMember + +this.hasRealtime)
    this.graph = new OrderedGraph(vertices, budget)
    for (let member = 0; member < history.transactions.length; member++) {
      const [start, commit] = [this.startOf(member), this.commitOf(member)]
      if (start !== commit) this.graph.link(start, commit, helperReason)
    }
    this.addWriteEdges(question.assumed)
    this.addReadEdges()
    if (order === needs.process || (this.hasRealtime && this.table.hasEqualTimes))
      this.addProcessEdges()
    if (this.hasRealtime) this.addRealtimeEdges()
  }

  startOf(member: number): number {
    return member * this.verticesPerMember
  }

  commitOf(member: number): number {
    return (member + 1) * this.verticesPerMember - 1
  }

  /** Returns -1 for a helper vertex. */
  memberAt(vertex: number): number {
    const member = Math.floor(vertex / this.verticesPerMember)
    return member < this.history.transactions.length ? member : -1
  }

  /** The vertex of a writer that earlier writers must precede. Snapshot isolation forbids them to overlap. */
  overwriteOf(member: number): number {
    return this.criterion === 'no-snapshot-order' ? this.startOf(member) : this.commitOf(member)
  }

  /** The vertices in the order of the history's events, which is close to the database's own order. */
  inOrderOfEvents(): IntList {
    const { length } = this.history.transactions
    const completed = new Groups(length, length + 1, (member) =>
      this.isOk(member) ? this.firstAfter(member) : member + 1,
    )
    const vertices = new IntList()
    for (let member = 0; member <= length; member++) {
      for (const other of completed.of(member)) vertices.push(this.commitOf(other))
      if (member === length) break
      if (this.hasRealtime) vertices.push(this.momentBefore(member))
      if (this.verticesPerMember === 2) vertices.push(this.startOf(member))
    }
    return vertices
  }

  private transactionOf(member: number): number {
    return this.history.transactions[member] as number
  }

  private firstOperationOf(member: number): number {
    return this.table.firstOperation.get(this.transactionOf(member))
  }

  /** An indeterminate transaction may commit at any time after its invocation, so it precedes nothing. */
  private isOk(member: number): boolean {
    return this.table.outcome.get(this.transactionOf(member)) === outcomes.ok
  }

  /** The first member that was invoked after this one completed. */
  private firstAfter(member: number): number {
    const next = this.table.invokedBeforeCompletion.get(this.transactionOf(member))
    return this.history.memberFrom(next)
  }

  private momentBefore(member: number): number {
    return this.history.transactions.length * this.verticesPerMember + member
  }

  private addWriteEdges(assumed: readonly number[]): void {
    const { history, table } = this
    const add = (earlier: number, later: number) => {
      if (earlier < history.keyCount || later < history.keyCount || earlier === later) return
      this.graph.link(
        this.commitOf(history.writer.get(earlier)),
        this.overwriteOf(history.writer.get(later)),
        known(edgeKinds.ww, history.write.get(earlier), history.write.get(later)),
      )
    }
    for (let version = history.keyCount; version < history.writer.length; version++) {
      add(history.knownPrevious.get(version), version)
    }
    const versionOf = (operation: number) => {
      const transaction = table.transaction.get(operation)
      if (history.transactions[history.memberFrom(transaction)] !== transaction) return -1
      return history.versionWith(table.key.get(operation), table.value.get(operation))
    }
    for (let i = 0; i < assumed.length; i += 2) {
      add(versionOf(assumed[i] as number), versionOf(assumed[i + 1] as number))
    }
  }

  private addReadEdges(): void {
    const { history, criterion } = this
    // The reader of a list saw all of its elements. The other criteria get that from the ww edges.
    const needsAllElements =
      criterion === 'non-monotonic-read' ||
      criterion === 'fractured-read' ||
      criterion === 'causality-violation'
    for (let read = 0; read < history.read.length; read++) {
      const reader = history.reader.get(read)
      let version = history.versionRead.get(read)
      while (version >= history.keyCount) {
        this.graph.link(
          this.commitOf(history.writer.get(version)),
          this.startOf(reader),
          known(edgeKinds.wr, history.write.get(version), history.read.get(read)),
        )
        version = needsAllElements ? history.knownPrevious.get(version) : -1
      }
    }
  }

  private addProcessEdges(): void {
    const { table } = this
    const label = labelOf(edgeKinds.order, needs.process)
    const lastOk = new Map<number, number>()
    for (const [member, transaction] of this.history.transactions.entries()) {
      const process = table.process.get(transaction)
      if (table.processCodes.get(process) === nil) continue
      const before = lastOk.get(process)
      if (before !== undefined) {
        const reason = known(label, this.firstOperationOf(before), this.firstOperationOf(member))
        this.graph.link(this.commitOf(before), this.startOf(member), reason)
      }
      if (this.isOk(member)) lastOk.set(process, member)
    }
  }

  /** A chain of helper vertices, one for the moment before each invocation, keeps the edges linear. */
  private addRealtimeEdges(): void {
    const { graph } = this
    const { length } = this.history.transactions
    const label = labelOf(edgeKinds.order, needs.realtime)
    for (let member = 0; member < length; member++) {
      const [moment, operation] = [this.momentBefore(member), this.firstOperationOf(member)]
      if (member > 0) graph.link(moment - 1, moment, helperReason)
      graph.link(moment, this.startOf(member), known(edgeKinds.helper, -1, operation))
      const next = this.isOk(member) ? this.firstAfter(member) : length
      if (next === length) continue
      graph.link(this.commitOf(member), this.momentBefore(next), known(label, operation, -1))
    }
  }
}
