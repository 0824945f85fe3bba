/** The folders for what was compiled. They outlive a test, so that the next one need not compile again. */
import {
  accessSync,
  chmodSync,
  constants,
  lstatSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { isAbsolute, join, resolve } from 'node:path'
import { UsageError } from '@quorate/primitives/usage-error'

const maxUnusedMs = 24 * 60 * 60 * 1000
const trimIntervalMs = 60 * 60 * 1000
/** The cache holds the user's code. */
const privateMode = 0o700

type Language = 'c' | 'go' | 'typescript'

/** The language's folder in the user's cache. */
export function cacheFolderPath(language: Language): string {
  const { XDG_CACHE_HOME: given = '' } = process.env
  // The XDG Base Directory Specification says to ignore a relative path.
  return resolve(isAbsolute(given) ? given : join(homedir(), '.cache'), 'quorate', language)
}

/** Creates that folder, and removes its old files at most once an hour. */
export function userCacheFolder(language: Language): string {
  return prepared(cacheFolderPath(language))
}

/**
 * Like `userCacheFolder`, for a compiler that cannot work without a folder. If the user's cache cannot be written, as
 * in a container without a home, a temporary folder takes its place.
 * @throws UsageError if neither can be used
 */
export function cacheFolder(language: Language): string {
  try {
    return userCacheFolder(language)
  } catch (error) {
    const root = resolve(tmpdir(), `quorate-cache-${process.getuid?.() ?? 'user'}`)
    try {
      mkdirSync(root, { recursive: true, mode: privateMode })
      if (isPrivateFolder(root)) return prepared(join(root, language))
    } catch {
      // The user's cache is the one to repair, so the message gives its reason.
    }
    throw new UsageError(
      `cannot write the cache of compiled code (${(error as Error).message}), nor use ${root} instead: set XDG_CACHE_HOME to the absolute path of a folder that you can write`,
    )
  }
}

function prepared(folder: string): string {
  mkdirSync(folder, { recursive: true, mode: privateMode })
  accessSync(folder, constants.W_OK)
  try {
    if (statSync(folder).mode & 0o077) chmodSync(folder, privateMode)
  } catch {
    // Several users share the folder, or its file system has no modes.
  }
  trimIfDue(folder)
  return folder
}

/** A test suite can leave thousands of files in a day, which are too many to examine at every compilation. */
function trimIfDue(folder: string): void {
  const marker = `${folder}.trimmed`
  const trimmedMs = statSync(marker, { throwIfNoEntry: false })?.mtimeMs ?? 0
  // The marker lies in the future if the clock was set back.
  if (Math.abs(Date.now() - trimmedMs) < trimIntervalMs) return
  for (const name of readdirSync(folder)) {
    // Each use touches the file, as `go build` does with a program that is up to date.
    const usedMs = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? 0
    if (Date.now() - usedMs > maxUnusedMs) rmSync(join(folder, name), { force: true })
  }
  try {
    writeFileSync(marker, '')
  } catch {
    // The marker may belong to another user. The next call then trims again.
  }
}

/** Anyone can create that name in the temporary folder first, and a test runs the programs that it finds there. */
function isPrivateFolder(path: string): boolean {
  const status = lstatSync(path)
  // Windows has no user ids, and gives each user a temporary folder.
  if (!process.getuid) return status.isDirectory()
  return status.isDirectory() && status.uid === process.getuid() && (status.mode & 0o077) === 0
}
