import type { Analysis } from '../inference/analysis.ts'
import { Groups } from '../storage/groups.ts'
import { IntList } from '../storage/int-list.ts'
import { PairTable } from '../storage/pair-table.ts'
import { outcomes } from '../storage/transaction-table.ts'
import { nil } from '../storage/value-codes.ts'
import type { StepBudget } from './step-budget.ts'

/** The rank of a version whose position in the version order no read shows. */
const unranked = 0x7fffffff

/**
 * Some transactions of a history, reduced to the versions that they read and wrote. The writes of all other
 * transactions are left out of the reads, so a part satisfies every level that the whole satisfies.
 * The history must satisfy read committed, so that each read returns a version.
 */
export class SubHistory {
  /** The transactions that must have committed, in the order of invocation. A member is an index into this. */
  readonly transactions: readonly number[]
  /** The keys that are written. The first versions are their initial states, and identify them. */
  readonly keyCount: number

  // By version, which is all that one member wrote to one key.
  readonly writer = new IntList()
  /** The last micro-operation that wrote it. */
  readonly write = new IntList()
  readonly key = new IntList()
  /** For lists, the version that directly precedes it in the longest read, or else that read's last. */
  readonly knownPrevious = new IntList()
  private readonly rank = new IntList()

  // By read, without those that return only the reader's own write.
  readonly reader = new IntList()
  readonly read = new IntList()
  readonly versionRead = new IntList()

  // By member, with one more entry at the end.
  readonly firstVersion = new IntList()
  readonly firstRead = new IntList()

  private readonly analysis: Analysis
  private readonly budget: StepBudget
  /** By key and transaction. The initial state has the transaction -1. */
  private readonly versions = new PairTable()
  private readonly readsByVersion: Groups

  /** @param candidates in the order of invocation */
  constructor(analysis: Analysis, candidates: readonly number[], budget: StepBudget) {
    this.analysis = analysis
    this.budget = budget
    const wholeReads = this.wholeReadsOf(candidates)
    this.transactions = this.committedAmong(candidates, wholeReads)
    this.forEachOperation(this.transactions, (operation) => {
      if (analysis.isWrite(operation)) this.addVersion(operation, -1)
    })
    this.keyCount = this.writer.length
    this.addByMember(this.firstVersion, this.writer, (operation, member) => {
      const isFinal = analysis.isWrite(operation) && analysis.nextWrite[operation] === -1
      if (isFinal) this.addVersion(operation, member)
    })
    this.rankVersions(wholeReads)
    this.addByMember(this.firstRead, this.reader, (operation, member) => {
      if (analysis.isRead(operation)) this.addRead(operation, member)
    })
    const versionOf = (read: number) => this.versionRead.get(read)
    this.readsByVersion = new Groups(this.read.length, this.writer.length, versionOf)
  }

  readsOf(version: number): Int32Array {
    return this.readsByVersion.of(version)
  }

  /** Whether the reads alone show that one version of a key precedes another. */
  isKnownBefore(earlier: number, later: number): boolean {
    return this.rank.get(earlier) < this.rank.get(later)
  }

  /** The version that has a value, or -1 if its writer is not a member. */
  versionWith(key: number, code: number): number {
    return this.versions.get(key, code === nil ? -1 : this.writerOf(key, code))
  }

