import type { Lease, Leases } from './leases.ts'
import type { LeaseCheckpoint } from './messages.ts'

/** A lease is checkpointed once it has gone without renewal for half its TTL, or for this long. */
const maxIdleMs = 60_000
const maxLeasesPerCommand = 10_000

/**
 * Tracks when leases expire. Only the leader has such a clock, and each leader starts a new one. A lease
 * gets its full TTL when the clock first sees it, unless it has a checkpointed deadline.
 *
 * Most renewals stay out of the log, so a new leader must assume that any lease was just renewed. Checkpoints
 * keep that from extending a lease forever. They record the deadlines of idle leases, and of all leases after
 * a leader change. The next renewal of such a lease must then be committed before it is acknowledged.
 */
export class LeaseClock {
  private readonly endsMs = new WeakMap<Lease, number>()
  /** The leases whose deadline is in a checkpoint, or in one that may still be committed. */
  private readonly checkpointed = new WeakSet<Lease>()
  /** The leases of the previous leader that have not been renewed since. */
  private readonly inherited = new WeakSet<Lease>()
  /** The local time at which the lease time was 0. */
  private originMs = 0

  /** Continues the lease time from the latest checkpoint. Call it once this clock is the store's. */
  start(leases: Leases, nowMs: number): void {
    this.originMs = nowMs - leases.timeMs
    for (const [, lease] of leases.entries()) {
      if (lease.deadlineMs === 0) this.inherited.add(lease)
      else {
        this.checkpointed.add(lease)
        this.endsMs.set(lease, this.originMs + lease.deadlineMs)
      }
    }
  }

  /** Whether a renewal of this lease needs a checkpoint before it is acknowledged. */
  isCheckpointed(lease: Lease): boolean {
    return lease.deadlineMs > 0 || this.checkpointed.has(lease)
  }

  /**
   * The next checkpoint; undefined if there is nothing to record. Checkpoints must be at least a millisecond apart.
   * @param renewed checkpointed leases that have been renewed. Pass them to `committed` afterwards
   */
  checkpoint(
    leases: Leases,
    renewed: ReadonlyMap<bigint, Lease>,
    nowMs: number,
  ): Omit<LeaseCheckpoint, 'clock'> | undefined {
    const deadlines: LeaseCheckpoint['deadlines'][number][] = []
    let isNeeded = renewed.size > 0
    for (const [id, lease] of leases.entries()) {
      const isIdle = this.isIdle(lease, nowMs)
      if (
        isIdle &&
        !renewed.has(id) &&
        lease.deadlineMs === 0 &&
        deadlines.length < maxLeasesPerCommand
      ) {
        const deadlineMs = Math.ceil(nowMs + this.leftMs(lease, nowMs) - this.originMs)
        deadlines.push({ id, serial: lease.serial, deadlineMs })
        this.checkpointed.add(lease)
      }
      isNeeded ||= this.checkpointed.has(lease)
    }
    if (!isNeeded) return undefined
    return { timeMs: Math.floor(nowMs - this.originMs), deadlines, renewed: [...renewed.keys()] }
  }

  /** Notes that the checkpoint with these renewals has been applied. */
  committed(renewed: ReadonlyMap<bigint, Lease>): void {
    for (const lease of renewed.values()) this.checkpointed.delete(lease)
  }

  private isIdle(lease: Lease, nowMs: number): boolean {
    const ttlMs = lease.ttlSeconds * 1000
    const idleMs = ttlMs - this.leftMs(lease, nowMs)
    return this.inherited.has(lease) || idleMs >= Math.min(ttlMs / 2, maxIdleMs)
  }

  /**
   * Resets a lease's TTL.
   * @returns the TTL in seconds; 0 if the lease is gone or has expired
   */
  renew(lease: Lease | undefined, nowMs: number): number {
    // The command that revokes it may be in flight, so it must not be extended.
    if (lease === undefined || this.leftMs(lease, nowMs) <= 0) return 0
    this.endsMs.set(lease, nowMs + lease.ttlSeconds * 1000)
    this.inherited.delete(lease)
    return lease.ttlSeconds
  }

  leftMs(lease: Lease, nowMs: number): number {
    const endMs = this.endsMs.get(lease)
    if (endMs !== undefined) return endMs - nowMs
    this.endsMs.set(lease, nowMs + lease.ttlSeconds * 1000)
    return lease.ttlSeconds * 1000
  }

  /** Expired leases, as many as one short command can revoke. */
  expired(leases: Leases, nowMs: number): bigint[] {
    const over: bigint[] = []
    let room = maxLeasesPerCommand
    for (const [id, lease] of leases.entries()) {
      if (this.leftMs(lease, nowMs) > 0 || room <= 0) continue
      over.push(id)
      room -= 1 + lease.keys.size
    }
    return over
  }
}
