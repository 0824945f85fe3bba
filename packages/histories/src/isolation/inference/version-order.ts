import { IntList } from '../storage/int-list.ts'
import { PairTable } from '../storage/pair-table.ts'
import { outcomes } from '../storage/transaction-table.ts'
import { nil } from '../storage/value-codes.ts'
import type { Analysis } from './analysis.ts'
import { needs } from './dependencies.ts'

/** What the database promises about the order of a register's versions. These are Elle's options. */
export interface VersionOrderOptions {
  /**
   * Assume that writes follow reads: if a transaction reads a key and then writes it, the written version follows the
   * version that was read.
   */
  readonly wfrKeys?: boolean
  /** Assume that each process sees the versions of a key in order. */
  readonly sequentialKeys?: boolean
  /** Assume that the versions of a key are ordered by real time. */
  readonly linearizableKeys?: boolean
  /**
   * The commit order that the database reports. It maps the `index` of a transaction's completion event to the
   * transaction's position in that order.
   */
  readonly transactionOrder?: ReadonlyMap<number, number | bigint>
}

const rules = { ownWrite: 0, wfr: 1, process: 2, realtime: 3, commitOrder: 4 } as const

/** With more clients on one key, the order in real time is thinned out, since it grows as their square. */
const maxPredecessors = 128

/** A version is the micro-operation that wrote it, or one of these. */
export const initialVersion = -1
export const noVersion = -2

/** What one committed transaction did with a key. The fields are micro-operations, or -1. */
interface Access {
  readonly transaction: number
  readonly first: number
  firstWrite: number
  /** Its last write, or else its last read. */
  last: number
}

/**
 * The known part of the version order of registers, as entries that put one version before another.
 *
 * An entry is *assumed* if an option promises it. Other entries are *implied*: the opposite order would
 * itself be G0 or G1c, perhaps with process or realtime edges. Every level that forbids a cycle with an rw
 * edge forbids those too, so implied entries may give rw edges without any promise.
 */
export class VersionOrder {
  /** By entry, the micro-operations that read or wrote the two versions. */
  readonly earlier = new IntList()
  readonly later = new IntList()
  private readonly rule = new IntList()
  private readonly analysis: Analysis
  private readonly options: VersionOrderOptions
  /** By micro-operation, the version that it read or wrote. */
  private readonly versions: Int32Array
  /** The entries of the current key, so that each is added once. */
  private known = new PairTable()

  constructor(analysis: Analysis, versions: Int32Array, options: VersionOrderOptions) {
    this.analysis = analysis
    this.versions = versions
    this.options = options
  }

  /** Adds the entries of one key, and returns their numbers. */
  addKey(operations: Int32Array): number[] {
    const first = this.rule.length
    const accesses = this.accessesOf(operations)
    this.known = new PairTable()
    this.addCommitOrder(accesses)
    for (const operation of operations) {
      const write = this.analysis.nextWrite[operation] as number
      if (write < 0) continue
      this.add(this.analysis.isWrite(operation) ? rules.ownWrite : rules.wfr, operation, write)
    }
    this.addProcessOrder(accesses)
    if (this.analysis.table.hasInvocations) this.addRealtimeOrder(accesses)
    return Array.from({ length: this.rule.length - first }, (_, i) => first + i)
  }

  isAssumed(entry: number): boolean {
    return this.assumes(this.rule.get(entry))
  }

  /** The micro-operations of all assumed entries that order two transactions, one pair after another. */
  assumedPairs(): number[] {
    const pairs: number[] = []
    for (let entry = 0; entry < this.rule.length; entry++) {
      if (!this.isAssumed(entry) || this.rule.get(entry) === rules.ownWrite) continue
      pairs.push(this.earlier.get(entry), this.later.get(entry))
    }
    return pairs
  }

  /** What an rw edge from this entry needs. */
  orderOf(entry: number): number {
    const rule = this.rule.get(entry)
    if (this.assumes(rule) || rule === rules.wfr) return needs.nothing
    return rule === rules.process ? needs.process : needs.realtime
  }

  /** Why the entry holds, as a clause. */
  reason(entry: number): string {
    const { findings } = this.analysis
    const [earlier, later] = [this.earlier.get(entry), this.later.get(entry)]
    const did = (operation: number) =>
      `${this.analysis.isWrite(operation) ? 'wrote' : 'read'} ${findings.valueText(operation)}`
    const [first, second] = [findings.name(earlier), findings.name(later)]
    switch (this.rule.get(entry)) {
      case rules.process:
        return `one process ${did(earlier)} in ${first} and then ${did(later)} in ${second}`
      case rules.realtime:
        return `${first} ${did(earlier)} and completed before the invocation of ${second}, which ${did(later)}`
      case rules.commitOrder:
        return `${first} precedes ${second} in the transaction order`
      default:
        return `${first} ${did(earlier)} and then ${did(later)}`
    }
  }

