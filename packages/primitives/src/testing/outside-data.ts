/** Locates other projects' files, which tests read: see "Outside test data" in CONTRIBUTING.md. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'

const checkout = join(import.meta.dirname, '../../../..')
const given = process.env.QUORATE_DATA

/** The folder that `npm run data` fills. */
export const downloadFolder = given || join(checkout, 'outside-data')

/** Several checkouts can share one copy beside them. */
const folders = given ? [given] : [downloadFolder, join(checkout, '../shared/data')]

/** The suffix for the title of a test that is skipped without its file. */
export const ifPresent = '(needs outside data: npm run data)'

/** The path of a file of the manifest; undefined if it is missing. */
export function outsidePath(name: string): string | undefined {
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path))
}

/** The text of a file of the manifest, unpacked if it is gzipped; undefined if it is missing. */
export function outsideText(name: string): string | undefined {
  const path = outsidePath(name)
  if (path === undefined) return undefined
  const bytes = readFileSync(path)
  return (name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()
}
