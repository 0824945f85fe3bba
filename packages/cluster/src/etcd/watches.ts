import {
  type EtcdStore,
  type Event,
  encodingInSteps,
  eventBytes,
  gatheringEvents,
  rangeOf,
  refusals,
  type WatchCursor,
} from '@quorate/state-machines/etcd'
import {
  type WatchCreateRequest,
  type WatchResponse,
  watchRequest,
  watchResponse,
} from '../wire/etcd-api.ts'
import {
  CallError,
  type Connection,
  callErrorOf,
  codeNames,
  codes,
  type MessageStream,
} from '../wire/method.ts'
import type { Backend } from './backend.ts'
import type { Call, StreamSession } from './handler.ts'

const fragmentBytes = 1 << 20
/** Most responses have a few events, and encoding those in steps would cost several times as much. */
const maxBytesAtOnce = 64 << 10
const eventsPerStep = 10_000
/** The watch id for the whole stream, or for a watch that was not created. */
const noWatch = -1

interface Watch extends WatchCursor {
  readonly id: number
  readonly request: WatchCreateRequest
  isIdle: boolean
  stopListening?: () => void
}

/** The watches of each connection that may have events to send. */
const behindByConnection = new WeakMap<Connection, Set<Watch>>()

/** A revision up to which every watch of a connection has been sent its events. Idle watches add no work. */
export function progressOf({ notifier, store }: Backend, connection: Connection): number {
  notifier.notify()
  let { revision } = store
  for (const { next } of behindByConnection.get(connection) ?? [])
    revision = Math.min(revision, next - 1)
  return revision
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
  readonly #behindInConnection: Set<Watch>
  /** Resumes a watch that waits between two fragments. */
  #resume: (() => void) | undefined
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
    const { connection } = call.caller
    this.#behindInConnection = behindByConnection.get(connection) ?? new Set()
    behindByConnection.set(connection, this.#behindInConnection)
    stream.onDrain(() => {
      this.#resume?.()
      void this.#sendAll()
    })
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
    this.#checkCredentials()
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
    this.#markBehind(watch)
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
    this.#unmark(watch)
    this.#resume?.()
    this.#count(-1)
    this.#backend.scheduler.release(this.#call.caller.connection, sizeOf(watch.request))
  }

  #markBehind(watch: Watch): void {
    this.#behind.add(watch)
    this.#behindInConnection.add(watch)
  }

  #unmark(watch: Watch): void {
    this.#behind.delete(watch)
    this.#behindInConnection.delete(watch)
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

  #step(): Promise<void> | undefined {
    // A progress notification promises that all earlier events were sent, so deliver pending changes
    // first.
    if (this.#owesProgress) this.#backend.notifier.notify()
    const [watch] = this.#behind
    if (watch) return this.#advance(watch)
    if (this.#owesProgress) this.#reportProgress()
    return undefined
  }

  #reportProgress(): void {
    this.#owesProgress = false
    // The client would resume a watch from the reported revision, even if that is before the watch's start.
    const { revision } = this.#backend.store
    for (const { request } of this.#watches.values())
      if (request.startRevision > revision + 1) return
    this.#send({ watchId: noWatch })
  }

  /** Sends the next events of a watch. A large revision takes many turns, and the watch may end meanwhile. */
  async #advance(watch: Watch): Promise<void> {
    const { store, longJobs, limits } = this.#backend
    const { connection } = this.#call.caller
    const isOpen = () => this.#watches.get(watch.id) === watch
    const cursor = { ...watch }
    const gathered = longJobs.run(connection, gatheringResponses(store.history, cursor))
    const responses = gathered instanceof Promise ? await gathered : gathered
    if (!isOpen()) return
    // Checked after the events are gathered, so that none of them is newer than a lost permission.
    this.#checkCredentials()
    const cancelReason = this.#denial(watch.range)
    if (cancelReason !== undefined) return this.#cancel(watch, { cancelReason })
    if (responses === 'compacted')
      return this.#cancel(watch, { compactRevision: store.history.compacted })
    if (responses.some(({ bytes }) => bytes > limits.maxResponseBytes))
      return this.#cancel(watch, {
        cancelReason:
          'the events of one revision are too large: ask for fragments, or raise --max-response-bytes',
      })
    // Some clients resume after the header's revision, so it must not be ahead of the events.
    const header = this.#backend.header(cursor.next - 1)
    for (const [index, { events, bytes }] of responses.entries()) {
      while (index > 0 && this.#stream.isFull && isOpen())
        await new Promise<void>((resolve) => {
          this.#resume = resolve
        })
      const fragment = index < responses.length - 1
      const content = { header, watchId: watch.id, fragment, events }
      const encoded =
        bytes <= maxBytesAtOnce
          ? watchResponse.encode(content)
          : longJobs.respond(connection, encodingInSteps(watchResponse, content))
      const response = encoded instanceof Promise ? await encoded : encoded
      if (!isOpen()) return
      watch.isIdle = false
      this.#stream.send(response)
    }
    watch.next = cursor.next
    if (isOpen()) this.#awaitChanges(watch)
  }

  /**
   * A new password invalidates the stream's token. Clients give up on a canceled watch, but after this error
   * they log in again and resume without a gap.
   */
  #checkCredentials(): void {
    try {
      this.#call.user()
    } catch {
      throw new CallError(
        codes.unavailable,
        'the password of this user has changed: log in again, and resume the watch',
      )
    }
  }

  #awaitChanges(watch: Watch): void {
    const { store, notifier } = this.#backend
    this.#unmark(watch)
    if (watch.next <= store.revision) return this.#markBehind(watch)
    watch.stopListening = notifier.once(watch.range, (from) => {
      watch.next = Math.max(watch.next, from)
      this.#markBehind(watch)
      // Deferred, so that all affected watches are marked before progress is reported.
      queueMicrotask(() => void this.#sendAll())
    })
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

/** The next events of a watch, divided into responses. There are several only if it accepts fragments. */
function* gatheringResponses(history: EtcdStore['history'], watch: Watch) {
  const events = yield* gatheringEvents(history, watch)
  if (events === 'compacted') return events
  const responses: { readonly events: Event[]; bytes: number }[] = []
  for (let index = 0; index < events.length; index += 1) {
    const event = events[index] as Event
    const bytes = eventBytes(event)
    const last = responses.at(-1)
    if (last && !(watch.request.fragment && last.bytes + bytes > fragmentBytes)) {
      last.events.push(event)
      last.bytes += bytes
    } else responses.push({ events: [event], bytes })
    if ((index + 1) % eventsPerStep === 0) yield
  }
  return responses
}
