import { timeText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import type { Row } from './diagram-rows.ts'
import { type DiagramMoment, type MessageDiagram, outagesOf } from './message-diagram.ts'
import { asciiGlyphs, boxGlyphs, type Glyphs } from './text-glyphs.ts'
import { drawArrow, drawMarks, evenColumns, laneRow } from './text-row.ts'
import { wordsOf } from './words.ts'

const timeDecimals = 6

/** The width at which the text is comfortable to read. */
const easyTextWidth = 56
const narrowestText = 28
const narrowestLane = 4
const widestLane = 24
const gap = 2

/** The columns of a text diagram. */
export interface Layout {
  readonly columns: number
  readonly glyphs: Glyphs
  readonly numberWidth: number
  readonly timeWidth: number
  /** From lane to lane; 0 if lanes have no room. */
  readonly laneWidth: number
  readonly textWidth: number
  /** Whether the text goes beside the lanes, rather than on separate lines. */
  readonly beside: boolean
}

type Page = Pick<Layout, 'glyphs' | 'columns'>

/** Returns a function that draws a row, with its paragraphs beside it or below. */
export function rowDrawer(
  diagram: MessageDiagram,
  layout: Layout,
): (row: Row, paragraphs: readonly string[]) => string[] {
  const { glyphs, laneWidth, textWidth, beside } = layout
  const columns = evenColumns(diagram.lanes.length, laneWidth)
  const outages = diagram.lanes.map((_, lane) => outagesOf(diagram, lane))
  return ({ index, ended, marks }, paragraphs) => {
    const { number, timeMicros } = diagram.moments[index] as DiagramMoment
    const isDown = (lane: number) =>
      outages[lane]?.some(([from, to]) => index >= from && index < (to ?? Infinity)) ?? false
    const row = laneWidth === 0 ? [] : laneRow(columns, glyphs, isDown)
    const rest = margin(layout) + row.join('')
    if (laneWidth > 0) {
      // Shorter arrows are drawn over longer ones, so that every sender shows.
      const length = ({ fromLane, toLane }: Row['ended'][number]) => Math.abs(fromLane - toLane)
      for (const arrow of ended.toSorted((left, right) => length(right) - length(left)))
        drawArrow(row, arrow, columns, glyphs)
      drawMarks(row, marks, columns, glyphs)
    }
    const first = margin(layout, String(number), timeText(timeMicros, timeDecimals)) + row.join('')
    if (!beside) return [first.trimEnd(), ...paragraphs.flatMap((text) => indented(text, layout))]
    const texts = paragraphs.flatMap((text) => wrappedText(glyphs.words(text), textWidth))
    return (texts.length === 0 ? [''] : texts).map((text, i) =>
      `${i === 0 ? first : rest}${' '.repeat(gap)}${text}`.trimEnd(),
    )
  }
}

/** A paragraph across the whole width. */
export function paragraph(text: string, { glyphs, columns }: Page): string[] {
  return wrappedText(glyphs.words(text), columns)
}

/** A heading and its indented paragraphs; nothing if there are none. */
export function section(heading: string, paragraphs: readonly string[], layout: Page): string[] {
  if (paragraphs.length === 0) return []
  return [...paragraph(heading, layout), ...paragraphs.flatMap((text) => indented(text, layout))]
}

function indented(text: string, { glyphs, columns }: Page): string[] {
  const indent = ' '.repeat(Math.min(2 * gap, columns >> 1))
  return wrappedText(glyphs.words(text), columns - indent.length).map((line) => indent + line)
}

export function layoutOf(
  diagram: MessageDiagram,
  { columns, ascii }: { readonly columns: number; readonly ascii?: boolean },
): Layout {
  const { lanes, moments, arrows } = diagram
  const numberWidth = String(moments.at(-1)?.number ?? 0).length
  const timed = moments.some(({ timeMicros }) => timeMicros !== undefined)
  const timeWidth = timed
    ? maxOf(moments.map(({ timeMicros }) => timeText(timeMicros, timeDecimals).length))
    : 0
  const glyphs = ascii ? asciiGlyphs : boxGlyphs
  const left = numberWidth + gap + (timed ? timeWidth + gap : 0)
  const maxLabelLength = maxOf(
    arrows.map(({ label }) => label.length),
    0,
  )
  const wanted = Math.min(widestLane, Math.max(maxLabelLength + 4, 8))
  const spare = columns - left - gap
  const common = { columns, glyphs, numberWidth, timeWidth }
  // Arrows have labels if that leaves enough room for the words beside them.
  for (const [laneWidth, text] of [
    [wanted, easyTextWidth],
    [8, easyTextWidth],
    [6, narrowestText],
    [narrowestLane, narrowestText],
  ] as const) {
    const textWidth = spare - laneWidth * lanes.length
    if (textWidth >= text) return { ...common, laneWidth, textWidth, beside: true }
  }
  const fits = narrowestLane * lanes.length <= columns - left
  const laneWidth = fits ? narrowestLane : 0
  return { ...common, laneWidth, textWidth: Math.max(1, columns - 2 * gap), beside: false }
}

/** The columns to the left of the lanes. */
function margin({ numberWidth, timeWidth }: Layout, number = '', time = ''): string {
  const clock = timeWidth === 0 ? '' : `${time.padStart(timeWidth)}${' '.repeat(gap)}`
  return `${number.padStart(numberWidth)}${' '.repeat(gap)}${clock}`
}

/** The line with the names of the lanes, if they have room. If a role does not fit, a key comes first. */
export function headLines({ lanes }: MessageDiagram, layout: Layout): string[] {
  const { laneWidth } = layout
  if (laneWidth === 0) return []
  const cells = lanes.map(({ name, label }) => {
    const text = (name.length < laneWidth ? name : label).slice(0, laneWidth - 1)
    const before = Math.max(0, Math.floor((laneWidth - 1) / 2) - Math.floor((text.length - 1) / 2))
    return (' '.repeat(before) + text).padEnd(laneWidth).slice(0, laneWidth)
  })
  const needsKey = lanes.some(({ name, nodeRole }) => nodeRole && name.length >= laneWidth)
  const key = needsKey ? paragraph(rolesKey(lanes), layout) : []
  return [...key, (margin(layout) + cells.join('')).trimEnd()]
}

/** Such as `Lanes: controller (0), store (1, 2, 3)`. */
function rolesKey(lanes: MessageDiagram['lanes']): string {
  const entries = [...new Set(lanes.flatMap(({ nodeRole }) => nodeRole ?? []))].map((role) => {
    const labels = lanes.filter(({ nodeRole }) => nodeRole === role).map(({ label }) => label)
    return `${role} (${labels.join(', ')})`
  })
  return `Lanes: ${entries.join(', ')}`
}

/**
 * Wraps text at `width` characters. It breaks between words, but not at a no-break space, and splits words
 * that are too long.
 */
export function wrappedText(text: string, width: number): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of wordsOf(text)) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line)
      line = ''
    }
    line = line === '' ? word : `${line} ${word}`
    while (line.length > width) {
      lines.push(line.slice(0, width))
      line = line.slice(width)
    }
  }
  lines.push(line)
  return lines.map((one) => one.replaceAll('\u00a0', ' '))
}
