import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeId } from '@quorate/protocol-api'
import type { NodeOptions } from '../../config/node-options.ts'
import { howToRejoin, howToRestoreAll } from '../../members/remedies.ts'
import { LogDamageError } from '../../storage/log-format.ts'
import { writeMarkerFile } from '../../storage/marker-file.ts'

// The file `corrupt` keeps a member whose store differs from starting again, even while its peers are down. Only its
// existence counts. Its text is for the operator.

/** This node's store differs from the store of a majority. The message says what to do. */
export class CorruptStoreError extends Error {
  override readonly name = 'CorruptStoreError'
}

function corruptPath(directory: string): string {
  return join(directory, 'corrupt')
}

/** @throws CorruptStoreError if a comparison has found this directory's store corrupt */
export function checkNotCorrupt(options: NodeOptions): void {
  const path = corruptPath(options.directory)
  if (existsSync(path))
    throw corruptStoreError(`was found to differ from that of a majority (see ${path})`, options)
}

/** @throws LogDamageError if a backup or a recovery from this directory would pass on a corrupt store */
export function checkUsableAsSource(directory: string): void {
  const path = corruptPath(directory)
  if (!existsSync(path)) return
  throw new LogDamageError(
    `the store in ${directory} was found to differ from that of a majority: use another member's directory, or delete ${path} to use this one all the same`,
  )
}

/** Writes the file, and returns the error with which the node stops. */
export function markCorrupt(options: NodeOptions, majority: readonly NodeId[]): CorruptStoreError {
  const { directory } = options
  const finding = `differs from that of the majority (node ${majority.join(', node ')})`
  const error = corruptStoreError(finding, options)
  try {
    writeMarkerFile(corruptPath(directory), `${new Date().toISOString()} ${error.message}\n`)
  } catch (cause) {
    // The node must stop all the same. After a restart, its first comparison stops it again.
    error.cause = cause
  }
  return error
}

function corruptStoreError(finding: string, options: NodeOptions): CorruptStoreError {
  const { directory, protocol, publicKeysPath, corruptionChecks } = options
  const disarm = corruptionChecks?.raisesAlarm === false ? '' : "run 'etcdctl alarm disarm', "
  const remedy =
    protocol.membershipOf && publicKeysPath === undefined
      ? `move ${directory} aside, and start this node with an empty directory and ${howToRejoin(options)}`
      : howToRestoreAll
  return new CorruptStoreError(
    `the store in ${directory} ${finding}, so this node must not serve. Its files are kept. To repair the cluster, ${disarm}${remedy}`,
  )
}
