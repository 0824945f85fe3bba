import { createWriteStream, realpathSync, statSync } from 'node:fs'
import { pipeline } from 'node:stream/promises'
import { inSlices } from '@quorate/operating-system/time-slices'
import { BackupFormatError, type BackupInfo, isBackup, readBackup } from '../storage/backup-file.ts'
import {
  batchBytes,
  fileVersion,
  type KeptBackup,
  type ReplacementOptions,
  replaceBackup,
  StaleBackupError,
} from './backup-replacement.ts'

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>

export interface WrittenBackup {
  readonly bytes: number
  readonly kept: KeptBackup | undefined
}

/** The file could not be written. The cause is the system's error. */
export class BackupWriteError extends Error {
  override readonly name = 'BackupWriteError'
}

/**
 * Creates or replaces a backup atomically and durably, without blocking the event loop. Only its owner may read it,
 * since it has all values and the password hashes. A pipe or a device is written to directly.
 * @param options `versionAtStart` is needed only if the state of `chunks` has already been captured
 * @throws BackupWriteError, StaleBackupError, or the error of `chunks`
 */
export async function writeBackupFile(
  path: string,
  chunks: Chunks,
  { versionAtStart, isChosenCopy = false }: Partial<ReplacementOptions> = {},
): Promise<WrittenBackup> {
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
    if (existing?.isFile() === false) {
      await pipeline(batches(), createWriteStream(path))
      return { bytes, kept: undefined }
    }
    const target = existing ? realpathSync(path) : path
    const kept = await replaceBackup(target, batches(), {
      versionAtStart: versionAtStart ?? fileVersion(path),
      isChosenCopy,
    })
    return { bytes, kept }
  } catch (cause) {
    if (cause instanceof StaleBackupError) throw cause
    const isOfFile = (cause as NodeJS.ErrnoException).path === path || cause !== sourceError
    throw isOfFile ? new BackupWriteError(`cannot write ${path}`, { cause }) : cause
  }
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
