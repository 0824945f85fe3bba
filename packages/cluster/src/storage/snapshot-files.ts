import { statSync } from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { PieceReader, withoutPauses } from '@quorate/core/machines'
import type { SnapshotHandle, SnapshotHead, SnapshotStore, StateMachine } from '@quorate/core/model'
import { writeFileAtomically } from './atomic-file.ts'
import { readChecksummed, readPart, verifyingChecksum } from './checksummed-file.ts'
import type { Disk } from './disk.ts'
import { NumberedFiles } from './numbered-files.ts'
import { handleOf, numberOf, preparing, snapshotFile } from './snapshot-format.ts'

export interface SnapshotFilesOptions {
  readonly disk: Disk
  readonly directory: string
  readonly application: StateMachine
  /** The latest snapshot is durable. One from a peer can be restored at once, during this call. */
  written(): void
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
const longLogBytes = 64 << 20
/** The time slice for loading a peer's snapshot, between which the node handles its messages. */
const sliceMs = 4

/** Keeps each snapshot in a separate file. */
export class SnapshotFiles implements SnapshotStore {
  readonly isInstant = false
  /** Bytes of records since the last snapshot began. The host counts them. */
  loggedBytes = 0
  readonly #options: SnapshotFilesOptions
  readonly #files: NumberedFiles
  #lastNumber = 0
  #lastBytes = 0
  #cancel: AbortController | undefined
  /** Writes and deletions, one after the other. */
  #work: Promise<void> = Promise.resolve()
  #prepared: (() => SnapshotHead) | undefined

  constructor(options: SnapshotFilesOptions) {
    this.#options = options
    this.#files = new NumberedFiles(options.disk, options.directory, 'snapshot')
  }

  async open(): Promise<void> {
    await this.#files.removeTempFiles()
    this.#lastNumber = this.#files.numbers().at(-1) ?? 0
  }

  isDue(hasEnoughEntries: boolean): boolean {
    if (!hasEnoughEntries && this.loggedBytes < longLogBytes) return false
    return this.#lastBytes < smallBytes || this.loggedBytes >= logFraction * this.#lastBytes
  }

  save(head: SnapshotHead): SnapshotHandle {
    const { application } = this.#options
    const reader = new PieceReader(application.pieces?.() ?? [application.snapshot()])
    // `isAtEnd` reads the first chunk, which makes a lazy generator capture the state machine now.
    return this.#begin(snapshotFile(head, reader.isAtEnd ? [] : reader.rest()))
  }

  assemble(pieces: readonly Uint8Array[]): SnapshotHandle {
    const { application } = this.#options
    function* preparation() {
      try {
        return yield* preparing(application, yield* verifyingChecksum("a peer's snapshot", pieces))
      } catch (cause) {
        throw new Error(
          'a peer sent a snapshot that this node cannot read: check that both run the same version, and restart the leader, which checks its file then',
          { cause },
        )
      }
    }
    return this.#begin(pieces, preparation())
  }

  restore(handle: SnapshotHandle): SnapshotHead {
    if (this.#prepared && numberOf(handle) === this.#lastNumber) return this.#prepared()
    const content = readChecksummed(this.#pathOf(handle))
    this.#lastBytes = this.size(handle)
    return withoutPauses(preparing(this.#options.application, content))()
  }

  size(handle: SnapshotHandle): number {
    return statSync(this.#pathOf(handle)).size
  }

  read(handle: SnapshotHandle, start: number, end: number): Uint8Array {
    return readPart(this.#pathOf(handle), start, end)
  }

  /** Finds the files that are not in use now. The function that it returns deletes them. */
  findUnused(inUse: readonly SnapshotHandle[]): () => void {
    const kept = inUse.map(numberOf)
    if (this.#cancel !== undefined) kept.push(this.#lastNumber)
    const unused = this.#files.numbers().filter((number) => !kept.includes(number))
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

  #pathOf(handle: SnapshotHandle): string {
    return this.#files.pathOf(numberOf(handle))
  }

  #begin(
    pieces: Iterable<Uint8Array>,
    preparation?: Generator<void, () => SnapshotHead>,
  ): SnapshotHandle {
    this.#cancel?.abort()
    this.#cancel = new AbortController()
    const { signal } = this.#cancel
    this.#lastNumber += 1
    this.loggedBytes = 0
    const path = this.#files.pathOf(this.#lastNumber)
    this.#enqueue(async () => {
      const prepared = preparation && (await inSlices(preparation, signal))
      this.#lastBytes = await writeFileAtomically(this.#options.disk, path, pieces, signal)
      signal.throwIfAborted()
      this.#cancel = undefined
      this.#prepared = prepared
      this.#options.written()
      this.#prepared = undefined
    })
    return handleOf(this.#lastNumber)
  }

  #enqueue(work: () => Promise<void>): void {
    this.#work = this.#work.then(work).catch((error: Error) => {
      if (error.name !== 'AbortError') this.#options.failed(error)
    })
  }
}

async function inSlices<T>(work: Generator<void, T>, signal: AbortSignal): Promise<T> {
  for (;;) {
    await nextTurn(undefined, { signal })
    const endMs = performance.now() + sliceMs
    do {
      const step = work.next()
      if (step.done) return step.value
    } while (performance.now() < endMs)
  }
}
