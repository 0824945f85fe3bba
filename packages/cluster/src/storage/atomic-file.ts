import { writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { syncDirectoryNow } from './directory-sync.ts'
import type { Disk, DiskFile } from './disk.ts'

/** The suffix of a file that is still being written. Such files are deleted at startup. */
export const tempSuffix = '.next'
/** The size of one write. The node keeps running between writes. */
const writeBytes = 256 << 10
/** An fsync of the WAL may have to wait for all dirty pages of the disk, so a file never has more than this. */
const syncBytes = 2 << 20

/**
 * Creates or replaces a file atomically: after a crash, it is either unchanged or complete.
 * @returns its length
 */
export async function writeFileAtomically(
  disk: Disk,
  path: string,
  pieces: Iterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<number> {
  const tempPath = path + tempSuffix
  const file = await disk.open(tempPath, 'create')
  let written: number
  try {
    written = await writeAndSync(file, gathered(pieces), signal)
  } catch (error) {
    await disk.remove(tempPath)
    throw error
  } finally {
    await file.close()
  }
  await disk.rename(tempPath, path)
  await disk.syncDirectory(dirname(path))
  return written
}

/** The same for a small file. It blocks, so that the node handles no other event first. */
export function writeFileAtomicallyNow(path: string, pieces: Iterable<Uint8Array>): void {
  writeFileSync(path + tempSuffix, Buffer.concat([...pieces]), { flush: true })
  renameWithRetrySync(path + tempSuffix, path)
  syncDirectoryNow(dirname(path))
}

/**
 * Fills an empty file, and syncs it every `syncBytes` and at the end.
 * @returns its length
 */
export async function writeAndSync(
  file: DiskFile,
  batches: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  signal?: AbortSignal,
): Promise<number> {
  let written = 0
  let synced = 0
  for await (const bytes of batches) {
    signal?.throwIfAborted()
    await file.write(bytes, written)
    written += bytes.length
    if (written - synced < syncBytes) continue
    await file.sync()
    synced = written
  }
  await file.sync()
  return written
}

/** Copies the pieces into one buffer, which each write reuses. A new one for each would cause full garbage collections. */
function* gathered(pieces: Iterable<Uint8Array>): Generator<Uint8Array, void> {
  let buffer = Buffer.alloc(0)
  let length = 0
  for (const piece of pieces) {
    const end = length + piece.length
    if (end > buffer.length) buffer = Buffer.concat([buffer], Math.min(2 * end, end + writeBytes))
    buffer.set(piece, length)
    length = end
    if (length < writeBytes) continue
    yield buffer.subarray(0, length)
    length = 0
  }
  if (length > 0) yield buffer.subarray(0, length)
}
