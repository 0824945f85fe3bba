import { refusal } from './refusal.ts'

/** etcd's maximum TTL. */
const maxSeconds = 9_000_000_000

export interface Lease {
  readonly ttlSeconds: number
  readonly keys: Set<string>
}

/** The leases and their attached keys. The leader decides when one expires, since a state machine has no clock. */
export class Leases {
  private readonly leases = new Map<bigint, Lease>()

  get size(): number {
    return this.leases.size
  }

  /** In no particular order. */
  entries(): Iterable<[bigint, Lease]> {
    return this.leases.entries()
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
  grant(id: bigint, ttlSeconds: number): void {
    if (id === 0n) throw refusal('leaseMissing')
    if (ttlSeconds > maxSeconds) throw refusal('leaseTooLong')
    if (this.leases.has(id)) throw refusal('leaseExists')
    this.leases.set(id, { ttlSeconds, keys: new Set() })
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
    if (id !== 0n) this.leases.get(id)?.keys.add(key)
  }

  detach(id: bigint, key: string): void {
    if (id !== 0n) this.leases.get(id)?.keys.delete(key)
  }
}
