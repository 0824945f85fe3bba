import { secondsText } from '../base/quantity.ts'
import { maxOf } from '../model/index.ts'
import { type DescribedStep, stepParagraphs } from './described-steps.ts'
import type { Lane } from './message-diagram.ts'
import type { Glyphs } from './text-glyphs.ts'
import { wrappedText } from './text-layout.ts'
import { drawArrow, drawMarks, type LaneColumns, laneRow } from './text-row.ts'

/** The words need this many columns. If the lanes would leave them fewer, no lanes are drawn. */
const minTextColumns = 44
const laneWidth = 3
const gap = '  '

/** Draws steps as text: their numbers and times, a narrow lane for each participant, and their words. */
export function stepsText(
  lanes: readonly Lane[],
  steps: readonly DescribedStep[],
  columns: number,
  glyphs: Glyphs,
): string[] {
  const timeOf = ({ timeMicros }: DescribedStep) =>
    timeMicros === undefined ? '' : secondsText(timeMicros, { decimals: 3 })
  const widthOf = (texts: readonly string[]) =>
    maxOf(
      texts.map(({ length }) => length),
      0,
    )
  const numberWidth = widthOf(steps.map(({ number }) => String(number)))
  const timeWidth = widthOf(steps.map(timeOf))
  const margin = (number = '', time = '') =>
    gap +
    number.padStart(numberWidth) +
    (timeWidth === 0 ? '' : gap + time.padStart(timeWidth)) +
    gap
  const head = headOf(lanes, glyphs)
  const hasLanes = columns - margin().length - head.columns.width - 1 >= minTextColumns
  const textColumns = columns - margin().length - (hasLanes ? head.columns.width + 1 : 0)
  const rows = steps.flatMap((step) => {
    const [first, rest] = hasLanes ? laneTexts(step, head.columns, glyphs) : ['', '']
    const texts = stepParagraphs(step).flatMap((text) =>
      wrappedText(glyphs.words(text), Math.max(1, textColumns)),
    )
    return texts.map((text, i) =>
      i === 0 ? margin(String(step.number), timeOf(step)) + first + text : margin() + rest + text,
    )
  })
  return [...(hasLanes ? head.lines.map((line) => margin() + line) : []), ...rows]
}

/** The lanes in a step's first line, and in its further lines. */
function laneTexts(step: DescribedStep, columns: LaneColumns, glyphs: Glyphs): [string, string] {
  const row = laneRow(columns, glyphs, (lane) => step.down.includes(lane))
  const rest = row.join('')
  // Shorter arrows are drawn over longer ones, so that every sender and receiver shows.
  const length = ({ fromLane, toLane }: DescribedStep['arrows'][number]) =>
    Math.abs(fromLane - toLane)
  for (const arrow of step.arrows.toSorted((left, right) => length(right) - length(left)))
    drawArrow(row, { ...arrow, label: '' }, columns, glyphs)
  // The words say what a node replies and outputs, and the marks would crowd the arrow.
  const isCrowding = (kind: string) => step.arrows.length > 0 && ['reply', 'output'].includes(kind)
  drawMarks(
    row,
    step.marks.filter(({ kind }) => !isCrowding(kind)),
    columns,
    glyphs,
  )
  return [`${row.join('')} `, `${rest} `]
}

/** The lanes of a role stand together under its name, each under its number. */
function headOf(lanes: readonly Lane[], glyphs: Glyphs): { lines: string[]; columns: LaneColumns } {
  const positions: number[] = []
  let [names, numbers, previous] = ['', '', '']
  for (const lane of lanes) {
    const [, name = '', number = ''] = /^(.*?)(?: (\d+'?)(?: \(id \d+\))?)?$/s.exec(lane.name) ?? []
    const next = Math.max((positions.at(-1) ?? -laneWidth) + laneWidth, numbers.length + 1, 1)
    const at = name === previous ? next : Math.max(next, names.length + 1)
    if (name !== previous) names = names.padEnd(at) + glyphs.words(name)
    if (number !== '') numbers = numbers.padEnd(at) + number
    positions.push(at)
    previous = name
  }
  const columns = { positions, width: (positions.at(-1) ?? 0) + 2, laneWidth }
  return { lines: [names, numbers].filter(Boolean), columns }
}
