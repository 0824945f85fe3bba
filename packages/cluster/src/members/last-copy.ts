// A node that has met a leader without its committed writes records that in the empty file `last-copy`. Later the other
// members may have compacted the evidence, and neither a restart nor a recovery could then see the loss.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeOptions } from '../config/node-options.ts'
import { writeMarkerFile } from '../storage/marker-file.ts'
import { NotAMemberError } from './member-identity.ts'
import { canChangeMembers } from './member-table.ts'
import { howToRejoin, howToRestoreAll } from './remedies.ts'

export function lastCopyPath(directory: string): string {
  return join(directory, 'last-copy')
}

export function markAsLastCopy(directory: string): void {
  writeMarkerFile(lastCopyPath(directory))
}

export function isLastCopy(directory: string): boolean {
  return existsSync(lastCopyPath(directory))
}

/** @throws NotAMemberError if the node has stopped to protect the writes in its directory */
export function checkNotLastCopy(options: NodeOptions): void {
  if (isLastCopy(options.directory))
    throw lastCopyError('an earlier start found that the cluster', options)
}

/** @param subject what lacks the writes */
export function lastCopyError(subject: string, options: NodeOptions): NotAMemberError {
  const { directory } = options
  const giveUp = canChangeMembers(options)
    ? `start this node with an empty directory and ${howToRejoin(options)}`
    : howToRestoreAll
  return new NotAMemberError(
    `${subject} lacks committed writes that ${directory} holds, probably because a member was started from an old copy of its directory. This node must not run, since it may have the last copy of those writes. To keep the writes, stop the other nodes too, and run 'quorate recover' on all their data directories, including this one. To give the writes up, ${giveUp}`,
  )
}
