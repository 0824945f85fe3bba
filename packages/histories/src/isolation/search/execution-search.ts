import { edgeKinds } from '../inference/dependencies.ts'
import { IntList } from '../storage/int-list.ts'
import { ClauseLearning, literalsOf } from './clause-learning.ts'
import { ExecutionGraph, type Question } from './execution-graph.ts'
import type { Reason } from './ordered-graph.ts'
import { BudgetExhausted, type StepBudget } from './step-budget.ts'
import { SubHistory } from './sub-history.ts'
import { type Installed, Visibility } from './visibility.ts'

/** A cycle that exists whenever some pairs of writes are in a certain order. */
export interface RefutedCase {
  readonly writeOrders: readonly (readonly [earlier: number, later: number])[]
  readonly cycle: readonly Reason[]
}

export type SearchResult =
  | { readonly kind: 'found' }
  /** Every version order falls under one of the cases. */
  | { readonly kind: 'refuted'; readonly cases: readonly RefutedCase[] }
  | { readonly kind: 'exhausted' }

/**
 * Decides whether some execution of a level explains what these transactions read.
 * @param transactions in the order of invocation
 */
export function searchExecution(
  question: Question,
  transactions: readonly number[],
  budget: StepBudget,
): SearchResult {
  try {
    const history = new SubHistory(question.analysis, transactions, budget)
    return new ExecutionSearch(new ExecutionGraph(question, history, budget), budget).run()
  } catch (error) {
    if (error instanceof BudgetExhausted) return { kind: 'exhausted' }
    throw error
  }
}

/**
 * Executes the transactions in the graph's order. Where a read gets another version than it did in the
 * history, the search decides the order of those two versions, which adds edges and changes the graph's
 * order, and executes again from the first change. Reaching the end is the proof that the level holds.
 *
 * Up to causal consistency, visibility does not depend on the version order. Every decision is then refuted
 * at once and for good, and the search takes polynomial time, like the saturation of Biswas and Enea (2019).
 */
class ExecutionSearch implements Installed {
  readonly latest: Int32Array
  readonly previous: Int32Array
  /** Pairs of an installed version and the position of its commit, the oldest first. */
  private readonly undoLog = new IntList()
  private readonly execution: ExecutionGraph
  private readonly history: SubHistory
  private readonly budget: StepBudget
  private readonly learning: ClauseLearning
  /** Undefined if a transaction sees everything that committed before its start. */
  private readonly visibility: Visibility | undefined

  constructor(execution: ExecutionGraph, budget: StepBudget) {
    const { history, graph, criterion } = execution
    this.execution = execution
    this.history = history
    this.budget = budget
    this.latest = Int32Array.from({ length: history.keyCount }, (_, key) => key)
    this.previous = new Int32Array(history.writer.length)
    this.learning = new ClauseLearning(graph, budget, (literal) =>
      this.addEdges(...this.learning.versionsOf(literal), literal),
    )
    const seesPrefix =
      criterion === 'no-prefix-order' ||
      criterion === 'no-snapshot-order' ||
      criterion === 'no-serial-order'
    this.visibility = seesPrefix ? undefined : new Visibility(execution, this, budget)
  }

  run(): SearchResult {
    const { learning, execution } = this
    const { graph } = execution
    const cycle = graph.sort(execution.inOrderOfEvents())
    if (cycle !== undefined) learning.reject(cycle)
    for (let position = 0; learning.refutation === undefined; ) {
      if (position === graph.vertexAt.length) return { kind: 'found' }
      if (this.execute(position)) position++
      else {
        position = Math.min(position, graph.firstMoved)
        graph.firstMoved = Number.POSITIVE_INFINITY
        this.undoFrom(position)
      }
    }
    return { kind: 'refuted', cases: learning.refutation.map((one) => this.caseOf(one)) }
  }

  literalOf(earlier: number, later: number): number {
    return this.history.isKnownBefore(earlier, later) ? -1 : this.learning.literalOf(earlier, later)
  }

