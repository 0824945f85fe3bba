import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

const maxUnusedMs = 24 * 60 * 60 * 1000

type Language = 'c' | 'go' | 'typescript'

/** The folder for what was compiled. It outlives a test, so that the next one need not compile again. */
export function cacheFolderPath(language: Language): string {
  return join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'quorate', language)
}

/** Creates that folder, and removes the files in it that are old. */
export function cacheFolder(language: Language): string {
  const folder = cacheFolderPath(language)
  mkdirSync(folder, { recursive: true })
  for (const name of readdirSync(folder)) {
    // Each use touches the file, as `go build` does with a program that is up to date.
    const usedMs = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (Date.now() - usedMs > maxUnusedMs) rmSync(join(folder, name), { force: true })
  }
  return folder
}
