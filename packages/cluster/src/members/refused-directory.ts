// A node whose directory a peer has refused records that in the empty file `refused`. Otherwise it would vote after a
// start at which that peer is down. The node is never repaired, because its directory may be the one with the writes.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeOptions } from '../config/node-options.ts'
import { writeMarkerFile } from '../storage/marker-file.ts'
import { NotAMemberError } from './member-identity.ts'
import { canChangeMembers } from './member-table.ts'
import { howToRejoin, howToRestoreAll } from './remedies.ts'

function markPath(directory: string): string {
  return join(directory, 'refused')
}

export function markAsRefused(directory: string): void {
  writeMarkerFile(markPath(directory))
}

export function isRefused(directory: string): boolean {
  return existsSync(markPath(directory))
}

/** @throws NotAMemberError if a peer has refused the directory at an earlier start */
export function checkNotRefused(options: NodeOptions): void {
  if (isRefused(options.directory)) throw refusedDirectoryError('a peer', options)
}

export function refusedDirectoryError(peer: string, options: NodeOptions): NotAMemberError {
  const { directory } = options
  const replace = canChangeMembers(options)
    ? `move ${directory} aside, and start this node with an empty directory and ${howToRejoin(options)}`
    : howToRestoreAll
  return new NotAMemberError(
    `${directory} is an old copy, or a copy of it has run in its place: ${peer} has met a run of this member that the directory lacks, so this node must not vote. Its data is unchanged. If this member has a later directory, start the node with that one. Otherwise ${replace}. If the other members have no majority, stop them, and run 'quorate recover' on all data directories, including this one`,
  )
}
