import { type Row, singleRowsOf } from './diagram-rows.ts'
import { mergedRows } from './merged-rows.ts'
import {
  type Arrow,
  type DiagramMoment,
  type Mark,
  type MessageDiagram,
  type Note,
  outagesOf,
} from './message-diagram.ts'
import { relevantRows } from './relevant-rows.ts'
import { isEssential, rankedRows } from './row-ranking.ts'
import { type RowWords, rowWords } from './row-words.ts'

/** Why a step is marked in the margin: it violates the property, or an explanation's evidence comes from it. */
export type Highlight = 'violatingStep' | 'evidenceStep'

/** A step of a run in words, with what a picture of it needs. Alike steps of several nodes are one step. */
export interface DescribedStep {
  /** The number of the step or event, as in `quorate replay`. */
  readonly number: number
  /** The numbers of the other steps that are merged into it, if any. */
  readonly merged?: readonly number[]
  /** Virtual time; absent if the clocks stand still. */
  readonly timeMicros?: number
  /** What happens: `store 2 receives add from writer: entry 1`. Empty if the notes say it. */
  readonly event: string
  /** The changes of state, writes to disk, outputs, replies and messages that follow from it. */
  readonly effects: string
  readonly notes: readonly Note[]
  /** The messages that are delivered or lost in it. */
  readonly arrows: readonly Pick<Arrow, 'fromLane' | 'toLane' | 'fate' | 'copy'>[]
  readonly marks: readonly Pick<Mark, 'lane' | 'kind'>[]
  /** The lanes whose nodes are down after it. */
  readonly down: readonly number[]
  /** Whether it is hidden at first, because it is routine or says little about the violation. */
  readonly isFolded: boolean
  /** Its mark in the margin, if it has one. */
  readonly highlight?: Highlight
}

/** How many lines the steps that are not folded may take. */
export interface StepBudget {
  /** If all causes fit into this many lines, none of them is folded. */
  readonly maxLines: number
  /** Otherwise the most relevant causes get this many. */
  readonly abridgedLines: number
  /** The length of a line. */
  readonly columns: number
}

/** The steps that are kept however few lines there are, if the violation names so many. */
const maxEssentialRows = 12

/** All steps of a diagram, in order. Those that explain its violation are not folded. */
export function describedSteps(diagram: MessageDiagram, budget: StepBudget): DescribedStep[] {
  const all = singleRowsOf(diagram)
  const shown = fittingRows(diagram, mergedRows(diagram, relevantRows(diagram, all)), budget)
  const covered = new Set(shown.flatMap(({ moments }) => moments))
  const folded = all.filter(({ index }) => !covered.has(index))
  const outages = diagram.lanes.map((_, lane) => outagesOf(diagram, lane))
  const describe = (row: Row, words: RowWords, isFolded: boolean): DescribedStep => {
    const { number, timeMicros, clockMicros } = diagram.moments[row.index] as DiagramMoment
    const micros = timeMicros ?? clockMicros
    const last = row.marks.some(({ kind }) => kind === 'restart') ? row.moments.at(-1) : row.index
    const isDown = ([from, to = Infinity]: (typeof outages)[number][number]) =>
      from <= row.index && (last ?? row.index) < to
    const merged = row.moments
      .filter((index) => index !== row.index)
      .map((index) => diagram.moments[index]?.number as number)
    return {
      number,
      ...(merged.length > 0 && { merged }),
      ...(micros !== undefined && { timeMicros: micros }),
      ...words,
      notes: row.notes.filter(({ kind }) => kind !== 'narration' || words.event === ''),
      arrows: row.ended.map(({ fromLane, toLane, fate, copy }) => ({
        fromLane,
        toLane,
        fate,
        copy,
      })),
      marks: row.marks.map(({ lane, kind }) => ({ lane, kind })),
      down: outages.flatMap((spans, lane) => (spans.some(isDown) ? [lane] : [])),
      isFolded,
    }
  }
  const words = rowWords(diagram, shown)
  return [
    ...shown.map((row, i) => describe(row, words[i] as RowWords, false)),
    ...folded.map((row) => describe(row, rowWords(diagram, [row])[0] as RowWords, true)),
  ].sort((left, right) => left.number - right.number)
}

/** A step as one paragraph for its event and its effects, and one for each note. */
export function stepParagraphs({
  event,
  effects,
  notes,
}: Pick<DescribedStep, 'event' | 'effects' | 'notes'>): string[] {
  const texts = notes.map(({ kind, text }) => (kind === 'violation' ? `× ${text}` : text))
  return [effects === '' ? event : `${event} ⇒\u00a0${effects}`, ...texts].filter(Boolean)
}

function fittingRows(diagram: MessageDiagram, rows: Row[], budget: StepBudget): Row[] {
  const linesOf = (some: readonly Row[]) =>
    rowWords(diagram, some)
      .map(({ event, effects }) => Math.ceil((event.length + effects.length + 3) / budget.columns))
      .reduce((sum, lines) => sum + lines, 0)
  if (rows.length <= budget.maxLines && linesOf(rows) <= budget.maxLines) return rows
  const ranked = rankedRows(diagram, rows)
  const best = (count: number) => {
    const kept = new Set(ranked.slice(0, count))
    // A reader who sees one loss of a broadcast assumes that its other messages have arrived.
    const losses = new Set([...kept].map(sendingOfLoss))
    const isSibling = (row: Row) =>
      sendingOfLoss(row) !== undefined && losses.has(sendingOfLoss(row))
    return rows.filter((row) => kept.has(row) || isSibling(row) || row === rows.at(-1))
  }
  const minCount = Math.min(maxEssentialRows, ranked.filter(isEssential).length + 1)
  let count = Math.min(rows.length, budget.abridgedLines)
  while (count > minCount && linesOf(best(count)) > budget.abridgedLines) count -= 1
  return best(count)
}

/** The moment that sent a row's lost message. */
function sendingOfLoss({ ended: [arrow] }: Row): number | undefined {
  return arrow?.fate === 'lost' ? arrow.sent : undefined
}
