// Only the leader of one term can tell a node that its directory is an old copy. The node records that in the empty
// file `old-copy`, or else it would vote after its next start.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DataLossError } from '../storage/log-format.ts'
import { writeMarkerFile } from '../storage/marker-file.ts'

function markPath(directory: string): string {
  return join(directory, 'old-copy')
}

export function markAsOldCopy(directory: string): void {
  writeMarkerFile(markPath(directory))
}

export function isOldCopy(directory: string): boolean {
  return existsSync(markPath(directory))
}

/** @throws DataLossError, so that the node is repaired like one with a damaged log */
export function checkNotOldCopy(directory: string): void {
  if (isOldCopy(directory))
    throw new DataLossError(
      `${directory} is an old copy, which lacks entries that this node has acknowledged`,
    )
}
