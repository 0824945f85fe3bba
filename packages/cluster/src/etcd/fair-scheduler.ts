import { setTimeout as sleep } from 'node:timers/promises'
import { type Connection, failures } from '../wire/method.ts'

/** The time slice for client work. After it, the event loop gets to handle peers and timers. */
const sliceMs = 5
/**
 * After a longer job, its connection is throttled for as long as the job took. A commit needs many turns
 * of the event loop.
 */
const longJobMs = 20
const maxThrottleMs = 500
/**
 * Backpressure: a connection's jobs wait while it has this many unread bytes. If it stalls for too long,
 * it is closed. Streams with their own flow control do not count, nor do single responses above this size.
 */
export const maxUnreadBytes = 8 << 20
const maxStallMs = 30_000
/** Above this total, the connection with the most unread bytes is closed. Large responses have the same total again. */
const maxTotalUnreadBytes = 256 << 20
/** Limits on pending requests, per connection and in total. */
const maxRequestBytes = 64 << 20
const maxTotalRequestBytes = 256 << 20
/** Each connection may always use this much, whatever the others do. */
const guaranteedRequestBytes = 16 << 10
/** The approximate memory overhead of a pending call. */
const callBytes = 2_048
/** Limits on proposed but unapplied writes, per connection and in total. */
const maxWriteBytes = 1 << 20
const maxTotalWriteBytes = 4 << 20
const pollMs = 10

interface Job {
  run(): void
  fail(error: Error): void
}

/** The queued jobs and resource counters of one connection. */
interface ConnectionQueue {
  readonly connection: Connection
  readonly reads: Job[]
  readonly writes: Job[]
  requestBytes: number
  writeBytes: number
  /** How many of the connection's unread bytes belong to large responses, at most. */
  largeBytes: number
  unsentLargeBytes: number
  throttledUntilMs: number
  stalledSinceMs: number | undefined
}

/**
 * A fair scheduler for client work: round-robin over connections, in short time slices. A client that
 * sends too much, or reads slowly, delays only itself.
 */
export class FairScheduler {
  readonly #queues = new WeakMap<Connection, ConnectionQueue>()
  /** The queues that have jobs, in round-robin order. */
  readonly #waiting = new Set<ConnectionQueue>()
  /** The connections that may have unread responses. */
  readonly #answered = new Set<Connection>()
  #requestBytes = 0
  #writeBytes = 0
  #spentMs = 0
  #isScheduled = false
  #poll: NodeJS.Timeout | undefined

  /** Counts a request until `release`. @throws CallError if too many wait already */
  admit(connection: Connection, bytes: number): void {
    const queue = this.#queueOf(connection)
    const limit =
      this.#requestBytes > maxTotalRequestBytes ? guaranteedRequestBytes : maxRequestBytes
    if (queue.requestBytes + bytes > limit) throw failures.tooMany()
    queue.requestBytes += bytes + callBytes
    this.#requestBytes += bytes + callBytes
  }

  release(connection: Connection, bytes: number): void {
    this.#queueOf(connection).requestBytes -= bytes + callBytes
    this.#requestBytes -= bytes + callBytes
  }

