import { timeText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { type DescribedStep, stepParagraphs } from './described-steps.ts'
import type { Lane } from './message-diagram.ts'
import { keyEntries, symbolTexts } from './symbol-key.ts'
import { boxGlyphs, type Glyphs } from './text-glyphs.ts'
import { wrappedText } from './text-layout.ts'
import { drawArrow, drawMarks, type LaneColumns, laneRow } from './text-row.ts'

/** The words need this many columns. If the lanes would leave them fewer, no lanes are drawn. */
const minTextColumns = 44
const laneWidth = 3
const gap = '  '

/** Draws steps as text: their numbers and times, a narrow lane for each participant, and their words. A key follows. */
export function stepsText(
  lanes: readonly Lane[],
  steps: readonly DescribedStep[],
  columns: number,
  glyphs: Glyphs,
): string[] {
  const widthOf = (texts: readonly string[]) =>
    maxOf(
      texts.map(({ length }) => length),
      0,
    )
  const numberWidth = widthOf(steps.map(({ number }) => String(number)))
  const timeWidth = widthOf(steps.map((step) => timeText(step.timeMicros)))
  const highlightWidth = steps.some(({ highlight }) => highlight) ? 2 : 0
  const margin = (number = '', time = '', highlight = '') =>
    gap +
    highlight.padEnd(highlightWidth) +
    number.padStart(numberWidth) +
    (timeWidth === 0 ? '' : gap + time.padStart(timeWidth)) +
    gap
  const head = headOf(lanes, glyphs)
  const hasLanes = columns - margin().length - head.columns.width - 1 >= minTextColumns
  const textColumns = columns - margin().length - (hasLanes ? head.columns.width + 1 : 0)
  const textsOf = (step: DescribedStep) =>
    stepParagraphs(step).flatMap((text) =>
      wrappedText(glyphs.words(text), Math.max(1, textColumns)),
    )
  // Some ASCII characters have two meanings, so the key is made from the same lanes in box characters.
  const boxed = (hasLanes ? steps : []).flatMap((step) =>
    laneTexts(step, head.columns, boxGlyphs).slice(0, textsOf(step).length),
  )
  const rows = steps.flatMap((step) => {
    const [first, rest] = hasLanes ? laneTexts(step, head.columns, glyphs) : ['', '']
    const highlight = step.highlight && glyphs.highlights[step.highlight]
    const start = margin(String(step.number), timeText(step.timeMicros), highlight)
    return textsOf(step).map((text, i) => (i === 0 ? start + first + text : margin() + rest + text))
  })
  return [
    ...(hasLanes ? head.lines.map((line) => margin() + line) : []),
    ...rows,
    ...keyLines(steps, boxed, columns, glyphs),
  ]
}

const keyLabel = `${gap}Key: `

/**
 * Explains the symbols that the drawing of these steps uses, and no others.
 * @param lanes the lanes of each line, in box characters
 */
function keyLines(
  steps: readonly DescribedStep[],
  lanes: readonly string[],
  columns: number,
  glyphs: Glyphs,
): string[] {
  const drawn = [...lanes, ...steps.map(({ effects }) => effects && '⇒')].join('\n')
  const [sought, shown] = [symbolTexts(boxGlyphs), symbolTexts(glyphs)]
  const entries = keyEntries((kind) =>
    shown[kind].filter((_, i) =>
      kind in glyphs.highlights
        ? steps.some(({ highlight }) => highlight === kind)
        : drawn.includes(sought[kind][i] as string),
    ),
  ).map(({ forms, meaning }) => [...forms, meaning].join(' ').replaceAll(' ', '\u00a0'))
  if (entries.length === 0) return []
  return wrappedText(entries.join('\u00a0\u00a0 '), Math.max(1, columns - keyLabel.length)).map(
    (line, i) => ((i === 0 ? keyLabel : ' '.repeat(keyLabel.length)) + line).trimEnd(),
  )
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
