import { setMaxListeners } from 'node:events'
import type { Channel } from './channel.ts'
import { RefusedError } from './client-errors.ts'
import type { Value } from './entries.ts'
import { KeyValues } from './key-values.ts'
import { Lease } from './lease.ts'
import { acquire, contenders, type Lock, type LockOptions } from './lock.ts'
import { type Change, Watch, type WatchOptions } from './watch.ts'

/** `close` gives up when no lease has been revoked for this long. The rest are left to expire. */
const maxRevokeWaitMs = 2_000

/** The replicated store, with watches, leases, locks and elections. Both a client and a replica have these methods. */
export class Store extends KeyValues {
  /** @internal Why locks and elections fail after `close`. */
  protected readonly closedMessage: string = 'the client is closed'
  readonly #closed = new AbortController()
  readonly #leases = new Set<Lease>()

  /** @internal */
  constructor(channel: Channel) {
    super(channel)
    setMaxListeners(0, this.#closed.signal)
  }

  /**
   * Watches a key. The watch reports every change that happens after this call has resolved, in order and exactly once.
   * If a node fails, the watch resumes by itself. To end the watch, `break` out of the loop, abort the signal, or call
   * `close`.
   * @throws CompactedError during the iteration, if changes were compacted before the watch could report them
   */
  async watch(key: string, options: WatchOptions = {}): Promise<AsyncGenerator<Change, void>> {
    return await new Watch(this.channel, key, options, this.#closed.signal).start()
  }

  /** Creates a lease, and renews it in the background. If this process dies, the lease ends `ttlSeconds` later. */
  async lease(ttlSeconds: number): Promise<Lease> {
    const lease = await Lease.grant(this.channel, ttlSeconds)
    this.#leases.add(lease)
    lease.signal.addEventListener('abort', () => this.#leases.delete(lease))
    if (this.#closed.signal.aborted) await lease.revoke()
    return lease
  }

  /**
   * Waits until this caller holds the lock, however long that takes. Contenders are served in order.
   * @throws RefusedError if the store is full
   */
  async lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return await this.elect(name, '', options)
  }

  /**
   * Waits until this caller wins an election. It works like `lock`, but the winner also publishes a value, such as its
   * address. Other callers read that value with `leader`.
   */
  async elect(
    name: string,
    value: Value = '',
    { ttlSeconds, signal }: LockOptions = {},
  ): Promise<Lock> {
    const signals = signal ? [signal, this.#closed.signal] : [this.#closed.signal]
    for (const one of signals) one.throwIfAborted()
    const stop = new AbortController()
    const abort = () => stop.abort(signals.find(({ aborted }) => aborted)?.reason)
    for (const one of signals) one.addEventListener('abort', abort)
    try {
      return await new Promise((resolve, reject) => {
        stop.signal.addEventListener('abort', () => reject(stop.signal.reason))
        acquire(this, { name, value, ttlSeconds }, stop.signal).then((lock) => {
          if (stop.signal.aborted) lock.release().catch(() => {})
          resolve(lock)
        }, reject)
      })
    } finally {
      for (const one of signals) one.removeEventListener('abort', abort)
    }
  }

  /**
   * Returns the current winner of an election, or the current holder of a lock. Returns undefined if nobody has won the
   * election or holds the lock.
   */
  async leader(
    name: string,
  ): Promise<{ readonly value: string; readonly token: number } | undefined> {
    const [first] = await contenders(this, name)
    return first && { value: first.value, token: first.createRevision }
  }

  /**
   * Releases all locks and leases, and ends all watches. Pending requests fail. If the cluster stops answering during
   * this call, the remaining leases are left to expire, and the process emits a warning.
   */
  async close(): Promise<void> {
    const revoking = revokeAll([...this.#leases])
    this.#closed.abort(new RefusedError(this.closedMessage))
    const left = await revoking
    this.channel.close()
    if (left > 0) {
      process.emitWarning(
        `close() could not revoke ${left} of its leases: they and their locks remain until their TTL has passed`,
        'QuorateWarning',
      )
    }
  }
}

/** Revokes leases for as long as that makes progress. Returns how many are left. */
function revokeAll(leases: readonly Lease[]): Promise<number> {
  const left = new Set(leases)
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(left.size), maxRevokeWaitMs)
    const revoke = async (lease: Lease) => {
      await lease.revoke()
      left.delete(lease)
      timer.refresh()
    }
    const revokeInRounds = async () => {
      // Of very many requests, the last ones time out while they wait for their turn.
      for (let before = Number.POSITIVE_INFINITY; left.size > 0 && left.size < before; ) {
        before = left.size
        await Promise.allSettled([...left].map(revoke))
      }
      clearTimeout(timer)
      resolve(left.size)
    }
    void revokeInRounds()
  })
}
