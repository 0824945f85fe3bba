import { createHash } from 'node:crypto'
import { importedSnapshot, ProtobufError, Refusal } from '@quorate/state-machines/etcd'
import { BackupFormatError } from '../storage/backup-file.ts'
import { BoltFile, CorruptFileError, type FileBytes } from './bolt-file.ts'
import { readStore } from './etcd-buckets.ts'

/** `etcdctl snapshot save` appends a SHA-256 to the database, whose size is a multiple of 512 bytes. */
const hashBytes = 32
const sectorBytes = 512
const readBytes = 4 << 20

export interface ImportOptions {
  readonly skipHashCheck?: boolean | undefined
  /** Leaves out the history before the current revision. */
  readonly markCompacted?: boolean | undefined
}

/** What an etcd snapshot held. */
export interface ImportSummary {
  readonly keys: number
  readonly revision: number
  /** 0 if the store was never compacted. */
  readonly compactedRevision: number
  readonly leases: number
  readonly users: number
  readonly roles: number
  readonly authEnabled: boolean
  /** These describe the old cluster, and are not imported. */
  readonly skipped: { readonly members: number; readonly alarms: number }
}

export interface EtcdImport {
  /** A snapshot of `EtcdStore`. It depends only on the file and the options. */
  readonly snapshot: Uint8Array[]
  readonly summary: ImportSummary
  /** The size that counts against the quota. */
  readonly sizeBytes: number
  readonly hasHash: boolean
  readonly hasCorruptMetaPage: boolean
}

/**
 * Converts a snapshot of etcd 3.4 to 3.6, or a copy of a member's `member/snap/db`.
 * @throws BackupFormatError
 */
export function importEtcdSnapshot(file: FileBytes, options: ImportOptions = {}): EtcdImport {
  const hasHash = file.size % sectorBytes === hashBytes
  if (!options.skipHashCheck) checkHash(file, hasHash)
  try {
    const bolt = new BoltFile(file)
    if (!(bolt.has('key') && bolt.has('meta')))
      throw new BackupFormatError("is a bbolt database, but not etcd's: it lacks etcd's buckets")
    const stored = readStore(bolt)
    const state = options.markCompacted ? { ...stored, compacted: stored.revision } : stored
    const { pieces, keys, sizeBytes } = importedSnapshot(state)
    const count = (bucket: string) => [...bolt.entries(bucket)].length
    const summary = {
      keys,
      revision: state.revision,
      compactedRevision: Math.max(0, state.compacted),
      leases: state.leases.length,
      users: state.accounts.users.length,
      roles: state.accounts.roles.length,
      authEnabled: state.accounts.isEnabled,
      skipped: { members: count('members'), alarms: count('alarm') },
    }
    return {
      snapshot: pieces,
      summary,
      sizeBytes,
      hasHash,
      hasCorruptMetaPage: bolt.hasCorruptMetaPage,
    }
  } catch (error) {
    const isCorrupt =
      error instanceof CorruptFileError ||
      error instanceof ProtobufError ||
      error instanceof Refusal
    if (!isCorrupt) throw error
    throw new BackupFormatError(`is a damaged etcd snapshot (${error.message}): use another copy`)
  }
}

function checkHash(file: FileBytes, hasHash: boolean): void {
  if (!hasHash) {
    throw new BackupFormatError(
      'is an etcd database without a checksum: it was cut short, or copied from a data directory. For a copy, add --skip-hash-check',
    )
  }
  const end = file.size - hashBytes
  const hash = createHash('sha256')
  for (let position = 0; position < end; position += readBytes)
    hash.update(file.read(position, Math.min(readBytes, end - position)))
  if (!hash.digest().equals(file.read(end, hashBytes)))
    throw new BackupFormatError(
      'is a damaged etcd snapshot (its checksum is wrong): use another copy',
    )
}
