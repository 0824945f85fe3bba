import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

/**
 * Makes a folder unless it exists, and returns the names in it.
 * @throws UsageError
 */
export function openFolder(path: string): string[] {
  try {
    makeFolder(resolve(path))
    return readdirSync(path).filter((name) => name !== 'lost+found')
  } catch (error) {
    throw new UsageError(`cannot use the folder '${path}': ${plainReason(error)}`)
  }
}

/** @throws UsageError unless the folder is new or empty */
export function requireEmptyFolder(path: string): void {
  if (openFolder(path).length > 0)
    throw new UsageError(`'${path}' is not empty: name a new or empty folder`)
}

/** Fills a new or empty folder. If that fails, the folder is left empty. */
export async function fillEmptyFolder(path: string, fill: () => Promise<void>): Promise<void> {
  requireEmptyFolder(path)
  try {
    await fill()
  } catch (error) {
    for (const name of openFolder(path)) rmSync(join(path, name), { recursive: true })
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    throw new UsageError(`cannot write into '${path}': ${plainReason(error)}`)
  }
}

/** One level at a time: Node.js's recursive `mkdir` never returns for a path below /proc. */
function makeFolder(path: string): void {
  if (existsSync(path)) return
  if (dirname(path) !== path) makeFolder(dirname(path))
  mkdirSync(path)
}
