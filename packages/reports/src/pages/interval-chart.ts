import { maxOf } from '@quorate/protocol-api'
import { element, escaped } from '../diagram/markup.ts'
import { shortNumber } from './number-text.ts'
import { positionOn, type Scale, scaleOf, ticksOf } from './scale.ts'

/** A named estimate with its interval. */
interface Row {
  readonly name: string
  /** NaN if there is none. */
  readonly value: number
  /** Both ends are absent if there are too few data for an interval. */
  readonly low?: number
  readonly high?: number
  /** The value and its interval as text. */
  readonly text: string
  readonly hue: number
}

export interface IntervalChart {
  readonly title: string
  /** A one-sentence description of the chart. Screen readers read it too. */
  readonly caption: string
  readonly x: {
    readonly label: string
    readonly scale: Scale['kind']
    /** Values that the axis includes even if no row has them. */
    readonly from?: readonly number[]
  }
  readonly rows: readonly Row[]
}

const width = 480
const margin = { left: 8, right: 20 }
const lineHeight = 18
const whiskerHeight = 22
/** The width of a letter on a phone, where text is largest. */
const letterWidth = 8.5

/**
 * A chart as SVG: a mark with a horizontal interval for each row, below its name and value, all over
 * one axis.
 */
export function intervalChart({ title, caption, x, rows }: IntervalChart): string {
  const known = rows.flatMap(({ value, low = value, high = value }) => [value, low, high])
  const scale = scaleOf(x.scale, [...known, ...(x.from ?? [])])
  const across = width - margin.left - margin.right
  const at = (value: number) => margin.left + Math.max(0, positionOn(scale, value)) * across
  // Long names go on a separate line.
  const longest = maxOf(
    rows.map(({ name, text }) => name.length + text.length + 2),
    0,
  )
  const lines = longest * letterWidth > width ? 2 : 1
  const rowHeight = lines * lineHeight + whiskerHeight
  const bottom = rows.length * rowHeight + 4
  const content = [
    element('title', {}, escaped(title)),
    ...ticksOf(scale).map((tick) => tickAt(tick, at(tick), bottom)),
    ...rows.map((row, i) => rowAt(row, i * rowHeight, lines, at)),
    element(
      'text',
      { x: margin.left + across / 2, y: bottom + 36, 'text-anchor': 'middle', class: 'label' },
      escaped(x.label),
    ),
  ]
  const attributes = {
    viewBox: `0 0 ${width} ${bottom + 42}`,
    role: 'img',
    'aria-label': `${title}. ${caption}`,
  }
  return element('svg', attributes, content.join('\n'))
}

function tickAt(tick: number, x: number, bottom: number): string {
  return (
    element('line', { x1: x, x2: x, y1: 0, y2: bottom + 4, class: 'rule' }) +
    element('text', { x, y: bottom + 18, 'text-anchor': 'middle' }, shortNumber(tick))
  )
}

function rowAt(row: Row, top: number, lines: number, at: (value: number) => number): string {
  const { name, value, low, high, text, hue } = row
  const figure = { x: width - margin.right, y: top + 14 + (lines - 1) * lineHeight }
  const y = top + lines * lineHeight + 10
  const ink = `t${(hue % 5) + 1}`
  const named =
    element('text', { x: margin.left, y: top + 14, class: 'label' }, escaped(name)) +
    element('text', { ...figure, 'text-anchor': 'end', class: 'value' }, escaped(text))
  if (!Number.isFinite(at(value))) return named
  const mark = element('circle', { cx: at(value), cy: y, r: 4, class: `mark ${ink}` })
  if (low === undefined || high === undefined) return named + mark
  const ends = [low, high].map((end) => `M${at(end).toFixed(1)} ${y - 5}v10`).join('')
  const path = `${ends}M${at(low).toFixed(1)} ${y}H${at(high).toFixed(1)}`
  return named + element('path', { d: path, class: `line interval ${ink}` }) + mark
}
