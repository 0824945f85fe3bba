import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { decode, encode } from '@quorate/protocol-api'
import {
  directoryIdOf,
  MemberIdentity,
  withDirectory,
} from '@quorate/protocols/members/member-identity'
import { writeFileAtomicallyNow } from '../storage/atomic-file.ts'
import { readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { type FileOwner, fromOtherDirectory } from '../storage/file-label.ts'
import { labelledOwnerOf } from '../storage/log-directory.ts'
import { DataLossError, LogDamageError } from '../storage/log-format.ts'

/** This node cannot be a member with this directory and these flags. The message says what to do. */
export class NotAMemberError extends Error {
  override readonly name = 'NotAMemberError'
  /** Present if the cluster has shown that a member has lost its data, or that this node was removed. */
  readonly kind?: 'lost data' | 'removed'

  constructor(message?: string, options?: ErrorOptions & Pick<NotAMemberError, 'kind'>) {
    super(message, options)
    if (options?.kind) this.kind = options.kind
  }
}

export function withNewDirectory(identity: MemberIdentity): MemberIdentity {
  return withDirectory(identity, randomUUID())
}

/** What the labels of a member's files say. */
export function fileOwnerOf(identity: MemberIdentity): FileOwner {
  const { self, initialCluster } = identity
  return { directory: directoryIdOf(identity, self) ?? '', node: self, cluster: initialCluster }
}

export function memberPath(directory: string): string {
  return join(directory, 'member')
}

export function joiningPath(directory: string): string {
  return join(directory, 'joining')
}

/** @throws LogDamageError if the file is damaged, or belongs to another directory than the log */
export function readIdentity(directory: string): MemberIdentity | undefined {
  const path = memberPath(directory)
  const identity = readIdentityFile(path)
  // The log of a restored directory gets another id before this file does: see `assignSeededDirectory`.
  if (identity === undefined || isSeeded(identity)) return identity
  const own = fileOwnerOf(identity)
  const owner = labelledOwnerOf(directory)
  // A member that was removed has dropped its own id.
  if (directoryIdOf(identity, identity.self) === undefined) return identity
  // The labels of a chain's node name no cluster, since that node has a new identity at each start.
  if (owner?.cluster !== undefined && owner.directory !== own.directory)
    throw new DataLossError(`${path} ${fromOtherDirectory(own)}`)
  return identity
}

/** A restored directory has no addresses until its first start, which must take them from the flags. */
export function isSeeded({ table }: Pick<MemberIdentity, 'table'>): boolean {
  return table.entries.length === 0
}

/** The identity from a join or a repair that has not been completed. @throws LogDamageError */
export function readJoining(directory: string): MemberIdentity | undefined {
  return readIdentityFile(joiningPath(directory))
}

/** Undefined if the file `member` is missing or damaged. */
export function readableIdentity(directory: string): MemberIdentity | undefined {
  try {
    return readIdentity(directory)
  } catch (error) {
    // A node that has just been refused removes the file in the background.
    const isRemoved = (error as NodeJS.ErrnoException).code === 'ENOENT'
    if (isRemoved || error instanceof LogDamageError) return undefined
    throw error
  }
}

/** Reads one file, whatever the other files say. @throws LogDamageError */
export function readIdentityFile(path: string): MemberIdentity | undefined {
  return existsSync(path) ? decode(MemberIdentity, Buffer.concat(readChecksummed(path))) : undefined
}

/**
 * Writes and fsyncs the identity synchronously, so that no message from a new peer is handled first. This
 * is rare.
 */
export function writeIdentity(directory: string, identity: MemberIdentity): void {
  writeFileAtomicallyNow(memberPath(directory), identityFile(identity))
}

/** The bytes of the files `member` and `joining`. */
export function identityFile(identity: MemberIdentity): Uint8Array[] {
  return [...withChecksum([encode(MemberIdentity, identity)])]
}
