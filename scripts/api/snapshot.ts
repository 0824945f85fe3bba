import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { publicApiOf } from './public-api.ts'

const root = join(import.meta.dirname, '../..')
const path = join(import.meta.dirname, 'public-api.txt')

/** The public API as it was committed, and as the sources declare it now. */
export function snapshots(): { readonly committed: string; readonly current: string } {
  return { committed: readFileSync(path, 'utf8'), current: publicApiOf(root) }
}

export function writeSnapshot(text: string): void {
  writeFileSync(path, text)
}
