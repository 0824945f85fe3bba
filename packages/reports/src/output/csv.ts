/** The value of a cell; null and undefined leave it empty. */
export type Cell = string | number | boolean | null | undefined

/**
 * Rows as CSV. The first line names the columns: every column that any row has.
 * Spreadsheets run a text that begins like a formula, so such a text gets an apostrophe before it.
 */
export function csvText(rows: readonly { readonly [column: string]: Cell }[]): string {
  const columns = [...new Set(rows.flatMap((row) => Object.keys(row)))]
  const lines = [columns, ...rows.map((row) => columns.map((column) => row[column]))]
  return lines.map((cells) => `${cells.map(cellText).join(',')}\n`).join('')
}

function cellText(cell: Cell): string {
  if (cell === null || cell === undefined) return ''
  if (typeof cell !== 'string') return String(cell)
  const text = /^[=+\-@\t\r]/.test(cell) ? `'${cell}` : cell
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}
