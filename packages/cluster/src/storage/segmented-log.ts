import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { LogPosition } from '@quorate/protocol-api'
import { hasValidChecksum, isMediaError } from './checksummed-file.ts'
import { checkLabel, type EntryId, type FileLabel, type FileOwner } from './file-label.ts'
import { type CommitEvents, GroupCommit } from './group-commit.ts'
import {
  createFirstLog,
  createSegment,
  expectedLabel,
  type FoundLog,
  filesOf,
  headLabel,
  type LogLocation,
  readLog,
  type SegmentId,
  segmentLabel,
  writeCheckpoint,
} from './log-directory.ts'
import { LogFile, readLogFile } from './log-file.ts'
import { LogDamageError } from './log-format.ts'
import { type Head, headPath, LogHead, logFormatOf, readableHead } from './log-head.ts'
import type { LogOwner } from './log-recovery.ts'

export interface SegmentedLogOptions extends LogLocation, CommitEvents {
  readonly owner: LogOwner
  /** What the labels say. Without it, the directory keeps the id that it has, or gets a random one. */
  readonly fileOwner?: FileOwner | undefined
  /** The encoded durable fields at the time of the call. The chunks are read while the node keeps running. */
  checkpoint(): Iterable<Uint8Array>
  /** The last entry in the durable fields, if they are a replicated log. */
  lastEntry?(): EntryId | undefined
  /** A segment this long is followed by a checkpoint, unless the last checkpoint is longer. */
  readonly checkpointBytes?: number | undefined
}

/** A commit index, and the number of records that must be durable before it may be saved. */
interface PendingCommit {
  index: number
  position: LogPosition
}

const defaultCheckpointBytes = 64 << 20
/** After `checkpointSoon`, a segment this long is enough. */
const earlyCheckpointBytes = 4 << 20

/**
 * The write-ahead log (WAL) of a running node, in the files of log-directory.ts. A checkpoint is written while
 * records go to the new segment, so that no commit waits for it. Once it is complete, the older files are deleted.
 */
export class SegmentedLog extends GroupCommit {
  /** The commit index that the head had when the log was opened. */
  readonly savedCommitIndex: number
  readonly #options: SegmentedLogOptions
  readonly #fileOwner: FileOwner
  #segment: LogFile
  #head: LogHead
  #lastCheckpointBytes: number
  #isCheckpointWanted = false
  #checkpointing: Promise<void> | undefined
  /** The segments in use. The first follows the checkpoint. */
  #segments: readonly SegmentId[]
  /** Set when a file is damaged or has an earlier format, until a checkpoint has begun to replace all files. */
  #mustReplaceFiles = false
  #hasLabels: boolean
  #isRotating = false
  /** Under load the latest commit index always waits for the disk, so an earlier one is kept too. */
  readonly #earlierCommit: PendingCommit = { index: 0, position: 0 }
  readonly #latestCommit: PendingCommit = { index: 0, position: 0 }

  /**
   * Opens the log of a directory, or creates it, and hands its contents to the owner.
   * @throws LogDamageError if it is not the owner's, or if anything that was durable is damaged or missing
   */
  static async open(options: SegmentedLogOptions): Promise<SegmentedLog> {
    const { disk, directory, owner } = options
    const fileOwner = options.fileOwner ?? {
      directory: readableHead(directory)?.label?.directory ?? randomUUID(),
      node: owner.node,
      cluster: undefined,
    }
    if (logFormatOf(directory) === undefined) await createFirstLog(options, fileOwner)
    const found = await readLog(options, fileOwner.directory)
    const segment = await LogFile.resume(disk, found.path, found.recovered)
    for (const files of Object.values(filesOf(options))) {
      await files.removeTempFiles()
      await files.removeBelow(found.segments[0]?.start ?? 0)
    }
    const head = await openHead(options, found.head, (error) => log.fail(error))
    // The log may begin to replace its files in the next turn of the event loop, so nothing below may wait.
    const log: SegmentedLog = new SegmentedLog(options, { fileOwner, found, segment, head })
    head.advance(found.recovered.position)
    return log
  }

