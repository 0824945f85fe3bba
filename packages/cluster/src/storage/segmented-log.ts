import { setTimeout as sleep } from 'node:timers/promises'
import { joinPieces } from '@quorate/core/machines'
import type { LogPosition } from '@quorate/core/model'
import { writeFileAtomically } from './atomic-file.ts'
import {
  hasValidChecksum,
  isMediaError,
  readChecksummed,
  withChecksum,
} from './checksummed-file.ts'
import type { Disk } from './disk.ts'
import { type CommitEvents, GroupCommit } from './group-commit.ts'
import { LogFile, readLogFile } from './log-file.ts'
import { DataLossError, LogDamageError } from './log-format.ts'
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
  /** The positions at which the segments in use start. The first is also that of the checkpoint. */
  #starts: number[] = []
  /** Set when a file is damaged, until a checkpoint has begun to replace it. */
  #needsRepair = false
  #isRotating = false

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
    const { disk, directory } = options
    const { segments, checkpoints } = filesOf(options)
    if (logFormatOf(directory) === undefined) await createFirst(options)
    const { path, recovered, start, checkpointBytes } = await readLog(options)
    const segment = await LogFile.resume(disk, path, recovered)
    const log = new SegmentedLog(options, segment, recovered.position)
    log.#lastCheckpointBytes = checkpointBytes
    log.#starts = segments.numbers().filter((number) => number >= start)
    await log.#openHead()
    for (const files of [segments, checkpoints]) {
      await files.removeTempFiles()
      await files.removeBelow(start)
    }
    log.#head?.advance(recovered.position)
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

  /**
   * Verifies the files in use. If one is damaged, all are replaced by a new checkpoint, from memory.
   * @returns the number of bytes in them
   */
  async scrub(report: (path: string) => void): Promise<number> {
    await this.#replaced()
    const segment = this.#segment
    const damaged = await this.#findDamage()
    // A checkpoint that began meanwhile deletes the files that were being read.
    const isCurrent = segment === this.#segment && !this.#isRotating && !this.isStopped
    if (damaged !== undefined && isCurrent) {
      report(damaged)
      this.#needsRepair = true
      this.commitSoon()
      await this.#replaced()
    }
    return this.#lastCheckpointBytes + this.#segment.bytes
  }

  /** Waits until no checkpoint is replacing the files. */
  async #replaced(): Promise<void> {
    while ((this.#needsRepair || this.#isRotating || this.#checkpointing) && !this.isStopped)
      await sleep(10)
  }

  async #findDamage(): Promise<string | undefined> {
    const { disk, directory, owner } = this.#options
    const { segments, checkpoints } = filesOf(this.#options)
    const starts = this.#starts
    const lastBytes = this.#segment.bytes
    const [first = 0] = starts
    if (!(await this.#head?.isIntact(directory))) return headPath(directory)
    if (first > 0 && !(await hasValidChecksum(checkpoints.pathOf(first))))
      return checkpoints.pathOf(first)
    const reader = { ...owner, restore() {}, replay() {} }
    for (const [index, start] of starts.entries()) {
      const path = segments.pathOf(start)
      const next = starts[index + 1]
      try {
        const { end, position } = await readLogFile(
          disk,
          path,
          reader,
          next === undefined ? lastBytes : undefined,
        )
        if (next === undefined ? end !== lastBytes : position !== next) return path
      } catch (error) {
        if (error instanceof LogDamageError || isMediaError(error)) return path
        throw error
      }
    }
    return undefined
  }

  async #openHead(): Promise<void> {
    const { disk, directory } = this.#options
    const file = await disk.open(headPath(directory), 'existing')
    this.#head = new LogHead(file, (error) => this.fail(error))
  }

  protected override get isCheckpointDue(): boolean {
    if (this.#checkpointing !== undefined) return false
    if (this.#needsRepair) return true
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
    const isRepair = checkpoint !== undefined && this.#needsRepair
    this.#isRotating = checkpoint !== undefined
    if (records.length > 0) await this.#segment.append(records, recordBytes, 'with spare room')
    this.#head?.advance(position)
    if (checkpoint === undefined) return
    const full = this.#segment
    this.#segment = await createSegment(this.#options, position)
    this.#isCheckpointWanted = false
    this.#starts = [position]
    await full.close()
    if (isRepair) {
      await this.#head?.close()
      await LogHead.create(this.#options.disk, this.#options.directory, position)
      await this.#openHead()
      this.#needsRepair = false
    }
    this.#isRotating = false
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

/**
 * Hands the contents of a directory's log to its owner, and changes nothing. If it throws, the owner has got
 * everything before the damage.
 * @throws LogDamageError
 */
export async function readLog(location: LogLocation & { readonly owner: LogOwner }) {
  const { checkpoints } = filesOf(location)
  const start = checkpoints.numbers().at(-1) ?? 0
  const checkpoint = start > 0 ? joinPieces(readChecksummed(checkpoints.pathOf(start))) : undefined
  if (checkpoint) location.owner.restore(checkpoint)
  const { path, recovered } = await replaySegments(location, start)
  const expected = LogHead.read(location.directory)
  if (recovered.position < expected) {
    throw new DataLossError(
      `${path} ends after record ${recovered.position}, but ${expected} were written`,
    )
  }
  return { path, recovered, start, checkpointBytes: checkpoint?.length ?? 0 }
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
    throw new DataLossError(`${headPath(options.directory)} is missing`)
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
  options: LogLocation & { readonly owner: LogOwner },
  start: LogPosition,
): Promise<{ path: string; recovered: RecoveredLog }> {
  const { segments } = filesOf(options)
  let last: { path: string; recovered: RecoveredLog } | undefined
  for (const number of segments.numbers().filter((number) => number >= start)) {
    const path = segments.pathOf(number)
    const reached = last?.recovered.position ?? start
    if (number !== reached)
      throw new DataLossError(`records ${reached + 1} to ${number} before ${path} are missing`)
    last = { path, recovered: await readLogFile(options.disk, path, options.owner) }
  }
  if (last === undefined) throw new DataLossError(`${segments.pathOf(start)} is missing`)
  return last
}
