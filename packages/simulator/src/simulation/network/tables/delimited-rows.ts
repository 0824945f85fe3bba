import { type Row, rowOf, type Table } from './table.ts'

/** The separator that the first line names, as in Excel's `sep=;`. */
export function namedSeparator(text: string): string | undefined {
  return /^sep=(.)\r?\n/i.exec(text)?.[1]
}

/** The whole text as a spreadsheet exports it. Lines with one cell above the header are its title. */
export function spreadsheetTable(text: string): Table {
  const all = delimitedRows(text, namedSeparator(text) ?? commonSeparator(text))
  const first = all.findIndex(({ cells }) => cells.length > 1)
  if (first === -1) return { header: undefined, rows: [], notes: [], isAligned: false }
  const notes = all.slice(0, first).map(({ line, cells }) => ({ line, text: cells.join() }))
  return { header: all[first], rows: all.slice(first + 1), notes, isAligned: false }
}

/**
 * A tab or a semicolon if most lines have one outside of quotes, and otherwise a comma. Commas come last,
 * since they may be decimal signs.
 */
function commonSeparator(text: string): string {
  const lines = text.replace(/"[^"]*"/g, '').match(/[^\r\n]+/g) ?? []
  const isCommon = (sign: string) =>
    lines.filter((line) => line.includes(sign)).length * 2 > lines.length
  return ['\t', ';'].find(isCommon) ?? ','
}

/** The records that are not empty, without the quotes around their cells (RFC 4180). */
export function delimitedRows(text: string, separator: string): Row[] {
  const rows: Row[] = []
  let cells: string[] = []
  let line = 1
  let startLine = 1
  for (let at = 0; at <= text.length; at++) {
    const { content, end: afterQuotes } = quotedAt(text, at)
    line += content.match(/\r\n|\r|\n/g)?.length ?? 0
    at = afterQuotes
    while (at < text.length && text[at] !== separator && text[at] !== '\n' && text[at] !== '\r')
      at++
    cells.push(content + text.slice(afterQuotes, at))
    if (text[at] === separator) continue
    if (text.startsWith('\r\n', at)) at++
    const row = rowOf(startLine, cells)
    if (row.cells.length > 0) rows.push(row)
    cells = []
    startLine = ++line
  }
  return rows
}

/** The quoted text with which a cell begins, and the index after it. It is empty if the cell has no quotes. */
function quotedAt(text: string, start: number): { readonly content: string; readonly end: number } {
  let open = start
  while (text[open] === ' ') open++
  let close = text[open] === '"' ? text.indexOf('"', open + 1) : -1
  if (close === -1) return { content: '', end: start }
  while (text[close + 1] === '"') {
    const next = text.indexOf('"', close + 2)
    if (next === -1) break
    close = next
  }
  return { content: text.slice(open + 1, close).replaceAll('""', '"'), end: close + 1 }
}
