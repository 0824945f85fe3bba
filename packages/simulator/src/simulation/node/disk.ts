import type { Random } from '@quorate/primitives/random'
import type { LogPosition, Micros } from '@quorate/protocol-api'

/** The speed of a disk, and its behaviour on power failure. */
export interface DiskModel {
  /** The mean duration of an fsync, without the time to write its bytes. */
  readonly syncMicros: Micros
  /** The jitter of an fsync as a fraction of `syncMicros`, from 0 to 1. */
  readonly syncJitter: number
  readonly bytesPerSecond: number
  /** The probability that a crash during a write leaves a torn record. */
  readonly tornProbability: number
}

/** A data-centre NVMe drive: 100 to 300 µs to fsync a short append, and a gigabyte per second. */
export const defaultDisk: DiskModel = {
  syncMicros: 200,
  syncJitter: 0.5,
  bytesPerSecond: 1_000_000_000,
  tornProbability: 0.5,
}

/** A disk that takes no time, for experiments in which storage does not matter. Crashes still lose memory. */
export const instantDisk: DiskModel = {
  syncMicros: 0,
  syncJitter: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
  tornProbability: 0.5,
}

/**
 * The state in which a starting node finds its disk.
 * - `intact`: it has every durable record, and possibly later ones.
 * - `torn`: the same, but the last record, which was never acknowledged, was only partly written. Its
 *   checksum shows that, and it is dropped.
 * - `corrupt`: the checksum of a durable record does not match, so the node cannot know what it has promised.
 *   If it started anyway, it might break those promises.
 * - `lost`: the disk has been wiped.
 */
export type DiskCondition = 'intact' | 'torn' | 'corrupt' | 'lost'

/**
 * A node's simulated disk: a write-ahead log (WAL) of checksummed records.
 *
 * Records are appended to a cache, and an fsync makes them durable. Only one fsync is in flight at a time. It
 * covers the records appended before it began, and later ones wait for the next (group commit). A crash keeps
 * the durable records and a random prefix of the rest, since a drive may flush its cache at any time. A
 * partly written record is torn.
 *
 * The injectable faults are `lose`, `corrupt`, `lying` and `slowness`. The disk can tell a corrupt last
 * record from a torn one, like a log that stores its synced length separately.
 *
 * Positions count all records ever persisted, as in the `Host` contract. The disk knows nothing about the
 * records or the protocol. The simulator calls `startSync` after a step, and `completeSync` at the time that this
 * returned.
 */
export class Disk {
  /** A fault: the factor by which each fsync is slowed down. */
  slowness = 1
  /** A fault: the disk acknowledges an fsync, but keeps the records only in its cache. */
  lying = false
  /** Set by the last crash, or by a fault since then. */
  condition: DiskCondition = 'intact'
  /** Every record up to this position was acknowledged by an fsync, so the node may rely on it. */
  durablePosition: LogPosition = 0

  /** @internal The size of all records that were appended. */
  appendedBytes = 0
  /** @internal Later records may have survived the last crash. The observers learn of those at the next start. */
  durableAtCrash: LogPosition = 0
  /** @internal Whether a crash has lost an unsynced record. */
  hasLostWrite = false

  readonly #model: DiskModel
  readonly random: Random
  /** The records from `#firstPosition` on. Earlier ones are folded into `#checkpoint`. */
  #records: unknown[] = []
  #firstPosition: LogPosition = 0
  #checkpoint: unknown = undefined
  /**
   * The position up to which records really survive a crash. It lags `durablePosition` if the disk ignores
   * fsync.
   */
  #stablePosition: LogPosition = 0
  #unsyncedBytes = 0
  /** The position that the fsync in flight covers, or −1. */
  #syncingTo: LogPosition = -1

  constructor(model: DiskModel, random: Random) {
    this.#model = model
    this.random = random
  }

