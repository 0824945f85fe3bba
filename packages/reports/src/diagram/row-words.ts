import type { Row } from './diagram-rows.ts'
import { commonDetail } from './merged-rows.ts'
import {
  type Arrow,
  endingLine,
  type FieldChange,
  isTypedReply,
  laneList,
  type MessageDiagram,
  type Sending,
  sendingLines,
} from './message-diagram.ts'
import { truncated } from './value-words.ts'

/** With more outputs or replies than this in one step, only the first and the last are written. */
const maxMarks = 3
/** A shorter text is repeated, since looking it up would take the reader longer. */
const minRepeatedLength = 110
/** Of the changes of one step. Durable fields get twice as much. */
const maxChangesLength = 90

/** Changes that are only a little longer are not cut, since any of them may be the bug. */
const maxWholeChangesLength = 150

/** What happens in a row, and what follows from it. */
export interface RowWords {
  readonly event: string
  /** Empty if the effects are not known. */
  readonly effects: string
}

/**
 * Describes rows that are read together. A row that repeats another's message refers to it, and a message whose
 * receipt has a row is not also listed where it is sent.
 */
export function rowWords(diagram: MessageDiagram, rows: readonly Row[]): RowWords[] {
  const rowAt = new Map(rows.flatMap((row) => row.moments.map((one) => [one, row.index] as const)))
  const numberAt = (index: number) => diagram.moments[rowAt.get(index) ?? index]?.number ?? 0
  const keyOf = (index: number | undefined, { label, toLane }: Sending) =>
    `${rowAt.get(index ?? -1)} ${toLane} ${label}`
  const received = new Set(rows.flatMap(({ ended }) => ended.map((one) => keyOf(one.sent, one))))
  /** By message: the number of the first row that has it. */
  const written = new Map<string, number>()
  return rows.map((row) => {
    const { lanes, ended, sent, index } = row
    const [event, ...actions] = eventAndActions(diagram, row, numberAt)
    const detail = isTypedReply(diagram, ended[0]) ? '' : (commonDetail(ended) ?? '')
    const message = `${ended[0]?.label}: ${detail}`
    const earlier = message.length < minRepeatedLength ? undefined : written.get(message)
    if (earlier === undefined) written.set(message, numberAt(index))
    const fields = earlier === undefined ? detail : `as in step ${earlier}`
    const all = changesText(row, 2 * maxChangesLength)
    const changes = all.length <= maxWholeChangesLength ? all : changesText(row, maxChangesLength)
    const isShownLater = (label: string) =>
      sent.every((one) => one.label !== label || received.has(keyOf(index, one)))
    const listed = sent.filter(
      ({ label, fromLane }) => fromLane === lanes[0] && !isShownLater(label),
    )
    const verbs = [...actions, ...sendingLines(diagram, listed).map(({ what }) => what)].join('; ')
    const effects = [changes, verbs && lanes.length > 1 ? `each ${verbs}` : verbs].filter(Boolean)
    const isIgnored =
      ended[0]?.fate === 'delivered' &&
      sent.length === 0 &&
      diagram.moments[index]?.changes !== undefined
    return {
      event: fields === '' ? event : `${event}: ${fields}`,
      effects: effects.length === 0 && isIgnored ? 'no\u00a0change' : effects.join('; '),
    }
  })
}

