import { randomUUID } from 'node:crypto'
import { createReadStream, createWriteStream, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { inSlices } from '../runtime/time-slices.ts'
import { BackupFormatError, type BackupInfo, isBackup, readBackup } from '../storage/backup-file.ts'
import { type BackupHead, readBackupHead } from '../storage/backup-summary.ts'
import { Disk } from '../storage/disk.ts'

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

/** A backup is synced after this many bytes, since an fsync of the WAL may have to wait for all dirty pages of the disk. */
const batchBytes = 2 << 20

/** The file could not be written. The cause is the system's error. */
export class BackupWriteError extends Error {
  override readonly name = 'BackupWriteError'
}

/**
 * Creates or replaces a backup atomically and durably, without blocking the event loop. Only its owner may read it,
 * since it has all values and the password hashes. A pipe or a device is written to directly.
 * @returns its length
 * @throws BackupWriteError, or the error of `chunks`
 */
export async function writeBackupFile(path: string, chunks: Chunks): Promise<number> {
  let bytes = 0
  let sourceError: unknown
  async function* batches() {
    try {
      for await (const batch of Symbol.iterator in chunks ? inBatches(chunks) : chunks) {
        yield batch
        bytes += batch.length
      }
    } catch (error) {
      sourceError = error
      throw error
    }
  }
  try {
    const existing = statSync(path, { throwIfNoEntry: false })
    if (existing?.isFile() === false) await pipeline(batches(), createWriteStream(path))
    else await replaceFile(existing ? realpathSync(path) : path, batches())
    return bytes
  } catch (cause) {
    const isOfFile = (cause as NodeJS.ErrnoException).path === path || cause !== sourceError
    throw isOfFile ? new BackupWriteError(`cannot write ${path}`, { cause }) : cause
  }
}

async function replaceFile(path: string, batches: AsyncIterable<Uint8Array>): Promise<void> {
  const disk = new Disk()
  // Replicas on one machine may write to the same path at the same time.
  const tempPath = `${path}.${randomUUID()}.part`
  const file = await disk.open(tempPath, 'create')
  try {
    try {
      let position = 0
      let synced = 0
      for await (const batch of batches) {
        await file.write(batch, position)
        position += batch.length
        if (position - synced < batchBytes) continue
        await file.sync()
        synced = position
      }
      await file.sync()
    } finally {
      await file.close()
    }
    await disk.rename(tempPath, path)
  } finally {
    await disk.remove(tempPath)
  }
  await disk.syncDirectory(dirname(path))
}

/** The chunks of a running store take processor time to make, during which its node must send heartbeats. */
async function* inBatches(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const iterator = chunks[Symbol.iterator]()
  for (;;) {
    const batch = await inSlices(nextBatch(iterator))
    if (batch.length === 0) return
    yield batch
  }
}

function* nextBatch(chunks: Iterator<Uint8Array>): Generator<void, Buffer> {
  const batch: Uint8Array[] = []
  for (let bytes = 0; bytes < batchBytes; yield) {
    const chunk = chunks.next()
    if (chunk.done) break
    batch.push(chunk.value)
    bytes += chunk.value.length
  }
  return Buffer.concat(batch)
}

/**
 * Reads and verifies a backup. It reads in order, so that the backup can come from a pipe.
 * @param describeOther says what a file is that begins with these bytes, as the rest of a sentence about it
 * @throws BackupFormatError
 */
export async function readBackupFile(
  file: AsyncIterable<Buffer>,
  describeOther: (firstBytes: Buffer) => string,
): Promise<{ readonly info: BackupInfo; readonly snapshot: Uint8Array[] }> {
  const chunks: Buffer[] = []
  for await (const chunk of file) {
    if (chunks.length === 0 && !isBackup(chunk)) throw new BackupFormatError(describeOther(chunk))
    chunks.push(chunk)
  }
  if (chunks.length === 0) throw new BackupFormatError('is empty')
  return readBackup(chunks)
}

/** The revision of the backup at this path, if that is an intact backup of the same cluster, and later than this one. */
export async function laterRevisionAt(
  path: string,
  { cluster, revision }: BackupHead,
): Promise<number | undefined> {
  const open = () => createReadStream(path, { highWaterMark: batchBytes })
  try {
    // Reading a pipe would take what is written to it.
    if (!statSync(path).isFile()) return undefined
    const file = open()
    const { head } = await readBackupHead(file[Symbol.asyncIterator]()).finally(() =>
      file.destroy(),
    )
    if (head?.cluster !== cluster || head.revision <= revision) return undefined
    await readBackupFile(open(), () => 'has changed')
    return head.revision
  } catch {
    // A file that is missing, unreadable or damaged must not prevent a new backup.
    return undefined
  }
}