  private constructor(
    options: SegmentedLogOptions,
    parts: { fileOwner: FileOwner; found: FoundLog; segment: LogFile; head: LogHead },
  ) {
    const { head, recovered, segments, checkpointBytes } = parts.found
    super(options, recovered.position)
    this.#options = options
    this.#fileOwner = parts.fileOwner
    this.#segment = parts.segment
    this.#head = parts.head
    this.#segments = segments
    this.#lastCheckpointBytes = checkpointBytes
    this.#hasLabels = head.label !== undefined
    this.savedCommitIndex = head.commitIndex
    // A crash has interrupted `addLabels`.
    if (this.#hasLabels && segments.some(({ id }) => id === undefined)) this.#replaceFiles()
  }

  /** What the labels of the directory's files say; undefined while it has format 2, which has no labels. */
  get fileOwner(): FileOwner | undefined {
    return this.#head.current.label && this.#fileOwner
  }

  /** Migrates a log of format 2, by a checkpoint. Releases up to 0.6 cannot open the directory afterwards. */
  async addLabels(): Promise<void> {
    await this.#replaced()
    if (this.#hasLabels) return
    this.#hasLabels = true
    this.#replaceFiles()
    await this.#replaced()
  }

  /** Puts a commit index into the head, once all records that were appended so far are durable. It costs no fsync. */
  saveCommitIndex(index: number): void {
    this.#latestCommit.index = index
    this.#latestCommit.position = this.appended
    if (!this.isStopped && !this.#isRotating) this.#commitUpTo(this.durable)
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
      this.#replaceFiles()
      await this.#replaced()
    }
    return this.#lastCheckpointBytes + this.#segment.bytes
  }

  #replaceFiles(): void {
    this.#mustReplaceFiles = true
    this.commitSoon()
  }

  /** Waits until no checkpoint is replacing the files. */
  async #replaced(): Promise<void> {
    while ((this.#mustReplaceFiles || this.#isRotating || this.#checkpointing) && !this.isStopped)
      await sleep(10)
  }

  async #findDamage(): Promise<string | undefined> {
    const { disk, directory, owner } = this.#options
    const files = filesOf(this.#options)
    const segments = this.#segments
    const lastBytes = this.#segment.bytes
    if (!(await this.#head.isIntact(directory))) return headPath(directory)
    const reader = { ...owner, restore() {}, replay() {} }
    for (const [index, { start: position, id }] of segments.entries()) {
      const expected = { ...expectedLabel(this.#head.current.label, position), id }
      let path = files.checkpoints.pathOf(position)
      try {
        const hasCheckpoint = index === 0 && position > 0
        if (hasCheckpoint && !(await hasValidChecksum(path, checkLabel(path, expected).start)))
          return path
        path = files.segments.pathOf(position)
        const next = segments[index + 1]?.start
        const end = next === undefined ? lastBytes : undefined
        const { start } = checkLabel(path, expected)
        const found = await readLogFile(disk, path, reader, { start, end, position })
        if (next === undefined ? found.end !== lastBytes : found.position !== next) return path
      } catch (error) {
        if (error instanceof LogDamageError || isMediaError(error)) return path
        throw error
      }
    }
    return undefined
  }

  #commitUpTo(durable: LogPosition): void {
    const [earlier, latest] = [this.#earlierCommit, this.#latestCommit]
    if (earlier.position > durable) return
    this.#head.commit(latest.position > durable ? earlier.index : latest.index)
    earlier.index = latest.index
    earlier.position = latest.position
  }

  protected override get isCheckpointDue(): boolean {
    if (this.#checkpointing !== undefined) return false
    if (this.#mustReplaceFiles) return true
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
    const lastEntry = checkpoint && this.#options.lastEntry?.()
    const position = this.durable + records.length
    const replacesHead = checkpoint !== undefined && this.#mustReplaceFiles
    this.#isRotating = checkpoint !== undefined
    if (records.length > 0) await this.#segment.append(records, recordBytes, 'with spare room')
    this.#head.advance(position)
    if (replacesHead) await this.#replaceHead()
    if (checkpoint !== undefined) {
      const label = await this.#rotate(position, lastEntry)
      this.#checkpointing = this.#writeCheckpoint(position, label, checkpoint).catch((error) =>
        this.fail(error),
      )
    }
    this.#commitUpTo(position)
  }

  /** The head changes its format before any other file, so that an earlier release refuses the directory. */
  async #replaceHead(): Promise<void> {
    const { disk, directory } = this.#options
    const { current } = this.#head
    const labelledFrom = (this.#segments.at(-1)?.start ?? 0) + 1
    const label =
      current.label ?? (this.#hasLabels ? headLabel(this.#fileOwner, labelledFrom) : undefined)
    const head = { ...current, label }
    await this.#head.close()
    await LogHead.create(disk, directory, head)
    this.#head = await openHead(this.#options, head, (error) => this.fail(error))
    this.#mustReplaceFiles = false
  }

  /** Begins a new segment, and returns its label. */
  async #rotate(start: LogPosition, entry: EntryId | undefined): Promise<FileLabel | undefined> {
    // If no record was added, the old checkpoint must still match the new segment after a crash.
    const id = this.#segments.find((segment) => segment.start === start)?.id
    const label = segmentLabel(this.fileOwner, { start, id }, entry)
    const full = this.#segment
    this.#segment = await createSegment(this.#options, start, label)
    this.#isCheckpointWanted = false
    this.#segments = [{ start, id: label?.id }]
    await full.close()
    this.#isRotating = false
    return label
  }

  async #writeCheckpoint(
    position: LogPosition,
    label: FileLabel | undefined,
    pieces: Iterable<Uint8Array>,
  ): Promise<void> {
    this.#lastCheckpointBytes = await writeCheckpoint(this.#options, position, label, pieces)
    for (const files of Object.values(filesOf(this.#options))) await files.removeBelow(position)
    this.#checkpointing = undefined
  }

  protected override async closeFiles(): Promise<void> {
    await this.#checkpointing
    await this.#head.close()
    await this.#segment.close()
  }
}

async function openHead(
  { disk, directory }: LogLocation,
  head: Head,
  failed: (error: unknown) => void,
): Promise<LogHead> {
  return new LogHead(await disk.open(headPath(directory), 'existing'), head, failed)
}
