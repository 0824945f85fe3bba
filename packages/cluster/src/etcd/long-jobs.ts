import { freeBuffer } from '@quorate/operating-system/free-buffer'
import type { Encoded } from '@quorate/state-machines/etcd'
import { type Caller, type Connection, failures } from '../wire/method.ts'
import { type FairScheduler, maxUnreadBytes } from './fair-scheduler.ts'

/** Each running job may hold a large part of the store in memory, so further ones wait. */
const maxRunning = 4
/** A job counts as long after this many steps. So a page of a list never waits for a scan of the whole store. */
const shortSteps = 16
/** A longer response is joined in steps, too. */
const maxJoinedBytes = 2 << 20
const noBytes = new Uint8Array()

/** Builds large responses in steps, between which the node serves its peers and other clients. */
export class LongJobs {
  readonly #scheduler: FairScheduler
  // A connection runs one short job and one long job at a time. So its backpressure applies between them.
  readonly #shortJobs = new WeakMap<Connection, Promise<unknown>>()
  readonly #longJobs = new WeakMap<Connection, Promise<unknown>>()
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(scheduler: FairScheduler) {
    this.#scheduler = scheduler
  }

  /**
   * Runs a job, and abandons it if its connection closes.
   * @returns its result, without a promise if it took only one step
   */
  run<T>(connection: Connection, job: Generator<void, T>): T | Promise<T> {
    return this.#start(connection, job, (result) => result)
  }

  /** The same for a job that encodes a response. */
  respond(connection: Connection, job: Generator<void, Encoded>): Uint8Array | Promise<Uint8Array> {
    return this.#start(connection, job, (encoded) => this.#join(connection, encoded))
  }

  /** The same for a response that goes to the client unchanged. If the caller takes it in pieces, the result is empty. */
  respondTo(caller: Caller, job: Generator<void, Encoded>): Uint8Array | Promise<Uint8Array> {
    const { connection } = caller
    return this.#start(connection, job, (encoded) => {
      const { pieces, length } = encoded
      // A large response has to wait for room in the scheduler.
      if (!caller.respondInPieces || pieces.length === 1 || length > maxUnreadBytes)
        return this.#join(connection, encoded)
      caller.respondInPieces(encoded)
      return noBytes
    })
  }

  #start<T, R>(
    connection: Connection,
    job: Generator<void, T>,
    end: (result: T) => R | Promise<R>,
  ): R | Promise<R> {
    const first = this.#shortJobs.has(connection) ? undefined : job.next()
    return first?.done ? end(first.value) : this.#finish(connection, job, end)
  }

  async #finish<T, R>(
    connection: Connection,
    job: Generator<void, T>,
    end: (result: T) => R | Promise<R>,
  ): Promise<R> {
    const run = async (maxSteps: number) => {
      for (let steps = 0; steps < maxSteps; steps += 1) {
        const step = await this.#step(connection, () => job.next())
        if (step.done) return { result: await end(step.value) }
      }
      return undefined
    }
    const runToEnd = () => this.#inTurn(() => run(Number.POSITIVE_INFINITY))
    try {
      const ended =
        (await inOrder(this.#shortJobs, connection, () => run(shortSteps))) ??
        (await inOrder(this.#longJobs, connection, runToEnd))
      return ended?.result as R
    } finally {
      job.return(undefined as never)
    }
  }

  #step<T>(connection: Connection, work: () => T): T | Promise<T> {
    if (connection.isClosed) throw failures.timedOut()
    return this.#scheduler.run(connection, 'reads', work)
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    if (this.#running < maxRunning) this.#running += 1
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await work()
    } finally {
      const next = this.#waiting.shift()
      if (next) next()
      else this.#running -= 1
    }
  }

  #join(connection: Connection, encoded: Encoded): Uint8Array | Promise<Uint8Array> {
    const { pieces, length } = encoded
    if (length > maxJoinedBytes) return this.#joinInSteps(connection, encoded)
    if (pieces.length === 1) return pieces[0] as Uint8Array
    const response = Buffer.concat(pieces)
    for (const piece of pieces) freeBuffer(piece)
    return response
  }

  async #joinInSteps(connection: Connection, { pieces, length }: Encoded): Promise<Uint8Array> {
    const isLarge = length > maxUnreadBytes
    if (isLarge) await this.#scheduler.roomForLargeResponse(connection)
    const response = Buffer.allocUnsafe(length)
    let offset = 0
    for (pieces.reverse(); pieces.length > 0; ) {
      await this.#step(connection, () => {
        const piece = pieces.pop() as Uint8Array
        response.set(piece, offset)
        offset += piece.length
        freeBuffer(piece)
      })
    }
    if (isLarge) this.#scheduler.countLargeResponse(connection, length)
    return response
  }
}

/** Starts `work` when the connection's earlier work has ended. `latest` has the end of each connection's queue. */
function inOrder<T>(
  latest: WeakMap<Connection, Promise<unknown>>,
  connection: Connection,
  work: () => Promise<T>,
): Promise<T> {
  const result = latest.get(connection)?.then(work) ?? work()
  const leave = () => latest.get(connection) === ended && latest.delete(connection)
  const ended: Promise<unknown> = result.then(leave, leave)
  latest.set(connection, ended)
  return result
}
