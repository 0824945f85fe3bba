import { columnWidths } from '@quorate/primitives/column-widths'
import { visibleText } from '@quorate/primitives/visible-text'
import { wordsOf } from '../diagram/words.ts'

/** Holds two words on one line. */
export const noBreakSpace = '\u00a0'

/** The maximum line width, which is the terminal's. In a file or a pipe, lines are not wrapped. */
export function columnsOf(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? Math.max(40, stream.columns) : Number.POSITIVE_INFINITY
}

/** The width to which a report wraps its prose: the terminal's, or 80 columns in a file or a pipe. */
export function proseColumnsOf(stream: NodeJS.WriteStream): number {
  return stream.isTTY ? columnsOf(stream) : 80
}

/** Breaks a text into lines of at most `width` characters, but not at a no-break space or before a number's unit. */
export function wrapped(text: string, width: number): string[] {
  return broken(wordsOf(visibleText(text)), width).map((line) => line.replaceAll(noBreakSpace, ' '))
}

/** A text on one line. If it is longer than `width`: its first words and an ellipsis. */
export function cutAtWord(given: string, width: number): string {
  const text = visibleText(given)
  if (text.length <= width) return text
  const [first = ''] = broken(wordsOf(text), width - 1)
  return `${first.slice(0, width - 1).replace(/[\s.,:;]+$/, '')}…`
}

/** A label and its text. Further lines of the text are indented to the column where it began. */
export function labelled(label: string, labelWidth: number, text: string, columns: number): string {
  const [first = '', ...rest] = wrapped(text, columns - labelWidth)
  const indent = ' '.repeat(labelWidth)
  return [label.padEnd(labelWidth) + first, ...rest.map((line) => indent + line)].join('\n')
}

/** A label and a command, broken between its flags so that a shell still reads it as one. */
export function labelledCommand(
  label: string,
  labelWidth: number,
  command: string,
  columns: number,
): string {
  const words = command.match(/(?:\\.|[^\s'\\]|'[^']*')+/g) ?? []
  const parts: string[] = []
  for (const word of words) {
    const flag = parts.at(-1)
    if (flag !== undefined && /^--\S+$/.test(flag) && !word.startsWith('--'))
      parts[parts.length - 1] = `${flag} ${word}`
    else parts.push(word)
  }
  const lines = broken(parts, columns - labelWidth - 4)
  return label.padEnd(labelWidth) + lines.join(` \\\n${' '.repeat(labelWidth + 2)}`)
}

/** Joins parts to lines of at most `width` characters; a longer part gets a line to itself. */
function broken(parts: readonly string[], width: number): string[] {
  const lines: string[] = []
  let line: string | undefined
  for (const part of parts) {
    if (line !== undefined && line.length + 1 + part.length > width) {
      lines.push(line)
      line = part
    } else line = line === undefined ? part : `${line} ${part}`
  }
  lines.push(line ?? '')
  return lines
}

/** Rows as lines, with their cells in columns. The last cell of a row may be of any width. */
export function inColumns(rows: readonly (readonly string[])[]): string {
  const visibleRows = rows.map((row) => row.map((cell) => visibleText(cell)))
  const widths = columnWidths(visibleRows.map((row) => row.slice(0, -1)))
  return visibleRows
    .map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}
