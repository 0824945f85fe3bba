import type { History, Operation } from '../history.ts'
import type { Contradiction } from './model.ts'
import { CertainWrites, noValue, type ValueUses } from './value-uses.ts'

/** Stands for the write of the initial value. */
const initialWrite = -1
/** Instead of a write: there is none, or there are several. */
const none = -2
const several = -3

/**
 * Finds a linearization or a contradiction by sorting, where a search may have to try every order. A
 * linearization requires knowing which write each operation read from. If that is not known, the result is
 * undefined, unless the other operations already contradict each other. `operations` are sorted by call, and
 * include no appends.
 *
 * This is the zone algorithm of Gibbons and Korach (Testing Shared Memories, SIAM Journal on Computing 1997),
 * extended to CAS, pending operations and repeated values. These do no harm if real time leaves only one write
 * that an operation can have read from (`CertainWrites`).
 *
 * A *block* is a write, the operations that read from it, the CAS that replaced it, the operations that read
 * from that CAS, and so on. Pending operations are left out, unless something read their value, which shows that
 * they took effect.
 *
 * - A block is contiguous in every linearization, because a write between two of its operations would have
 *   replaced what the second one read. So two CAS operations cannot have read from the same write, and it is
 *   a contradiction if an operation returned before an earlier one of its block was called.
 * - Let f be the earliest return in a block, and s the latest call. If f < s, the block spans at least the
 *   zone from f to s, and is *forward*. Otherwise all of it can take effect at any one instant from s to f.
 * - Two overlapping forward zones are a contradiction. So is another block whose zone, from s to f, lies
 *   inside a forward one: it can come neither before nor after it. Both also hold if only part of each block
 *   is known, provided that they are different blocks.
 * - There is no other contradiction. The operations of a forward block can be placed between f and s, each at
 *   the latest call up to it, but not before f. That is neither before its own call nor, by the first point,
 *   after its return. The operations of any other block can be placed at one instant outside all forward
 *   zones.
 */
export function orderByZones(
  uses: ValueUses,
  operations: History<unknown, unknown>,
): readonly number[] | Contradiction | undefined {
  const blocks = blocksOf(uses, operations)
  if ('contradictedBy' in blocks) return blocks
  const zones: Zone[] = []
  let placed = 0
  for (const head of blocks.heads) {
    const zone = zoneOf(blocks, head, operations)
    if ('contradictedBy' in zone) return zone
    if (zone.size > 0) zones.push(zone)
    placed += zone.size
  }
  // CAS operations that read from each other in a cycle.
  if (blocks.areComplete && placed < blocks.size)
    return { contradictedBy: Number.POSITIVE_INFINITY }
  const ordered = inOrder(zones)
  if ('contradictedBy' in ordered) return ordered
  if (!blocks.areComplete) return undefined
  const order: number[] = []
  for (const { head } of ordered) blocks.forEachOf(head, (number) => order.push(number))
  return order
}

/**
 * The blocks, as far as the reads-from relation is known. A CAS whose source is unknown starts a new block.
 * The lists are stored in typed arrays, because a long history has as many blocks as writes.
 */
class Blocks {
  /** The writes that start blocks; `initialWrite` for the initial value. */
  readonly heads: number[] = [initialWrite]
  areComplete = true
  /** The number of operations: the completed ones, and pending ones whose values were read. */
  size = 0
  /** By write, with `initialWrite` at 0: its first and last reader, and the CAS that replaced it. */
  private readonly firstReader: Int32Array
  private readonly lastReader: Int32Array
  private readonly swap: Int32Array
  /** By reader: the next reader of the same write. */
  private readonly nextReader: Int32Array

  constructor(count: number) {
    this.firstReader = new Int32Array(count + 1).fill(none)
    this.lastReader = new Int32Array(count + 1).fill(none)
    this.swap = new Int32Array(count + 1).fill(none)
    this.nextReader = new Int32Array(count).fill(none)
  }

  /** Records that `reader` read from `writer`. Readers come in call order. */
  addReader(writer: number, reader: number): void {
    const last = this.lastReader[writer + 1] as number
    if (last === none) this.firstReader[writer + 1] = reader
    else this.nextReader[last] = reader
    this.lastReader[writer + 1] = reader
  }