  /** Returns false if the vertex cannot run here. The search has then decided or learned something. */
  private execute(position: number): boolean {
    const { execution, history } = this
    const vertex = execution.graph.vertexAt[position] as number
    const member = execution.memberAt(vertex)
    this.budget.spend(1)
    if (member < 0) return true
    const [first, end] = [history.firstVersion.get(member), history.firstVersion.get(member + 1)]
    this.budget.spend(end - first)
    for (let version = first; version < end; version++) {
      this.previous[version] = this.latest[history.key.get(version)] as number
    }
    if (vertex === execution.startOf(member) && !this.checkReads(member)) return false
    if (vertex !== execution.commitOf(member)) return true
    for (let version = first; version < end; version++) {
      if (!this.checkWrite(version)) return false
      this.latest[history.key.get(version)] = version
      this.undoLog.push(version)
      this.undoLog.push(position)
    }
    return true
  }

  private checkReads(member: number): boolean {
    const { history, visibility } = this
    const [first, end] = [history.firstRead.get(member), history.firstRead.get(member + 1)]
    this.budget.spend(end - first)
    for (let read = first; read < end; read++) {
      const seen = history.versionRead.get(read)
      const latest = this.latest[history.key.get(seen)] as number
      if (seen === latest) continue
      if (visibility === undefined) this.putInOrder(seen, latest)
      else {
        const cycle = visibility.missedWrite(read)
        if (cycle === undefined) continue
        this.learning.reject(cycle)
      }
      return false
    }
    return true
  }

  private checkWrite(version: number): boolean {
    const { execution, history } = this
    const { positionOf } = execution.graph
    const earlier = this.previous[version] as number
    if (earlier < history.keyCount) return true
    const commit = execution.commitOf(history.writer.get(earlier))
    const overwrite = execution.overwriteOf(history.writer.get(version))
    if ((positionOf[commit] as number) < (positionOf[overwrite] as number)) return true
    this.putInOrder(earlier, version)
    return false
  }

  private undoFrom(position: number): void {
    const { undoLog } = this
    while (undoLog.length > 0 && undoLog.get(undoLog.length - 1) >= position) {
      undoLog.length -= 2
      const version = undoLog.get(undoLog.length)
      this.latest[this.history.key.get(version)] = this.previous[version] as number
    }
  }

  private putInOrder(earlier: number, later: number): void {
    const literal = this.literalOf(earlier, later)
    if (literal >= 0) {
      this.learning.decide(literal)
      return
    }
    // Edges that depend on no decision must outlast all of them.
    this.learning.backjump(0)
    const cycle = this.addEdges(earlier, later, literal)
    if (cycle !== undefined) this.learning.reject(cycle)
  }

  /** Puts the writer and the readers of one version before the writer of a later one. */
  private addEdges(earlier: number, later: number, literal: number): Reason[] | undefined {
    const { execution, history } = this
    const { graph } = execution
    const [writer, target] = [history.writer.get(later), history.write.get(later)]
    if (earlier >= history.keyCount) {
      const reason = { label: edgeKinds.ww, source: history.write.get(earlier), target, literal }
      const from = execution.commitOf(history.writer.get(earlier))
      const cycle = graph.insert(from, execution.overwriteOf(writer), reason)
      if (cycle !== undefined) return cycle
    }
    if (this.visibility !== undefined) return undefined
    for (const read of history.readsOf(earlier)) {
      const reader = history.reader.get(read)
      if (reader === writer) continue
      const reason = { label: edgeKinds.rw, source: history.read.get(read), target, literal }
      const cycle = graph.insert(execution.startOf(reader), execution.commitOf(writer), reason)
      if (cycle !== undefined) return cycle
    }
    return undefined
  }

  private caseOf(cycle: readonly Reason[]): RefutedCase {
    const { write } = this.history
    const writeOrders = literalsOf(cycle).map((literal) => {
      const [earlier, later] = this.learning.versionsOf(literal)
      return [write.get(earlier), write.get(later)] as const
    })
    return { writeOrders, cycle }
  }
}
