import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { renameWithRetrySync } from '@quorate/cluster/runtime/rename'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'

/** Replaces a small file atomically and durably. */
export function replaceFile(path: string, text: string): void {
  writeFileSync(`${path}.new`, text, { flush: true })
  renameWithRetrySync(`${path}.new`, path)
  syncDirectoryNow(dirname(path))
}
