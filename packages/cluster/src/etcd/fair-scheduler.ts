import { type Connection, failures } from '../wire/method.ts'

/** After so much work for clients, the node sees to its peers and timers. */
const sliceMs = 5
/** After a longer job, its connection rests for as long. A commit needs many turns of the event loop. */
const longJobMs = 20
const maxRestMs = 500
/** A connection waits while it has so many bytes to read. If that takes too long, it is closed. */
const maxUnreadBytes = 8 << 20
const maxStallMs = 30_000
/** Beyond this for all together, the connection with the most is closed. */
const maxUnreadBytesInAll = 256 << 20
/** Requests without an answer, of one connection and of all. */
const maxRequestBytes = 64 << 20
const maxRequestBytesInAll = 256 << 20
/** A connection may always have so much, whatever the others do. */
const assuredRequestBytes = 16 << 10
/** About what a waiting call takes beside its request. */
const callBytes = 2_048
/** Writes on their way through the log, of one connection and of all. */
const maxWriteBytes = 1 << 20
const maxWriteBytesInAll = 4 << 20
const pollMs = 10

interface Job {
  run(): void
  fail(error: Error): void
}

/** What one connection has asked for and not got yet. */
interface Share {
  readonly connection: Connection
  readonly reads: Job[]
  readonly writes: Job[]
  requestBytes: number
  writeBytes: number
  restsUntilMs: number
  stalledSinceMs: number | undefined
}

/**
 * Shares the node among its clients. Work is done in short slices, and connections take turns. One that asks
 * for much, or reads slowly, makes only itself wait.
 */
export class Turns {
  readonly #shares = new WeakMap<Connection, Share>()
  /** Those with jobs, in the order of their turns. */
  readonly #waiting = new Set<Share>()
  /** Those that may have answers to read. */
  readonly #answered = new Set<Connection>()
  #requestBytes = 0
  #writeBytes = 0
  #spentMs = 0
  #isScheduled = false
  #poll: NodeJS.Timeout | undefined

  /** Counts a request until `release`. @throws CallError if too many wait already */
  admit(connection: Connection, bytes: number): void {
    const share = this.#shareOf(connection)
    const limit = this.#requestBytes > maxRequestBytesInAll ? assuredRequestBytes : maxRequestBytes
    if (share.requestBytes + bytes > limit) throw failures.tooMany()
    share.requestBytes += bytes + callBytes
    this.#requestBytes += bytes + callBytes
  }

  release(connection: Connection, bytes: number): void {
    this.#shareOf(connection).requestBytes -= bytes + callBytes
    this.#requestBytes -= bytes + callBytes
  }

  /** Counts a write that enters the log; with a negative number, one that has left it. */
  countWrite(connection: Connection, bytes: number): void {
    this.#shareOf(connection).writeBytes += bytes
    this.#writeBytes += bytes
    if (bytes < 0 && this.#waiting.size > 0) this.#schedule()
  }

  /** Does the work when it is the connection's turn: usually at once. The jobs of one lane keep their order. */
  take<T>(
    connection: Connection,
    lane: 'reads' | 'writes',
    work: () => T | Promise<T>,
  ): T | Promise<T> {
    const share = this.#shareOf(connection)
    const isFree =
      this.#spentMs < sliceMs && share[lane].length === 0 && connection.unreadBytes < maxUnreadBytes
    if (isFree && !isResting(share) && (lane === 'reads' || this.#mayWrite(share)))
      return this.#timed(share, work)
    return new Promise((resolve, fail) => {
      share[lane].push({ run: () => resolve(this.#timed(share, work)), fail })
      this.#waiting.add(share)
      this.#schedule()
    })
  }

  /** Fails all jobs that wait. */
  stop(): void {
    for (const share of this.#waiting) this.#drop(share)
  }

  #timed<T>(share: Share, work: () => T): T {
    const startMs = performance.now()
    try {
      return work()
    } finally {
      const endMs = performance.now()
      const tookMs = endMs - startMs
      share.restsUntilMs = tookMs > longJobMs ? endMs + Math.min(tookMs, maxRestMs) : 0
      this.#answered.add(share.connection)
      this.#spentMs += tookMs
      if (this.#spentMs > sliceMs / 2) this.#schedule()
    }
  }

  #mayWrite({ writeBytes }: Share): boolean {
    return writeBytes < maxWriteBytes && this.#writeBytes < maxWriteBytesInAll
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
    // A share that has had its turn goes to the end of the set, where this loop meets it again.
    for (const share of this.#waiting) {
      if (this.#spentMs >= sliceMs) return
      if (share.connection.isClosed) this.#drop(share)
      if (this.#isStalled(share) || isResting(share)) continue
      const jobs = [share.reads.shift(), this.#mayWrite(share) ? share.writes.shift() : undefined]
      if (!jobs.some(Boolean)) continue
      this.#waiting.delete(share)
      if (share.reads.length + share.writes.length > 0) this.#waiting.add(share)
      for (const job of jobs) runJob(job)
    }
    clearTimeout(this.#poll)
    if (this.#waiting.size > 0) this.#poll = setTimeout(() => this.#schedule(), pollMs).unref()
  }

  #isStalled(share: Share): boolean {
    if (share.connection.unreadBytes < maxUnreadBytes) {
      share.stalledSinceMs = undefined
      return false
    }
    share.stalledSinceMs ??= performance.now()
    if (performance.now() - share.stalledSinceMs > maxStallMs) this.#close(share.connection)
    return true
  }

  #limitUnread(): void {
    let total = 0
    let worst: Connection | undefined
    for (const connection of this.#answered) {
      const { unreadBytes } = connection
      if (unreadBytes === 0) this.#answered.delete(connection)
      if (unreadBytes > (worst?.unreadBytes ?? 0)) worst = connection
      total += unreadBytes
    }
    if (worst && total > maxUnreadBytesInAll) this.#close(worst)
  }

  #close(connection: Connection): void {
    connection.close()
    this.#answered.delete(connection)
    this.#drop(this.#shareOf(connection))
  }

  #drop(share: Share): void {
    this.#waiting.delete(share)
    const error = failures.timedOut()
    for (const job of [...share.reads.splice(0), ...share.writes.splice(0)]) job.fail(error)
  }

  #shareOf(connection: Connection): Share {
    let share = this.#shares.get(connection)
    if (share === undefined) {
      share = {
        connection,
        reads: [],
        writes: [],
        requestBytes: 0,
        writeBytes: 0,
        restsUntilMs: 0,
        stalledSinceMs: undefined,
      }
      this.#shares.set(connection, share)
    }
    return share
  }
}

function isResting({ restsUntilMs }: Share): boolean {
  return restsUntilMs > 0 && performance.now() < restsUntilMs
}

function runJob(job: Job | undefined): void {
  try {
    job?.run()
  } catch (error) {
    job?.fail(error as Error)
  }
}
