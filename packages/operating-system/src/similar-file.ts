import { existsSync, readdirSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { didYouMean } from '@quorate/primitives/nearest-name'

/** Suggests the file that a misspelt path may mean, for the end of a message. */
export function similarFile(path: string): string {
  return existsSync(path) ? '' : didYouMean(basename(path), namesIn(dirname(path)))
}

/** The names in a folder, or none if it cannot be read. */
export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}
