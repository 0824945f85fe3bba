import { ln } from '@quorate/primitives/exact-math'
import { maxOf } from '@quorate/protocol-api'
import { faultEndWords } from '../words/fault-words.ts'
import type { Row } from './diagram-rows.ts'
import type { DiagramMoment, MarkKind, MessageDiagram } from './message-diagram.ts'

/** How much each kind of event says about the cause of a violation. */
const markScores: { readonly [K in MarkKind]: number } = {
  start: 100,
  violation: 100,
  crash: 8,
  restart: 8,
  command: 7,
  lie: 7,
  reply: 6,
  output: 6,
  mined: 6,
  timeout: 2,
  durable: 0,
}
const scores = {
  essential: 100,
  /** A request that the violation is about reaches a node. */
  arrival: 20,
  /** A restart after which a node has other durable fields than before its crash. */
  changingRestart: 14,
  fault: 10,
  /** In a stall, the last changes are those that led to the state in which the nodes are stuck. */
  stalledChange: 9,
  /** In a stall, every message between nodes counts, since the cause is often one that is ignored. */
  stalledStep: 7,
  client: 6,
  durableChange: 5,
  change: 3,
  sending: 1,
} as const
const bonuses = {
  /** For the step that sent what an essential row received. It shrinks along the chain of messages. */
  cause: 6,
  /** For a row with a hash, key or value that the violation names. */
  mention: 6,
  /** For a step that handles a request which the violation is about. */
  request: 4,
  /** For a step of a node that the violation names. */
  blame: 1,
  /** For the last row. Earlier ones get less. */
  recency: 2,
} as const

const maxNeededRequests = 6

/** The rows of a diagram, from the one that says most about the violation to the one that says least. */
export function rankedRows(diagram: MessageDiagram, rows: readonly Row[]): Row[] {
  // The last round of a stall stands for all the others.
  const isStall = isStalledRun(diagram, rows)
  const causes = isStall ? undefined : causeBonuses(rows)
  const isMentioned = mentionTest(diagram.moments.at(-1))
  const shapes = rows.map(shapeOf)
  const onAnyNode = repeatCounts(shapes, isStall)
  const onItsNode = repeatCounts(
    rows.map(({ lanes }, position) => `${lanes.join()} ${shapes[position]}`),
    isStall,
  )
  const blamed = rows.at(-1)?.marks.filter(({ kind }) => kind === 'violation') ?? []
  // A shrunk run needs each of its few requests.
  const requests = rows.filter(({ ended }) =>
    ended.some(({ client, sent, ended: at }) => client && sent === at),
  )
  const needed = new Set(requests.length <= maxNeededRequests ? requests : [])
  const scoreOf = (row: Row, position: number): number =>
    (needed.has(row) ? scores.arrival : 0) +
    ownScore(row, isStall, diagram.lanes[row.lanes[0] ?? -1]?.note !== undefined) +
    (causes?.get(row) ?? 0) +
    (isMentioned(row) ? bonuses.mention : 0) +
    (blamed.some(({ lane }) => row.lanes.includes(lane)) ? bonuses.blame : 0) +
    (bonuses.recency * position) / rows.length +
    // Every request takes much the same steps, so the repeats say nothing against those of the one that failed.
    (row.request
      ? bonuses.request
      : -repeatPenalty(onItsNode[position]) -
        repeatPenalty(onAnyNode[position]) * (isStall ? 2 : 1))
  return rows
    .map((row, position) => ({ row, score: scoreOf(row, position) }))
    .sort((left, right) => right.score - left.score)
    .map(({ row }) => row)
}

/** A simulated run in which no event is to blame has stalled. */
export function isStalledRun({ moments }: MessageDiagram, rows: readonly Row[]): boolean {
  return moments[0]?.timeMicros !== undefined && !rows.some((row) => row.isWitness)
}

function repeatPenalty(repeats = 0): number {
  return ln(1 + repeats) / Math.LN2
}

/** Whether a row names the violation, or is one of the events that conflict. */
export function isEssential({ isWitness, notes }: Row): boolean {
  return isWitness || notes.some(({ kind }) => kind === 'violation')
}

