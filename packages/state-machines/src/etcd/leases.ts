import type { LeaseCheckpoint } from './messages.ts'
import { refusal } from './refusal.ts'

/** etcd's maximum TTL. */
const maxSeconds = 9_000_000_000

export interface Lease {
  readonly ttlSeconds: number
  readonly keys: Set<string>
  /** Tells this lease from an earlier one with the same id. */
  readonly serial: number
  /** The checkpointed deadline, in lease time. Without one (0), a new leader gives the lease its full TTL. */
  deadlineMs: number
}

/** The leases and their attached keys. The leader decides when one expires, since a state machine has no clock. */
export class Leases {
  /** The lease time of the latest checkpoint. */
  timeMs = 0
  /** The highest serial number so far. */
  lastSerial = 0
  /** No lease has ever had more keys than this. It is not part of the replicated state. */
  peakKeys = 0
  private readonly leases = new Map<bigint, Lease>()

  get size(): number {
    return this.leases.size
  }

  /** In no particular order. */
  entries(): Iterable<[bigint, Lease]> {
    return this.leases.entries()
  }

  /** The ids and the leases as of now, in the same order. For many leases this is much faster than copying `entries`. */
  captured(): [bigint[], Lease[]] {
    return [[...this.leases.keys()], [...this.leases.values()]]
  }

  has(id: bigint): boolean {
    return this.leases.has(id)
  }

  get(id: bigint): Lease | undefined {
    return this.leases.get(id)
  }

  /** Their ids, the smallest first. */
  ids(): bigint[] {
    return [...this.leases.keys()].sort((left, right) => (left < right ? -1 : 1))
  }

  /** @throws Refusal */
  grant(id: bigint, ttlSeconds: number, serial = 0, deadlineMs = 0): void {
    if (id === 0n) throw refusal('leaseMissing')
    if (ttlSeconds > maxSeconds) throw refusal('leaseTooLong')
    if (this.leases.has(id)) throw refusal('leaseExists')
    this.leases.set(id, { ttlSeconds, keys: new Set(), serial, deadlineMs })
    this.lastSerial = Math.max(this.lastSerial, serial)
  }

  checkpoint({ timeMs, deadlines, renewed }: LeaseCheckpoint): void {
    this.timeMs = timeMs
    for (const { id, serial, deadlineMs } of deadlines) {
      const lease = this.leases.get(id)
      if (lease?.serial === serial) lease.deadlineMs = deadlineMs
    }
    for (const id of renewed) {
      const lease = this.leases.get(id)
      if (lease) lease.deadlineMs = 0
    }
  }

  /**
   * @returns its attached keys, in order
   * @throws Refusal
   */
  revoke(id: bigint): string[] {
    const lease = this.leases.get(id)
    if (lease === undefined) throw refusal('leaseMissing')
    this.leases.delete(id)
    return [...lease.keys].sort()
  }

  attach(id: bigint, key: string): void {
    if (id === 0n) return
    this.peakKeys = Math.max(this.peakKeys, this.leases.get(id)?.keys.add(key).size ?? 0)
  }

  detach(id: bigint, key: string): void {
    if (id !== 0n) this.leases.get(id)?.keys.delete(key)
  }
}
