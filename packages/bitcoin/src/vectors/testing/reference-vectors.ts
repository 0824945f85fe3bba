import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The reference data is in `QUORATE_DATA`, or in `shared/data` beside the repository. */
const folder =
  process.env.QUORATE_DATA ??
  fileURLToPath(new URL('../../../../../../shared/data', import.meta.url))

/** The suffix for the name of a test that is skipped without the vectors. */
export const ifPresent = '(needs the reference data: shared/data beside the repository)'

/** Reads a file of test vectors. Returns undefined if it is missing. */
export function vectors<Content>(file: string): Content | undefined {
  const path = join(folder, 'bitcoin/vectors', file)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** Returns the rows that are not comments. A comment is a list with a single string. */
export function cases(file: string): readonly (readonly unknown[])[] | undefined {
  return vectors<unknown[][]>(file)?.filter(({ length }) => length > 1)
}
