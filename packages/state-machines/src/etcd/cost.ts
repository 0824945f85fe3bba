import { valueBytesOf } from './change.ts'
import type { KeyValue } from './messages.ts'
import { Refusal } from './refusal.ts'

export interface CostLimits {
  readonly maxKeys: number
  readonly maxLeaseKeys: number
  readonly maxResponseBytes: number
  /** Why a request is refused, for each limit. */
  readonly tooManyKeys: string
  readonly tooLarge: string
}

/** The limit of cluster version 2 on the keys of a request, and on those of a lease. */
export const maxKeysPerRequest = 100_000

/** In cluster version 2, the limits were part of the state machine. They still apply to its commands. */
const version2Limits: CostLimits = {
  maxKeys: maxKeysPerRequest,
  maxLeaseKeys: maxKeysPerRequest,
  maxResponseBytes: 32 << 20,
  tooManyKeys: `the request touches more than ${maxKeysPerRequest} keys: use a limit or a smaller range`,
  tooLarge: 'the request has an answer of more than 32 MiB: use a limit or a smaller range',
}

/** The approximate encoding overhead of one key-value pair in a response. */
const pairOverheadBytes = 24

/** The cost of a key that is deleted in bulk, as a fraction of a key that is looked up. */
export const bulkDeletionCost = 1 / 8

/** Meters the work of one request. The count is the same on every replica. */
export class Cost {
  keys = 0
  answerBytes = 0
  isExceeded = false
  /** Whether the request is metered and limited as in cluster version 2. */
  readonly isVersion2: boolean
  private readonly limits: CostLimits | undefined

  /** @param limit `limited` stands for the limits of cluster version 2 */
  constructor(limit: 'limited' | 'unlimited' | CostLimits = 'limited') {
    this.isVersion2 = limit === 'limited'
    if (limit !== 'unlimited') this.limits = limit === 'limited' ? version2Limits : limit
  }

  /** @throws Refusal */
  touch(keys: number): void {
    this.keys += keys
    if (this.limits && this.keys > this.limits.maxKeys) this.refuse(this.limits.tooManyKeys)
  }

  /** @throws Refusal */
  answerWith(pair: Pick<KeyValue, 'key' | 'value'>): void {
    this.answerBytes += pair.key.length + valueBytesOf(pair) + pairOverheadBytes
    if (this.limits && this.answerBytes > this.limits.maxResponseBytes)
      this.refuse(this.limits.tooLarge)
  }

  /** A long value counts like several keys. @throws Refusal */
  compare(value: string): void {
    this.touch(value.length >> 10)
  }

  /** Checks the number of keys that a put leaves attached to a lease. Its expiry deletes them all at once. @throws Refusal */
  attach(leaseKeys: number): void {
    if (this.limits === undefined || leaseKeys <= this.limits.maxLeaseKeys) return
    const reason = `a lease holds at most ${this.limits.maxLeaseKeys} keys`
    this.refuse(
      this.isVersion2 ? reason : `${reason}: use more leases, or raise --max-keys-per-write`,
    )
  }

  private refuse(reason: string): never {
    this.isExceeded = true
    throw new Refusal(3, reason)
  }
}
