import type {
  Arrow,
  DiagramMoment,
  FieldChange,
  Mark,
  MessageDiagram,
  Sending,
} from './message-diagram.ts'

/** One row of an abridged diagram: a moment, and the moments that are merged into it. */
export interface Row {
  /** The index of the moment whose number and time the row has. */
  readonly index: number
  /** The indexes of all its moments. */
  readonly moments: readonly number[]
  /** The lanes that act, all in the same way; none for a fault or a lost message. */
  readonly lanes: readonly number[]
  /** The messages that are delivered or lost. They all have the same label. */
  readonly ended: readonly Arrow[]
  readonly sent: readonly Sending[]
  readonly marks: readonly Mark[]
  readonly notes: DiagramMoment['notes']
  readonly changes: readonly FieldChange[]
  readonly writes: readonly string[]
  readonly isWitness: boolean
  /** Whether its message arrives after the receiver has gone on to something else, or the sender has crashed. */
  readonly isLate: boolean
  readonly request: DiagramMoment['request']
}

/** A row for each moment. */
export function singleRowsOf({ moments, arrows, lanes }: MessageDiagram): Row[] {
  const ended = moments.map((): Arrow[] => [])
  const sent = moments.map((): Arrow[] => [])
  for (const arrow of arrows) {
    ended[arrow.ended ?? -1]?.push(arrow)
    if (arrow.sent !== arrow.ended && !arrow.copy) sent[arrow.sent ?? -1]?.push(arrow)
  }
  /** By lane: the index of its latest crash, and of its latest step that began something. */
  const crashedAt = lanes.map(() => -1)
  const movedOnAt = lanes.map(() => -1)
  return moments.map((moment, index) => {
    const { marks, notes, changes = [], writes = [], witness = false, request } = moment
    const { sends = sent[index] ?? [] } = moment
    const received = ended[index]?.find(({ fate }) => fate === 'delivered')
    const actor = marks.find(({ kind }) => kind !== 'start' && kind !== 'violation')
    const lane = received?.toLane ?? actor?.lane
    const isLate =
      received?.sent !== undefined &&
      Math.max(movedOnAt[received.toLane] ?? -1, crashedAt[received.fromLane] ?? -1) > received.sent
    if (lane !== undefined && actor?.kind === 'crash') crashedAt[lane] = index
    const isBeginning = sends.length > 0 && (changes.length > 0 || !received)
    if (lane !== undefined && (isBeginning || actor?.kind === 'restart')) movedOnAt[lane] = index
    return {
      index,
      moments: [index],
      lanes: lane === undefined ? [] : [lane],
      ended: ended[index] ?? [],
      sent: sends,
      marks,
      notes,
      changes,
      writes,
      isWitness: witness,
      isLate,
      request,
    }
  })
}
