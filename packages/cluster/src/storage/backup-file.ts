import { createHash } from 'node:crypto'

/**
 * The format of a backup, version 2:
 *
 *     quorate backup 2\n
 *     one line of JSON: a `BackupInfo`
 *     the store's snapshot
 *     zeros, and their number as 2 bytes (big-endian), up to a multiple of 512 bytes
 *     the SHA-256 of everything before it
 *
 * The padding and the hash are what `etcdctl snapshot save` requires of a snapshot. Version 1 has the first
 * line, the snapshot, and the SHA-256 of the snapshot alone.
 */
const heading = 'quorate backup '
const sectorBytes = 512
const hashBytes = 32

/** The top-level fields of a machine's initial state, by the version of the machine. */
export type InitialFields = { readonly [version: string]: readonly string[] }

/** What a backup says about its origin. */
export interface BackupInfo {
  /** The `--cluster` name; empty if it has none. */
  readonly cluster: string
  /**
   * The ids of the members' data directories. They are random, so unlike its name they tell a cluster from its
   * successor. Releases up to 0.8 leave them out, and ignore them.
   */
  readonly directoryIds?: readonly string[]
  /** True if it was taken from one node without a quorum, so that it may lack the latest writes. */
  readonly isLocal: boolean
  /** The term of the last entry in that one node's log, if the node knows it. Earlier releases leave it out. */
  readonly lastTerm?: number
  /** The last revision that this one node knew to be committed. Earlier releases leave it out. */
  readonly committedRevision?: number
  /** Set if a replica inside a program wrote it. Its snapshot then has the state of the program's machine too. */
  readonly isReplica?: true
  /** Those of that machine. Earlier releases leave them out. */
  readonly initialFields?: InitialFields
}

/** The file is not a backup, or is corrupt. The message continues a sentence that begins with the file's name. */
export class BackupFormatError extends Error {
  override readonly name = 'BackupFormatError'
}

/** The chunks of a backup file, from those of a snapshot. */
export function* backupFile(
  info: BackupInfo,
  snapshot: Iterable<Uint8Array>,
): Generator<Uint8Array, void> {
  const hash = createHash('sha256')
  let bytes = 0
  const hashed = (chunk: Uint8Array) => {
    hash.update(chunk)
    bytes += chunk.length
    return chunk
  }
  yield hashed(Buffer.from(`${heading}2\n${JSON.stringify(info)}\n`))
  for (const chunk of snapshot) yield hashed(chunk)
  const zeros = sectorBytes - 1 - ((bytes + 1) % sectorBytes)
  const padding = Buffer.alloc(zeros + 2)
  padding.writeUInt16BE(zeros, zeros)
  yield Buffer.concat([hashed(padding), hash.digest()])
}

export function isBackup(firstBytes: Uint8Array): boolean {
  return Buffer.from(heading).equals(firstBytes.subarray(0, heading.length))
}

/**
 * Parses the first chunk of a backup.
 * @returns its info, its version, and the offset of the snapshot
 * @throws BackupFormatError
 */
export function readBackupHeader(firstBytes: Uint8Array): {
  version: number
  info: BackupInfo
  start: number
} {
  const bytes = Buffer.from(firstBytes.buffer, firstBytes.byteOffset, firstBytes.length)
  const secondLine = heading.length + 2
  const version = bytes.toString('latin1', heading.length, secondLine)
  if (!isBackup(bytes) || (version !== '1\n' && version !== '2\n'))
    throw new BackupFormatError('was not written by quorate backup, or by a later version of it')
  if (version === '1\n')
    return { version: 1, info: { cluster: '', isLocal: false }, start: secondLine }
  const start = bytes.indexOf('\n', secondLine) + 1
  try {
    const line = bytes.toString('utf8', secondLine, start)
    const {
      cluster,
      directoryIds,
      isLocal,
      lastTerm,
      committedRevision,
      isReplica,
      initialFields,
    } = JSON.parse(line)
    const info = {
      cluster,
      ...(Array.isArray(directoryIds) && directoryIds.length > 0 && { directoryIds }),
      isLocal: isLocal === true,
      ...(Number.isSafeInteger(lastTerm) && { lastTerm }),
      ...(Number.isSafeInteger(committedRevision) && { committedRevision }),
      ...(isReplica === true && { isReplica }),
      ...(initialFields && { initialFields }),
    }
    if (typeof cluster === 'string') return { version: 2, info, start }
  } catch {
    // Reported below.
  }
  throw new BackupFormatError('is damaged or cut short: its header cannot be read')
}

/**
 * Verifies a whole backup, and returns its snapshot as views of the given chunks.
 * @throws BackupFormatError
 */
export function readBackup(chunks: readonly Uint8Array[]): {
  readonly info: BackupInfo
  readonly snapshot: Uint8Array[]
} {
  const { version, info, start } = readBackupHeader(chunks[0] ?? new Uint8Array())
  const end = chunks.reduce((sum, { length }) => sum + length, 0) - hashBytes
  const hash = createHash('sha256')
  for (const chunk of slice(chunks, version === 1 ? start : 0, end)) hash.update(chunk)
  if (end < start + 2 || !hash.digest().equals(Buffer.concat(slice(chunks, end, end + hashBytes))))
    throw new BackupFormatError('is damaged or cut short: its checksum is wrong')
  const padding = version === 1 ? 0 : Buffer.concat(slice(chunks, end - 2, end)).readUInt16BE() + 2
  return { info, snapshot: slice(chunks, start, end - padding) }
}

function slice(chunks: readonly Uint8Array[], start: number, end: number): Uint8Array[] {
  let offset = 0
  return chunks.flatMap((chunk) => {
    const part = chunk.subarray(Math.max(0, start - offset), Math.max(0, end - offset))
    offset += chunk.length
    return part.length > 0 ? [part] : []
  })
}
