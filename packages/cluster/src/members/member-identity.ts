import { randomUUID } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MemberIdentity, withDirectory } from '@quorate/core/members/member-identity'
import { decode, encode } from '@quorate/core/model'
import { renameWithRetrySync } from '../runtime/rename.ts'
import { tempSuffix } from '../storage/atomic-file.ts'
import {
  formatVersion,
  readChecksummed,
  readPart,
  upgradedFormat,
  versionOf,
  withChecksum,
} from '../storage/checksummed-file.ts'
import { syncDirectoryNow } from '../storage/directory-sync.ts'
import { LogDamageError } from '../storage/log-format.ts'

/** This node cannot be a member with this directory and these flags. The message says what to do. */
export class NotAMemberError extends Error {
  override readonly name = 'NotAMemberError'
}

export function withNewDirectory(identity: MemberIdentity): MemberIdentity {
  return withDirectory(identity, randomUUID())
}

export function memberPath(directory: string): string {
  return join(directory, 'member')
}

export function joiningPath(directory: string): string {
  return join(directory, 'joining')
}

/** @throws LogDamageError */
export function readIdentity(directory: string): MemberIdentity | undefined {
  return identityIn(memberPath(directory))
}

/** The identity from a join or a repair that has not been completed. @throws LogDamageError */
export function readJoining(directory: string): MemberIdentity | undefined {
  return identityIn(joiningPath(directory))
}

/** Undefined if the file `member` is missing or damaged. */
export function readableIdentity(directory: string): MemberIdentity | undefined {
  try {
    return readIdentity(directory)
  } catch (error) {
    if (error instanceof LogDamageError) return undefined
    throw error
  }
}

function identityIn(path: string): MemberIdentity | undefined {
  return existsSync(path) ? decode(MemberIdentity, Buffer.concat(readChecksummed(path))) : undefined
}

/** Whether the directory's node has seen its whole cluster upgraded: see `upgradedFormat`. */
export function isUpgradedDirectory(directory: string): boolean {
  const path = memberPath(directory)
  return existsSync(path) && versionOf(readPart(path, 0, 16)) === upgradedFormat
}

/**
 * Writes and fsyncs the identity synchronously, so that no message from a new peer is handled first. This
 * is rare.
 */
export function writeIdentity(
  directory: string,
  identity: MemberIdentity,
  isUpgraded = false,
): void {
  const path = memberPath(directory)
  writeFileSync(
    path + tempSuffix,
    Buffer.concat([
      ...withChecksum(
        [encode(MemberIdentity, identity)],
        isUpgraded ? upgradedFormat : formatVersion,
      ),
    ]),
    {
      flush: true,
    },
  )
  renameWithRetrySync(path + tempSuffix, path)
  syncDirectoryNow(directory)
}