  /** Counts a write that enters the log; with a negative number, one that has left it. */
  countWrite(connection: Connection, bytes: number): void {
    this.#queueOf(connection).writeBytes += bytes
    this.#writeBytes += bytes
    if (bytes < 0 && this.#waiting.size > 0) this.#schedule()
  }

  /** Runs `work` when the connection is scheduled, which is usually at once. Jobs in one lane keep their order. */
  run<T>(
    connection: Connection,
    lane: 'reads' | 'writes',
    work: () => T | Promise<T>,
  ): T | Promise<T> {
    const queue = this.#queueOf(connection)
    const isFree = this.#spentMs < sliceMs && queue[lane].length === 0 && !isBackedUp(queue)
    if (isFree && !isThrottled(queue) && (lane === 'reads' || this.#mayWrite(queue)))
      return this.#timed(queue, work)
    return new Promise((resolve, fail) => {
      queue[lane].push({ run: () => resolve(this.#timed(queue, work)), fail })
      this.#waiting.add(queue)
      this.#schedule()
    })
  }

  /** Waits until clients have read enough of the earlier large responses. One that takes too long is closed. */
  async roomForLargeResponse(connection: Connection): Promise<void> {
    let deadlineMs = performance.now() + maxStallMs
    while (!connection.isClosed) {
      const { total, worst } = this.#unread((queue) => queue.largeBytes)
      if (worst === undefined || total <= maxTotalUnreadBytes) return
      if (performance.now() > deadlineMs) {
        this.#close(worst)
        deadlineMs = performance.now() + maxStallMs
      }
      await sleep(pollMs)
    }
  }

  /** Counts a large response that is about to be sent. The connection's other calls do not wait until it is read. */
  countLargeResponse(connection: Connection, bytes: number): void {
    const queue = this.#queueOf(connection)
    queue.largeBytes += bytes
    queue.unsentLargeBytes += bytes
    // By then the response has reached the connection, and is among its unread bytes.
    setImmediate(() => {
      queue.unsentLargeBytes -= bytes
      this.#answered.add(connection)
    })
  }

  /** Fails all jobs that wait. */
  stop(): void {
    for (const queue of this.#waiting) this.#drop(queue)
  }

  #timed<T>(queue: ConnectionQueue, work: () => T): T {
    const startMs = performance.now()
    try {
      return work()
    } finally {
      const endMs = performance.now()
      const tookMs = endMs - startMs
      queue.throttledUntilMs = tookMs > longJobMs ? endMs + Math.min(tookMs, maxThrottleMs) : 0
      this.#answered.add(queue.connection)
      this.#spentMs += tookMs
      if (this.#spentMs > sliceMs / 2) this.#schedule()
    }
  }

  #mayWrite({ writeBytes }: ConnectionQueue): boolean {
    return writeBytes < maxWriteBytes && this.#writeBytes < maxTotalWriteBytes
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(() => {
      this.#isScheduled = false
      this.#spentMs = 0
      this.#limitUnread()
      this.#work()
    })
  }

  #work(): void {
    // A queue that was served moves to the end of the set, where this loop reaches it again.
    for (const queue of this.#waiting) {
      if (this.#spentMs >= sliceMs) return
      if (queue.connection.isClosed) this.#drop(queue)
      if (this.#isStalled(queue) || isThrottled(queue)) continue
      const jobs = [queue.reads.shift(), this.#mayWrite(queue) ? queue.writes.shift() : undefined]
      if (!jobs.some(Boolean)) continue
      this.#waiting.delete(queue)
      if (queue.reads.length + queue.writes.length > 0) this.#waiting.add(queue)
      for (const job of jobs) runJob(job)
    }
    clearTimeout(this.#poll)
    if (this.#waiting.size > 0) this.#poll = setTimeout(() => this.#schedule(), pollMs).unref()
  }

  #isStalled(queue: ConnectionQueue): boolean {
    if (!isBackedUp(queue)) {
      queue.stalledSinceMs = undefined
      return false
    }
    queue.stalledSinceMs ??= performance.now()
    if (performance.now() - queue.stalledSinceMs > maxStallMs) this.#close(queue.connection)
    return true
  }

  #limitUnread(): void {
    const { total, worst } = this.#unread(
      (queue) => queue.connection.unreadBytes - queue.largeBytes,
    )
    if (worst && total > maxTotalUnreadBytes) this.#close(worst)
  }

  /** The total of one kind of unread bytes, and the connection that has the most. */
  #unread(bytesOf: (queue: ConnectionQueue) => number) {
    let total = 0
    let most = 0
    let worst: Connection | undefined
    for (const connection of this.#answered) {
      const queue = this.#queueOf(connection)
      const { unreadBytes } = connection
      queue.largeBytes = Math.min(queue.largeBytes, unreadBytes + queue.unsentLargeBytes)
      if (unreadBytes === 0) this.#answered.delete(connection)
      const bytes = Math.max(0, bytesOf(queue))
      if (bytes > most) worst = connection
      most = Math.max(most, bytes)
      total += bytes
    }
    return { total, worst }
  }

  #close(connection: Connection): void {
    connection.close()
    this.#answered.delete(connection)
    this.#drop(this.#queueOf(connection))
  }

  #drop(queue: ConnectionQueue): void {
    this.#waiting.delete(queue)
    const error = failures.timedOut()
    for (const job of [...queue.reads.splice(0), ...queue.writes.splice(0)]) job.fail(error)
  }

  #queueOf(connection: Connection): ConnectionQueue {
    let queue = this.#queues.get(connection)
    if (queue === undefined) {
      queue = {
        connection,
        reads: [],
        writes: [],
        requestBytes: 0,
        writeBytes: 0,
        largeBytes: 0,
        unsentLargeBytes: 0,
        throttledUntilMs: 0,
        stalledSinceMs: undefined,
      }
      this.#queues.set(connection, queue)
    }
    return queue
  }
}

function isBackedUp({ connection, largeBytes }: ConnectionQueue): boolean {
  const { unreadBytes, unreadStreamBytes = 0 } = connection
  return unreadBytes - unreadStreamBytes - largeBytes >= maxUnreadBytes
}

function isThrottled({ throttledUntilMs }: ConnectionQueue): boolean {
  return throttledUntilMs > 0 && performance.now() < throttledUntilMs
}

function runJob(job: Job | undefined): void {
  try {
    job?.run()
  } catch (error) {
    job?.fail(error as Error)
  }
}
