import { maxOf } from '@quorate/protocol-api'
import type {
  RecordedFault,
  RecordedHistory,
  RecordedOperation,
} from '../readers/recorded-history.ts'

/** An operation in the picture. */
export interface Bar {
  readonly operation: RecordedOperation
  readonly label: string
  readonly lane: number
  readonly left: number
  /** Whether it was called before the picture begins. */
  readonly beginsBefore: boolean
  readonly right: number
  /** Its number in the order found, and where it took effect, if that is in the picture. */
  readonly point: { readonly number: number; readonly x: number | undefined } | undefined
  readonly isUnplaced: boolean
}

/** A process. It has as many lanes as it has operations at once. */
interface Lane {
  readonly name: string
  readonly first: number
  readonly count: number
}

export interface FaultMark {
  readonly fault: RecordedFault
  readonly label: string
  readonly x: number
}

export interface HistoryLayout {
  readonly width: number
  readonly lanes: readonly Lane[]
  readonly laneCount: number
  readonly bars: readonly Bar[]
  readonly faults: readonly FaultMark[]
  /** Operations of the part that are not in the picture: before it, after it, and open ones. */
  readonly leftOut: { readonly before: number; readonly after: number; readonly open: number }
}

export interface Drawn {
  readonly history: RecordedHistory
  readonly operations: readonly RecordedOperation[]
  /** The order found, which may contain only some of the operations. */
  readonly order: readonly RecordedOperation[]
  /**
   * The operation that cannot be linearized. The picture ends with its response, or shows the beginning if
   * this is undefined.
   */
  readonly unplaced: RecordedOperation | undefined
  readonly labelOf: (operation: RecordedOperation) => string
}

/** How many responses a picture shows, and how many open operations from before it. */
const maxAnswers = 40
const maxOpenBefore = 8

const gap = 14
const pointGap = 13
const characterWidth = 7
const boldWidth = 8
const padding = 16

/**
 * Places the operations of one part, from left to right in the order of calls and responses, as far apart as
 * their labels need. The picture shows what happened just before a violation, or the beginning of the part.
 */
export function historyLayout(drawn: Drawn): HistoryLayout {
  const { from, until } = windowOf(drawn)
  const { shown, leftOut } = chosen(drawn, from, until)
  const points = pointsOf(drawn.order)
  const faults = drawn.history.faults.filter((fault) => fault.place > from && fault.place <= until)
  const columns = new Columns()
  for (const { call, return: end } of shown) {
    columns.add(call)
    if (end !== undefined) columns.add(end)
  }
  for (const fault of faults) columns.add(fault.place)
  const xs = columns.laidOut(
    from,
    shown.map((operation) => ({
      from: Math.max(operation.call, from),
      to: operation.return,
      width: labelWidth(drawn, operation),
    })),
    faults.map((fault) => ({
      position: fault.place,
      width: fault.f.length * characterWidth + padding,
    })),
    shown.flatMap((operation) => points.get(operation)?.position ?? []),
  )
  const { lanes, laneOf, laneCount } = lanesOf(drawn, shown)
  const offsets = pointOffsets(shown, points)
  const bars = shown.map((operation): Bar => {
    const point = points.get(operation)
    const offset = offsets.get(operation)
    // An operation that was called within the picture may take effect after its end.
    const isInside =
      point !== undefined &&
      offset !== undefined &&
      point.position > from &&
      point.position <= until
    return {
      operation,
      label: drawn.labelOf(operation),
      lane: laneOf.get(operation) as number,
      left: operation.call > from ? xs.at(operation.call) : 0,
      beginsBefore: operation.call <= from,
      right: operation.return === undefined ? xs.width : xs.at(operation.return),
      point: point && {
        number: point.number,
        x: isInside ? xs.at(point.position) + offset * pointGap : undefined,
      },
      isUnplaced: operation === drawn.unplaced,
    }
  })
  return {
    width: xs.width,
    lanes,
    laneCount,
    bars,
    faults: faults.map((fault) => ({ fault, label: fault.f, x: xs.at(fault.place) })),
    leftOut,
  }
}

function labelWidth({ labelOf, unplaced }: Drawn, operation: RecordedOperation): number {
  const { length } = labelOf(operation)
  // The label of the unplaced operation is bold, with a cross before it.
  const width = operation === unplaced ? (length + 2) * boldWidth : length * characterWidth
  return width + padding
}

/** The part of the history that the picture shows: events after `from`, up to and including `until`. */
function windowOf({ operations, unplaced }: Drawn): { from: number; until: number } {
  const returns = operations.flatMap((operation) => operation.return ?? []).sort((a, b) => a - b)
  if (unplaced === undefined) {
    return { from: 0, until: returns[maxAnswers - 1] ?? Number.POSITIVE_INFINITY }
  }
  const until = unplaced.return as number
  const before = returns.filter((index) => index <= until)
  return { from: before.at(-maxAnswers - 1) ?? 0, until }
}

