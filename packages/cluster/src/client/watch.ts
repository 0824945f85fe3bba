import { setTimeout as sleep } from 'node:timers/promises'
import {
  eventTypes,
  type KeyValue,
  rangeRequest,
  rangeResponse,
} from '@quorate/state-machines/etcd'
import { hasKind } from '../wire/call-error-kind.ts'
import {
  methods,
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../wire/etcd-api.ts'
import { CallError } from '../wire/method.ts'
import type { Channel } from './channel.ts'
import { BadRequestError, CompactedError } from './client-errors.ts'
import { type Entry, entryOf, prefixRange, storedKey, wholeNumber } from './entries.ts'
import { failureOf, finalError, isOutage } from './failures.ts'
import { streamMessages } from './stream-messages.ts'
import { WatchProgress } from './watch-progress.ts'

/** The options of `watch`. */
export interface WatchOptions {
  /** Treat the key as a prefix, and watch all keys that begin with it. */
  readonly prefix?: boolean | undefined
  /** The first revision to report (default: the next revision). */
  readonly fromRevision?: number | undefined
  /** Ends the watch. */
  readonly signal?: AbortSignal | undefined
}

/** One change of one key. After a `delete` the value is empty. */
export interface Change extends Entry {
  readonly kind: 'put' | 'delete'
  readonly revision: number
}

const needsLogin = (message: string) => hasKind(message, 'invalidToken', 'anonymous')
const resumeMs = 50
/** A consumer that falls further behind catches up from the store's history later. */
const maxUnreadBytes = 4 << 20
/** The watch id in a progress notification. */
const progressId = -1

/** A watch that survives reconnects: it resumes on the next node at the first revision that it has not seen. */
export class Watch {
  readonly #channel: Channel
  readonly #what: string
  readonly #range: { readonly key: string; readonly rangeEnd: string }
  readonly #signals: readonly AbortSignal[]
  #next: number
  /** The cluster, and the highest revision that this watch has seen it reach. */
  #seen: { readonly clusterId: bigint | undefined; revision: number } | undefined

  constructor(channel: Channel, key: string, options: WatchOptions, closed: AbortSignal) {
    this.#channel = channel
    this.#what = `watch ${key}`
    this.#range = options.prefix ? prefixRange(key) : { key: storedKey(key), rangeEnd: '' }
    this.#signals = options.signal ? [closed, options.signal] : [closed]
    this.#next = wholeNumber('fromRevision', options.fromRevision ?? 0)
  }

  async start(): Promise<AsyncGenerator<Change, void>> {
    const revision = await this.#presentRevision()
    this.#next ||= revision + 1
    return this.#changes()
  }

  get #isOver(): boolean {
    return this.#signals.some(({ aborted }) => aborted)
  }

  async #presentRevision(): Promise<number> {
    const request = rangeRequest.encode({ key: this.#range.key, countOnly: true })
    const response = await this.#channel.call({
      method: methods.range,
      request,
      effect: 'read',
      what: this.#what,
    })
    const { clusterId, revision = 0 } = rangeResponse.decode(response).header ?? {}
    this.#seen ??= { clusterId, revision }
    // The read is linearizable, so the revision can only be lower if the store has lost writes.
    if (clusterId !== this.#seen.clusterId || revision < this.#seen.revision) {
      throw new CompactedError(
        `'${this.#what}' cannot resume at revision ${this.#next}: the cluster was restored from a backup, and is at revision ${revision}`,
      )
    }
    this.#seen.revision = revision
    return revision
  }

  async *#changes(): AsyncGenerator<Change, void> {
    for (let isFirst = true; !this.#isOver; isFirst = false) {
      try {
        if (!isFirst) {
          await sleep(resumeMs)
          // A read finds a node that has a leader, and logs in again if that is needed.
          await this.#presentRevision()
        }
        yield* this.#changesOfOneStream()
      } catch (error) {
        if (error instanceof CallError) {
          if (failureOf(error) === 'invalid' && !needsLogin(error.message))
            throw finalError(this.#what, error, false)
        } else if (!isOutage(error)) throw error
      }
    }
  }

  async *#changesOfOneStream(): AsyncGenerator<Change, void> {
    const createRequest = { ...this.#range, startRevision: this.#next } as WatchCreateRequest
    const progress = new WatchProgress()
    const messages = streamMessages(this.#channel, {
      method: methods.watch,
      request: watchRequest.encode({ createRequest }),
      progress,
      maxUnreadBytes,
      signals: this.#signals,
    })
    try {
      yield* this.#changesIn(messages)
    } catch (error) {
      // A broken stream has delivered every message that arrived before its progress was noted.
      if (error instanceof CallError) this.#next = Math.max(this.#next, progress.revision + 1)
      throw error
    }
  }

  async *#changesIn(messages: AsyncIterable<Uint8Array>): AsyncGenerator<Change, void> {
    for await (const message of messages) {
      const response = watchResponse.decode(message)
      if (response.canceled) return this.#checkResumable(response)
      if (response.watchId === progressId) {
        this.#next = Math.max(this.#next, (response.header?.revision ?? 0) + 1)
      }
      // The events of one revision are always in one response.
      for (const { type, kv } of response.events) {
        if (this.#isOver) return
        const entry = entryOf(kv as KeyValue)
        this.#next = entry.modRevision + 1
        if (this.#seen) this.#seen.revision = Math.max(this.#seen.revision, entry.modRevision)
        yield {
          kind: type === eventTypes.put ? 'put' : 'delete',
          revision: entry.modRevision,
          ...entry,
        }
      }
    }
  }

  #checkResumable({ compactRevision, cancelReason }: WatchResponse): void {
    if (compactRevision > 0) {
      throw new CompactedError(
        `'${this.#what}' needs revision ${this.#next}, but the history was compacted up to ${compactRevision}`,
      )
    }
    if (needsLogin(cancelReason)) return
    throw new BadRequestError(`'${this.#what}' was ended: ${cancelReason}`)
  }
}
