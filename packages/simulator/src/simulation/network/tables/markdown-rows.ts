import { type Row, rowOf } from './table.ts'

/** Whether a line only draws something: the delimiter row of a Markdown table, a border, or a code fence. */
export function isRule(line: string): boolean {
  return /^[\s>|+:=-]*$/.test(line) ? /[=-]/.test(line) : /^\s*(?:```|~~~)/.test(line)
}

/** Splits lines at their pipes, and removes Markdown's inline markup from the cells. */
export function markdownRows(lines: readonly string[]): Row[] {
  const unquoted = lines.map((line) => line.replace(/^[\s>]+/, ''))
  // If the rows have no outer pipes, a pipe at the start of the header follows an empty corner cell.
  const piped = unquoted.filter((line) => line.includes('|') && !isRule(line))
  const hasOuterPipes = piped.filter((line) => line.startsWith('|')).length * 2 > piped.length
  return unquoted.flatMap((line, index) => {
    if (line === '') return []
    const cells = (hasOuterPipes ? line.replace(/^\|/, '') : line).split(/(?<!\\)\|/)
    const row = rowOf(index + 1, cells.map(withoutMarkup))
    return row.cells.length > 0 ? [row] : []
  })
}

/** The numbers of the lines that are the header of a Markdown table. */
export function markdownHeaderLines(lines: readonly string[]): number[] {
  return lines.flatMap((line, index) => {
    const [above = '', below = ''] = [lines[index - 1], lines[index + 1]]
    const isFirst = line.includes('|') && !above.includes('|') && !isRule(above)
    return isFirst && below.includes('|') && isRule(below) ? [index + 1] : []
  })
}

function withoutMarkup(cell: string): string {
  return cell
    .replace(/&nbsp;|<br ?\/?>/g, ' ')
    .replace(/(?<!\\)(?:\*\*|`)/g, '')
    .trim()
    .replace(/^(__|[*_])(.+)\1$/, '$2')
    .replace(/^\[([^\]]+)\]\([^)]*\)$/, '$1')
    .replace(/\\([\\|*_`[\]<>#.-])/g, '$1')
}