/** The fields that a step changes: `term 1 → 2, votes gains 0`. Empty if there are none. */
export function changesText({ changes, marks, ended }: Row, maxLength: number): string {
  const isRestart = marks.some(({ kind }) => kind === 'restart')
  const texts: string[] = []
  const skipped = new Set<string>()
  let length = 0
  for (const change of changes) {
    const shown = Number.isFinite(maxLength) && !isRestart ? withoutBookkeeping(change) : change
    if (!shown) continue
    const whole = changeText(shown)
    const text = change.before === undefined ? ended.reduce(withoutMessage, whole) : whole
    // What a node promises is in its durable fields, and what it forgets shows when it restarts.
    const room = (change.durable || isRestart ? 2 : 1) * maxLength
    if (texts.length > 0 && length + text.length > room) {
      skipped.add(change.field.replace(/[.[].*/, ''))
      continue
    }
    texts.push(text)
    length += text.length + 2
  }
  if (skipped.size > 0) texts.push(`also ${truncated([...skipped].join(', '), maxLength / 3)}`)
  return (
    (isRestart && texts.length > 0 ? 'compared with before the crash: ' : '') + texts.join(', ')
  )
}

/** A value that is cleared was written when it was set, so a longer one is not repeated. */
const maxClearedLength = 24

/** A node notes whose request it serves, and forgets it after the reply. The rows already say both. */
function withoutBookkeeping(change: FieldChange): FieldChange | undefined {
  const { before = '', after = '' } = change
  const isRequestId = (text: string) => /^\(client\s\d+, sequence\s\d+\)$/.test(text)
  if ((before === 'none' && isRequestId(after)) || (isRequestId(before) && after === 'none'))
    return undefined
  const isCleared = after === 'none' && before.length > maxClearedLength
  return isCleared ? { ...change, before: '…' } : change
}

/** Nodes often keep a message whole, and its fields have just been written. */
function withoutMessage(text: string, { detail }: Arrow): string {
  if (detail.length < minRepeatedLength / 3) return text
  return text.replace(`(${detail})`, 'this\u00a0message')
}

function changeText({ field, before, after }: FieldChange): string {
  if (before === undefined) return `${field}\u00a0gains\u00a0${after}`
  return after === undefined
    ? `${field}\u00a0loses\u00a0${before}`
    : `${field}\u00a0${before} →\u00a0${after}`
}

/** The row's event, followed by what its node writes, outputs and replies. */
function eventAndActions(
  diagram: MessageDiagram,
  row: Row,
  numberAt: (index: number) => number,
): [event: string, ...actions: string[]] {
  const { lanes, ended, writes } = row
  const marks = row.marks.filter(({ lane, text }) => text !== '' && lane === (lanes[0] ?? lane))
  const texts = marks.map(({ text }) => text)
  const actors = lanes.length > 0 ? lanes : marks.slice(0, 1).map(({ lane }) => lane)
  const isClient = diagram.lanes[lanes[0] ?? -1]?.role === 'client'
  const who = (isClient && ended[0]?.client) || laneList(actors.map((lane) => diagram.lanes[lane]))
  const what = ended.length > 0 ? endingText(diagram, row, numberAt) : (texts.shift() ?? '')
  if (texts.length > maxMarks) texts.splice(1, texts.length - 2, `… ${texts.length - 2} more`)
  const event = `${who} ${lanes.length > 1 ? inPlural(what) : what}`.trim()
  return [event, ...(writes.length > 0 ? [writesText(writes)] : []), ...texts]
}

export function writesText(writes: readonly string[]): string {
  return `writes ${truncated(writes.join(', '), maxChangesLength)} to disk`
}

/** Only receipts, restarts and the ends of processes are merged. */
function inPlural(text: string): string {
  if (text.startsWith('receives')) return text.replace('receives', 'receive')
  return text
    .replace(/^(restart|exit)s/, '$1')
    .replace(/^is /, 'are ')
    .replace(/^loses power/, 'lose power')
    .replace(/^crashes(, and loses)?/, (_, loses) => (loses ? 'crash, and lose' : 'crash'))
    .replace(/\bits\b/, 'their')
    .replace(/\bit has\b/, 'they have')
}

function endingText(
  diagram: MessageDiagram,
  { ended, isLate }: Row,
  numberAt: (index: number) => number,
): string {
  const [first] = ended as [Arrow]
  const senders = [...new Set(ended.map(({ fromLane }) => fromLane))]
  const since = isLate && first.sent !== undefined ? `, sent in step ${numberAt(first.sent)}` : ''
  if (senders.length === 1) return endingLine(diagram, first, since).what
  return `receives ${first.label} from ${laneList(senders.map((lane) => diagram.lanes[lane]))}`
}
