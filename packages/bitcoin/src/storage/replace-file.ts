import { dirname } from 'node:path'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'

/**
 * Replaces a file atomically and durably.
 * @param contents in parts, if one string may be too long
 */
export function replaceFile(path: string, contents: string | readonly string[]): void {
  writeAndRename(path, contents, { temporary: replacementOf(path), flush: true })
  syncDirectoryNow(dirname(path))
}

/** The temporary file of `replaceFile`, which a crash can leave behind. */
export function replacementOf(path: string): string {
  return `${path}.new`
}
