import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { renameWithRetrySync } from '@quorate/cluster/runtime/rename'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'

/**
 * Replaces a file atomically and durably.
 * @param contents in parts, if one string may be too long
 */
export function replaceFile(path: string, contents: string | readonly string[]): void {
  const file = openSync(replacementOf(path), 'w')
  try {
    for (const text of [contents].flat()) writeFileSync(file, text)
    fsyncSync(file)
  } catch (error) {
    // On a full disk, the logs need this room.
    rmSync(replacementOf(path), { force: true })
    throw error
  } finally {
    closeSync(file)
  }
  renameWithRetrySync(replacementOf(path), path)
  syncDirectoryNow(dirname(path))
}

/** The temporary file of `replaceFile`, which a crash can leave behind. */
export function replacementOf(path: string): string {
  return `${path}.new`
}
