import { addAll, maxOf } from '../model/index.ts'
import { inFlightLines, type MessageDiagram, momentWords, outagesOf } from './message-diagram.ts'
import { asciiGlyphs, boxGlyphs, type Glyphs } from './text-glyphs.ts'
import { drawArrow, drawMarks, laneRow } from './text-row.ts'

/** Options for `textDiagram`. */
export interface TextDiagramOptions {
  /** The maximum line length, or Infinity. */
  readonly columns: number
  /** Use only ASCII characters. */
  readonly ascii?: boolean
}

/** The width at which the text is comfortable to read. */
const easyTextWidth = 56
const narrowestText = 28
const narrowestLane = 4
const widestLane = 24
const gap = 2

interface Layout {
  readonly glyphs: Glyphs
  readonly numberWidth: number
  readonly timeWidth: number
  /** From lane to lane; 0 if lanes have no room. */
  readonly laneWidth: number
  readonly textWidth: number
  /** Whether the text goes beside the lanes, rather than on separate lines. */
  readonly beside: boolean
}

/**
 * Renders a diagram as text: a column for each lane, a row for each moment, and a description beside each
 * row. A message is drawn in the row where it ends. The description says when it was sent, unless that was
 * the previous row.
 */
export function textDiagram(diagram: MessageDiagram, options: TextDiagramOptions): string[] {
  const layout = layoutOf(diagram, options)
  const { columns } = options
  const { glyphs, laneWidth } = layout
  const outages = diagram.lanes.map((_, lane) => outagesOf(diagram, lane))
  const lines = laneWidth === 0 ? [] : [headOf(diagram, layout)]
  for (const [index, moment] of diagram.moments.entries()) {
    if (moment.omittedBefore !== undefined) {
      addAll(lines, wrappedText(`${glyphs.omitted} ${moment.omittedBefore} left out`, columns))
    }
    const isDown = (lane: number): boolean => isDownAt(outages[lane] ?? [], index)
    addAll(lines, momentLines(diagram, layout, index, isDown))
  }
  const flying = inFlightLines(diagram)
  if (flying.length > 0) {
    addAll(lines, wrappedText('Still on the way:', columns))
    for (const text of flying) addAll(lines, indented(glyphs.words(text), columns))
  }
  if (diagram.omitted !== undefined)
    addAll(lines, wrappedText(glyphs.words(diagram.omitted), columns))
  return lines
}

/** A moment: its row, and what happens in words, beside it or below. */
function momentLines(
  diagram: MessageDiagram,
  layout: Layout,
  index: number,
  isDown: (lane: number) => boolean,
): string[] {
  const { glyphs, laneWidth, textWidth, beside } = layout
  const moment = diagram.moments[index] as MessageDiagram['moments'][number]
  const words = momentWords(diagram, index).map((text) => glyphs.words(text))
  const before = margin(layout, String(moment.number), timeText(moment.timeMicros))
  const columns = { lanes: diagram.lanes.length, laneWidth }
  const row = laneWidth === 0 ? [] : laneRow(columns, glyphs, isDown)
  if (laneWidth > 0) {
    for (const arrow of diagram.arrows) {
      if (arrow.ended === index) drawArrow(row, arrow, columns, glyphs)
    }
    drawMarks(row, moment.marks, columns, glyphs)
  }
  const texts = words.flatMap((text) => wrappedText(text, textWidth))
  if (!beside) {
    const drawn = (before + row.join('')).trimEnd()
    return [drawn, ...words.flatMap((text) => indented(text, textWidth + 2 * gap))]
  }
  const rest = laneRow(columns, glyphs, isDown).join('')
  const rows = Math.max(1, texts.length)
  return Array.from({ length: rows }, (_, i) => {
    const lanes = i === 0 ? before + row.join('') : margin(layout) + rest
    return `${lanes}${' '.repeat(gap)}${texts[i] ?? ''}`.trimEnd()
  })
}

function indented(text: string, columns: number): string[] {
  const indent = ' '.repeat(Math.min(2 * gap, columns >> 1))
  return wrappedText(text, columns - indent.length).map((line) => indent + line)
}

function isDownAt(
  outages: readonly (readonly [number, number | undefined])[],
  index: number,
): boolean {
  return outages.some(([from, to]) => index >= from && (to === undefined || index < to))
}

function layoutOf(diagram: MessageDiagram, { columns, ascii }: TextDiagramOptions): Layout {
  const { lanes, moments, arrows } = diagram
  const numberWidth = String(moments.at(-1)?.number ?? 0).length
  const timed = moments.some(({ timeMicros }) => timeMicros !== undefined)
  const timeWidth = timed ? maxOf(moments.map(({ timeMicros }) => timeText(timeMicros).length)) : 0
  const glyphs = ascii ? asciiGlyphs : boxGlyphs
  const left = numberWidth + gap + (timed ? timeWidth + gap : 0)
  const maxLabelLength = maxOf(
    arrows.map(({ label }) => label.length),
    0,
  )
  const wanted = Math.min(widestLane, Math.max(maxLabelLength + 4, 8))
  const spare = columns - left - gap
  const common = { glyphs, numberWidth, timeWidth }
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

function timeText(micros: number | undefined): string {
  return micros === undefined ? '' : `${(micros / 1_000_000).toFixed(6)} s`
}

/** The columns to the left of the lanes. */
function margin({ numberWidth, timeWidth }: Layout, number = '', time = ''): string {
  const clock = timeWidth === 0 ? '' : `${time.padStart(timeWidth)}${' '.repeat(gap)}`
  return `${number.padStart(numberWidth)}${' '.repeat(gap)}${clock}`
}

function headOf({ lanes }: MessageDiagram, layout: Layout): string {
  const { laneWidth } = layout
  const cells = lanes.map(({ name, label }) => {
    const text = (name.length < laneWidth ? name : label).slice(0, laneWidth - 1)
    const before = Math.max(0, Math.floor((laneWidth - 1) / 2) - Math.floor((text.length - 1) / 2))
    return (' '.repeat(before) + text).padEnd(laneWidth).slice(0, laneWidth)
  })
  return (margin(layout) + cells.join('')).trimEnd()
}

/**
 * Wraps text at `width` characters. It breaks at spaces, except no-break spaces, and splits words that are
 * too long.
 */
function wrappedText(text: string, width: number): string[] {
  const lines: string[] = []
  let line = ''
  for (const word of text.split(' ')) {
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
