import { IntList } from '../storage/int-list.ts'
import { PairTable } from '../storage/pair-table.ts'
import type { Analysis } from './analysis.ts'

/**
 * Finds pairs of transactions whose blind writes were read in both orders.
 *
 * A transaction that read from B, and got A's value from a register that B also wrote, shows that B's
 * version precedes A's; otherwise it missed a part of B, which is G-single. If reads also show that A
 * precedes B, the history has G0 or G-single. Without a version order, neither appears as a cycle.
 */
export function findFracturedReads(analysis: Analysis, versions: Int32Array): void {
  const { table } = analysis
  const reads = new FracturedReads(analysis, versions)
  for (let transaction = 0; transaction < table.transactionCount; transaction++) {
    reads.checkReader(transaction)
  }
}

class FracturedReads {
  private readonly analysis: Analysis
  private readonly versions: Int32Array
  /** By transaction and key, its last write. */
  private readonly finalWrites = new PairTable()
  /** By two transactions, where the evidence begins that the first precedes the second. */
  private readonly precedes = new PairTable()
  /** Three micro-operations each: the read from B, B's hidden write, and the read from A. */
  private readonly evidence = new IntList()

  constructor(analysis: Analysis, versions: Int32Array) {
    const { table } = analysis
    this.analysis = analysis
    this.versions = versions
    for (let write = 0; write < table.operationCount; write++) {
      if (versions[write] !== write || analysis.nextWrite[write] !== -1) continue
      this.finalWrites.add(table.transaction.get(write), table.key.get(write), write)
    }
  }

  checkReader(reader: number): void {
    const { analysis, versions } = this
    const { table } = analysis
    const reads: number[] = []
    for (let read = table.firstOperation.get(reader); read < table.endOperation(reader); read++) {
      const isExternal = analysis.isRead(read) && analysis.previous[read] === -1
      if (isExternal && (versions[read] as number) >= 0) reads.push(read)
    }
    if (reads.length < 2) return
    const byKey = new Map(reads.map((read) => [table.key.get(read), read]))
    const byWriter = new Map(reads.map((read) => [this.writerOf(read), read]))
    for (const [writer, seen] of byWriter) {
      const [first, end] = [table.firstOperation.get(writer), table.endOperation(writer)]
      // Going through the shorter of the two transactions keeps one large transaction cheap.
      const keys =
        end - first < reads.length
          ? new Set(Array.from({ length: end - first }, (_, i) => table.key.get(first + i)))
          : byKey.keys()
      for (const key of keys) {
        const [hidden, read] = [this.finalWrites.get(writer, key), byKey.get(key)]
        if (hidden >= 0 && read !== undefined) this.add(seen, hidden, read)
      }
    }
  }

  private writerOf(read: number): number {
    return this.analysis.table.transaction.get(this.versions[read] as number)
  }

  private add(seen: number, hidden: number, read: number): void {
    const { evidence } = this
    const [before, after] = [this.writerOf(seen), this.writerOf(read)]
    if (before === after || this.precedes.add(before, after, evidence.length) >= 0) return
    const opposite = this.precedes.get(after, before)
    const own = evidence.length
    for (const operation of [seen, hidden, read]) evidence.push(operation)
    if (opposite >= 0) this.report([opposite, own])
  }

  private report(offsets: readonly number[]): void {
    const { findings } = this.analysis
    const cases = offsets.map((offset) => ({
      seen: this.evidence.get(offset),
      hidden: this.evidence.get(offset + 1),
      read: this.evidence.get(offset + 2),
    }))
    const version = (read: number) => this.versions[read] as number
    const operations = [
      ...cases.flatMap(({ seen, hidden }) => [version(seen), hidden]),
      ...cases.flatMap(({ seen, read }) => [version(read), seen, read]),
    ]
    findings.addAt('fractured-read', operations, () =>
      cases
        .map(({ seen, hidden, read }) => {
          const [before, after] = [findings.name(hidden), findings.name(version(read))]
          return `${findings.clause(seen)}, so it saw ${before}, which ${findings.did(hidden)}; but it read ${after}'s ${findings.valueText(read)} there, so ${before} precedes ${after}.`
        })
        .join(' '),
    )
  }
}
