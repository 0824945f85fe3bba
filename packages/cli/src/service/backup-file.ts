// A backup is one line that names its format, the store's snapshot, and the SHA-256 of that snapshot.
import { createHash } from 'node:crypto'
import { UsageError } from '../exit-codes.ts'

const heading = Buffer.from('quorate backup 1\n')
const checksumBytes = 32

/** The pieces of a backup file, from those of a snapshot. */
export function backupOf(snapshot: readonly Uint8Array[]): Uint8Array[] {
  return [heading, ...snapshot, checksumOf(snapshot)]
}

/** @throws UsageError unless the bytes are a whole backup */
export function snapshotIn(backup: Uint8Array, path: string): Uint8Array {
  if (!heading.equals(backup.subarray(0, heading.length)))
    throw new UsageError(`${path} was not written by quorate backup, or by a later version of it`)
  const snapshot = backup.subarray(heading.length, -checksumBytes)
  if (checksumOf([snapshot]).equals(backup.subarray(-checksumBytes))) return snapshot
  throw new UsageError(`${path} is damaged or cut short: its checksum is wrong`)
}

function checksumOf(pieces: readonly Uint8Array[]): Buffer {
  return pieces.reduce((hash, piece) => hash.update(piece), createHash('sha256')).digest()
}
