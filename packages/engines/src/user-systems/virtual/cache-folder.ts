import { mkdirSync, readdirSync, rmSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

const maxUnusedMs = 24 * 60 * 60 * 1000

/** The folder for what was compiled. It outlives a test, so that the next one need not compile again. */
export function cacheFolder(language: 'go' | 'rust'): string {
  const folder = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'quorate', language)
  mkdirSync(folder, { recursive: true })
  for (const name of readdirSync(folder)) {
    // Each use touches the file, as `go build` does with a program that is up to date.
    const usedMs = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (Date.now() - usedMs > maxUnusedMs) rmSync(join(folder, name), { force: true })
  }
  return folder
}
