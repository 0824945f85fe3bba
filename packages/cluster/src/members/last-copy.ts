// A node that has met a leader without its committed writes records that in the empty file `last-copy`. Later the other
// members may have compacted the evidence, and neither a restart nor a recovery could then see the loss.

import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { syncDirectoryNow } from '../storage/directory-sync.ts'

export function lastCopyPath(directory: string): string {
  return join(directory, 'last-copy')
}

export function markAsLastCopy(directory: string): void {
  writeFileSync(lastCopyPath(directory), '', { flush: true })
  syncDirectoryNow(directory)
}

export function isLastCopy(directory: string): boolean {
  return existsSync(lastCopyPath(directory))
}
