import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { calls, LeaseClock, leaseCheckpoint, leaseExpiry } from '@quorate/state-machines/etcd'
import { leaseKeepAliveRequest, leaseKeepAliveResponse } from '../wire/etcd-api.ts'
import type { Backend } from './backend.ts'

type Lease = NonNullable<Parameters<LeaseClock['renew']>[0]>

/** A new leader checkpoints often, in case it does not last. The interval then grows with its time in office. */
const minCheckpointIntervalMs = 500
const maxCheckpointIntervalMs = 30_000
const batchMs = 10

/** The lease clock of one leader in one term. It takes effect once its id is committed to the store. */
interface Leadership {
  readonly term: number
  readonly id: bigint
  readonly clock: LeaseClock
  readonly startMs: number
  claiming?: Promise<unknown> | undefined
  lastCheckpointMs: number
  /** The checkpoint that was proposed last. They are proposed one at a time. */
  checkpointing?: Promise<unknown>
  /** The checkpoint that waits for its turn, and the renewals that it will record. */
  next?: { readonly renewed: Map<bigint, Lease>; readonly done: Promise<void> } | undefined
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
    this.renew = this.#onLeader('renew lease', async (leadership, id) => {
      const lease = store.leases.get(id)
      const seconds = leadership.clock.renew(lease, performance.now())
      if (lease && seconds > 0 && leadership.clock.isCheckpointed(lease)) {
        const { renewed, done } = this.#nextCheckpoint(leadership)
        renewed.set(id, lease)
        await done
      }
      return seconds
    })
    this.leftSeconds = this.#onLeader('lease left', ({ clock }, id) => {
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

  /** Replicates the leases' remaining time, so that it survives a leader change. */
  async checkpointIfDue(): Promise<void> {
    const { store } = this.#backend
    const leadership = store.isUpgraded && store.leases.size > 0 ? await this.#claim() : undefined
    if (leadership === undefined || !this.#holds(leadership)) return
    const nowMs = performance.now()
    const intervalMs = Math.min(maxCheckpointIntervalMs, (nowMs - leadership.startMs) / 10)
    if (nowMs - leadership.lastCheckpointMs >= Math.max(minCheckpointIntervalMs, intervalMs))
      await this.#nextCheckpoint(leadership).done
  }

  #nextCheckpoint(leadership: Leadership): NonNullable<Leadership['next']> {
    if (leadership.next) return leadership.next
    const renewed = new Map<bigint, Lease>()
    const done = this.#checkpoint(leadership, renewed)
    leadership.checkpointing = done.catch(() => {})
    leadership.next = { renewed, done }
    return leadership.next
  }

  async #checkpoint(leadership: Leadership, renewed: ReadonlyMap<bigint, Lease>): Promise<void> {
    const { clock, id } = leadership
    await leadership.checkpointing
    // Lease time must have advanced, and further renewals can share this checkpoint.
    await sleep(batchMs)
    leadership.next = undefined
    leadership.lastCheckpointMs = performance.now()
    const checkpoint = clock.checkpoint(this.#backend.store.leases, renewed, performance.now())
    if (checkpoint === undefined) return
    const request = leaseCheckpoint.encode({ ...checkpoint, clock: id })
    await this.#backend.command(calls.leaseCheckpoint, request)
    clock.committed(renewed)
  }

  #onLeader(
    method: string,
    seconds: (leadership: Leadership, id: bigint) => number | Promise<number>,
  ) {
    const { proposer } = this.#backend
    const callLeader = proposer.onLeader(method, async (request) => {
      const leadership = await this.#claim()
      // A node may be deposed and not know it yet.
      await proposer.barrier()
      if (leadership === undefined || !this.#holds(leadership)) return undefined
      return leaseKeepAliveResponse.encode({
        TTL: await seconds(leadership, leaseKeepAliveRequest.decode(request).ID),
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
      const fresh: Leadership = {
        term,
        id: randomId(),
        clock: new LeaseClock(),
        startMs: performance.now(),
        lastCheckpointMs: 0,
      }
      fresh.claiming = this.#backend
        .command(calls.leaseClock, leaseExpiry.encode({ clock: fresh.id }))
        .finally(() => {
          // Also after a timeout, since the claim may have been applied just before it.
          fresh.clock.start(this.#backend.store.leases, performance.now())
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
