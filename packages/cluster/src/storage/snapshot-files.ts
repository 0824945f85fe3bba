import { setImmediate as nextTurn } from 'node:timers/promises'
import { inSlices } from '@quorate/operating-system/time-slices'
import type {
  SnapshotHandle,
  SnapshotHead,
  SnapshotStore,
  StateMachine,
} from '@quorate/protocol-api'
import { withoutPauses } from '@quorate/state-machines/pieces'
import { writeFileAtomically } from './atomic-file.ts'
import { BlockChecksums } from './block-checksums.ts'
import {
  hasValidChecksum,
  isMediaError,
  readChunks,
  readPart,
  verifyingChecksum,
} from './checksummed-file.ts'
import type { Disk } from './disk.ts'
import { type EntryId, encodeLabel, type FileOwner, newFileId } from './file-label.ts'
import { DataLossError } from './log-format.ts'
import { NumberedFiles } from './numbered-files.ts'
import {
  checkSnapshotLabel,
  handleOf,
  headOf,
  preparing,
  snapshotFile,
  snapshotIdOf,
} from './snapshot-format.ts'

/** Damage that a node has found and handles by itself. */
export type StorageEvent =
  /** A file is corrupt or missing, and is being rewritten from memory. */
  | { readonly kind: 'damaged'; readonly path: string }
  /** A peer's snapshot could not be read. It is discarded, and the peer will send it again. */
  | { readonly kind: 'snapshot rejected'; readonly reason: string }
  /** The state machine could not be serialized. The node keeps its log, and tries again later. */
  | { readonly kind: 'snapshot failed'; readonly reason: string }
  /** The data directory was damaged at startup, so the node has joined as a new member. */
  | { readonly kind: 'rejoined'; readonly damage: string }
  /** The data directory was an old copy, so the node has joined as a new member. */
  | { readonly kind: 'old copy replaced'; readonly directory: string }

/** A state machine that has a say in when it is saved. */
export interface SnapshotTiming {
  /** False while it has not run every command that it was given. */
  readonly canSave: boolean
  /** `now` also discards all earlier entries, even those that a lagging peer could use. */
  readonly snapshotTiming: 'now' | 'when due' | 'not now'
  /** Called as the state is captured. The snapshot waits for the answer, and is dropped if that is false. */
  approveSnapshot(signal: AbortSignal): Promise<boolean>
  /** A snapshot that was wanted `now` is durable. */
  logReplaced(): void
}

/** Keeps a state that may differ from the other members' states from replacing the log, and from reaching a peer. */
export interface SnapshotGuard {
  /** A snapshot of this node's own state waits for this before it is written. */
  untilWritable(signal: AbortSignal): Promise<void> | undefined
  /** While this is false, `read` returns no bytes, and the protocol tries again later. */
  maySend(): boolean
}

export interface SnapshotFilesOptions {
  readonly guard?: SnapshotGuard | undefined
  readonly disk: Disk
  readonly directory: string
  readonly application: StateMachine & Partial<SnapshotTiming>
  /** What the labels say; undefined while the directory has format 2. */
  labelOwner(): FileOwner | undefined
  /** Whether an intact snapshot from a peer, which ends at this index, may be written and then replace the log. */
  acceptsSnapshot?(head: SnapshotHead, index: number): boolean
  /** The latest snapshot is durable. One from a peer can be restored at once, during this call. */
  written(): void
  /** A snapshot in use is corrupt. This may be called from inside `read`. */
  damaged(): void
  report?(event: StorageEvent): void
  failed(error: Error): void
}

/**
 * A snapshot is due once the log has grown by this fraction of the last one's size. This bounds write
 * amplification at about ten, however much data there is. A larger fraction would slow down recovery.
 */
const logFraction = 1 / 10
/** A snapshot this small is written whenever the protocol wants it. */
const smallBytes = 1 << 20
/** This much log triggers a snapshot however few entries it has, because the log is also held in memory. */
const longLogBytes = 32 << 20
/** The log that is kept before a snapshot is limited to this, or to `logFraction` of the snapshot if that is more. */
const minTrailingBytes = 8 << 20

/** A snapshot that this process has restored or written. */
interface KnownFile {
  /** Where its label ends. */
  readonly start: number
  /** Of the bytes after the label. */
  readonly checksums: BlockChecksums
}

/** How a snapshot is made. */
interface SnapshotWork {
  readonly pieces: Iterable<Uint8Array>
  readonly entry: EntryId | undefined
  readonly preparation: Generator<void, (() => SnapshotHead) | undefined>
  readonly failure: 'snapshot failed' | 'snapshot rejected'
  readonly approve?: SnapshotTiming['approveSnapshot'] | undefined
  /** Called after a successful preparation. The snapshot is dropped if this returns false. */
  readonly isAccepted?: () => boolean
}

