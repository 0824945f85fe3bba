import { outsideText } from '@quorate/primitives/testing/outside-data'

/** Reads a file of test vectors. Returns undefined if it is missing. */
export function vectors<Content>(file: string): Content | undefined {
  const text = outsideText(`bitcoin/vectors/${file}`)
  return text === undefined ? undefined : JSON.parse(text)
}

/** Returns the rows that are not comments. A comment is a list with a single string. */
export function cases(file: string): readonly (readonly unknown[])[] | undefined {
  return vectors<unknown[][]>(file)?.filter(({ length }) => length > 1)
}

/** The rows for `test.each`, with their indices. Without the file there is one placeholder, to be skipped. */
export function numbered<Row>(rows: readonly Row[] | undefined, count: number): [number, Row][] {
  if (rows === undefined) return [[0, undefined as Row]]
  if (rows.length !== count)
    throw new Error(`expected ${count} vectors, found ${rows.length}: run 'npm run data'`)
  return rows.map((row, index) => [index, row])
}
