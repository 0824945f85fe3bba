import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { LogPosition } from '@quorate/protocol-api'
import { tempSuffix } from './atomic-file.ts'
import { Disk } from './disk.ts'
import { type CommitEvents, GroupCommit } from './group-commit.ts'
import { LogFile, readLogFile } from './log-file.ts'
import type { LogOwner, RecoveredLog } from './log-recovery.ts'

/** The options of `WriteAheadLog.open`. */
export interface WriteAheadLogOptions extends CommitEvents {
  /** The directory of the log. It must exist, and no other process may use it (see `DirectoryLock`). */
  readonly directory: string
  readonly owner: LogOwner
  /** Returns the encoded durable fields, which cover all records so far. Without it there are no checkpoints. */
  readonly checkpoint?: () => Uint8Array
  /**
   * A log this long is replaced by a checkpoint, unless the one that it begins with is more than half
   * of it.
   */
  readonly checkpointBytes?: number
  readonly disk?: Disk
}

const fileName = 'log'
const defaultCheckpointBytes = 64 << 20

/**
 * A write-ahead log (WAL) in one file, which can be copied or replaced as a whole. Commits wait while its
 * checkpoint is written, so the nodes of a cluster use `SegmentedLog`.
 */
export class WriteAheadLog extends GroupCommit {
  readonly #options: WriteAheadLogOptions
  #file: LogFile
  /** The length of the file's preface, with its checkpoint. */
  #beginning: number
  /** The length of the torn write that was truncated when the log was opened. */
  readonly torn: number

  /**
   * Opens the log of a directory, or creates it, and hands its contents to the owner.
   * @throws LogDamageError if it is not the owner's, or damaged anywhere but in its last write
   */
  static async open(options: WriteAheadLogOptions): Promise<WriteAheadLog> {
    const disk = options.disk ?? new Disk()
    const path = join(options.directory, fileName)
    await disk.remove(path + tempSuffix)
    if (!existsSync(path)) await (await createLog(options, 0, undefined)).close()
    const recovered = await readLogFile(disk, path, options.owner)
    return new WriteAheadLog(options, await LogFile.resume(disk, path, recovered), recovered)
  }

  private constructor(options: WriteAheadLogOptions, file: LogFile, recovered: RecoveredLog) {
    super(options, recovered.position)
    this.#options = options
    this.#file = file
    this.#beginning = recovered.beginning
    this.torn = recovered.torn
  }

  protected override get isCheckpointDue(): boolean {
    const { checkpoint, checkpointBytes = defaultCheckpointBytes } = this.#options
    return (
      checkpoint !== undefined && this.#file.bytes >= Math.max(checkpointBytes, 2 * this.#beginning)
    )
  }

  protected override async write(
    records: readonly Uint8Array[],
    recordBytes: number,
  ): Promise<void> {
    if (!this.isCheckpointDue) return await this.#file.append(records, recordBytes)
    // A record is applied before it is appended, so the checkpoint includes these records.
    const replaced = this.#file
    this.#file = await createLog(this.#options, this.appended, this.#options.checkpoint?.())
    this.#beginning = this.#file.bytes
    await replaced.close()
  }

  protected override async closeFiles(): Promise<void> {
    await this.#file.close()
  }
}

function createLog(
  { disk = new Disk(), directory, owner: { protocol, node } }: WriteAheadLogOptions,
  position: LogPosition,
  checkpoint: Uint8Array | undefined,
): Promise<LogFile> {
  return LogFile.create(disk, join(directory, fileName), { protocol, node, position, checkpoint })
}
