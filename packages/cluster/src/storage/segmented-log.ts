import { joinPieces } from '@quorate/core/machines'
import type { LogPosition } from '@quorate/core/model'
import { writeFileAtomically } from './atomic-file.ts'
import { readChecksummed, withChecksum } from './checksummed-file.ts'
import type { Disk } from './disk.ts'
import { type CommitEvents, GroupCommit } from './group-commit.ts'
import { LogFile, readLogFile } from './log-file.ts'
import { lostData } from './log-format.ts'
import { headPath, LogHead, logFormatOf } from './log-head.ts'
import type { LogOwner, RecoveredLog } from './log-recovery.ts'
import { NumberedFiles } from './numbered-files.ts'

/** The location and owner of a log. The directory must exist, and no other process may use it. */
export interface LogLocation {
  readonly disk: Disk
  readonly directory: string
  readonly owner: Pick<LogOwner, 'protocol' | 'node'>
}

export interface SegmentedLogOptions extends LogLocation, CommitEvents {
  readonly owner: LogOwner
  /** The encoded durable fields at the time of the call. The chunks are read while the node keeps running. */
  checkpoint(): Iterable<Uint8Array>
  /** A segment this long is followed by a checkpoint, unless the last checkpoint is longer. */
  readonly checkpointBytes?: number | undefined
}

/** The initial contents of a new log. */
export interface LogContents {
  /** The checkpoint, and how many records it covers. */
  readonly checkpoint?: { readonly position: LogPosition; readonly bytes: Uint8Array } | undefined
  readonly records: readonly Uint8Array[]
}

const defaultCheckpointBytes = 64 << 20
/** After `checkpointSoon`, a segment this long is enough. */
const earlyCheckpointBytes = 4 << 20

/**
 * The write-ahead log (WAL) of a node. `checkpoint-N` holds the durable fields after N records, and the
 * segment `log-N` holds the records that follow. A checkpoint is written while records go to the new
 * segment, so that no commit waits for it. Once it is complete, the older files are deleted.
 */
export class SegmentedLog extends GroupCommit {
  readonly #options: SegmentedLogOptions
  #segment: LogFile
  #head: LogHead | undefined
  #lastCheckpointBytes = 0
  #isCheckpointWanted = false
  #checkpointing: Promise<void> | undefined

  /** Writes a complete log. The head is written last, so that a crash leaves either this log or none. */
  static async create(location: LogLocation, { checkpoint, records }: LogContents): Promise<void> {
    const { disk, directory } = location
    const { segments, checkpoints } = filesOf(location)
    for (const files of [segments, checkpoints]) await files.removeBelow(Number.POSITIVE_INFINITY)
    const position = checkpoint?.position ?? 0
    if (checkpoint)
      await writeFileAtomically(
        disk,
        checkpoints.pathOf(position),
        withChecksum([checkpoint.bytes]),
      )
    const segment = await createSegment(location, position)
    try {
      const recordBytes = records.reduce((sum, { length }) => sum + length, 0)
      if (records.length > 0) await segment.append(records, recordBytes)
    } finally {
      await segment.close()
    }
    await LogHead.create(disk, directory, position + records.length)
  }

