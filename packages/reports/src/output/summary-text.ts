import { maxOf } from '@quorate/protocol-api'
import type { Summary, SummaryGroup, SummaryItem, SummaryOf } from './summary.ts'
import { labelled, proseColumnsOf, wrapped } from './text-layout.ts'
import { statusMark, styledAs, verdictWords } from './verdict-style.ts'

/** A summary has at most this many lines, so that the verdict at its top does not scroll away. */
export const maxSummaryLines = 16

/** From the fullest form of a summary to the shortest: the length of its lists, and whether it has blank lines. */
const forms = [
  ...[24, 12, 8, 6, 5].map((maxItems) => ({ maxItems, gap: '\n\n' })),
  ...[4, 3, 2, 1].flatMap((maxItems) => ['\n\n', '\n'].map((gap) => ({ maxItems, gap }))),
]

/** The fullest form of a summary that fits on one screen. */
export function summaryText(
  summaryOf: SummaryOf,
  columns = proseColumnsOf(process.stdout),
): string {
  return `${wholeText(summaryOf, columns) ?? partialText(summaryOf(1), columns)}\n`
}

/** A summary with all of its lists, however many lines that takes. */
export function fullSummaryText(summaryOf: SummaryOf): string {
  return `${paragraphsOf(summaryOf(Number.POSITIVE_INFINITY), proseColumnsOf(process.stdout)).join('\n\n')}\n`
}

/** Whether shorter lists are enough to make a summary fit, so that it loses none of its parts. */
export function fitsWhole(summaryOf: SummaryOf, columns = proseColumnsOf(process.stdout)): boolean {
  return wholeText(summaryOf, columns) !== undefined
}

function wholeText(summaryOf: SummaryOf, columns: number): string | undefined {
  for (const { maxItems, gap } of forms) {
    const text = paragraphsOf(summaryOf(maxItems), columns).join(gap)
    if (fits(text)) return text
  }
  return undefined
}

function partialText(summary: Summary, columns: number): string | undefined {
  const texts = withoutParts(summary).map((cut) => paragraphsOf(cut, columns).join('\n'))
  return texts.find(fits) ?? texts.at(-1)
}

const fits = (text: string) => text.split('\n').length <= maxSummaryLines

/** Ever shorter forms of a summary. It first loses its last rows, then its ticks, and only then the other rows, but never its warning. */
function withoutParts(summary: Summary): Summary[] {
  const { groups, rows, notes } = summary
  const cut = { ...summary, notes: [...notes, 'Only --details has room for the whole result.'] }
  const shorter = rows.map((_, i) => ({
    ...cut,
    rows: rows.filter(([label], at) => at < rows.length - i - 1 || label === 'Warning'),
  }))
  const isTicked = ({ items }: SummaryGroup) => items.every(({ status }) => status === 'held')
  return [
    ...shorter.slice(0, Math.floor(rows.length / 2)),
    { ...cut, groups: groups.filter((group) => !isTicked(group)) },
    ...shorter.map((one) => ({ ...one, groups: [] })),
  ]
}

function paragraphsOf(summary: Summary, columns: number): string[] {
  const { groups, rows, footer } = summary
  const labelWidth =
    maxOf(
      rows.map(([label]) => label.length),
      0,
    ) + 5
  return [
    headlineLines(summary, columns),
    groups.flatMap((group) => groupLines(group, columns)),
    rows.map(([label, text]) => labelled(label && `  ${label}:`, labelWidth, text, columns)),
    footer.map((sentence) => labelled('', 2, sentence, columns)),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
}

function headlineLines({ verdict, headline, notes }: Summary, columns: number): string[] {
  const word = verdictWords[verdict]
  const [first = '', ...more] = [`${word}: ${headline}`, ...notes].flatMap((sentence) =>
    wrapped(sentence, columns - 2),
  )
  return [styledAs(verdict, word) + first.slice(word.length), ...more.map((line) => `  ${line}`)]
}

function groupLines(group: SummaryGroup, columns: number): string[] {
  const { heading, items, sharesLines = heading !== undefined } = group
  const indent = heading === undefined ? 2 : 4
  const isShort = ({ text, limit }: SummaryItem) =>
    sharesLines && !limit && indent + 2 + text.length <= columns
  return [
    ...(heading === undefined ? [] : [labelled('', 2, `${heading}:`, columns)]),
    ...sharedLines(items.filter(isShort), columns - indent).map(
      (line) => ' '.repeat(indent) + line,
    ),
    ...items.filter((item) => !isShort(item)).map((item) => itemLines(item, indent, columns)),
  ]
}

function itemLines({ status, text, limit }: SummaryItem, indent: number, columns: number): string {
  const lines = labelled('', indent + 2, limit ? `${text}, ${limit}` : text, columns)
  return `${' '.repeat(indent)}${statusMark(status)} ${lines.trimStart()}`
}

function sharedLines(items: readonly SummaryItem[], width: number): string[] {
  const gap = '   '
  const lines: { cells: string[]; length: number }[] = []
  for (const { status, text } of items) {
    const visible = wrapped(text, Number.POSITIVE_INFINITY).join('')
    const cell = `${statusMark(status)} ${visible}`
    const length = visible.length + 2
    const last = lines.at(-1)
    if (last && last.length + gap.length + length <= width) {
      last.cells.push(cell)
      last.length += gap.length + length
    } else lines.push({ cells: [cell], length })
  }
  return lines.map(({ cells }) => cells.join(gap))
}
