import { dirname } from 'node:path'
import { writeFileAtomically } from './atomic-file.ts'
import type { Disk, DiskFile } from './disk.ts'
import { encodeLabel, type FileLabel, newFileId } from './file-label.ts'
import { encodeBatch, encodeBeginning, type Preface } from './log-format.ts'
import { type LogOwner, type LogRange, type RecoveredLog, recoverLog } from './log-recovery.ts'

/**
 * Preallocation: a small batch at the end of a file is followed by this many zeros, which later batches
 * overwrite. An fsync is a third cheaper if the file's length does not change. Recovery treats the zeros
 * as a torn write.
 */
const preallocatedBytes = 64 << 10
/** For larger batches, writing the zeros would cost more than it saves. */
const smallBatchBytes = 4 << 10

/** Hands the contents of a log file to its owner, and changes nothing. @throws LogDamageError */
export async function readLogFile(
  disk: Disk,
  path: string,
  owner: LogOwner,
  range?: LogRange,
): Promise<RecoveredLog> {
  const file = await disk.open(path, 'read')
  try {
    return await recoverLog(file, path, owner, range)
  } finally {
    await file.close()
  }
}

/** A WAL file in the format of log-format.ts, open for appending. */
export class LogFile {
  readonly #file: DiskFile
  readonly #mark: number
  #number: number
  /** The offset at which the zeros after the last batch end. */
  #preallocatedEnd = 0
  /** The length of the file, without those zeros. */
  bytes: number

  /** Creates the file, or replaces it atomically. The id in its label is also the mark of its frames. */
  static async create(
    disk: Disk,
    path: string,
    preface: Omit<Preface, 'mark'>,
    label?: FileLabel,
  ): Promise<LogFile> {
    const mark = label?.id ?? newFileId()
    const beginning = [encodeLabel(label), encodeBeginning({ ...preface, mark })]
    const end = await writeFileAtomically(disk, path, beginning)
    return new LogFile(await disk.open(path, 'existing', 'write through'), mark, 0, end)
  }

  /**
   * Reopens a recovered file for appending, and truncates any torn write. The last batch and the directory
   * entry are fsynced again, since recovery may have read them from the page cache without their ever
   * having reached the disk.
   */
  static async resume(disk: Disk, path: string, recovered: RecoveredLog): Promise<LogFile> {
    const { mark, number, start, end, torn } = recovered
    const file = await disk.open(path, 'existing', 'write through')
    try {
      if (torn > 0) await file.truncate(end)
      if (number > 0) await file.write(await file.read(start, end - start), start)
      await file.sync()
      await disk.syncDirectory(dirname(path))
      return new LogFile(file, mark, number, end)
    } catch (error) {
      await file.close()
      throw error
    }
  }

  private constructor(file: DiskFile, mark: number, number: number, bytes: number) {
    this.#file = file
    this.#mark = mark
    this.#number = number
    this.bytes = bytes
  }

  /** Writes and fsyncs one batch. `recordBytes` is the sum of the records' lengths. */
  async append(
    records: readonly Uint8Array[],
    recordBytes: number,
    spare?: 'with spare room',
  ): Promise<void> {
    const frame = encodeBatch(this.#mark, this.#number + 1, records, recordBytes)
    const grows = this.bytes + frame.length > this.#preallocatedEnd
    const isPadded = spare !== undefined && grows && frame.length <= smallBatchBytes
    const written = isPadded ? Buffer.concat([frame], preallocatedBytes) : frame
    const preallocatedEnd = grows ? this.bytes + written.length : this.#preallocatedEnd
    // If the write fails, `close` must leave the file as it is.
    this.#preallocatedEnd = 0
    await this.#file.write(written, this.bytes)
    await this.#file.sync()
    this.#preallocatedEnd = preallocatedEnd
    this.#number += 1
    this.bytes += frame.length
  }

  async close(): Promise<void> {
    try {
      if (this.#preallocatedEnd > this.bytes) await this.#file.truncate(this.bytes)
    } finally {
      await this.#file.close()
    }
  }
}