function ownScore(row: Row, isStall: boolean, isByzantine: boolean): number {
  if (isEssential(row)) return scores.essential
  if (row.request === 'arrival') return scores.arrival
  const { marks, notes, ended, sent, changes, writes, lanes } = row
  const fault = notes.find(({ kind }) => kind === 'fault')
  // A stall comes after all faults, so it matters little when each of them ended.
  if (fault) return isStall && fault.text.startsWith(faultEndWords) ? scores.sending : scores.fault
  if (marks[0]?.kind === 'restart' && changes.some(({ durable }) => durable))
    return scores.changingRestart
  const isClient = ended.some(({ client }) => client !== undefined)
  const isSync = marks.some(({ kind }) => kind === 'durable')
  if (isClient && isStall && !row.request) return scores.change
  return Math.max(
    maxOf(
      marks.map(({ kind }) => markScores[kind]),
      0,
    ),
    isClient ? scores.client : 0,
    isStall && !isSync && !isByzantine && lanes.length > 0 ? scores.stalledStep : 0,
    writes.length > 0 || changes.some(({ durable }) => durable) ? scores.durableChange : 0,
    changes.length > 0 ? (isStall ? scores.stalledChange : scores.change) : 0,
    sent.length > 0 ? scores.sending : 0,
  )
}

/** Follows the messages back from the essential rows. */
function causeBonuses(rows: readonly Row[]): Map<Row, number> {
  const rowAt = new Map(rows.flatMap((row) => row.moments.map((index) => [index, row] as const)))
  const found = new Map<Row, number>()
  for (const row of rows.toReversed()) {
    const bonus = isEssential(row) ? bonuses.cause : (found.get(row) ?? 0) - 1
    for (const { sent } of row.ended) {
      const sender = rowAt.get(sent ?? -1)
      if (sender && sender !== row && bonus > (found.get(sender) ?? 0)) found.set(sender, bonus)
    }
  }
  return found
}

/** Tests whether a row's outputs or its client's request have a hash, key or value that the violation names. */
function mentionTest(last: DiagramMoment | undefined): (row: Row) => boolean {
  const violation = last?.notes.findLast(({ kind }) => kind === 'violation')?.text ?? ''
  // oxlint-disable-next-line error-text/no-matching -- finds hashes and quoted values, whatever the wording
  const named = new Set(violation.match(/\b[0-9a-f]{8}\b|(?<=["'])\w+(?=["'])/g))
  return ({ marks, ended }) =>
    [...marks.map(({ text }) => text), ...ended.map(({ client, detail }) => (client ? detail : ''))]
      .flatMap((text) => text.split(/\W+/))
      .some((word) => named.has(word))
}

/** For each shape, how many equal ones lie between it and the last of them, or the first if that is nearer. */
function repeatCounts(shapes: readonly string[], isFromLastOnly: boolean): number[] {
  const totals = new Map<string, number>()
  const earlier = shapes.map((shape) => {
    const count = totals.get(shape) ?? 0
    totals.set(shape, count + 1)
    return count
  })
  return earlier.map((count, position) => {
    const later = (totals.get(shapes[position] as string) ?? 0) - 1 - count
    return isFromLastOnly ? later : Math.min(count, later)
  })
}

/** What a row does, without its values. The rows of a repeated round have the same shapes. */
function shapeOf({ ended, sent, marks, notes, changes }: Row): string {
  const withoutValues = (text: string) => text.replace(/:.*|\b[0-9a-f]*\d[0-9a-f]*\b/g, '')
  const isClient = ended.some(({ client }) => client !== undefined)
  const words = [
    ...[...ended, ...sent].map(({ label, client }) => (client === undefined ? label : 'client')),
    ...marks.map(({ text }) => withoutValues(text)),
    ...notes.filter(({ kind }) => kind !== 'narration').map(({ text }) => withoutValues(text)),
    changes.length === 0 || isClient ? '' : String(changes.some(({ durable }) => durable)),
  ]
  return [...new Set(words)].join(' ')
}
