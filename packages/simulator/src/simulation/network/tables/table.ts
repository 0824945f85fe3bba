/** The cells of one record, without the empty ones at its end. */
export interface Row {
  readonly line: number
  readonly cells: readonly string[]
}

/** A line that stands around a table: a title, a comment or prose. */
export interface Note {
  readonly line: number
  readonly text: string
}

/** A table as text, before its cells are interpreted. */
export interface Table {
  readonly header: Row | undefined
  readonly rows: readonly Row[]
  readonly notes: readonly Note[]
  /** Whether spaces separate the cells. An empty cell then leaves no trace in its row. */
  readonly isAligned: boolean
}

/** A region's name for comparing: capitals make no difference. */
export function plainName(name: string): string {
  return name.toLowerCase()
}

/** A row with single spaces in its cells, and without the empty cells at its end. */
export function rowOf(line: number, typed: readonly string[]): Row {
  const cells = typed.map((cell) => cell.replace(/\s+/g, ' ').trim())
  return { line, cells: cells.slice(0, cells.findLastIndex((cell) => cell !== '') + 1) }
}
