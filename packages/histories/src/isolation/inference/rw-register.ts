import { Groups } from '../storage/groups.ts'
import { nil } from '../storage/value-codes.ts'
import { scalarText } from '../wording.ts'
import type { Analysis } from './analysis.ts'
import { edgeKinds, labelOf, needs } from './dependencies.ts'
import { findFracturedReads } from './fractured-reads.ts'
import { findVersionCycle } from './version-cycle.ts'
import {
  initialVersion,
  noVersion,
  VersionOrder,
  type VersionOrderOptions,
} from './version-order.ts'

/** Finds the edges of a history of registers, and its anomalies that are not cycles. */
export function inferFromRegisters(analysis: Analysis, options: VersionOrderOptions): VersionOrder {
  const { table } = analysis
  const versions = new Int32Array(table.operationCount).fill(noVersion)
  for (let read = 0; read < table.operationCount; read++) {
    if (analysis.isRead(read)) versions[read] = checkRead(analysis, read)
  }
  for (let write = 0; write < table.operationCount; write++) {
    if (analysis.isWrite(write) && analysis.isCommitted(write)) versions[write] = write
  }
  findFracturedReads(analysis, versions)
  const order = new VersionOrder(analysis, versions, options)
  const keyCount = table.keyCodes.length
  const byKey = new Groups(table.operationCount, keyCount, (operation) => table.key.get(operation))
  for (let key = 0; key < keyCount; key++) {
    const operations = byKey.of(key)
    const readers = readersByVersion(analysis, versions, operations)
    const firstWrites = operations.filter(
      (write) => versions[write] === write && analysis.previousWrite[write] === -1,
    )
    analysis.edges.addAll(readers.get(initialVersion) ?? [], [...firstWrites], edgeKinds.rw)
    const entries = order.addKey(operations)
    const cycle = findVersionCycle(order, entries, versions)
    // A contradictory version order would make false cycles of transactions.
    if (cycle === undefined) addEdges(analysis, order, entries, versions, readers)
    else reportCyclicVersions(analysis, order, cycle, versions)
  }
  return order
}

/** Reports what is wrong with a read, and returns the version that it returned. */
function checkRead(analysis: Analysis, read: number): number {
  const { table } = analysis
  const code = table.value.get(read)
  const previous = analysis.previous[read] as number
  if (previous >= 0 && table.value.get(previous) !== code) {
    analysis.reportInternal([previous], read)
    const own = analysis.previousWrite[read] as number
    if (own >= 0 && table.value.get(own) !== code) analysis.reportMissedOwnWrite(own, read)
  }
  if (code === nil) return initialVersion
  const write = table.writes.get(table.key.get(read), code)
  if (write < 0) analysis.reportGarbageRead(read, code)
  else if (analysis.isAborted(write)) analysis.reportAbortedRead(write, read)
  else if (table.isSameTransaction(write, read)) {
    if (write < read) return write
    analysis.reportFutureRead(write, read)
  } else {
    analysis.observe(write, read)
    analysis.readFrom(write, read)
    return write
  }
  return noVersion
}

/** Groups the reads of one key, without those of a transaction's own writes, and reports lost updates. */
function readersByVersion(
  analysis: Analysis,
  versions: Int32Array,
  operations: Int32Array,
): Map<number, number[]> {
  const readers = new Map<number, number[]>()
  const updates = new Map<number, number>()
  for (const read of operations) {
    const version = versions[read] as number
    if (version === noVersion || !analysis.isRead(read)) continue
    if (version >= 0 && analysis.table.isSameTransaction(version, read)) continue
    const others = readers.get(version)
    if (others === undefined) readers.set(version, [read])
    else others.push(read)
    if (!analysis.isReadForUpdate(read)) continue
    const other = updates.get(version)
    if (other === undefined) updates.set(version, read)
    else analysis.reportLostUpdate(other, read)
  }
  return readers
}

function addEdges(
  { edges }: Analysis,
  order: VersionOrder,
  entries: readonly number[],
  versions: Int32Array,
  readers: ReadonlyMap<number, readonly number[]>,
): void {
  const from = (entry: number) => versions[order.earlier.get(entry)] as number
  const to = (entry: number) => versions[order.later.get(entry)] as number
  const successors = new Map<number, number[][]>()
  for (const entry of entries) {
    if (order.isAssumed(entry)) edges.add(from(entry), to(entry), edgeKinds.ww, entry)
    if (!readers.has(from(entry))) continue
    const byOrder = successors.get(from(entry)) ?? Object.values(needs).map((): number[] => [])
    successors.set(from(entry), byOrder)
    byOrder[order.orderOf(entry)]?.push(entry)
  }
  for (const [version, byOrder] of successors) {
    for (const [needed, causes] of byOrder.entries()) {
      if (causes.length === 0) continue
      causes.sort((a, b) => to(a) - to(b))
      edges.addAll(
        readers.get(version) ?? [],
        causes.map(to),
        labelOf(edgeKinds.rw, needed),
        causes,
      )
    }
  }
}

function reportCyclicVersions(
  { findings }: Analysis,
  order: VersionOrder,
  cycle: readonly number[],
  versions: Int32Array,
): void {
  const operations = cycle.flatMap((entry) => [order.earlier.get(entry), order.later.get(entry)])
  findings.addAt('cyclic-versions', operations, () => {
    const steps = cycle.map((entry) => {
      const [earlier, later] = [order.earlier.get(entry), order.later.get(entry)]
      const step = `${findings.valueText(earlier)} precedes ${findings.valueText(later)}, because ${order.reason(entry)}`
      return versions[later] === initialVersion ? `${step}; but nil precedes every value` : step
    })
    return `In key ${scalarText(findings.keyOf(operations[0] as number))}, ${steps.join('; and ')}.`
  })
}
