import {
  type Compare,
  calls,
  compare,
  comparisonTargets,
  type KeyValue,
  leaseGrantRequest,
  type Operation,
  prefixEnd,
  type RangeRequest,
  rangeOf,
  rangeRequest,
  sortOrders,
  sortTargets,
  type Transaction,
  transaction,
  transactionResponse,
} from '@quorate/state-machines/etcd'
import { CallError, codes, failures } from '../../wire/method.ts'
import type { Backend } from '../backend.ts'
import type { Call } from '../handler.ts'
import { randomId } from '../lessor.ts'

/** The TTL of the lease granted to a caller that has none, as in etcd. */
const defaultLeaseSeconds = 60
const blankRange = rangeRequest.decode(new Uint8Array())
const blankComparison = compare.decode(new Uint8Array())

/** The scheduler drops the jobs of a closed connection, but a contender must still leave its queue. */
const detachedConnection = { unreadBytes: 0, close() {} }

type Change = { readonly [Kind in keyof Operation]?: Partial<Operation[Kind]> }

/**
 * The wait queues of locks and elections. Each contender has the key `NAME/LEASE`, and the oldest key is
 * first. etcd's clients create the same keys themselves, so both kinds of lock exclude each other.
 */
export class LockQueues {
  readonly #backend: Backend
  /** One function for each waiting call, which fails it. */
  readonly #waiting = new Set<(why: CallError) => void>()

  constructor(backend: Backend) {
    this.#backend = backend
  }

  /** Fails the waiting calls, so that they retry on other nodes. They keep their positions in the queue. */
  stop(): void {
    for (const end of this.#waiting) end(failures.stopped())
  }

  first(call: Call, name: string): KeyValue | undefined {
    return this.#find(call, { ...keysOf(name), sortOrder: sortOrders.ascending })
  }

  /** Joins the queue, and resolves on reaching its front. A caller that cancels leaves the queue. */
  async acquire(call: Call, name: string, givenLease: bigint, value: string): Promise<KeyValue> {
    let reason: CallError | undefined
    let wake = () => {}
    const end = (why: CallError) => {
      reason ??= why
      wake()
    }
    this.#backend.store.rightsOf(call.user()).demand('read', rangeOf(keysOf(name)))
    call.caller.onCancel?.(() => end(new CallError(codes.canceled, 'context canceled')))
    this.#waiting.add(end)
    try {
      const lease = givenLease || (await this.#grant(call))
      const key = `${name}/${lease.toString(16)}`
      const isThere = { ...blankComparison, key, target: comparisonTargets.value, value }
      await this.#write(call, {
        compare: [isThere],
        failure: [{ requestPut: { key, value, lease } }],
      })
      const detached = { ...call, caller: { connection: detachedConnection } }
      while (reason === undefined) {
        const { own, ahead } = await this.#backend.read(detached, () =>
          this.#positionOf(call, name, key),
        )
        if (reason !== undefined) break
        if (ahead === undefined) return own
        await new Promise<void>((resolve) => {
          wake = this.#onChange([own, ahead], resolve)
        })
      }
      if (reason.code === codes.canceled)
        await this.#write(detached, { success: [{ requestDeleteRange: { key } }] })
      throw reason
    } finally {
      this.#waiting.delete(end)
    }
  }

  /** Makes a change if the key is still the one that was created at this revision. */
  changeIfOwn(call: Call, key: string, createRevision: number, change: Change) {
    const isOwn = { ...blankComparison, key, target: comparisonTargets.create, createRevision }
    return this.#write(call, { compare: [isOwn], success: [change] })
  }

  #positionOf(call: Call, name: string, key: string) {
    const own = this.#find(call, { key })
    if (own === undefined) throw new CallError(codes.unknown, 'mutex: session is expired')
    const earlier = { sortOrder: sortOrders.descending, maxCreateRevision: own.createRevision - 1 }
    return { own, ahead: this.#find(call, { ...keysOf(name), ...earlier }) }
  }

  /**
   * Calls `then` once one of the keys changes.
   * @returns a function that calls it early
   */
  #onChange(pairs: readonly KeyValue[], then: () => void): () => void {
    const { notifier, store } = this.#backend
    const finish = () => {
      for (const stop of stops) stop()
      then()
    }
    const stops = pairs.map(({ key }) => notifier.once(rangeOf({ key, rangeEnd: '' }), finish))
    if (
      pairs.some(
        ({ key, modRevision }) =>
          store.history.at(key, store.revision)?.modRevision !== modRevision,
      )
    )
      finish()
    return finish
  }

  #find(call: Call, request: Partial<RangeRequest>): KeyValue | undefined {
    return this.#backend.store.range(
      { ...blankRange, sortTarget: sortTargets.create, limit: 1, ...request },
      call.user(),
    ).kvs[0]
  }

  async #grant(call: Call): Promise<bigint> {
    const lease = { ID: randomId(), TTL: defaultLeaseSeconds }
    await this.#backend.write(
      withoutRequestId(call),
      calls.leaseGrant,
      leaseGrantRequest.encode(lease),
    )
    return lease.ID
  }

  async #write(
    call: Call,
    decoded: { compare?: Compare[]; success?: Change[]; failure?: Change[] },
  ) {
    const request = transaction.encode(decoded as Partial<Transaction>)
    return transactionResponse.decode(
      await this.#backend.write(withoutRequestId(call), calls.transaction, request),
    )
  }
}

/** One call makes several writes here, and they cannot share its request id. */
function withoutRequestId({ caller: { connection }, user }: Call): Call {
  return { caller: { connection }, user }
}

export function keysOf(name: string): { readonly key: string; readonly rangeEnd: string } {
  return { key: `${name}/`, rangeEnd: prefixEnd(`${name}/`) }
}
