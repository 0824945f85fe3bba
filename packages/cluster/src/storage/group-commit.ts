import { Histogram } from '@quorate/operating-system/histogram'
import type { LogPosition } from '@quorate/protocol-api'

export interface CommitEvents {
  /** Called when every record up to `position` has reached the disk; never from inside `append`. */
  durable(position: LogPosition): void
  /** Called when a write or an fsync has failed. Nothing more will become durable, and the node must stop. */
  failed(error: Error): void
}

/** A batch of this length takes no more records. */
const maxBatchBytes = 8 << 20

/**
 * Group commit for a write-ahead log (WAL): the records appended while one batch is being written and
 * fsynced form the next batch.
 *
 * After an error it is unknown what has reached the disk. A second fsync that succeeds proves nothing,
 * since the kernel may have dropped the pages that it could not write (PostgreSQL's "fsyncgate", 2018). So
 * the log stops at the first error: it reports it once, and nothing becomes durable afterwards.
 */
export abstract class GroupCommit {
  /** How long each batch took to become durable. The buckets are those of etcd. */
  readonly syncDurations = Histogram.doubling(0.001, 14)
  readonly #events: CommitEvents
  #appended: LogPosition
  #durable: LogPosition
  readonly #pending: Uint8Array[] = []
  #pendingBytes = 0
  #hasFailed = false
  /** Whether `commitSoon` was called after the last batch began. */
  #isWriteWanted = false
  #closed: Promise<void> | undefined
  #commit: Promise<void> | undefined

  protected constructor(events: CommitEvents, position: LogPosition) {
    this.#events = events
    this.#appended = position
    this.#durable = position
  }

  /** Makes these records durable. They follow `durable`. */
  protected abstract write(records: readonly Uint8Array[], recordBytes: number): Promise<void>

  protected abstract closeFiles(): Promise<void>

  /** The number of records that were ever appended. */
  get appended(): LogPosition {
    return this.#appended
  }

  /** How many of them have reached the disk. */
  get durable(): LogPosition {
    return this.#durable
  }

  /** Bytes of records that wait for the disk. The host uses it for backpressure. */
  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /** Appends a record. Its bytes must not be changed afterwards. */
  append(record: Uint8Array): LogPosition {
    if (this.#closed) throw new Error('the log is closed')
    this.#appended += 1
    this.#pending.push(record)
    this.#pendingBytes += record.length
    this.#commit ??= this.#commitAll()
    return this.#appended
  }

  /** Waits until all that was appended is durable (or failed), and closes the files. */
  async close(): Promise<void> {
    await this.#commit
    this.#closed ??= this.closeFiles()
    await this.#closed
  }

  protected get isStopped(): boolean {
    return this.#hasFailed || this.#closed !== undefined
  }

  /** Calls `write` soon, even if no record is waiting. */
  protected commitSoon(): void {
    if (this.#closed) return
    this.#isWriteWanted = true
    this.#commit ??= this.#commitAll()
  }

  /** Whether the next batch must hold all waiting records, as before a checkpoint. */
  protected abstract get isCheckpointDue(): boolean

  protected fail(error: unknown): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    this.#events.failed(error instanceof Error ? error : new Error(String(error)))
  }

  /** Never rejects: errors go to `failed`. */
  async #commitAll(): Promise<void> {
    try {
      do {
        // Other events of this turn may append more records: wait for them.
        await new Promise(setImmediate)
        this.#isWriteWanted = false
        if (!this.#hasFailed) await this.#commitBatch()
      } while ((this.#pending.length > 0 || this.#isWriteWanted) && !this.#hasFailed)
    } catch (error) {
      this.fail(error)
    }
    this.#commit = undefined
  }

  async #commitBatch(): Promise<void> {
    const limit = this.isCheckpointDue ? Number.POSITIVE_INFINITY : maxBatchBytes
    let count = 0
    let bytes = 0
    for (; count < this.#pending.length && bytes < limit; count += 1) {
      bytes += (this.#pending[count] as Uint8Array).length
    }
    const startMs = performance.now()
    await this.write(this.#pending.splice(0, count), bytes)
    if (count > 0) this.syncDurations.observe(performance.now() - startMs)
    if (this.#hasFailed) return
    this.#durable += count
    this.#pendingBytes -= bytes
    if (count > 0) this.#events.durable(this.#durable)
  }
}
