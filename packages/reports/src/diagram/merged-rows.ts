import type { Row } from './diagram-rows.ts'
import type { Arrow, MessageDiagram } from './message-diagram.ts'
import { netChanges } from './net-changes.ts'

/** Keeps a row short in a large cluster. */
const maxMerged = 8
/** Steps that are further apart keep their rows, since the time between them may be the cause. */
const maxSpreadMicros = 100_000

/**
 * Merges the rows that a reader takes in as one step: a write and its sync, the same step of several nodes, and
 * the matching messages that one node collects. No row moves past a fault or past another step of its node.
 */
export function mergedRows(diagram: MessageDiagram, rows: readonly Row[]): Row[] {
  const isClose = (earlier: Row, later: Row) => {
    const [from = 0, to = 0] = [earlier, later].map(({ index }) => timeOf(diagram, index))
    return to - from <= maxSpreadMicros
  }
  return withCollected(withAlikeSteps(withSyncs(diagram, rows), isClose), isClose)
}

type IsClose = (earlier: Row, later: Row) => boolean

function timeOf({ moments }: MessageDiagram, index: number): number | undefined {
  return moments[index]?.timeMicros ?? moments[index]?.clockMicros
}

function isFault({ notes, marks }: Row): boolean {
  return notes.some(({ kind }) => kind === 'fault') || marks.some(({ kind }) => kind === 'crash')
}

function hasRemark({ notes }: Row): boolean {
  return notes.some(({ kind }) => kind !== 'narration')
}

/**
 * A sync that only releases what the node's previous step has sent belongs to that step. A partial sync does not
 * complete that step, so it keeps its own row if it has an output or a reply.
 */
function withSyncs({ moments }: MessageDiagram, rows: readonly Row[]): Row[] {
  const merged: Row[] = []
  const latest = new Map<number | undefined, number>()
  for (const row of rows) {
    if (isFault(row)) latest.clear()
    const position = latest.get(row.lanes[0]) ?? -1
    const previous = merged[position]
    const isSync = row.marks[0]?.kind === 'durable' && row.changes.length === 0
    const needsOwnRow = hasRemark(row) || (moments[row.index]?.partialSync && row.marks.length > 1)
    if (previous && isSync && previous.writes.length > 0 && !needsOwnRow) {
      merged[position] = {
        ...previous,
        moments: [...previous.moments, row.index],
        sent: [...previous.sent, ...row.sent],
        marks: [...previous.marks, ...row.marks.slice(1)],
        isWitness: previous.isWitness || row.isWitness,
      }
    } else latest.set(row.lanes[0], merged.push(row) - 1)
  }
  return merged
}

/** Merges the steps in which several nodes get one broadcast, crash or restart, if they have the same effects. */
function withAlikeSteps(rows: readonly Row[], isClose: IsClose): Row[] {
  const merged: Row[] = []
  /** By what a row does: its position. */
  const positions = new Map<string, number>()
  const latest = new Map<number | undefined, number>()
  let lastFault = -1
  for (const row of rows) {
    const key = sharedStepOf(row)
    const position = positions.get(key ?? '') ?? -1
    const first = merged[position]
    const isFree = position >= lastFault && position > (latest.get(row.lanes[0]) ?? -1)
    if (first && isFree && first.lanes.length < maxMerged && isClose(first, row)) {
      merged[position] = {
        ...first,
        moments: [...first.moments, ...row.moments],
        lanes: [...first.lanes, ...row.lanes].sort((left, right) => left - right),
        ended: [...first.ended, ...row.ended],
        sent: [...first.sent, ...row.sent],
        marks: [...first.marks, ...row.marks],
        isWitness: first.isWitness || row.isWitness,
        request: first.request ?? row.request,
      }
      latest.set(row.lanes[0], position)
      continue
    }
    if (isFault(row)) lastFault = merged.length
    if (key !== undefined) positions.set(key, merged.length)
    latest.set(row.lanes[0], merged.push(row) - 1)
  }
  return merged
}

/** Everything about a step except its node. Undefined if no other node can share the step. */
function sharedStepOf(row: Row): string | undefined {
  const { ended, marks, changes, writes, sent, isLate } = row
  const [arrow] = ended
  const isShared = arrow
    ? arrow.fate === 'delivered' && arrow.sent !== undefined && arrow.client === undefined
    : marks[0]?.kind === 'crash' || marks[0]?.kind === 'restart'
  if (!isShared || hasRemark(row)) return undefined
  return JSON.stringify([
    arrow && [arrow.sent, arrow.fromLane, arrow.label, arrow.detail, arrow.copy, isLate],
    marks.map(({ kind, text }) => [kind, text]),
    changes,
    writes,
    sent.map(({ label, toLane }) => [label, toLane]),
  ])
}

/** Merges the matching messages that a node collects from several senders, until it acts on them. */
function withCollected(rows: readonly Row[], isClose: IsClose): Row[] {
  const merged: (Row | undefined)[] = []
  const latest = new Map<number | undefined, number>()
  for (const row of rows) {
    if (isFault(row)) latest.clear()
    const position = latest.get(row.lanes[0]) ?? -1
    const previous = merged[position]
    const collects = previous && isCollecting(previous, row) && isClose(previous, row)
    if (collects) merged[position] = undefined
    for (const lane of row.lanes) latest.set(lane, merged.length)
    merged.push(collects ? collected(previous, row) : row)
  }
  return merged.filter((row) => row !== undefined)
}

function isCollecting(previous: Row, row: Row): boolean {
  const [[first], [next]] = [previous.ended, row.ended]
  if (!first || !next || first.label !== next.label || next.client !== undefined) return false
  const { sent, marks, writes, isWitness, isLate } = previous
  const isQuiet = sent.length + marks.length + writes.length === 0 && !isWitness
  return (
    isQuiet &&
    !hasRemark(previous) &&
    !isLate &&
    !row.isLate &&
    previous.lanes.length + row.lanes.length === 2 &&
    commonDetail([...previous.ended, next]) !== undefined &&
    previous.ended.every(({ fromLane }) => fromLane !== next.fromLane) &&
    previous.ended.length < maxMerged
  )
}

function collected(previous: Row, row: Row): Row {
  return {
    ...row,
    moments: [...previous.moments, ...row.moments],
    ended: [...previous.ended, ...row.ended],
    request: row.request ?? previous.request,
    changes: netChanges([...previous.changes, ...row.changes]),
  }
}

/**
 * The fields of a row's messages as one text, or undefined if they differ in more than their senders. A
 * field that names the sender lists all of them: `replica 0/2`.
 */
export function commonDetail(arrows: readonly Arrow[]): string | undefined {
  const parts = arrows.map(({ detail }) => detail.split(/(?<![\w.])(\d+)(?![\w.])/))
  const [first = []] = parts
  if (parts.some(({ length }) => length !== first.length)) return undefined
  const merged = first.map((part, i) => {
    const all = parts.map((one) => one[i])
    if (all.every((one) => one === part)) return part
    return all.every((one, k) => one === String(arrows[k]?.fromLane)) ? all.join('/') : undefined
  })
  return merged.includes(undefined) ? undefined : merged.join('')
}
