import { styleText } from 'node:util'
import { maxOf } from '@quorate/protocol-api'
import type { SummaryItem } from './summary.ts'
import { labelled, wrapped } from './text-layout.ts'
import { statusMark } from './verdict-style.ts'

/** A part of what `--details` prints after a summary. The HTML report has it as a table. */
export interface DetailSection {
  readonly title: string
  /** A remark on the whole section. */
  readonly note?: string | undefined
  readonly rows: readonly DetailRow[]
}

export interface DetailRow {
  readonly status?: SummaryItem['status']
  /** Empty for an item of a plain list. */
  readonly name: string
  readonly lines: readonly string[]
}

/** A longer name gets a line of its own. */
const maxNameColumns = 34

/** The sections that have rows, each after a blank line. */
export function detailsText(sections: readonly DetailSection[], columns: number): string {
  return sections
    .filter(({ rows }) => rows.length > 0)
    .map(({ title, note, rows }) => {
      const heading = styleText('bold', title) + (note ? ` (${note})` : '')
      const lengths = rows.map(({ name }) => name.length + 2)
      const width = maxOf(
        lengths.filter((length) => length <= maxNameColumns),
        0,
      )
      return `\n${[heading, ...rows.map((row) => rowText(row, width, columns))].join('\n')}\n`
    })
    .join('')
}

function rowText({ status, name, lines }: DetailRow, width: number, columns: number): string {
  const mark = status ? statusMark(status) : name === '' ? '-' : ' '
  const [only = ''] = lines
  const indented = (text: string) => labelled('', 4, text, columns)
  if (name === '') return `${mark} ${labelled('', 2, only, columns).trimStart()}`
  const [first = '', ...more] = wrapped(name, columns - 2)
  if (lines.length === 1 && first.length + 2 <= width && more.length === 0)
    return `${mark} ${labelled(`  ${first}`, width + 2, only, columns).slice(2)}`
  return [`${mark} ${first}`, ...more.map((line) => `  ${line}`), ...lines.map(indented)].join('\n')
}