function chosen(
  { operations, order, unplaced }: Drawn,
  from: number,
  until: number,
): { shown: RecordedOperation[]; leftOut: HistoryLayout['leftOut'] } {
  const before = operations.filter((operation) => (operation.return ?? Infinity) <= from)
  const after = operations.filter(({ call }) => call > until)
  const openBefore = operations.filter(({ call, return: end }) => end === undefined && call <= from)
  const indexes = new Map(order.map((operation, index) => [operation, index]))
  // Keep the operations that took effect last: they matter most. One that never took effect does not
  // matter.
  const kept = new Set(
    openBefore
      .filter((operation) => indexes.has(operation) || order.length === 0)
      .sort((a, b) => (indexes.get(b) ?? -1) - (indexes.get(a) ?? -1) || b.call - a.call)
      .slice(0, maxOpenBefore),
  )
  const shown = operations.filter((operation) => {
    const { call, return: end } = operation
    if (operation === unplaced) return true
    return end === undefined && call <= from
      ? kept.has(operation)
      : call <= until && (end ?? Infinity) > from
  })
  return {
    shown,
    leftOut: {
      before: before.length,
      after: after.length,
      open: openBefore.length - kept.size,
    },
  }
}

interface Point {
  /** Counted from 1. */
  readonly number: number
  /** The call after which it took effect: the earliest possible one. */
  readonly position: number
}

/** When each operation takes effect, if it does so as early as the order allows. */
function pointsOf(order: readonly RecordedOperation[]): ReadonlyMap<RecordedOperation, Point> {
  let position = 0
  return new Map(
    order.map((operation, index) => {
      position = Math.max(position, operation.call)
      return [operation, { number: index + 1, position }]
    }),
  )
}

/** Numbers the operations that take effect after the same call, so that their marks do not overlap. */
function pointOffsets(
  shown: readonly RecordedOperation[],
  points: ReadonlyMap<RecordedOperation, Point>,
): ReadonlyMap<RecordedOperation, number> {
  const inOrder = shown
    .flatMap((operation) => {
      const point = points.get(operation)
      return point === undefined ? [] : [{ operation, point }]
    })
    .sort((a, b) => a.point.number - b.point.number)
  const counts = new Map<number, number>()
  return new Map(
    inOrder.map(({ operation, point: { position } }) => {
      const count = (counts.get(position) ?? 0) + 1
      counts.set(position, count)
      return [operation, count]
    }),
  )
}

interface Span {
  readonly from: number
  /** Undefined: up to the end. */
  readonly to: number | undefined
  readonly width: number
}

/** The positions of events, from left to right. */
class Columns {
  private readonly positions = new Set<number>()

  add(position: number): void {
    this.positions.add(position)
  }

  /** Sets the positions as far apart as the labels and marks between them need. */
  laidOut(
    from: number,
    bars: readonly Span[],
    labels: readonly { readonly position: number; readonly width: number }[],
    points: readonly number[],
  ): { readonly width: number; at(position: number): number } {
    const pointCounts = new Map<number, number>()
    for (const position of points) pointCounts.set(position, (pointCounts.get(position) ?? 0) + 1)
    const ending = new Map<number | undefined, Span[]>()
    const widthOf = new Map(labels.map(({ position, width }) => [position, width]))
    for (const bar of bars) ending.set(bar.to, [...(ending.get(bar.to) ?? []), bar])
    const xs = new Map<number, number>([[from, 0]])
    let x = 0
    let needed = gap
    let labelEnd = 0
    const reached = (spans: readonly Span[] | undefined) =>
      maxOf(
        (spans ?? []).map((span) => (xs.get(span.from) as number) + span.width),
        0,
      )
    for (const position of [...this.positions]
      .filter((known) => known > from)
      .sort((a, b) => a - b)) {
      const label = widthOf.get(position)
      x = Math.max(x + needed, reached(ending.get(position)), label === undefined ? 0 : labelEnd)
      xs.set(position, x)
      if (label !== undefined) labelEnd = x + label
      needed = gap + pointGap * (pointCounts.get(position) ?? 0)
    }
    const width = Math.max(x + needed + gap, reached(ending.get(undefined)) + gap, labelEnd)
    return { width, at: (position) => xs.get(position) as number }
  }
}

/** The lanes, sorted by the name of the process. The process with the unplaced operation comes first. */
function lanesOf(
  { history: { clients }, unplaced }: Drawn,
  shown: readonly RecordedOperation[],
): {
  readonly lanes: readonly Lane[]
  readonly laneCount: number
  readonly laneOf: ReadonlyMap<RecordedOperation, number>
} {
  const byClient = new Map<number, RecordedOperation[]>()
  for (const operation of shown) {
    byClient.set(operation.client, [...(byClient.get(operation.client) ?? []), operation])
  }
  const rank = (client: number) => (client === unplaced?.client ? 0 : 1)
  const inOrder = [...byClient].sort(
    ([a], [b]) =>
      rank(a) - rank(b) ||
      (clients[a] as string).localeCompare(clients[b] as string, 'en', { numeric: true }),
  )
  const laneOf = new Map<RecordedOperation, number>()
  const lanes: Lane[] = []
  let laneCount = 0
  for (const [client, operations] of inOrder) {
    const ends: number[] = []
    for (const operation of operations) {
      const free = ends.findIndex((end) => end <= operation.call)
      const row = free < 0 ? ends.length : free
      ends[row] = operation.return ?? Number.POSITIVE_INFINITY
      laneOf.set(operation, laneCount + row)
    }
    lanes.push({ name: clients[client] as string, first: laneCount, count: ends.length })
    laneCount += ends.length
  }
  return { lanes, laneOf, laneCount }
}
