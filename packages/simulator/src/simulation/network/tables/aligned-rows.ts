import { type Row, rowOf } from './table.ts'

/** Splits lines at tabs and at runs of spaces, so that a name may contain single spaces. */
export function rowsByGaps(lines: readonly string[]): Row[] {
  return rowsOf(lines, (line) => line.split(/\s{2,}|\t/))
}

/** Splits lines into words. A unit stays with the word before it, as in `92 ms` and `RTT (ms)`. */
export function rowsByWords(lines: readonly string[]): Row[] {
  return rowsOf(lines, (line) => line.match(word) ?? [])
}

const word = /"[^"]*"|\S*\d\s(?:[mµμ]?s|us(?=$))(?!\S)|\S+(?:\s[([]\S{1,12}[)\]](?!\S))?/g

function rowsOf(lines: readonly string[], split: (line: string) => string[]): Row[] {
  return lines.flatMap((line, index) => {
    if (line.trim() === '') return []
    const cells = split(line.trim()).map((cell) => cell.replace(/^"(.*)"$/, '$1'))
    return [rowOf(index + 1, cells)]
  })
}

/** Whether a header begins to the right of the first name below it, and so has an empty corner cell. */
export function hasEmptyCorner(lines: readonly string[], header: Row, first: Row): boolean {
  const indent = ({ line }: Row) =>
    (lines[line - 1] as string).replaceAll('\t', ' '.repeat(8)).search(/\S/)
  return indent(header) >= indent(first) + (first.cells[0] as string).length
}
