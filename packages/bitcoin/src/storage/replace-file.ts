import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { renameWithRetrySync } from '@quorate/cluster/runtime/rename'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'

/** Replaces a small file atomically and durably. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(replacementOf(path), text, { flush: true })
  renameWithRetrySync(replacementOf(path), path)
  syncDirectoryNow(dirname(path))
}

/** The temporary file of `replaceFile`, which a crash can leave behind. */
export function replacementOf(path: string): string {
  return `${path}.new`
}
