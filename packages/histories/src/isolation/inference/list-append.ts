import { PairTable } from '../storage/pair-table.ts'
import type { TransactionTable } from '../storage/transaction-table.ts'
import type { Analysis } from './analysis.ts'
import { edgeKinds } from './dependencies.ts'

/** Finds the edges of a list-append history, and its anomalies that are not cycles. */
export function inferFromLists(analysis: Analysis): void {
  new ListInference(analysis).run()
}

/** A list shows the order of the appends to its key, so the longest read is the key's version order. */
class ListInference {
  private readonly analysis: Analysis
  private readonly table: TransactionTable
  /** By list, where it begins in `appends`. */
  private readonly starts: Int32Array
  /** By element of each list, its append, or -1 if there is none or the element is a repetition. */
  private readonly appends: Int32Array
  /** By list, the length of its longest prefix that has only unique elements that did not abort. */
  private readonly soundLength: Int32Array
  /** By append, the last list in which it was seen, or -1. */
  private readonly listOf: Int32Array
  /** By key and length, the first read that was followed by an append. */
  private readonly updates = new PairTable()

  constructor(analysis: Analysis) {
    const { table } = analysis
    this.analysis = analysis
    this.table = table
    this.starts = new Int32Array(table.lists.length + 1)
    for (const [list, elements] of table.lists.entries()) {
      this.starts[list + 1] = (this.starts[list] as number) + elements.length
    }
    this.appends = new Int32Array(this.starts[table.lists.length] as number)
    this.soundLength = new Int32Array(table.lists.length)
    this.listOf = new Int32Array(table.operationCount).fill(-1)
  }

  run(): void {
    const { table, analysis } = this
    for (let list = 0; list < table.lists.length; list++) this.resolve(list)
    const unread = this.unreadAppends()
    const lastVersionReads = new Map<number, number[]>()
    for (let read = 0; read < table.operationCount; read++) {
      if (!analysis.isRead(read)) continue
      this.checkRead(read)
      const key = table.key.get(read)
      if (!this.hasVersionOrder(key)) continue
      const missed = this.nextAppend(table.firstList.get(key), table.readLength.get(read))
      if (missed >= 0) analysis.edges.add(read, missed, edgeKinds.rw)
      else if (unread.has(key)) addTo(lastVersionReads, key, read)
    }
    for (let key = 0; key < table.keyCodes.length; key++) {
      if (!this.hasVersionOrder(key)) continue
      const last = this.addWriteEdges(table.firstList.get(key))
      // A committed append that nobody read comes after the longest read.
      const later = unread.get(key)
      if (later === undefined) continue
      if (later.length > 1) analysis.hasUnorderedAppends = true
      if (last >= 0) analysis.edges.addAll([last], later, edgeKinds.ww)
      analysis.edges.addAll(lastVersionReads.get(key) ?? [], later, edgeKinds.rw)
    }
  }

  /** If reads disagree, ww and rw edges from either of them would make false cycles. */
  private hasVersionOrder(key: number): boolean {
    return this.table.firstList.get(key) === this.table.lastList.get(key)
  }

  /** Finds the append of each element of a list, and reports what is wrong with the list as a whole. */
  private resolve(list: number): void {
    const { table, analysis, listOf } = this
    const elements = table.lists[list] as number[]
    const start = this.starts[list] as number
    const read = table.wholeRead.get(list)
    const key = table.key.get(read)
    let soundLength = elements.length
    let aborted = -1
    for (let i = 0; i < elements.length; i++) {
      const append = table.writes.get(key, elements[i] as number)
      const isNew = append >= 0 && listOf[append] !== list
      this.appends[start + i] = isNew ? append : -1
      if (!isNew || analysis.isAborted(append)) soundLength = Math.min(soundLength, i)
      if (!isNew) continue
      listOf[append] = list
      if (analysis.isAborted(append)) {
        aborted = append
        continue
      }
      analysis.observe(append, read)
      if (aborted >= 0) this.reportDirtyUpdate(aborted, append, read)
      aborted = -1
      const earlier = analysis.previousWrite[append] as number
      if (earlier >= 0 && listOf[earlier] !== list) this.reportReordered(earlier, append, read)
    }
    this.soundLength[list] = soundLength
    if (list !== table.firstList.get(key)) this.reportIncompatible(table.firstList.get(key), list)
  }

  /** By key, the first append of each committed transaction that is in no list. */
  private unreadAppends(): Map<number, number[]> {
    const { table, analysis, listOf } = this
    const unread = new Map<number, number[]>()
    for (let append = 0; append < table.operationCount; append++) {
      if (listOf[append] !== -1 || !analysis.isWrite(append) || !analysis.isCommitted(append))
        continue
      const earlier = analysis.previousWrite[append] as number
      if (earlier < 0 || listOf[earlier] !== -1) addTo(unread, table.key.get(append), append)
    }
    return unread
  }

  /** The first append that did not abort, from an index of a list on; or -1. */
  private nextAppend(list: number, index: number): number {
    if (list < 0) return -1
    const end = this.starts[list + 1] as number
    for (let at = (this.starts[list] as number) + index; at < end; at++) {
      const append = this.appends[at] as number
      if (append >= 0 && !this.analysis.isAborted(append)) return append
    }
    return -1
  }

  /** Returns the last append of the list that did not abort, or -1. */
  private addWriteEdges(list: number): number {
    if (list < 0) return -1
    let last = -1
    for (let at = this.starts[list] as number; at < (this.starts[list + 1] as number); at++) {
      const append = this.appends[at] as number
      if (append < 0 || this.analysis.isAborted(append)) continue
      if (last >= 0) this.analysis.edges.add(last, append, edgeKinds.ww)
      last = append
    }
    return last
  }