  /** The number of appended records, durable or not. */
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
    this.appendedBytes += bytes
    return this.position
  }

  /** Appends records that are already durable. The disk must be synced, and must honour fsync. */
  appendSynced(records: readonly unknown[]): void {
    if (records.length === 0) return
    for (const record of records) this.#records.push(record)
    this.durablePosition = this.position
    this.#stablePosition = this.position
  }

  /**
   * Starts an fsync of all appended records. Returns its completion time, or undefined if one is already in
   * flight or there is nothing to sync.
   */
  startSync(nowMicros: Micros): Micros | undefined {
    if (this.#syncingTo >= 0 || this.isSynced) return undefined
    this.#syncingTo = this.position
    const duration = syncMicrosOf(this.#model, this.#unsyncedBytes, this.random.next())
    this.#unsyncedBytes = 0
    return nowMicros + Math.round(duration * this.slowness)
  }

  /** Completes the fsync in flight, and returns the new durable position. */
  completeSync(): LogPosition {
    if (this.#syncingTo < 0) throw new Error('completeSync: no sync is in flight')
    this.durablePosition = this.#syncingTo
    this.#syncingTo = -1
    if (!this.lying) this.#stablePosition = this.durablePosition
    return this.durablePosition
  }

  /**
   * Simulates a power failure, which aborts the fsync in flight. A random prefix of the unsynced records
   * survives, and is durable from now on.
   */
  crash(): void {
    this.durableAtCrash = this.durablePosition
    const atRisk = this.position - this.#stablePosition
    const kept = atRisk === 0 ? 0 : this.random.below(atRisk + 1)
    if (kept < atRisk) this.hasLostWrite = true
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
   * The surviving records after the checkpoint, oldest first, for a restarting node.
   * @throws Error if the disk is corrupt: check `condition` first
   */
  recover(): unknown[] {
    if (this.condition === 'corrupt') {
      throw new Error(
        'recover: a durable record does not match its checksum, so none can be trusted',
      )
    }
    return this.#records.slice()
  }

  /** The record at a position, which must not be before the checkpoint. */
  recordAt(position: LogPosition): unknown {
    return this.#records[position - this.#firstPosition]
  }

  /** The state that replaces all records up to `checkpointPosition`, or undefined. */
  get checkpointState(): unknown {
    return this.#checkpoint
  }

  get checkpointPosition(): LogPosition {
    return this.#firstPosition
  }

  /**
   * Replaces records with the state that they produce, so that long runs need not keep them. It takes no
   * virtual time: it changes what the simulator stores, not what the simulated node wrote.
   * @param position the end of the records to fold, at most `durablePosition`
   * @returns false, and changes nothing, if a disk that ignores fsync could still lose one of them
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

  /** Copies the contents and the state of another disk. */
  become(other: Disk): void {
    this.slowness = other.slowness
    this.lying = other.lying
    this.condition = other.condition
    this.durablePosition = other.durablePosition
    this.durableAtCrash = other.durableAtCrash
    this.#records = other.#records.slice()
    this.#firstPosition = other.#firstPosition
    this.#checkpoint = other.#checkpoint
    this.#stablePosition = other.#stablePosition
    this.#unsyncedBytes = other.#unsyncedBytes
    this.#syncingTo = other.#syncingTo
  }

  /** Wipes the disk. The node must be down. */
  lose(): void {
    const wasEmpty = this.position === 0
    this.#records = []
    this.#firstPosition = 0
    this.#checkpoint = undefined
    this.#stablePosition = 0
    this.durablePosition = 0
    this.durableAtCrash = 0
    this.#syncingTo = -1
    this.#unsyncedBytes = 0
    this.condition = wasEmpty ? 'intact' : 'lost'
  }

  /** Corrupts a durable record, detectably. The node must be down. Returns false if there is no such record. */
  corrupt(): boolean {
    if (this.#stablePosition === 0) return false
    this.condition = 'corrupt'
    return true
  }
}

/**
 * The duration of an fsync of this many bytes, not rounded.
 * @param drawn a random number from 0 to 1
 */
export function syncMicrosOf(model: DiskModel, bytes: number, drawn: number): number {
  const { syncMicros, syncJitter, bytesPerSecond } = model
  return syncMicros * (1 + syncJitter * (2 * drawn - 1)) + (bytes * 1_000_000) / bytesPerSecond
}
