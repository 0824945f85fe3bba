// A node that has joined must replace several files. So it first writes its new identity to the file `joining`, and
// a start that finds this file completes the work. The node contacts no peer as the new member until the file is gone.

import { mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { directoryIdOf, type MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { writeFileAtomically } from '../storage/atomic-file.ts'
import { Disk } from '../storage/disk.ts'
import { createLog } from '../storage/log-directory.ts'
import { logFormatOf } from '../storage/log-head.ts'
import {
  fileOwnerOf,
  identityFile,
  joiningPath,
  readableIdentity,
  readJoining,
  withNewDirectory,
  writeIdentity,
} from './member-identity.ts'
import { firstRuns, writeRuns } from './runs-file.ts'

type Location = Pick<NodeOptions, 'directory' | 'disk'>

/** The files that belong to one member. */
export function memberFilesIn(directory: string): string[] {
  return readdirSync(directory).filter((name) =>
    /^(member|runs|old-copy|machine\.json|final-state|log|(log|checkpoint|snapshot)-\d+)$/.test(
      name,
    ),
  )
}

/**
 * Makes this the directory of a member that the cluster has just admitted. The files of an earlier member move to
 * the folder `damaged`.
 * @returns the identity, with its new directory id
 */
export async function becomeMember(
  { directory, disk = new Disk() }: Location,
  admitted: MemberIdentity,
): Promise<MemberIdentity> {
  const identity = withNewDirectory(admitted)
  if (memberFilesIn(directory).length > 0)
    rmSync(damagedPath(directory), { recursive: true, force: true })
  await writeFileAtomically(disk, joiningPath(directory), identityFile(identity))
  await completeJoin({ directory, disk })
  return identity
}

/** Does the steps of `becomeMember` that remain, if any. @throws LogDamageError */
export async function completeJoin({ directory, disk = new Disk() }: Location): Promise<void> {
  const identity = readJoining(directory)
  if (identity === undefined) return
  const { self, initialCluster } = identity
  const present = readableIdentity(directory)
  if (!present || directoryIdOf(present, self) !== directoryIdOf(identity, self)) {
    await moveAside(disk, directory)
    writeRuns(directory, firstRuns(identity))
    writeIdentity(directory, identity)
  }
  if (logFormatOf(directory) === undefined) {
    const owner = { protocol: initialCluster.protocol, node: self }
    await createLog({ disk, directory, owner }, fileOwnerOf(identity), { records: [] })
  }
  await disk.remove(joiningPath(directory))
  await disk.syncDirectory(directory)
}

function damagedPath(directory: string): string {
  return join(directory, 'damaged')
}

async function moveAside(disk: Disk, directory: string): Promise<void> {
  for (const name of memberFilesIn(directory)) {
    mkdirSync(damagedPath(directory), { recursive: true })
    await disk.rename(join(directory, name), join(damagedPath(directory), name))
  }
  // No old file may outlast a power cut beside the new `member`.
  await disk.syncDirectory(directory)
}