  /** The first member that is not earlier than a transaction. */
  memberFrom(transaction: number): number {
    let [low, high] = [0, this.transactions.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.transactions[middle] as number) < transaction) low = middle + 1
      else high = middle
    }
    return low
  }

  private writerOf(key: number, code: number): number {
    const { table } = this.analysis
    return table.transaction.get(table.writes.get(key, code))
  }

  private forEachOperation(
    transactions: readonly number[],
    visit: (operation: number) => void,
  ): void {
    const { table } = this.analysis
    for (const transaction of transactions) {
      const [first, end] = [table.firstOperation.get(transaction), table.endOperation(transaction)]
      this.budget.spend(end - first)
      for (let operation = first; operation < end; operation++) visit(operation)
    }
  }

  /** Visits the members' micro-operations, and notes where each member's entries begin in a column. */
  private addByMember(
    firsts: IntList,
    column: IntList,
    add: (operation: number, member: number) => void,
  ): void {
    for (const [member, transaction] of this.transactions.entries()) {
      firsts.push(column.length)
      this.forEachOperation([transaction], (operation) => add(operation, member))
    }
    firsts.push(column.length)
  }

  /** By key, the longest read of its list, which shows the whole of the known version order. */
  private wholeReadsOf(candidates: readonly number[]): Map<number, number> {
    const { table } = this.analysis
    const longest = new Map<number, number>()
    this.forEachOperation(candidates, (read) => {
      const length = table.readLength.get(read)
      if (length === 0) return
      const other = longest.get(table.key.get(read))
      if (other === undefined || length > table.readLength.get(other)) {
        longest.set(table.key.get(read), read)
      }
    })
    return longest
  }

  /** If nobody read from an indeterminate transaction, it may have aborted, and then it constrains nothing. */
  private committedAmong(
    candidates: readonly number[],
    wholeReads: ReadonlyMap<number, number>,
  ): number[] {
    const { table } = this.analysis
    const isOk = (transaction: number) => table.outcome.get(transaction) === outcomes.ok
    const observed = new Set<number>()
    const observe = (read: number, code: number) => {
      const writer = this.writerOf(table.key.get(read), code)
      if (!isOk(writer)) observed.add(writer)
    }
    for (const read of wholeReads.values()) {
      this.budget.spend(table.readLength.get(read))
      for (const code of table.elementsOf(read)) observe(read, code)
    }
    if (table.model === 'rw-register') {
      this.forEachOperation(candidates, (read) => {
        const code = table.value.get(read)
        if (this.analysis.isRead(read) && code !== nil) observe(read, code)
      })
    }
    return candidates.filter((transaction) => isOk(transaction) || observed.has(transaction))
  }

  /** With the member -1, it adds the initial state of the write's key, unless that exists. */
  private addVersion(write: number, member: number): void {
    const key = this.analysis.table.key.get(write)
    if (this.versions.add(key, this.transactions[member] ?? -1, this.writer.length) >= 0) return
    this.writer.push(member)
    this.write.push(member < 0 ? -1 : write)
    this.key.push(this.versions.get(key, -1))
    this.rank.push(member < 0 ? 0 : unranked)
    this.knownPrevious.push(-1)
  }

  private rankVersions(wholeReads: ReadonlyMap<number, number>): void {
    const lastRanked = Int32Array.from({ length: this.keyCount }, (_, key) => key)
    const { table } = this.analysis
    for (const [key, read] of wholeReads) {
      for (const [i, code] of table.elementsOf(read).entries()) {
        const version = this.versionWith(key, code)
        if (version < 0 || this.rank.get(version) !== unranked) continue
        this.rank.set(version, i + 1)
        this.knownPrevious.set(version, lastRanked[this.key.get(version)] as number)
        lastRanked[this.key.get(version)] = version
      }
    }
    for (let version = this.keyCount; version < this.writer.length; version++) {
      if (this.rank.get(version) !== unranked) continue
      this.knownPrevious.set(version, lastRanked[this.key.get(version)] as number)
    }
  }

  private addRead(read: number, member: number): void {
    const { table } = this.analysis
    const version =
      table.model === 'rw-register'
        ? this.versionWith(table.key.get(read), table.value.get(read))
        : this.lastVersionIn(read, member)
    if (version < 0 || this.writer.get(version) === member) return
    this.reader.push(member)
    this.read.push(read)
    this.versionRead.push(version)
  }

  /** The version of a list on which the reader's own appends, if any, were applied. */
  private lastVersionIn(read: number, member: number): number {
    const { table } = this.analysis
    const key = table.key.get(read)
    const elements = table.lists[table.value.get(read)] ?? []
    for (let i = table.readLength.get(read) - 1; i >= 0; i--) {
      this.budget.spend(1)
      const version = this.versionWith(key, elements[i] as number)
      if (version >= 0 && this.writer.get(version) !== member) return version
    }
    return this.versionWith(key, nil)
  }
}
