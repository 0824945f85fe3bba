import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { publicApi } from './public-api.ts'

const path = join(import.meta.dirname, 'public-api.txt')

/** The public API as it was committed, and as the sources declare it now. */
export function snapshots(): { readonly committed: string; readonly current: string } {
  return { committed: readFileSync(path, 'utf8'), current: publicApi() }
}

export function writeSnapshot(text: string): void {
  writeFileSync(path, text)
}