  private checkRead(read: number): void {
    const { table, analysis } = this
    const list = table.value.get(read)
    const length = table.readLength.get(read)
    if (analysis.previous[read] !== -1) this.checkInternal(read)
    if (analysis.isReadForUpdate(read)) {
      // An element identifies the version that it ends, and the key identifies the empty list.
      const last = length === 0 ? -1 : ((table.lists[list] as number[])[length - 1] as number)
      const other = this.updates.add(table.key.get(read), last, read)
      if (other >= 0 && this.isSameList(other, read)) analysis.reportLostUpdate(other, read)
    }
    if (length === 0) return
    const start = this.starts[list] as number
    if (length > (this.soundLength[list] as number)) this.checkElements(read, list, length)
    if (analysis.nextWrite[read] !== -1) {
      for (let at = start; at < start + length; at++) {
        const append = this.appends[at] as number
        if (append <= read || !table.isSameTransaction(append, read)) continue
        analysis.reportFutureRead(append, read)
        break
      }
    }
    const last = this.appends[start + length - 1] as number
    if (last >= 0) analysis.readFrom(last, read)
  }

  private isSameList(one: number, other: number): boolean {
    const { table } = this
    const length = table.readLength.get(one)
    if (length !== table.readLength.get(other)) return false
    if (table.value.get(one) === table.value.get(other)) return true
    const elements = table.elementsOf(other)
    return table.elementsOf(one).every((element, i) => element === elements[i])
  }

  /** Reports the first aborted, the first unknown and the first repeated element of a read. */
  private checkElements(read: number, list: number, length: number): void {
    const { table, analysis } = this
    const { findings } = analysis
    let [aborted, garbage, repeated]: (number | undefined)[] = []
    for (let i = this.soundLength[list] as number; i < length; i++) {
      const append = this.appends[(this.starts[list] as number) + i] as number
      const element = (table.lists[list] as number[])[i] as number
      if (append >= 0) aborted ??= analysis.isAborted(append) ? append : undefined
      else if (table.writes.get(table.key.get(read), element) < 0) garbage ??= element
      else repeated ??= element
    }
    if (aborted !== undefined) analysis.reportAbortedRead(aborted, read)
    if (garbage !== undefined) analysis.reportGarbageRead(read, garbage)
    if (repeated === undefined) return
    const code = repeated
    findings.addAt(
      'duplicate-elements',
      [read],
      () => `${findings.clause(read)}, which has ${findings.codeText(code)} more than once.`,
    )
  }

  /** A read must end with its transaction's appends since the last read, and begin with that read. */
  private checkInternal(read: number): void {
    const { table, analysis } = this
    const list = table.value.get(read)
    const elements = table.lists[list] ?? []
    let length = table.readLength.get(read)
    let isConsistent = true
    let earlier = analysis.previous[read] as number
    for (
      ;
      earlier >= 0 && analysis.isWrite(earlier);
      earlier = analysis.previous[earlier] as number
    ) {
      isConsistent &&= length > 0 && elements[--length] === table.value.get(earlier)
    }
    if (isConsistent && earlier >= 0) {
      isConsistent =
        table.readLength.get(earlier) === length &&
        (table.value.get(earlier) === list || startsWith(elements, table.elementsOf(earlier)))
    }
    if (isConsistent) return
    const contradicted: number[] = []
    for (let at = read; at !== earlier; ) {
      at = analysis.previous[at] as number
      if (at >= 0) contradicted.push(at)
    }
    analysis.reportInternal(contradicted.reverse(), read)
    this.checkOwnAppends(read)
  }

  /** At a weak level, a read may have the appends of others anywhere, but it must have those of its transaction. */
  private checkOwnAppends(read: number): void {
    const { table, analysis } = this
    let own = analysis.previousWrite[read] as number
    if (own < 0) return
    const elements = new Set(table.elementsOf(read))
    while (own >= 0 && elements.has(table.value.get(own)))
      own = analysis.previousWrite[own] as number
    if (own >= 0) analysis.reportMissedOwnWrite(own, read)
  }

  private reportDirtyUpdate(aborted: number, append: number, read: number): void {
    const { findings } = this.analysis
    findings.addAt(
      'dirty-update',
      [aborted, append, read],
      () =>
        `${findings.clause(aborted)} and aborted, but ${findings.name(append)} appended ${findings.valueText(append)} after it: ${findings.clause(read)}.`,
    )
  }

  private reportReordered(earlier: number, append: number, read: number): void {
    const { findings } = this.analysis
    findings.addAt('reordered-appends', [earlier, append, read], () => {
      const [first, second] = [findings.valueText(earlier), findings.valueText(append)]
      return `${findings.clause(earlier)} and then ${second}, but ${findings.clause(read)}, which has no ${first} before ${second}.`
    })
  }

  private reportIncompatible(list: number, otherList: number): void {
    const { table } = this
    const { findings } = this.analysis
    const [read, otherRead] = [table.wholeRead.get(list), table.wholeRead.get(otherList)]
    findings.addAt('incompatible-order', [read, otherRead], () => {
      const [one, other] = [table.elementsOf(read), table.elementsOf(otherRead)]
      const index = one.findIndex((element, i) => element !== other[i])
      const [a, b] = [one, other].map((elements) => findings.codeText(elements[index] as number))
      return `${findings.clause(read)}, and ${findings.clause(otherRead)}. At position ${index + 1}, one has ${a} and the other ${b}.`
    })
  }
}

function startsWith(elements: readonly number[], prefix: readonly number[]): boolean {
  return prefix.every((element, i) => element === elements[i])
}

function addTo(lists: Map<number, number[]>, key: number, operation: number): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [operation])
  else list.push(operation)
}
