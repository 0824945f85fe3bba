import { setTimeout as sleep } from 'node:timers/promises'
import {
  leaseGrantRequest,
  leaseGrantResponse,
  leaseRevokeRequest,
  refusals,
} from '@quorate/state-machines/etcd'
import { leaseKeepAliveRequest, leaseKeepAliveResponse, methods } from '../wire/etcd-api.ts'
import type { Channel } from './channel.ts'
import { idText, wholeNumber } from './entries.ts'

/** The longest delay that `setTimeout` accepts. */
const maxTimerMs = 2 ** 31 - 1
/** The holder considers a lease expired slightly early, since its clock may be slower than the leader's. */
const safetyFactor = 0.95

/**
 * A lease that sends keep-alives until it is revoked. When it ends, the cluster deletes the keys attached
 * to it.
 */
export class Lease {
  readonly id: string
  /** The TTL that the cluster granted. It may be longer than the requested TTL, because the cluster has a minimum. */
  readonly ttlSeconds: number
  readonly #number: bigint
  readonly #channel: Channel
  readonly #end = new AbortController()
  #expiry: NodeJS.Timeout | undefined

  static async grant(channel: Channel, ttlSeconds: number): Promise<Lease> {
    const request = leaseGrantRequest.encode({ TTL: wholeNumber('ttlSeconds', ttlSeconds, 1) })
    const sentMs = performance.now()
    const response = await channel.call({
      method: methods.leaseGrant,
      request,
      effect: 'write',
      what: 'lease',
    })
    const { ID, TTL } = leaseGrantResponse.decode(response)
    return new Lease(channel, ID, TTL, sentMs)
  }

  private constructor(channel: Channel, id: bigint, ttlSeconds: number, sentMs: number) {
    this.id = idText(id)
    this.ttlSeconds = ttlSeconds
    this.#number = id
    this.#channel = channel
    void this.#keepAlive(sentMs)
  }

  /**
   * A signal that aborts when the lease has ended. It also aborts if the lease could not be renewed in time, because
   * the lease may then have ended.
   */
  get signal(): AbortSignal {
    return this.#end.signal
  }

  /** Ends the lease now. If the call fails, the lease still ends when its TTL expires. */
  async revoke(): Promise<void> {
    this.#giveUp('was revoked')
    const request = leaseRevokeRequest.encode({ ID: this.#number })
    try {
      await this.#channel.call({
        method: methods.leaseRevoke,
        request,
        effect: 'write',
        what: `revoke ${this.id}`,
      })
    } catch (error) {
      const cause = (error as Error).cause as Error | undefined
      if (cause?.message !== refusals.leaseMissing[1]) throw error
    }
  }

  get #lifeMs(): number {
    return Math.min(1_000 * this.ttlSeconds * safetyFactor, maxTimerMs)
  }

  async #keepAlive(grantSentMs: number): Promise<void> {
    const { signal } = this
    const request = leaseKeepAliveRequest.encode({ ID: this.#number })
    let sentMs = grantSentMs
    this.#liveFrom(sentMs)
    while (!signal.aborted) {
      try {
        await sleep(Math.max(0, sentMs + this.#lifeMs / 3 - performance.now()), undefined, {
          signal,
        })
        sentMs = performance.now()
        const response = await this.#channel.call({
          method: methods.leaseKeepAlive,
          request,
          effect: 'read',
          what: 'renew',
        })
        if (leaseKeepAliveResponse.decode(response).TTL <= 0) this.#giveUp('has ended')
        else if (!signal.aborted) this.#liveFrom(sentMs)
      } catch {
        // The next renewal may succeed. If none does in time, the expiry timer ends the lease.
      }
    }
  }

  /** The TTL counts from when the request was sent, so the lease expires here before it does on the leader. */
  #liveFrom(sentMs: number): void {
    clearTimeout(this.#expiry)
    const leftMs = Math.max(0, sentMs + this.#lifeMs - performance.now())
    this.#expiry = setTimeout(() => this.#giveUp('could not be renewed in time'), leftMs)
  }

  #giveUp(reason: string): void {
    clearTimeout(this.#expiry)
    this.#end.abort(new Error(`lease ${this.id} ${reason}`))
  }
}
