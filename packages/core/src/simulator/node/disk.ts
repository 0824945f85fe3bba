import type { LogPosition, Micros } from '../../model/index.ts'
import type { Random } from '../../model/random.ts'

/** What a disk costs, and what a power cut does to it. */
export interface DiskModel {
  /** How long a sync takes on average, apart from its bytes. */
  readonly syncMicros: Micros
  /** The share of `syncMicros` by which one sync may take less or more, from 0 to 1. */
  readonly syncJitter: number
  readonly bytesPerSecond: number
  /** How likely a crash leaves half a record behind, where a record was being written. */
  readonly tornProbability: number
}

/** A data-centre NVMe drive: a sync of a short append takes 100 to 300 µs, and a gigabyte a second. */
export const defaultDisk: DiskModel = {
  syncMicros: 200,
  syncJitter: 0.5,
  bytesPerSecond: 1_000_000_000,
  tornProbability: 0.5,
}

/** A disk that takes no time, for questions in which it plays no part. Crashes are still crashes. */
export const instantDisk: DiskModel = {
  syncMicros: 0,
  syncJitter: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
  tornProbability: 0.5,
}

/**
 * What a node finds on its disk when it starts.
 * - `intact`: all that was durable, and perhaps more.
 * - `torn`: the same, but a last record, which was never acknowledged, was written only in part.
 *   Its checksum shows that, and it is dropped.
 * - `corrupt`: the checksum of a durable record does not match, so that what the node once promised
 *   cannot be known. A node that started all the same might break its promises.
 * - `lost`: the disk is empty though it was not.
 */
export type DiskCondition = 'intact' | 'torn' | 'corrupt' | 'lost'

/**
 * The disk of one node: an append-only list of records, each with a checksum.
 *
 * Records are appended to a cache and become durable by a sync. One sync is in flight at a time; it
 * covers what was appended before it began, and what comes meanwhile waits for the next (group
 * commit). A crash keeps what is durable and a drawn prefix of the rest, since a drive writes its
 * cache at any time; a record that was reached in part is torn.
 *
 * Faults: `lose`, `corrupt`, `lying` and `slowness`. A log that keeps its synced length apart can
 * tell a damaged last record from a torn one, and this one does.
 *
 * Positions count the records ever persisted, as in the contract. The disk knows neither the
 * records nor the protocol; the world asks `startSync` when a step has ended, and calls
 * `completeSync` at the time it was given.
 */
export class Disk {
  /** A fault: how many times longer than usual a sync takes. */
  slowness = 1
  /** A fault: syncs are acknowledged, but what they cover is only cached. */
  lying = false
  /** Found by the last crash, or made by a fault since. */
  condition: DiskCondition = 'intact'
  /** How much the node may rely on: everything up to here was acknowledged by a sync. */
  durablePosition: LogPosition = 0

  readonly #model: DiskModel
  readonly random: Random
  /** The records from `#firstPosition` on: what came before is folded into `#checkpoint`. */
  #records: unknown[] = []
  #firstPosition: LogPosition = 0
  #checkpoint: unknown = undefined
  /** What really survives any crash; behind `durablePosition` where the disk lied. */
  #stablePosition: LogPosition = 0
  #unsyncedBytes = 0
  /** What the sync in flight covers, or −1. */
  #syncingTo: LogPosition = -1

  constructor(model: DiskModel, random: Random) {
    this.#model = model
    this.random = random
  }

  /** How many records were appended, durable or not. */
  get position(): LogPosition {
    return this.#firstPosition + this.#records.length
  }

  get isSynced(): boolean {
    return this.position === this.durablePosition
  }

  get syncing(): boolean {
    return this.#syncingTo >= 0
  }

  /** Adds a record to the cache and returns the position just after it. */
  append(record: unknown, bytes: number): LogPosition {
    this.#records.push(record)
    this.#unsyncedBytes += bytes
    return this.position
  }

  /** Adds records whose syncs have ended, to a disk that is synced and does not lie. */
  appendSynced(records: readonly unknown[]): void {
    if (records.length === 0) return
    for (const record of records) this.#records.push(record)
    this.durablePosition = this.position
    this.#stablePosition = this.position
  }