  /**
   * Opens the log of a directory, or creates it, and hands its contents to the owner.
   * @throws LogDamageError if it is not the owner's, or if anything that was durable is damaged or missing
   */
  static async open(options: SegmentedLogOptions): Promise<SegmentedLog> {
    const { disk, directory, owner } = options
    const { segments, checkpoints } = filesOf(options)
    if (logFormatOf(directory) === undefined) await createFirst(options)
    const expected = LogHead.read(directory)
    const start = checkpoints.numbers().at(-1) ?? 0
    const checkpoint =
      start > 0 ? joinPieces(readChecksummed(checkpoints.pathOf(start))) : undefined
    if (checkpoint) owner.restore(checkpoint)
    const { path, recovered } = await replaySegments(options, start)
    if (recovered.position < expected) {
      throw lostData(
        `${path} ends after record ${recovered.position}, but ${expected} were written`,
      )
    }
    const segment = await LogFile.resume(disk, path, recovered)
    const log = new SegmentedLog(options, segment, recovered.position)
    log.#lastCheckpointBytes = checkpoint?.length ?? 0
    log.#head = new LogHead(await disk.open(headPath(directory), 'existing'), (error) =>
      log.fail(error),
    )
    for (const files of [segments, checkpoints]) {
      await files.removeTempFiles()
      await files.removeBelow(start)
    }
    log.#head.advance(recovered.position)
    return log
  }

  private constructor(options: SegmentedLogOptions, segment: LogFile, position: LogPosition) {
    super(options, position)
    this.#options = options
    this.#segment = segment
  }

  /** Signals that the durable fields have just become small, so that a checkpoint is cheap. */
  checkpointSoon(): void {
    this.#isCheckpointWanted =
      this.#segment.bytes + this.#lastCheckpointBytes >= earlyCheckpointBytes
  }

  protected override get isCheckpointDue(): boolean {
    if (this.#checkpointing !== undefined) return false
    const { checkpointBytes = defaultCheckpointBytes } = this.#options
    // Checkpoints must not cost much more than the records between them, however large the fields are.
    const enough = this.#isCheckpointWanted
      ? this.#lastCheckpointBytes / 4
      : Math.max(checkpointBytes, this.#lastCheckpointBytes)
    return this.#segment.bytes >= enough
  }

  protected override async write(
    records: readonly Uint8Array[],
    recordBytes: number,
  ): Promise<void> {
    // A record is applied before it is appended, so the fields already include this batch.
    const checkpoint = this.isCheckpointDue ? this.#options.checkpoint() : undefined
    const position = this.durable + records.length
    await this.#segment.append(records, recordBytes, 'with spare room')
    this.#head?.advance(position)
    if (checkpoint === undefined) return
    const full = this.#segment
    this.#segment = await createSegment(this.#options, position)
    this.#isCheckpointWanted = false
    await full.close()
    this.#checkpointing = this.#writeCheckpoint(position, checkpoint).catch((error) =>
      this.fail(error),
    )
  }

  async #writeCheckpoint(position: LogPosition, pieces: Iterable<Uint8Array>): Promise<void> {
    const { segments, checkpoints } = filesOf(this.#options)
    const path = checkpoints.pathOf(position)
    this.#lastCheckpointBytes = await writeFileAtomically(
      this.#options.disk,
      path,
      withChecksum(pieces),
    )
    for (const files of [segments, checkpoints]) await files.removeBelow(position)
    this.#checkpointing = undefined
  }

  protected override async closeFiles(): Promise<void> {
    await this.#checkpointing
    await this.#head?.close()
    await this.#segment.close()
  }
}

function filesOf({ disk, directory }: LogLocation) {
  return {
    segments: new NumberedFiles(disk, directory, 'log'),
    checkpoints: new NumberedFiles(disk, directory, 'checkpoint'),
  }
}

function createSegment(location: LogLocation, position: LogPosition): Promise<LogFile> {
  const { protocol, node } = location.owner
  const path = filesOf(location).segments.pathOf(position)
  return LogFile.create(location.disk, path, { protocol, node, position, checkpoint: undefined })
}

/**
 * A crash in the very first start may leave an empty segment without a head. Anything more means that the
 * head was lost.
 */
async function createFirst(options: SegmentedLogOptions): Promise<void> {
  const { segments, checkpoints } = filesOf(options)
  const refuse = (): never => {
    throw lostData(`${headPath(options.directory)} is missing`)
  }
  if (checkpoints.numbers().length > 0) refuse()
  for (const start of segments.numbers()) {
    if (start > 0) refuse()
    await readLogFile(options.disk, segments.pathOf(start), { ...options.owner, replay: refuse })
  }
  await SegmentedLog.create(options, { records: [] })
}

/** Replays the segments from `start` on, each of which must begin where the one before ends. Returns the last. */
async function replaySegments(
  options: SegmentedLogOptions,
  start: LogPosition,
): Promise<{ path: string; recovered: RecoveredLog }> {
  const { segments } = filesOf(options)
  let last: { path: string; recovered: RecoveredLog } | undefined
  for (const number of segments.numbers().filter((number) => number >= start)) {
    const path = segments.pathOf(number)
    const reached = last?.recovered.position ?? start
    if (number !== reached)
      throw lostData(`records ${reached + 1} to ${number} before ${path} are missing`)
    last = { path, recovered: await readLogFile(options.disk, path, options.owner) }
  }
  if (last === undefined) throw lostData(`${segments.pathOf(start)} is missing`)
  return last
}
