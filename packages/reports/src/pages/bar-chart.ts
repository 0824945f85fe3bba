import { maxOf } from '@quorate/protocol-api'
import { element, escaped } from '../diagram/markup.ts'
import { positionOn, type Scale, scaleOf } from './scale.ts'

export interface BarChart {
  readonly title: string
  /** A one-sentence description of the chart. Screen readers read it too. */
  readonly caption: string
  readonly scale: Scale['kind']
  /** Further values that the scale must reach, so that several charts share it. */
  readonly alsoFits?: readonly number[]
  readonly bars: readonly {
    readonly name: string
    readonly value: number
    /** The value as text, with its unit. */
    readonly text: string
    readonly hue: number
  }[]
}

const minWidth = 480
/** Long names widen the chart rather than shorten the bars below this. */
const minBarsWidth = 160
const rowHeight = 28
/** The width of a letter on a phone, where text is largest. */
const letterWidth = 8.5

/** Horizontal bars as SVG, each with its name on the left and its value on the right. */
export function barChart({ title, caption, scale: kind, bars, alsoFits = [] }: BarChart): string {
  const scale = scaleOf(kind, [...bars.map(({ value }) => value), ...alsoFits])
  const widest = (texts: readonly string[]) => maxOf(texts.map((text) => text.length)) * letterWidth
  const nameWidth = 8 + widest(bars.map(({ name }) => name))
  const textWidth = 8 + widest(bars.map(({ text }) => text))
  const width = Math.max(minWidth, nameWidth + minBarsWidth + textWidth)
  const longest = width - nameWidth - textWidth
  const rows = bars.map(({ name, value, text, hue }, i) => {
    const y = i * rowHeight
    // On a logarithmic scale the smallest value has length 0: its bar must still be visible.
    const length = Number.isFinite(value) ? Math.max(2, positionOn(scale, value) * longest) : 0
    const bar = { x: nameWidth, y: y + 6, width: length, height: rowHeight - 12 }
    return (
      element(
        'text',
        { x: nameWidth - 8, y: y + 18, 'text-anchor': 'end', class: 'label' },
        escaped(name),
      ) +
      element('rect', { ...bar, class: `bar t${(hue % 5) + 1}` }) +
      element('text', { x: nameWidth + length + 8, y: y + 18, class: 'value' }, escaped(text))
    )
  })
  const attributes = {
    viewBox: `0 0 ${width} ${bars.length * rowHeight}`,
    role: 'img',
    'aria-label': `${title}. ${caption}`,
  }
  return element('svg', attributes, element('title', {}, escaped(title)) + rows.join('\n'))
}