  /**
   * Begins a sync of all that was appended. Returns when it is going to end, or undefined if one is
   * in flight already or nothing is left to sync.
   */
  startSync(nowMicros: Micros): Micros | undefined {
    if (this.#syncingTo >= 0 || this.isSynced) return undefined
    this.#syncingTo = this.position
    const duration = syncMicrosOf(this.#model, this.#unsyncedBytes, this.random.next())
    this.#unsyncedBytes = 0
    return nowMicros + Math.round(duration * this.slowness)
  }

  /** Ends the sync in flight. Returns the position up to which records are durable now. */
  completeSync(): LogPosition {
    if (this.#syncingTo < 0) throw new Error('completeSync: no sync is in flight')
    this.durablePosition = this.#syncingTo
    this.#syncingTo = -1
    if (!this.lying) this.#stablePosition = this.durablePosition
    return this.durablePosition
  }

  /**
   * Power fails, and a sync in flight dies. Of the records that are not on the medium yet, the
   * first ones survive, a drawn number of them. They are durable from now on.
   */
  crash(): void {
    const atRisk = this.position - this.#stablePosition
    const kept = atRisk === 0 ? 0 : this.random.below(atRisk + 1)
    const torn = kept < atRisk && this.random.bernoulli(this.#model.tornProbability)
    this.#records.length = this.#stablePosition + kept - this.#firstPosition
    this.#stablePosition = this.position
    this.durablePosition = this.position
    this.#syncingTo = -1
    this.#unsyncedBytes = 0
    if (this.condition === 'intact' || this.condition === 'torn') {
      this.condition = torn ? 'torn' : 'intact'
    }
  }

  /**
   * The surviving records after the checkpoint, oldest first, for a node that starts again.
   * @throws Error if the disk is corrupt: look at `condition` first
   */
  recover(): unknown[] {
    if (this.condition === 'corrupt') {
      throw new Error(
        'recover: a durable record does not match its checksum, so none can be trusted',
      )
    }
    return this.#records.slice()
  }

  /** The record that begins at a position, which is not before the checkpoint. */
  recordAt(position: LogPosition): unknown {
    return this.#records[position - this.#firstPosition]
  }

  /** The state that stands for all records up to `checkpointPosition`, or undefined. */
  get checkpointState(): unknown {
    return this.#checkpoint
  }

  get checkpointPosition(): LogPosition {
    return this.#firstPosition
  }

  /**
   * Replaces records by the state that they lead to, so that long runs need not keep them. Costs
   * nothing: it changes what the simulator stores, not what the simulated node wrote.
   * @param position up to which records are folded, at most `durablePosition`
   * @returns false, and nothing changes, where a lying disk could still lose one of them
   */
  checkpoint(state: unknown, position: LogPosition): boolean {
    if (!(position >= this.#firstPosition && position <= this.durablePosition)) {
      const range = `from ${this.#firstPosition} (the last checkpoint) to ${this.durablePosition} (durable)`
      throw new RangeError(`checkpoint at ${position}: must be ${range}`)
    }
    if (position > this.#stablePosition) return false
    this.#records = this.#records.slice(position - this.#firstPosition)
    this.#firstPosition = position
    this.#checkpoint = state
    return true
  }

  /** Takes over all that is on another disk, and what that is doing. */
  become(other: Disk): void {
    this.slowness = other.slowness
    this.lying = other.lying
    this.condition = other.condition
    this.durablePosition = other.durablePosition
    this.#records = other.#records.slice()
    this.#firstPosition = other.#firstPosition
    this.#checkpoint = other.#checkpoint
    this.#stablePosition = other.#stablePosition
    this.#unsyncedBytes = other.#unsyncedBytes
    this.#syncingTo = other.#syncingTo
  }

  /** A fault of a node that is down: everything is gone. */
  lose(): void {
    const wasEmpty = this.position === 0
    this.#records = []
    this.#firstPosition = 0
    this.#checkpoint = undefined
    this.#stablePosition = 0
    this.durablePosition = 0
    this.#syncingTo = -1
    this.#unsyncedBytes = 0
    this.condition = wasEmpty ? 'intact' : 'lost'
  }

  /** A fault of a node that is down: a durable record is damaged, and its checksum shows it. False if there is none. */
  corrupt(): boolean {
    if (this.#stablePosition === 0) return false
    this.condition = 'corrupt'
    return true
  }
}

/** How long a sync of so many bytes takes, not rounded. @param drawn a random number from 0 to 1 */
export function syncMicrosOf(model: DiskModel, bytes: number, drawn: number): number {
  const { syncMicros, syncJitter, bytesPerSecond } = model
  return syncMicros * (1 + syncJitter * (2 * drawn - 1)) + (bytes * 1_000_000) / bytesPerSecond
}
