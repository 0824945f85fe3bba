import {
  type Event,
  eventBytes,
  nextEvents,
  rangeOf,
  refusals,
  type WatchCursor,
} from '@quorate/core/machines/etcd'
import {
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../wire/etcd-api.ts'
import { callErrorOf, codeNames, type MessageStream } from '../wire/method.ts'
import type { Backend } from './backend.ts'
import type { Call, StreamSession } from './handler.ts'

const fragmentBytes = 1 << 20
/** Only a deletion of many large values can reach it. */
const maxEventBytes = 64 << 20
/** The watch id for the whole stream, or for a watch that was not created. */
const noWatch = -1

interface Watch extends WatchCursor {
  readonly id: number
  readonly request: WatchCreateRequest
  isIdle: boolean
  stopListening?: () => void
}

/** The watches of one stream. A slow client catches up from the MVCC history, so no events are buffered. */
export class WatchStream implements StreamSession {
  readonly #backend: Backend
  readonly #stream: MessageStream
  readonly #call: Call
  readonly #count: (change: number) => void
  readonly #watches = new Map<number, Watch>()
  /** The watches that may have events to send (etcd calls them unsynced). The others wait for a notification. */
  readonly #behind = new Set<Watch>()
  #progress: NodeJS.Timeout | undefined
  #nextId = 0
  #isSending = false
  #owesProgress = false

  /** @param count is called with 1 for each new watch, and with -1 when it ends */
  constructor(
    backend: Backend,
    stream: MessageStream,
    call: Call,
    count: (change: number) => void,
  ) {
    this.#backend = backend
    this.#stream = stream
    this.#call = call
    this.#count = count
    stream.onDrain(() => void this.#sendAll())
  }

  message(encoded: Uint8Array): void {
    const { createRequest, cancelRequest, progressRequest } = watchRequest.decode(encoded)
    const canceled = cancelRequest && this.#watches.get(cancelRequest.watchId)
    if (createRequest) this.#create(createRequest)
    else if (canceled) this.#cancel(canceled, {})
    else if (progressRequest) this.#owesProgress = true
    void this.#sendAll()
  }

  ended(): void {
    clearInterval(this.#progress)
    for (const watch of this.#watches.values()) this.#remove(watch)
  }

  #create(request: WatchCreateRequest): void {
    const { store, scheduler } = this.#backend
    const { watchId, startRevision, prevKv } = request
    const range = rangeOf({ ...request, key: request.key || '\0' })
    const cancelReason =
      startRevision < 0
        ? refusals.compacted[1]
        : (this.#denial(range) ?? this.#validate(range, watchId))
    if (cancelReason !== undefined) {
      this.#send({ watchId: noWatch, created: true, canceled: true, cancelReason })
      return
    }
    // A watch counts as a pending request, which limits how many a client can have.
    scheduler.admit(this.#call.caller.connection, sizeOf(request))
    const id = watchId === 0 ? this.#freeId() : watchId
    const next = startRevision === 0 ? store.revision + 1 : startRevision
    const filters = [0, 1].filter((type) => request.filters.includes(type))
    const watch = {
      id,
      request: { ...request, filters },
      range,
      next,
      prevKv,
      filters,
      isIdle: true,
    }
    this.#watches.set(id, watch)
    this.#behind.add(watch)
    this.#count(1)
    if (request.progressNotify)
      this.#progress ??= setInterval(
        () => this.#notifyProgress(),
        this.#backend.limits.progressIntervalMs,
      )
    this.#send({ watchId: id, created: true })
  }

  #freeId(): number {
    while (this.#watches.has(this.#nextId)) this.#nextId += 1
    this.#nextId += 1
    return this.#nextId - 1
  }

  #validate({ start, end }: Watch['range'], id: number): string | undefined {
    if (end !== undefined && end <= start) return 'mvcc: watcher range is empty'
    return id !== 0 && this.#watches.has(id)
      ? 'mvcc: duplicate watch ID provided on the WatchStream'
      : undefined
  }

  /** Why the client may not read this range now, as etcd's error message. */
  #denial(range: Watch['range']): string | undefined {
    try {
      this.#backend.store.rightsOf(this.#call.user()).demand('read', range)
      return undefined
    } catch (error) {
      const { code, message } = callErrorOf(error)
      return `rpc error: code = ${codeNames[code]} desc = ${message}`
    }
  }

  #cancel(watch: Watch, why: Partial<WatchResponse>): void {
    this.#remove(watch)
    this.#send({ watchId: watch.id, canceled: true, ...why })
  }

  #remove(watch: Watch): void {
    watch.stopListening?.()
    this.#watches.delete(watch.id)
    this.#behind.delete(watch)
    this.#count(-1)
    this.#backend.scheduler.release(this.#call.caller.connection, sizeOf(watch.request))
  }

  async #sendAll(): Promise<void> {
    if (this.#isSending) return
    this.#isSending = true
    try {
      while ((this.#behind.size > 0 || this.#owesProgress) && !this.#stream.isFull) {
        await this.#backend.scheduler.run(this.#call.caller.connection, 'reads', () => this.#step())
      }
    } catch (error) {
      this.#stream.end(callErrorOf(error))
    }
    this.#isSending = false
  }

  #step(): void {
    // A progress notification promises that all earlier events were sent, so deliver pending changes
    // first.
    if (this.#owesProgress) this.#backend.notifier.notify()
    const [watch] = this.#behind
    if (watch) this.#advance(watch)
    if (this.#behind.size > 0 || !this.#owesProgress) return
    this.#owesProgress = false
    // The client would resume a watch from the reported revision, even if that is before the watch's start.
    const { revision } = this.#backend.store
    for (const { request } of this.#watches.values())
      if (request.startRevision > revision + 1) return
    this.#send({ watchId: noWatch })
  }

  #advance(watch: Watch): void {
    const { store, notifier } = this.#backend
    const cancelReason = this.#denial(watch.range)
    if (cancelReason !== undefined) return this.#cancel(watch, { cancelReason })
    const events = nextEvents(store.history, watch)
    if (events === 'compacted')
      return this.#cancel(watch, { compactRevision: store.history.compacted })
    if (events.reduce((bytes, event) => bytes + eventBytes(event), 0) > maxEventBytes) {
      return this.#cancel(watch, { cancelReason: 'the events of one revision are too large' })
    }
    this.#behind.delete(watch)
    if (watch.next <= store.revision) this.#behind.add(watch)
    else {
      watch.stopListening = notifier.once(watch.range, (from) => {
        watch.next = Math.max(watch.next, from)
        this.#behind.add(watch)
        // Deferred, so that all affected watches are marked before progress is reported.
        queueMicrotask(() => void this.#sendAll())
      })
    }
    if (events.length > 0) this.#sendEvents(watch, events)
  }

  #sendEvents(watch: Watch, events: readonly Event[]): void {
    watch.isIdle = false
    // Some clients resume after the header's revision, so it must not be ahead of the events.
    const about = { header: this.#backend.header(watch.next - 1), watchId: watch.id }
    let start = 0
    let bytes = 0
    for (const [index, event] of watch.request.fragment ? events.entries() : []) {
      bytes += eventBytes(event)
      if (bytes <= fragmentBytes || index === start) continue
      this.#send({ ...about, fragment: true, events: events.slice(start, index) })
      start = index
      bytes = eventBytes(event)
    }
    this.#send({ ...about, events: events.slice(start) })
  }

  #notifyProgress(): void {
    const { notifier, store } = this.#backend
    notifier.notify()
    for (const watch of this.#watches.values()) {
      const isCurrent = !this.#behind.has(watch) && watch.next <= store.revision + 1
      if (watch.request.progressNotify && watch.isIdle && isCurrent && !this.#stream.isFull)
        this.#send({ watchId: watch.id })
      watch.isIdle = true
    }
  }

  #send(response: Partial<WatchResponse>): void {
    this.#stream.send(watchResponse.encode({ header: this.#backend.header(), ...response }))
  }
}

function sizeOf({ key, rangeEnd }: WatchCreateRequest): number {
  return key.length + rangeEnd.length
}
