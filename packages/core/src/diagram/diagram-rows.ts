import type {
  Arrow,
  DiagramMoment,
  FieldChange,
  Mark,
  MessageDiagram,
  Sending,
} from './message-diagram.ts'

/** One row of an abridged diagram: a moment, and the routine moments that are folded into it. */
export interface Row {
  /** The index of the moment whose number and time the row has. */
  readonly index: number
  /** The indexes of all its moments. */
  readonly moments: readonly number[]
  /** The lane that acts; undefined for a fault or a lost message. */
  readonly lane: number | undefined
  /** The messages that are delivered or lost. They all have the same label. */
  readonly ended: readonly Arrow[]
  readonly sent: readonly Sending[]
  readonly marks: readonly Mark[]
  readonly notes: DiagramMoment['notes']
  readonly changes: readonly FieldChange[]
  readonly isWitness: boolean
  readonly request: DiagramMoment['request']
}

/**
 * The rows of a diagram. A sync that only releases messages is folded into the node's step before it, and
 * matching messages that a node collects from several senders share a row.
 */
export function rowsOf(diagram: MessageDiagram): Row[] {
  const rows: (Row | undefined)[] = []
  /** By lane: the position of its latest row. */
  const latest = new Map<number | undefined, number>()
  for (const row of singleRowsOf(diagram)) {
    const position = row.lane === undefined ? undefined : latest.get(row.lane)
    const previous = position === undefined ? undefined : rows[position]
    if (position !== undefined && previous && isRoutineSync(row, previous)) {
      const moments = [...previous.moments, row.index]
      rows[position] = { ...previous, moments, sent: [...previous.sent, ...row.sent] }
      continue
    }
    const collects = position !== undefined && previous && isCollecting(previous, row)
    if (collects) rows[position] = undefined
    latest.set(row.lane, rows.length)
    rows.push(collects ? joined(previous, row) : row)
  }
  return rows.filter((row) => row !== undefined)
}

/** A row for each moment. */
export function singleRowsOf({ moments, arrows }: MessageDiagram): Row[] {
  const ended = moments.map((): Arrow[] => [])
  const sent = moments.map((): Arrow[] => [])
  for (const arrow of arrows) {
    ended[arrow.ended ?? -1]?.push(arrow)
    if (arrow.sent !== arrow.ended && !arrow.copy) sent[arrow.sent ?? -1]?.push(arrow)
  }
  return moments.map(({ marks, notes, changes = [], witness = false, sends, request }, index) => {
    const received = ended[index]?.find(({ fate }) => fate === 'delivered')
    const leaving = sent[index] ?? []
    const actor = marks.find(({ kind }) => kind !== 'start' && kind !== 'violation')
    return {
      index,
      moments: [index],
      lane: received?.toLane ?? actor?.lane,
      ended: ended[index] ?? [],
      sent: sends ? [...sends, ...leaving.filter(({ client }) => client !== undefined)] : leaving,
      marks,
      notes,
      changes,
      isWitness: witness,
      request,
    }
  })
}

/**
 * The fields of a row's messages as one text, or undefined if they differ in more than their senders. A
 * field that names the sender lists all of them: `replica 0/2`.
 */
export function commonDetail(arrows: readonly Arrow[]): string | undefined {
  const parts = arrows.map(({ detail }) => detail.split(/\b(\d+)\b/))
  const [first = []] = parts
  if (parts.some(({ length }) => length !== first.length)) return undefined
  const merged = first.map((part, i) => {
    const all = parts.map((one) => one[i])
    if (all.every((one) => one === part)) return part
    return all.every((one, k) => one === String(arrows[k]?.fromLane)) ? all.join('/') : undefined
  })
  return merged.includes(undefined) ? undefined : merged.join('')
}

function isUnremarkable({ notes, isWitness }: Row): boolean {
  return !isWitness && notes.every(({ kind }) => kind === 'narration')
}

/** A sync after a step that changed nothing durable is late, so it stays visible. */
function isRoutineSync(row: Row, previous: Row): boolean {
  const isSync = row.marks.length === 1 && row.marks[0]?.kind === 'durable'
  const hasWritten = previous.changes.length === 0 || previous.changes.some((one) => one.durable)
  return isSync && hasWritten && row.changes.length === 0 && isUnremarkable(row)
}

function isCollecting(previous: Row, row: Row): boolean {
  const [[first], [next]] = [previous.ended, row.ended]
  if (!first || !next || first.label !== next.label || next.client !== undefined) return false
  const isQuiet = previous.sent.length === 0 && previous.marks.length === 0
  return (
    isQuiet &&
    isUnremarkable(previous) &&
    commonDetail([...previous.ended, next]) !== undefined &&
    previous.ended.every(({ fromLane }) => fromLane !== next.fromLane) &&
    previous.ended.length < maxJoined
  )
}

/** Keeps a row short in a large cluster. */
const maxJoined = 8

function joined(previous: Row, row: Row): Row {
  return {
    ...row,
    moments: [...previous.moments, ...row.moments],
    ended: [...previous.ended, ...row.ended],
    request: row.request ?? previous.request,
    changes: netChanges([...previous.changes, ...row.changes]),
  }
}

/** Joins successive changes of one field. */
function netChanges(changes: readonly FieldChange[]): FieldChange[] {
  const net = new Map<string, FieldChange>()
  for (const change of changes) {
    const { field, before, after } = change
    const key = `${before === undefined} ${after === undefined} ${field}`
    const earlier = net.get(key)
    if (!earlier) net.set(key, change)
    else if (before === undefined) net.set(key, { ...change, after: `${earlier.after}, ${after}` })
    else if (after === undefined)
      net.set(key, { ...change, before: `${earlier.before}, ${before}` })
    else net.set(key, { ...earlier, after })
  }
  return [...net.values()].sort((left, right) => Number(!left.durable) - Number(!right.durable))
}
