import { setTimeout as sleep } from 'node:timers/promises'
import type { RequestId } from '@quorate/protocol-api'
import { refusals } from '@quorate/state-machines/etcd'
import { methods } from '../wire/etcd-api.ts'
import { CallError, codes } from '../wire/method.ts'
import type { Call, Channel } from './channel.ts'
import { checkSendable, type Failure, failureOf, finalError } from './failures.ts'
import { InFlightLimit } from './in-flight-limit.ts'
import type { Link, OpenStream, StreamListener } from './link.ts'
import { isFirstRequest, newSession, openingRequest, Sessions } from './sessions.ts'

/** A node that accepts calls. */
export type Target = Pick<Link, 'call' | 'open'>

/** Chooses the node for the next attempt. */
export interface Route {
  /** Why calls fail after `close`. */
  readonly closedMessage: string
  /** @throws CallError if no node is reached in time */
  target(timeoutMs: number): Target | Promise<Target>
  /** Records a failed attempt, and classifies its error. */
  failed(target: Target, error: CallError): Failure
  close(): void
}

export interface Timeouts {
  readonly timeoutMs: number
  readonly attemptTimeoutMs: number
}

const maxPauseMs = 100

/** Retries a call for as long as that is safe, and tracks whether it may have taken effect. */
export class RetryingChannel implements Channel {
  readonly #route: Route
  readonly #timeouts: Timeouts
  readonly #sessions = new Sessions()
  readonly #inFlight = new InFlightLimit(512)
  #isClosed = false

  constructor(route: Route, timeouts: Timeouts) {
    this.#route = route
    this.#timeouts = timeouts
  }

  call(call: Call): Promise<Uint8Array> {
    const deadlineMs = performance.now() + (call.timeoutMs ?? this.#timeouts.timeoutMs)
    const send = () => this.#send(call, deadlineMs)
    // Keep-alives bypass the in-flight limit, so that a burst of other requests cannot make a lease
    // expire.
    if (call.method === methods.leaseKeepAlive) return Promise.resolve().then(send)
    return this.#inFlight.run(call.request, send)
  }

  /** It may throw at once. Each `async` layer on the path of a call costs measurable time. */
  #send(call: Call, deadlineMs: number): Promise<Uint8Array> {
    checkSendable(call, deadlineMs)
    // Only a write has a session that can expire.
    if (call.effect !== 'write') return this.#retry(call, deadlineMs) as Promise<Uint8Array>
    return this.#sessions.write(
      () => this.#openSession(call, deadlineMs),
      (requestId) => this.#retry(call, deadlineMs, () => requestId),
    )
  }

  /** If this fails, the write was not sent, and the error says so. */
  async #openSession({ what }: Call, deadlineMs: number): Promise<RequestId> {
    const call: Call = {
      method: methods.leaseRevoke,
      request: openingRequest,
      effect: 'read',
      what,
    }
    let requestId!: RequestId
    await this.#retry(call, deadlineMs, () => {
      requestId = newSession()
      return requestId
    }).catch((error: Error) => {
      if ((error.cause as Error | undefined)?.message !== refusals.leaseMissing[1]) throw error
    })
    return requestId
  }

  /**
   * @param nextId gives the request id of each attempt
   * @returns undefined if the session has expired, and no attempt can have been applied
   */
  async #retry(
    { method, request, effect, what, isLocal, onUnknownAttempt }: Call,
    deadlineMs: number,
    nextId?: () => RequestId,
  ): Promise<Uint8Array | undefined> {
    const { timeoutMs, attemptTimeoutMs } = this.#timeouts
    let waitMs = attemptTimeoutMs
    let mayHaveApplied = false
    for (let attempt = 0; ; attempt += 1) {
      const name = nextId?.()
      // Without a session that the cluster has confirmed, a retry could apply the call twice.
      const isRetryable =
        effect === 'read' ||
        effect === 'idempotent' ||
        (name !== undefined && !isFirstRequest(name))
      let target: Target | undefined
      try {
        target = await this.#target(deadlineMs)
        const leftMs = Math.min(isRetryable ? waitMs : timeoutMs, deadlineMs - performance.now())
        return await target.call(method, request, leftMs, { name, needsLeader: !isLocal })
      } catch (error) {
        if (!(error instanceof CallError)) throw error
        const failure = target ? this.#route.failed(target, error) : failureOf(error)
        if (target && failure === 'unknown' && effect !== 'read') {
          mayHaveApplied = true
          onUnknownAttempt?.()
        }
        const isUnsafe = mayHaveApplied && (!isRetryable || failure === 'session expired')
        if (isUnsafe || !(await this.#pause(failure, attempt, deadlineMs))) {
          throw finalError(what, error, mayHaveApplied)
        }
        if (effect === 'write' && failure === 'session expired') return undefined
        // The request may simply need longer.
        if (error.code === codes.deadlineExceeded) waitMs *= 2
      }
    }
  }

  async open(method: string, listener: StreamListener): Promise<OpenStream> {
    const deadlineMs = performance.now() + this.#timeouts.timeoutMs
    for (let attempt = 0; ; attempt += 1) {
      try {
        return (await this.#target(deadlineMs)).open(method, listener)
      } catch (error) {
        if (!(error instanceof CallError)) throw error
        if (!(await this.#pause(failureOf(error), attempt, deadlineMs)))
          throw finalError('connect', error, false)
      }
    }
  }

  close(): void {
    this.#isClosed = true
    this.#route.close()
  }

  #target(deadlineMs: number): Target | Promise<Target> {
    if (this.#isClosed) throw new CallError(codes.unavailable, this.#route.closedMessage)
    return this.#route.target(deadlineMs - performance.now())
  }

  /** Backs off before the next attempt. Returns false if a retry is pointless. */
  async #pause(failure: Failure, attempt: number, deadlineMs: number): Promise<boolean> {
    const pauseMs = Math.min(10 * attempt, maxPauseMs)
    if (failure === 'invalid' || failure === 'full' || this.#isClosed) return false
    if (performance.now() + 2 * pauseMs >= deadlineMs) return false
    await sleep(pauseMs)
    return true
  }
}