  /** Records that `swap` replaced the value of `writer`. Returns another CAS that did, or `none`. */
  addSwap(writer: number, swap: number): number {
    const other = this.swap[writer + 1] as number
    this.swap[writer + 1] = swap
    return other
  }

  /** The operations of a block, in their order. */
  forEachOf(head: number, visit: (operation: number) => void): void {
    for (let writer = head; writer !== none; writer = this.swap[writer + 1] as number) {
      if (writer !== initialWrite) visit(writer)
      let reader = this.firstReader[writer + 1] as number
      for (; reader !== none; reader = this.nextReader[reader] as number) visit(reader)
    }
  }
}

function blocksOf(uses: ValueUses, operations: History<unknown, unknown>): Blocks | Contradiction {
  const writers = new Writers(uses, operations)
  const blocks = new Blocks(operations.length)
  // The completed operations, and the pending ones whose values were read.
  const isIncluded = operations.map((operation) => operation.return !== undefined)
  const included = operations.map((_, number) => number).filter((number) => isIncluded[number])
  for (const number of included) {
    const isWrite = uses.writtenBy(number) !== noValue
    const compared = uses.comparedBy(number)
    const needed = compared === noValue ? uses.neededBy(number) : compared
    const avoids = uses.avoidedBy(number) !== noValue
    if (avoids || needed === noValue) {
      // An operation that only excludes a value, or needs none, belongs to no block.
      if (avoids || !isWrite) blocks.areComplete = false
      if (isWrite) blocks.heads.push(number)
      continue
    }
    const writer = writers.foundBy(number, needed)
    if (writer === none) return { contradictedBy: returnOf(operations, number) }
    if (writer === several) {
      blocks.areComplete = false
      if (isWrite) blocks.heads.push(number)
      continue
    }
    if (writer !== initialWrite && !isIncluded[writer]) {
      isIncluded[writer] = true
      included.push(writer)
    }
    if (isWrite) {
      const other = blocks.addSwap(writer, number)
      if (other !== none) {
        const contradictedBy = Math.max(returnOf(operations, number), returnOf(operations, other))
        return { contradictedBy }
      }
    } else {
      blocks.addReader(writer, number)
    }
  }
  blocks.size = included.length
  return blocks
}

function returnOf(operations: History<unknown, unknown>, number: number): number {
  return operations[number]?.return ?? Number.POSITIVE_INFINITY
}

/** The average number of writes examined per operation before giving up. */
const examinedPerOperation = 64

/** Finds the writes that an operation can have read from. */
class Writers {
  private readonly uses: ValueUses
  private readonly operations: History<unknown, unknown>
  private readonly horizons: readonly number[]
  private readonly initialHorizon: number
  private examinationsLeft: number
  /**
   * The writes, by value and then by call: those of `value` are from `first[value]` up to
   * `first[value + 1]`.
   */
  private readonly first: Int32Array
  private readonly writers: Int32Array
  /** The latest horizon among each write and the earlier ones of the same value. */
  private readonly latest: Float64Array

  constructor(uses: ValueUses, operations: History<unknown, unknown>) {
    this.uses = uses
    this.operations = operations
    this.examinationsLeft = examinedPerOperation * operations.length
    const certain = new CertainWrites(uses, operations)
    this.initialHorizon = certain.firstReturnAfter(Number.NEGATIVE_INFINITY)
    this.horizons = operations.map(({ return: returned }) =>
      returned === undefined ? Number.POSITIVE_INFINITY : certain.firstReturnAfter(returned),
    )
    const written = operations.map((_, number) => uses.writtenBy(number))
    const values = written.reduce((most, value) => Math.max(most, value + 1), 0)
    this.first = new Int32Array(values + 1)
    for (const value of written) if (value !== noValue) add(this.first, value + 1, 1)
    for (let value = 0; value < values; value++)
      add(this.first, value + 1, this.first[value] as number)
    const next = this.first.slice()
    this.writers = new Int32Array(this.first[values] as number)
    this.latest = new Float64Array(this.writers.length)
    for (let number = 0; number < written.length; number++) {
      const value = written[number] as number
      if (value === noValue) continue
      const index = next[value] as number
      const horizon = this.horizons[number] as number
      const before = index === this.first[value] ? horizon : (this.latest[index - 1] as number)
      this.writers[index] = number
      this.latest[index] = Math.max(before, horizon)
      next[value] = index + 1
    }
  }

