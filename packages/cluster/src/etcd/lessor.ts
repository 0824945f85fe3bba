import { randomBytes } from 'node:crypto'
import { calls, LeaseClock, leaseExpiry } from '@quorate/core/machines/etcd'
import { leaseKeepAliveRequest, leaseKeepAliveResponse } from '../wire/etcd-api.ts'
import type { Backend } from './backend.ts'

/** The lease clock of one leader in one term. It takes effect once its id is committed to the store. */
interface Leadership {
  readonly term: number
  readonly id: bigint
  readonly clock: LeaseClock
  claiming?: Promise<unknown> | undefined
}

/** Renews and expires leases, like etcd's lessor. The leader tracks their TTLs, and other nodes forward to it. */
export class Lessor {
  /** Keep-alive: resets a lease's TTL and returns it in seconds, or 0 if the lease is gone. */
  readonly renew: (id: bigint) => Promise<number>
  /** The remaining TTL, or -1 if the lease is gone. */
  readonly leftSeconds: (id: bigint) => Promise<number>
  readonly #backend: Backend
  #leadership: Leadership | undefined

  constructor(backend: Backend) {
    const { store } = backend
    this.#backend = backend
    this.renew = this.#onLeader('renew lease', (clock, id) =>
      clock.renew(store.leases.get(id), performance.now()),
    )
    this.leftSeconds = this.#onLeader('lease left', (clock, id) => {
      const lease = store.leases.get(id)
      return lease ? Math.max(0, Math.floor(clock.leftMs(lease, performance.now()) / 1000)) : -1
    })
  }

  /** Revokes expired leases, if this node is the leader. */
  async endExpired(): Promise<void> {
    const { store, proposer } = this.#backend
    const leadership = store.leases.size > 0 ? await this.#claim() : undefined
    const leases = leadership?.clock.expired(store.leases, performance.now()) ?? []
    if (leadership === undefined || leases.length === 0) return
    // A leader that was paused may have a successor by now, which has reset every TTL.
    await proposer.barrier()
    if (!this.#holds(leadership)) return
    const over = leadership.clock.expired(store.leases, performance.now())
    await this.#backend.command(
      calls.leaseExpiry,
      leaseExpiry.encode({ clock: leadership.id, leases: over }),
    )
  }

  #onLeader(method: string, seconds: (clock: LeaseClock, id: bigint) => number) {
    const { proposer } = this.#backend
    const callLeader = proposer.onLeader(method, async (request) => {
      const leadership = await this.#claim()
      // A node may be deposed and not know it yet.
      await proposer.barrier()
      if (leadership === undefined || !this.#holds(leadership)) return undefined
      return leaseKeepAliveResponse.encode({
        TTL: seconds(leadership.clock, leaseKeepAliveRequest.decode(request).ID),
      })
    })
    return async (id: bigint) =>
      leaseKeepAliveResponse.decode(await callLeader(leaseKeepAliveRequest.encode({ ID: id }))).TTL
  }

  #holds({ term, id }: Leadership): boolean {
    const { nodeStatus, store } = this.#backend
    return nodeStatus.isLeader && nodeStatus.term === term && store.leaseClock === id
  }

  /** Makes this node's lease clock the authoritative one. Each id is claimed only once. */
  async #claim(): Promise<Leadership | undefined> {
    const { isLeader, term } = this.#backend.nodeStatus
    if (!isLeader) return undefined
    if (!(this.#leadership && (this.#leadership.claiming || this.#holds(this.#leadership)))) {
      const fresh: Leadership = { term, id: randomId(), clock: new LeaseClock() }
      fresh.claiming = this.#backend
        .command(calls.leaseClock, leaseExpiry.encode({ clock: fresh.id }))
        .finally(() => {
          fresh.claiming = undefined
        })
      this.#leadership = fresh
    }
    const leadership = this.#leadership
    await leadership.claiming
    return leadership
  }
}

/** A random positive 63-bit id, which is what clients expect of a lease id. */
export function randomId(): bigint {
  return (randomBytes(8).readBigUInt64BE() >> 1n) | 1n
}
