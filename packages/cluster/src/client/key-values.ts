import {
  compactionRequest,
  deleteRequest,
  deleteResponse,
  isReadOnly,
  putRequest,
  putResponse,
  type RangeRequest,
  rangeRequest,
  rangeResponse,
  transaction,
  transactionResponse,
} from '@quorate/state-machines/etcd'
import { methods } from '../wire/etcd-api.ts'
import type { Channel } from './channel.ts'
import {
  type Entry,
  entryOf,
  prefixRange,
  storedKey,
  textOf,
  type Value,
  wholeNumber,
} from './entries.ts'
import {
  type PutOptions,
  putOf,
  type Transaction,
  type TransactionResult,
  transactionRequestOf,
} from './transactions.ts'

/** The options of a read. */
export interface ReadOptions {
  /** Read the store as it was at this revision. */
  readonly revision?: number | undefined
  /** A serializable read: the node answers from its own copy, which may be stale. This works without a quorum. */
  readonly stale?: boolean | undefined
}

/** The options of `list`. */
export interface ListOptions extends ReadOptions {
  readonly limit?: number | undefined
  /** Begin after this key. To get the next page, pass the last key of the previous page. */
  readonly after?: string | undefined
}

/** The result of `list`. */
export interface Listing {
  /** The entries, sorted by the bytes of their keys. */
  readonly entries: readonly Entry[]
  /** Whether the limit has cut the list short. */
  readonly more: boolean
  /** How many entries there would be without a limit. */
  readonly count: number
  /** The revision at which the list was read. To miss no change, start a watch at the next revision. */
  readonly revision: number
}

/**
 * Reads and writes of the replicated store. All are linearizable, unless a read asks to be stale.
 *
 * A method fails with `RefusedError` or `BadRequestError` if it certainly did nothing, and with
 * `UnknownOutcomeError` if its write may have happened.
 */
export class KeyValues {
  /** @internal */
  protected readonly channel: Channel

  /** @internal */
  constructor(channel: Channel) {
    this.channel = channel
  }

  /** The value as text, or undefined if the key is absent. */
  async get(key: string, options: ReadOptions = {}): Promise<string | undefined> {
    const response = await this.#range(`get ${key}`, { key: storedKey(key) }, options)
    const [found] = rangeResponse.decode(response).kvs
    return found && textOf(found.value)
  }

  /** The value with its bytes and revisions, or undefined if the key is absent. */
  async entry(key: string, options: ReadOptions = {}): Promise<Entry | undefined> {
    const response = await this.#range(`get ${key}`, { key: storedKey(key) }, options)
    return rangeResponse.decode(response).kvs.map(entryOf)[0]
  }

  /** The entries whose keys begin with `prefix`. */
  async list(prefix: string, options: ListOptions = {}): Promise<Listing> {
    const { key, rangeEnd } = prefixRange(prefix)
    const next = `${storedKey(options.after ?? '')}\0`
    const range = {
      key: next > key ? next : key,
      rangeEnd,
      limit: wholeNumber('limit', options.limit ?? 0),
    }
    const { kvs, more, count, header } = rangeResponse.decode(
      await this.#range(`list ${prefix}`, range, options),
    )
    return {
      entries: kvs.map(entryOf),
      more,
      count,
      revision: options.revision || (header?.revision ?? 0),
    }
  }

  async put(
    key: string,
    value: Value,
    options: PutOptions = {},
  ): Promise<{ readonly revision: number }> {
    const request = putRequest.encode(putOf(key, value, options))
    const { header } = putResponse.decode(await this.#write(`put ${key}`, methods.put, request))
    return { revision: header?.revision ?? 0 }
  }

  /** Returns whether the key existed. */
  async delete(key: string): Promise<boolean> {
    const request = deleteRequest.encode({ key: storedKey(key) })
    return (
      deleteResponse.decode(await this.#write(`delete ${key}`, methods.delete, request)).deleted > 0
    )
  }

  /** Deletes all keys that begin with `prefix`, and returns how many there were. */
  async deletePrefix(prefix: string): Promise<number> {
    const request = deleteRequest.encode(prefixRange(prefix))
    return deleteResponse.decode(await this.#write(`delete ${prefix}*`, methods.delete, request))
      .deleted
  }

  /**
   * Puts `value` if the key currently has the value `expected`. If `expected` is undefined, the key must be absent.
   * Returns whether the value was put.
   */
  async compareAndSet(
    key: string,
    expected: Value | undefined,
    value: Value,
    options: PutOptions = {},
  ): Promise<boolean> {
    const condition = expected === undefined ? { key, version: 0 } : { key, value: expected }
    return (await this.transaction({ when: [condition], do: [{ put: key, value, ...options }] }))
      .succeeded
  }

  /** Runs a transaction: checks its conditions and runs its steps, all as one atomic operation. */
  async transaction(given: Transaction): Promise<TransactionResult> {
    const request = transactionRequestOf(given)
    const response = await this.channel.call({
      method: methods.transaction,
      request: transaction.encode(request),
      effect: isReadOnly(request) ? 'read' : 'write',
      what: 'transaction',
    })
    const { succeeded, header, responses } = transactionResponse.decode(response)
    const entries = responses.flatMap(({ responseRange }) =>
      responseRange ? [responseRange.kvs.map(entryOf)[0]] : [],
    )
    return { succeeded, revision: header?.revision ?? 0, entries }
  }

  /** Discards the history before a revision. */
  async compact(revision: number): Promise<void> {
    const request = compactionRequest.encode({ revision: wholeNumber('revision', revision, 1) })
    await this.#write(`compact ${revision}`, methods.compact, request)
  }

  #range(
    what: string,
    range: Partial<RangeRequest>,
    { revision = 0, stale = false }: ReadOptions,
  ): Promise<Uint8Array> {
    const request = rangeRequest.encode({
      revision: wholeNumber('revision', revision),
      serializable: stale,
      ...range,
    })
    return this.channel.call({
      method: methods.range,
      request,
      effect: 'read',
      isLocal: stale,
      what,
    })
  }

  #write(what: string, method: string, request: Uint8Array): Promise<Uint8Array> {
    return this.channel.call({ method, request, effect: 'write', what })
  }
}
