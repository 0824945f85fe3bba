import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { decode, encode, natural } from '@quorate/protocol-api'
import type { NodeOptions } from '../config/node-options.ts'
import { NotAMemberError } from '../members/member-identity.ts'
import { writeFileAtomicallyNow } from '../storage/atomic-file.ts'
import { isMediaError, readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { encodeLabel, type FileOwner, readLabel } from '../storage/file-label.ts'
import { labelledOwnerOf } from '../storage/log-directory.ts'
import { DataLossError } from '../storage/log-format.ts'

// The parameter `maxSessions` decides which entries of a log are refused as expired, so a log must always be
// applied with the same value. It has a file of its own.

export function maxSessionsPath(directory: string): string {
  return join(directory, 'max-sessions')
}

export function holdsNodeData(directory: string): boolean {
  return readdirSync(directory).some((name) => /^(member|log|log-\d+)$/.test(name))
}

/**
 * The value that the directory's node runs with; undefined if the file is missing, damaged or from another directory.
 * @param directoryId the id of the directory, if that is known
 */
export function readMaxSessions(
  directory: string,
  directoryId = labelledOwnerOf(directory)?.directory,
): number | undefined {
  const saved = readFile(maxSessionsPath(directory))
  const isForeign = directoryId !== undefined && directoryId !== (saved?.directoryId ?? directoryId)
  return isForeign ? undefined : saved?.value
}

function readFile(path: string): { value: number; directoryId: string | undefined } | undefined {
  try {
    const { label, start } = readLabel(path)
    const value = decode(natural, Buffer.concat(readChecksummed(path, start)))
    return { value, directoryId: label?.owner.directory }
  } catch (error) {
    if (error instanceof DataLossError || isMediaError(error)) return undefined
    throw error
  }
}

/** @throws NotAMemberError if the directory's log was written with another value */
export function checkMaxSessions({ directory, parameters, etcd }: NodeOptions): void {
  const given = parameters.maxSessions
  if (given === undefined || !holdsNodeData(directory)) return
  const saved = readMaxSessions(directory) ?? given
  if (saved === given) return
  throw new NotAMemberError(
    `${directory} was written with maxSessions=${saved}, and maxSessions=${given} could lose or repeat its writes: start it with ${etcd ? "'quorate node' and " : ''}--param maxSessions=${saved}. Only a new cluster can have another value`,
  )
}

/** Writes the node's value unless the file has it already, and reports a file that was damaged. */
export function saveMaxSessions(
  { directory, parameters: { maxSessions } }: NodeOptions,
  owner: FileOwner | undefined,
  report: (path: string) => void,
): void {
  if (maxSessions === undefined) return
  const path = maxSessionsPath(directory)
  const saved = readFile(path)
  if (saved?.value === maxSessions && saved.directoryId === owner?.directory) return
  if (saved === undefined && existsSync(path)) report(path)
  const label = encodeLabel(owner && { owner, number: 0, id: 0, entry: undefined })
  writeFileAtomicallyNow(path, [label, ...withChecksum([encode(natural, maxSessions)])])
}