/** Keeps each snapshot in a separate file. */
export class SnapshotFiles implements SnapshotStore {
  readonly isInstant = false
  /** Bytes of records since the last snapshot began. The host counts them. */
  loggedBytes = 0
  readonly #options: SnapshotFilesOptions
  readonly #files: NumberedFiles
  /** By number. */
  readonly #known = new Map<number, KnownFile>()
  readonly #damaged = new Set<number>()
  #lastNumber = 0
  #lastBytes = 0
  #lacksLabel = false
  #cancel: AbortController | undefined
  /** Writes and deletions, one after the other. */
  #work: Promise<void> = Promise.resolve()
  #replacesLog = false
  #prepared: (() => SnapshotHead) | undefined

  constructor(options: SnapshotFilesOptions) {
    this.#options = options
    this.#files = new NumberedFiles(options.disk, options.directory, 'snapshot')
  }

  async open(): Promise<void> {
    await this.#files.removeTempFiles()
    this.#lastNumber = this.#files.numbers().at(-1) ?? 0
  }

  get maxTrailingBytes(): number {
    return this.#replacesLog ? 0 : Math.max(minTrailingBytes, logFraction * this.#lastBytes)
  }

  get canSave(): boolean {
    return this.#options.application.canSave ?? true
  }

  isDue(hasEnoughEntries: boolean): boolean {
    const { snapshotTiming = 'when due' } = this.#options.application
    if (snapshotTiming !== 'when due') return snapshotTiming === 'now'
    // The next snapshot completes the migration from format 2.
    if (this.#lacksLabel && this.#options.labelOwner()) return true
    if (!hasEnoughEntries && this.loggedBytes < longLogBytes) return false
    return this.#lastBytes < smallBytes || this.loggedBytes >= logFraction * this.#lastBytes
  }

  save(head: SnapshotHead, entry?: EntryId): SnapshotHandle {
    const { application } = this.#options
    this.#replacesLog = application.snapshotTiming === 'now'
    const pieces = (application.pieces?.() ?? [application.snapshot()])[Symbol.iterator]()
    // Reading the first chunk makes a lazy generator capture the state machine now.
    let next = pieces.next()
    // Empty chunks at the beginning mean that the state machine is still at work.
    function* serializing(): Generator<void, undefined> {
      for (; !next.done && next.value.length === 0; next = pieces.next()) yield
    }
    function* chunks() {
      for (; !next.done; next = pieces.next()) yield next.value
    }
    return this.#begin({
      pieces: snapshotFile(head, chunks()),
      entry,
      preparation: serializing(),
      failure: 'snapshot failed',
      approve: application.approveSnapshot?.bind(application),
    })
  }

  assemble(pieces: readonly Uint8Array[], entry?: EntryId): SnapshotHandle {
    const { application, acceptsSnapshot } = this.#options
    let head: SnapshotHead
    function* preparation() {
      const content = yield* verifyingChecksum("a peer's snapshot", pieces)
      head = headOf(content)
      return yield* preparing(application, content)
    }
    this.#replacesLog = false
    return this.#begin({
      pieces,
      entry,
      preparation: preparation(),
      failure: 'snapshot rejected',
      isAccepted: () => entry === undefined || acceptsSnapshot?.(head, entry.index) !== false,
    })
  }

  restore(handle: SnapshotHandle): SnapshotHead {
    const number = numberOf(handle)
    if (this.#prepared && number === this.#lastNumber) return this.#prepared()
    const checksums = new BlockChecksums()
    const { path, start } = this.#locate(handle)
    const chunks = added(readChunks(path, start), checksums)
    const content = withoutPauses(verifyingChecksum(path, [...chunks]))
    this.#known.set(number, { start, checksums })
    this.#lacksLabel = start === 0
    this.#lastBytes = checksums.size
    return withoutPauses(preparing(this.#options.application, released(content)))()
  }

  size(handle: SnapshotHandle): number {
    return this.#knownFile(numberOf(handle)).checksums.size
  }

  /** Verifies what it reads, so that a peer is never sent a corrupt chunk. */
  read(handle: SnapshotHandle, start: number, end: number): Uint8Array {
    const number = numberOf(handle)
    const { start: offset, checksums } = this.#knownFile(number)
    if (this.#options.guard?.maySend() === false) return new Uint8Array()
    const blocks = checksums.blocksAround(start, end)
    if (this.#damaged.has(number) || start >= blocks.end) return new Uint8Array()
    try {
      if (start === 0) this.#locate(handle)
      const bytes = readPart(this.#files.pathOf(number), offset + blocks.start, offset + blocks.end)
      if (checksums.matches(bytes, blocks))
        return bytes.subarray(start - blocks.start, end - blocks.start)
    } catch (error) {
      if (!(error instanceof DataLossError || isMediaError(error))) throw error
    }
    this.#markDamaged(number)
    return new Uint8Array()
  }

  isDamaged(handle: SnapshotHandle): boolean {
    return this.#damaged.size > 0 && this.#damaged.has(numberOf(handle))
  }

  /** Verifies a whole snapshot in the background, and returns its size. */
  async scrub(handle: SnapshotHandle): Promise<number> {
    const number = numberOf(handle)
    const isIntact = await this.#isIntact(handle)
    // It may have been replaced and deleted meanwhile.
    if (!isIntact && this.#known.has(number)) this.#markDamaged(number)
    return this.#lastBytes
  }

  /** Reads and verifies a snapshot without blocking, and returns its content. @throws DataLossError */
  async load(handle: SnapshotHandle): Promise<Iterable<Uint8Array>> {
    const { path, start } = this.#locate(handle)
    const chunks: Uint8Array[] = []
    for (const chunk of readChunks(path, start)) {
      chunks.push(chunk)
      await nextTurn()
    }
    return released(await inSlices(verifyingChecksum(path, chunks)))
  }

  /** Finds the files that are not in use now. The function that it returns deletes them. */
  findUnused(inUse: readonly SnapshotHandle[]): () => void {
    const kept = inUse.map(numberOf)
    if (this.#cancel !== undefined) kept.push(this.#lastNumber)
    const unused = this.#files.numbers().filter((number) => !kept.includes(number))
    for (const known of [this.#known, this.#damaged])
      for (const number of known.keys()) if (!kept.includes(number)) known.delete(number)
    return () => {
      for (const number of unused)
        this.#enqueue(() => this.#options.disk.remove(this.#files.pathOf(number)))
    }
  }

  /** Aborts the snapshot that is being written. */
  async close(): Promise<void> {
    this.#cancel?.abort()
    await this.#work
  }

  /** @throws DataLossError if the file is missing, or is not the one that the handle refers to */
  #locate(handle: SnapshotHandle): { readonly path: string; readonly start: number } {
    const id = snapshotIdOf(handle)
    const path = this.#files.pathOf(id.number)
    const { start } = checkSnapshotLabel(path, id, this.#options.labelOwner()?.directory)
    return { path, start }
  }

  async #isIntact(handle: SnapshotHandle): Promise<boolean> {
    try {
      const { path, start } = this.#locate(handle)
      return await hasValidChecksum(path, start)
    } catch (error) {
      if (error instanceof DataLossError || isMediaError(error)) return false
      throw error
    }
  }

  #knownFile(number: number): KnownFile {
    const known = this.#known.get(number)
    if (known === undefined) throw new RangeError(`snapshot ${number} is not in use`)
    return known
  }

  #markDamaged(number: number): void {
    if (!this.#damaged.has(number))
      this.#options.report?.({ kind: 'damaged', path: this.#files.pathOf(number) })
    this.#damaged.add(number)
    this.#options.damaged()
  }

  #begin({
    pieces,
    entry,
    preparation,
    failure,
    approve,
    isAccepted,
  }: SnapshotWork): SnapshotHandle {
    this.#cancel?.abort()
    this.#cancel = new AbortController()
    const { signal } = this.#cancel
    this.#lastNumber += 1
    this.loggedBytes = 0
    const number = this.#lastNumber
    const owner = this.#options.labelOwner()
    const label = owner && { owner, number, id: newFileId(), entry }
    // If this snapshot fails, the next one is due at the normal time.
    this.#lacksLabel = label === undefined
    const reject = (error: Error): undefined => {
      signal.throwIfAborted()
      this.#damaged.add(number)
      const cause = error instanceof DataLossError ? error.damage : error.message
      this.#options.report?.({ kind: failure, reason: cause })
    }
    const approval = approve?.(signal)
    this.#enqueue(async () => {
      const prepared = await inSlices(preparation, signal).catch(reject)
      // A damaged snapshot is replaced at once, because a peer may need it before there can be a quorum.
      if (failure === 'snapshot failed' && this.#damaged.size === 0)
        await this.#options.guard?.untilWritable(signal)
      signal.throwIfAborted()
      // The protocol drops a damaged snapshot and keeps its log. The state machine reports why it has refused.
      if (approval && !(await approval)) this.#damaged.add(number)
      if (prepared && isAccepted?.() === false) this.#damaged.add(number)
      if (!this.#damaged.has(number)) {
        const checksums = new BlockChecksums()
        const labelBytes = encodeLabel(label)
        function* file() {
          yield labelBytes
          yield* added(pieces, checksums)
        }
        await writeFileAtomically(this.#options.disk, this.#files.pathOf(number), file(), signal)
        this.#lastBytes = checksums.size
        this.#known.set(number, { start: labelBytes.length, checksums })
      }
      signal.throwIfAborted()
      this.#cancel = undefined
      this.#prepared = prepared
      if (this.#replacesLog && !this.#damaged.has(number)) this.#options.application.logReplaced?.()
      this.#options.written()
      this.#prepared = undefined
    })
    return handleOf({ number, id: label?.id })
  }

  #enqueue(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error: Error) => {
      if (error.name !== 'AbortError') this.#options.failed(error)
    })
  }
}

function numberOf(handle: SnapshotHandle): number {
  return snapshotIdOf(handle).number
}

function* added(
  chunks: Iterable<Uint8Array>,
  checksums: BlockChecksums,
): Generator<Uint8Array, void> {
  for (const chunk of chunks) {
    checksums.add(chunk)
    yield chunk
  }
}

/** Lets go of each chunk once it is read, so that the file and the store are never both in memory whole. */
function* released(chunks: Uint8Array[]): Generator<Uint8Array, void> {
  for (let chunk = chunks.shift(); chunk !== undefined; chunk = chunks.shift()) yield chunk
}
