import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { fileOwnerOf, memberPath, readIdentityFile } from '../members/member-identity.ts'
import { type FileOwner, fromOtherDirectory, readableLabel } from '../storage/file-label.ts'
import { DataLossError, LogDamageError } from '../storage/log-format.ts'
import { type Head, readableHead } from '../storage/log-head.ts'

/** Whose files a directory holds. */
export interface DirectoryOwner {
  /** Undefined in a directory of format 2 that has lost its file `member`. */
  readonly owner: FileOwner | undefined
  /** Undefined if the file `member` is missing, damaged or another directory's. */
  readonly identity: MemberIdentity | undefined
  /** Likewise for the file `log`. */
  readonly head: Head | undefined
  /** What is wrong with the file `member`. */
  readonly damage: string | undefined
}

/**
 * Any one file may be a misplaced one, even `member`. So the directory belongs to the id that most of its files have.
 * @throws LogDamageError if no id has the most
 */
export function findOwner(directory: string): DirectoryOwner {
  const head = readableHead(directory)
  const { identity, damage } = readMember(directory)
  const names = readdirSync(directory).filter((name) =>
    /^((log|checkpoint|snapshot)-\d+|max-sessions)$/.test(name),
  )
  const labels = names.map((name) => readableLabel(join(directory, name))?.owner)
  const member = identity && ownerInMember(identity, labels)
  // Files of format 2 have no label, so only the file `member` says whose they are.
  const isFormat2 = head !== undefined && head.label === undefined
  const ofFiles = isFormat2 ? labels.map((label) => label ?? member) : labels.filter(Boolean)
  const ofHead = head?.label ? { ...head.label, cluster: undefined } : member
  const owner = commonest(
    [...(member ? [member] : []), ...ofFiles, ...(head ? [ofHead] : [])],
    directory,
  )
  const isOwn = (other: Pick<FileOwner, 'directory'> | undefined) =>
    other?.directory === owner?.directory
  const isMisplaced = member !== undefined && !isOwn(member)
  return {
    owner,
    identity: isMisplaced ? undefined : identity,
    head: head?.label === undefined || isOwn(head.label) ? head : undefined,
    damage: isMisplaced ? `${memberPath(directory)} ${fromOtherDirectory(member)}` : damage,
  }
}

/** A member that was removed has dropped its own id, which its labels still have. */
function ownerInMember(
  identity: MemberIdentity,
  labels: readonly (FileOwner | undefined)[],
): FileOwner {
  const owner = fileOwnerOf(identity)
  return (owner.directory === '' && labels.find((label) => label?.node === owner.node)) || owner
}

function readMember(directory: string): Pick<DirectoryOwner, 'identity' | 'damage'> {
  const path = memberPath(directory)
  try {
    return {
      identity: readIdentityFile(path),
      damage: existsSync(path) ? undefined : `${path} is missing`,
    }
  } catch (error) {
    if (error instanceof DataLossError) return { identity: undefined, damage: error.damage }
    throw error
  }
}

/** The first of the owners that have the most frequent id. */
function commonest(
  owners: readonly (FileOwner | undefined)[],
  directory: string,
): FileOwner | undefined {
  const groups = new Map<string | undefined, (FileOwner | undefined)[]>()
  for (const owner of owners)
    groups.set(owner?.directory, [...(groups.get(owner?.directory) ?? []), owner])
  const [first = [], second = []] = [...groups.values()].sort(
    (left, right) => right.length - left.length,
  )
  if (second.length > 0 && second.length === first.length)
    throw new LogDamageError(
      `${directory} has as many files of one data directory as of another: remove those that were copied into it`,
    )
  return first[0]
}
