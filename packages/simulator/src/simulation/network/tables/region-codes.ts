import { maxRegions } from '../network-file.ts'
import { wordsOfRegion } from '../region-name.ts'
import { plainName, type Row } from './table.ts'

/**
 * A matrix may name its regions by their codes on one side, as in `eu-west-1`, and by long names on the other, as
 * in `Europe (Ireland) eu-west-1`. This puts the long names on both sides. It changes nothing unless
 * every code is a word of exactly one long name, and no name is on both sides.
 */
export function withLongNames(header: Row, rows: readonly Row[]) {
  const unchanged = { header, rows }
  if (rows.length > maxRegions) return unchanged
  const ofRows = rows.map(({ cells: [name = ''] }) => name)
  const plain = new Set(ofRows.map(plainName))
  if (header.cells.some((name) => name !== '' && plain.has(plainName(name)))) return unchanged
  // The corner cell may be missing, so that the header starts with a region.
  const corner = rows.some(({ cells }) => cells.length > header.cells.length) ? 0 : 1
  const ofColumns = header.cells.slice(corner)
  const columnNames = longNamesOf(ofColumns, ofRows)
  if (columnNames)
    return { header: { ...header, cells: header.cells.slice(0, corner).concat(columnNames) }, rows }
  const rowNames = longNamesOf(ofRows, ofColumns)
  if (!rowNames) return unchanged
  const renamed = rows.map((row, i) => ({
    ...row,
    cells: row.cells.with(0, rowNames[i] as string),
  }))
  return { header, rows: renamed }
}

/** The long name of each code; undefined unless each code has one of its own. */
function longNamesOf(codes: readonly string[], names: readonly string[]): string[] | undefined {
  const byWord = new Map<string, string | undefined>()
  for (const name of names)
    for (const word of new Set(wordsOfRegion(name)))
      byWord.set(word, byWord.has(word) ? undefined : name)
  const found = codes.flatMap((code) => (isCode(code) && byWord.get(plainName(code))) || [])
  if (new Set(found).size !== codes.length) return undefined
  // The same addition to every code, as in `Oslo (s)`, may be a unit and is no long name.
  const additions = found.map((name, i) => plainName(name).replace(plainName(codes[i] ?? ''), ''))
  return new Set(additions).size > 1 ? found : undefined
}

/** A code is one word that begins with a letter. A bare number may be a latency. */
function isCode(name: string): boolean {
  return /^[a-z][\w.-]*$/i.test(name)
}

/** The words of a long name that look like a cloud's code, such as `eu-west-1`, and not like prose. */
export function codesIn(name: string): string[] {
  return wordsOfRegion(name).filter((word) => isCode(word) && /[\d-]/.test(word))
}
