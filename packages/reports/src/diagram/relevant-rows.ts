import type { Row } from './diagram-rows.ts'
import type { MessageDiagram } from './message-diagram.ts'
import { isEssential, isStalledRun } from './row-ranking.ts'

/**
 * The rows that may have caused the violation. Every step of a counterexample is one, since the search has removed
 * the others.
 * @param rows one for each moment
 */
export function relevantRows(diagram: MessageDiagram, rows: readonly Row[]): Row[] {
  const { moments } = diagram
  const candidates = rows.filter((row) => !moments[row.index]?.routine || row === rows.at(-1))
  const knowsChanges = diagram.finalStates !== undefined
  if (moments[0]?.timeMicros === undefined) return candidates
  if (isStalledRun(diagram, rows)) return withoutRepeats(candidates)
  const causes = knowsChanges ? causesAmong(rows) : undefined
  return candidates.filter((row) => causes?.has(row) ?? true)
}

/**
 * A step is a cause if a later cause receives its message, or runs on the state that it has changed. Faults and
 * lost messages explain why something did not happen.
 */
function causesAmong(rows: readonly Row[]): Set<Row> {
  const causes = new Set<Row>()
  const senders = new Set<number | undefined>()
  const laterLanes = new Set<number>()
  for (const row of rows.toReversed()) {
    const { index, lanes, changes, writes, marks, notes, ended, request } = row
    const hasEffect = changes.length + writes.length > 0 || marks.some(isLasting)
    const isCause =
      isEssential(row) ||
      request !== undefined ||
      senders.has(index) ||
      notes.some(({ kind }) => kind === 'fault') ||
      marks.some(({ kind }) => kind === 'crash' || kind === 'restart') ||
      (hasEffect && lanes.some((lane) => laterLanes.has(lane)))
    if (!isCause) continue
    causes.add(row)
    const blamed = marks.filter(({ kind }) => kind === 'violation').map(({ lane }) => lane)
    for (const lane of [...lanes, ...blamed]) laterLanes.add(lane)
    for (const { sent } of ended) senders.add(sent)
  }
  for (const row of rows) {
    const isLoss = row.ended.some(({ fate, sent }) => fate === 'lost' && senders.has(sent))
    if (isLoss) causes.add(row)
  }
  return causes
}

function isLasting({ kind }: Row['marks'][number]): boolean {
  return kind === 'output' || kind === 'mined' || kind === 'durable'
}

/** Of the rows that a stalled simulation repeats exactly, such as a client's retries, the last suffices. */
function withoutRepeats(rows: readonly Row[]): Row[] {
  const keyOf = ({ lanes, ended, marks, notes, changes }: Row) =>
    JSON.stringify([
      lanes,
      ended.map((one) => [one.fromLane, one.toLane, one.label, one.detail]),
      marks.filter(({ kind }) => kind !== 'violation'),
      notes.filter(({ kind }) => kind === 'fault'),
      changes,
    ])
  const last = new Set(new Map(rows.map((row) => [keyOf(row), row])).values())
  const isOutage = ({ marks }: Row) => marks[0]?.kind === 'crash' || marks[0]?.kind === 'restart'
  return rows.filter((row) => last.has(row) || isOutage(row))
}
