import { IntList } from '../storage/int-list.ts'
import type { TransactionTable } from '../storage/transaction-table.ts'

/** `order` is a process or a realtime edge. `helper` continues the edge that led to a helper vertex. */
export const edgeKinds = { ww: 0, wr: 1, rw: 2, order: 3, helper: 4 } as const

/** The indexes of `orders`: what an edge needs besides reads and writes. */
export const needs = { nothing: 0, process: 1, realtime: 2 } as const

/** The label of an edge combines its kind and what it needs. A kind alone is a label that needs nothing. */
export function labelOf(kind: number, order: number): number {
  return kind | (order << 3)
}

export function kindOf(label: number): number {
  return label & 7
}

export function orderOf(label: number): number {
  return label >> 3
}

/** Up to this many edges per endpoint, `addAll` needs no helper vertices. */
const maxDirectEdges = 4

/**
 * The edges between transactions. An endpoint is the micro-operation that causes the edge, or `~n` for
 * helper vertex `n`. Helper vertices let a linear number of edges stand for a quadratic number.
 */
export class Dependencies {
  readonly source = new IntList()
  readonly target = new IntList()
  /** The label in the lowest five bits, and the cause plus one above them. */
  private readonly details = new IntList()
  /** By helper vertex, a lower bound of the transactions to which it leads. */
  readonly helperRank = new IntList()
  readonly table: TransactionTable

  constructor(table: TransactionTable) {
    this.table = table
  }

  get count(): number {
    return this.source.length
  }

  get vertexCount(): number {
    return this.table.transactionCount + this.helperRank.length
  }

  /** Transactions are the first vertices, and helpers follow. */
  vertexOf(endpoint: number): number {
    const { table } = this
    return endpoint < 0 ? table.transactionCount + ~endpoint : table.transaction.get(endpoint)
  }

  label(edge: number): number {
    return this.details.get(edge) & 31
  }

  /** For registers, the entry of `VersionOrder` from which the edge follows; otherwise -1. */
  cause(edge: number): number {
    return (this.details.get(edge) >>> 5) - 1
  }

  /** Adds an edge, unless it would lead from a transaction to itself. */
  add(source: number, target: number, label: number, cause = -1): void {
    if (source >= 0 && target >= 0 && this.table.isSameTransaction(source, target)) return
    this.source.push(source)
    this.target.push(target)
    this.details.push(label | ((cause + 1) << 5))
  }

  /** Returns the endpoint of a new helper vertex. */
  addHelper(rank: number): number {
    this.helperRank.push(rank)
    return ~(this.helperRank.length - 1)
  }

  /**
   * Adds an edge from each source to each target of another transaction.
   * @param targets in ascending order
   * @param causes by target
   */
  addAll(
    sources: readonly number[],
    targets: readonly number[],
    label: number,
    causes?: readonly number[],
  ): void {
    if (sources.length * targets.length > maxDirectEdges * (sources.length + targets.length)) {
      this.addThroughHelpers(sources, targets, label, causes)
      return
    }
    for (const source of sources) {
      for (let i = 0; i < targets.length; i++) {
        this.add(source, targets[i] as number, label, causes?.[i])
      }
    }
  }

  /**
   * One helper for all targets would lead a transaction that is both source and target back to itself. So
   * there is a helper for each prefix and each suffix of the targets, and a source skips its own.
   */
  private addThroughHelpers(
    sources: readonly number[],
    targets: readonly number[],
    label: number,
    causes: readonly number[] | undefined,
  ): void {
    const transactions = targets.map((target) => this.vertexOf(target))
    const prefixes = targets.map(() => this.addHelper(transactions[0] as number))
    const suffixes = transactions.map((transaction) => this.addHelper(transaction))
    const firstIndex = new Map<number, number>()
    const lastIndex = new Map<number, number>()
    for (const [i, target] of targets.entries()) {
      const [prefix, suffix] = [prefixes[i] as number, suffixes[i] as number]
      this.add(prefix, target, edgeKinds.helper, causes?.[i])
      this.add(suffix, target, edgeKinds.helper, causes?.[i])
      if (i > 0) {
        this.add(prefix, prefixes[i - 1] as number, edgeKinds.helper)
        this.add(suffixes[i - 1] as number, suffix, edgeKinds.helper)
      }
      if (transactions[i] !== transactions[i - 1]) firstIndex.set(transactions[i] as number, i)
      lastIndex.set(transactions[i] as number, i)
    }
    for (const source of sources) {
      const transaction = this.vertexOf(source)
      const before = prefixes[(firstIndex.get(transaction) ?? 0) - 1]
      const after = suffixes[(lastIndex.get(transaction) ?? -1) + 1]
      if (before !== undefined) this.add(source, before, label)
      if (after !== undefined) this.add(source, after, label)
    }
  }
}