  /** The write of `value` that `operation` read from; or `initialWrite`, `none`, `several`. */
  foundBy(operation: number, value: number): number {
    const { call, return: returned = Number.POSITIVE_INFINITY } = this.at(operation)
    let found = value === this.uses.initial && call <= this.initialHorizon ? initialWrite : none
    const { first, writers, latest } = this
    // Undefined if nothing writes it.
    const from = first[value] ?? 0
    // The last that was called before the operation returned.
    let low = from
    let high = first[value + 1] ?? from
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.at(writers[middle] as number).call <= returned) low = middle + 1
      else high = middle
    }
    for (let index = low - 1; index >= from && (latest[index] as number) >= call; index--) {
      if (this.examinationsLeft-- === 0) return several
      const writer = writers[index] as number
      if (writer === operation || (this.horizons[writer] as number) < call) continue
      if (found !== none) return several
      found = writer
    }
    return found
  }

  private at(number: number): Operation<unknown, unknown> {
    return this.operations[number] as Operation<unknown, unknown>
  }
}

function add(counts: Int32Array, index: number, change: number): void {
  counts[index] = (counts[index] as number) + change
}

interface Zone {
  /** The block: the write that it begins with, and how many operations it has. */
  readonly head: number
  readonly size: number
  /** The earliest return. */
  readonly from: number
  /** The latest call. If it is after `from`, the block is forward. */
  readonly to: number
  /** When the operations that determine `from` and `to` had returned. */
  readonly knownBy: number
}

/** A contradiction if an operation of the block returned before an earlier one of the block was called. */
function zoneOf(
  blocks: Blocks,
  head: number,
  operations: History<unknown, unknown>,
): Zone | Contradiction {
  let size = 0
  let contradictedBy: number | undefined
  let from = head === initialWrite ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY
  let to = Number.NEGATIVE_INFINITY
  let lastReturn = Number.NEGATIVE_INFINITY
  blocks.forEachOf(head, (number) => {
    size++
    const { call, return: returned = Number.POSITIVE_INFINITY } = operations[number] as Operation<
      unknown,
      unknown
    >
    if (call > to) {
      to = call
      lastReturn = returned
    }
    from = Math.min(from, returned)
    if (returned < to) contradictedBy ??= Math.max(returned, lastReturn)
  })
  if (contradictedBy !== undefined) return { contradictedBy }
  return { head, size, from, to, knownBy: Math.max(from, lastReturn) }
}

/** Sorts the zones into a valid order, or returns a contradiction. */
function inOrder(zones: readonly Zone[]): readonly Zone[] | Contradiction {
  const forward = zones.filter(({ from, to }) => from < to).sort((a, b) => a.from - b.from)
  for (const [index, zone] of forward.entries()) {
    const before = forward[index - 1]
    if (before !== undefined && zone.from < before.to) return contradictionOf(before, zone)
  }
  const others: { readonly zone: Zone; readonly instant: number }[] = []
  for (const zone of zones.filter(({ from, to }) => from >= to)) {
    const around = lastFrom(forward, zone.to)
    const instant = around === undefined ? zone.to : Math.max(zone.to, around.to)
    if (instant > zone.from) return contradictionOf(zone, around ?? zone)
    others.push({ zone, instant })
  }
  others.sort((a, b) => a.instant - b.instant)
  const ordered: Zone[] = []
  let next = 0
  for (const zone of forward) {
    for (; next < others.length; next++) {
      const other = others[next] as (typeof others)[number]
      if (other.instant > zone.from) break
      ordered.push(other.zone)
    }
    ordered.push(zone)
  }
  return [...ordered, ...others.slice(next).map(({ zone }) => zone)]
}

function contradictionOf(one: Zone, other: Zone): Contradiction {
  return { contradictedBy: Math.max(one.knownBy, other.knownBy) }
}

/** The last of the forward zones that begins before `time`. */
function lastFrom(forward: readonly Zone[], time: number): Zone | undefined {
  let low = 0
  let high = forward.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((forward[middle] as Zone).from < time) low = middle + 1
    else high = middle
  }
  return forward[low - 1]
}