  private assumes(rule: number): boolean {
    const { wfrKeys, sequentialKeys, linearizableKeys } = this.options
    if (rule === rules.wfr) return wfrKeys === true
    // Linearizable keys imply the order within a process, which real-time edges miss if the times are equal.
    if (rule === rules.process && linearizableKeys && this.analysis.table.hasEqualTimes) return true
    if (rule === rules.process) return sequentialKeys === true
    return rule !== rules.realtime || linearizableKeys === true
  }

  private add(rule: number, earlier: number, later: number): void {
    const [from, to] = [this.versions[earlier] as number, this.versions[later] as number]
    if (from < 0 || to === noVersion || from === to) return
    // An entry that needs less makes a later one redundant, unless only the later one is assumed.
    const isAssumed = this.assumes(rule)
    if (!isAssumed && this.known.get(from, to) >= 0) return
    if (this.known.add(isAssumed ? from : ~from, to, 0) >= 0) return
    this.rule.push(rule)
    this.earlier.push(earlier)
    this.later.push(later)
  }

  private accessesOf(operations: Int32Array): Access[] {
    const accesses: Access[] = []
    for (const operation of operations) {
      if (this.versions[operation] === noVersion) continue
      const transaction = this.analysis.table.transaction.get(operation)
      let access = accesses.at(-1)
      if (access?.transaction !== transaction) {
        access = { transaction, first: operation, firstWrite: -1, last: operation }
        accesses.push(access)
      }
      const isWrite = this.analysis.isWrite(operation)
      if (isWrite && access.firstWrite < 0) access.firstWrite = operation
      if (isWrite || access.firstWrite < 0) access.last = operation
    }
    return accesses
  }

  private addBetween(rule: number, before: Access, after: Access): void {
    if (this.assumes(rule)) this.add(rule, before.last, after.first)
    if (after.firstWrite >= 0) this.add(rule, before.last, after.firstWrite)
  }

  private isOk({ transaction }: Access): boolean {
    return this.analysis.table.outcome.get(transaction) === outcomes.ok
  }

  private addProcessOrder(accesses: readonly Access[]): void {
    const { table } = this.analysis
    const lastOfProcess = new Map<number, Access>()
    for (const access of accesses) {
      const process = table.process.get(access.transaction)
      if (table.processCodes.get(process) === nil) continue
      const before = lastOfProcess.get(process)
      if (before !== undefined) this.addBetween(rules.process, before, access)
      if (this.isOk(access)) lastOfProcess.set(process, access)
    }
  }

  /** Links each access only to those that directly precede it, of which there is at most one per client. */
  private addRealtimeOrder(accesses: readonly Access[]): void {
    const end = ({ transaction }: Access) =>
      this.analysis.table.invokedBeforeCompletion.get(transaction)
    const byCompletion = accesses
      .filter((access) => this.isOk(access))
      .sort((a, b) => end(a) - end(b))
    // The accesses from `oldest` up to `completed` have completed, and none precedes another.
    let oldest = 0
    let completed = 0
    for (const access of accesses) {
      for (; completed < byCompletion.length; completed++) {
        const next = byCompletion[completed] as Access
        if (end(next) > access.transaction) break
        while (end(byCompletion[oldest] as Access) <= next.transaction) oldest++
      }
      for (let i = Math.max(oldest, completed - maxPredecessors); i < completed; i++) {
        this.addBetween(rules.realtime, byCompletion[i] as Access, access)
      }
    }
  }

  private addCommitOrder(accesses: readonly Access[]): void {
    const { transactionOrder } = this.options
    if (transactionOrder === undefined) return
    const writers = accesses.flatMap((access) => {
      const position = transactionOrder.get(this.analysis.table.index.get(access.transaction))
      return access.firstWrite < 0 || position === undefined ? [] : [{ access, position }]
    })
    writers.sort((a, b) => (a.position < b.position ? -1 : Number(a.position > b.position)))
    // Writers with equal positions are not ordered among themselves.
    let before: Access[] = []
    let equal: Access[] = []
    for (const [i, { access, position }] of writers.entries()) {
      if (position > (writers[i - 1]?.position ?? position)) [before, equal] = [equal, []]
      for (const { last } of before) this.add(rules.commitOrder, last, access.firstWrite)
      equal.push(access)
    }
  }
}
