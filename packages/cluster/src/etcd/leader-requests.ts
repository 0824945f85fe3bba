import type { NodeId } from '@quorate/core/model'
import { type CallError, failures } from '../wire/method.ts'
import type { Standing } from './node-status.ts'

/** A request is answered within this time, whatever happens. */
export const patienceMs = 7_000
/** How often waiting requests are looked at. */
const lookMs = 10
/** The same on a leader that is working on all of them. Each look wakes the process. */
const leaderLookMs = 50

/** One try to get something from a leader. It calls one of these, or none if it never learns the outcome. */
export interface Attempt<T> {
  readonly leader: NodeId
  /** Whether an earlier attempt may have taken effect. */
  readonly followsDoubt: boolean
  done(value: T): void
  /** This attempt has certainly done nothing. */
  refused(): void
  /** This attempt will get no answer, and may have taken effect. */
  lost(): void
  failed(error: CallError): void
}

/** @returns what to call if nobody waits for this attempt any more */
type Try<T> = (attempt: Attempt<T>) => (() => void) | undefined

interface Request {
  readonly start: Try<unknown>
  readonly resolve: (value: unknown) => void
  readonly reject: (error: CallError) => void
  readonly deadlineMs: number
  /** The attempts that were not refused. */
  doubts: number
  /** Whether its last attempt is over. A slow leader is not asked twice: that would only slow it more. */
  isDue: boolean
  term: number
  leader: NodeId | undefined
  abandon: (() => void) | undefined
}

/** Requests that need a leader and are safe to repeat. Each is tried until it is done or its time is over. */
export class LeaderRequests {
  readonly #standing: Standing
  readonly #waiting = new Set<Request>()
  #timer: NodeJS.Timeout | undefined
  #isStopped = false

  constructor(standing: Standing) {
    this.#standing = standing
  }

  /** @throws CallError: `timedOut` if it may have taken effect */
  run<T>(start: Try<T>, deadlineMs = performance.now() + patienceMs): Promise<T> {
    if (this.#isStopped) return Promise.reject(failures.stopped())
    this.#timer ??= this.#nextLook(false)
    return new Promise<unknown>((resolve, reject) => {
      const request = {
        start,
        resolve,
        reject,
        deadlineMs,
        doubts: 0,
        isDue: true,
        term: 0,
        leader: undefined,
        abandon: undefined,
      }
      this.#waiting.add(request)
      this.#attempt(request)
    }) as Promise<T>
  }

  get isIdle(): boolean {
    return this.#waiting.size === 0
  }

  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
    for (const request of this.#waiting) this.#giveUp(request, failures.stopped)
  }

  #attempt(request: Request): void {
    const { leader, term } = this.#standing
    if (leader === undefined) return
    request.abandon?.()
    request.leader = leader
    request.term = term
    request.isDue = false
    request.doubts += 1
    request.abandon = request.start({
      leader,
      followsDoubt: request.doubts > 1,
      done: (value) => {
        this.#end(request)
        request.resolve(value)
      },
      refused: () => {
        request.doubts -= 1
        request.isDue = true
      },
      lost: () => {
        request.isDue = true
      },
      failed: (error) => {
        this.#end(request)
        request.reject(error)
      },
    })
  }

  #end(request: Request): void {
    this.#waiting.delete(request)
    if (request.doubts > 1) request.abandon?.()
  }

  #look(): void {
    const nowMs = performance.now()
    const { leader, term } = this.#standing
    let isAnyDue = false
    for (const request of this.#waiting) {
      isAnyDue ||= request.isDue
      const hasMoved = request.leader !== leader || request.term !== term
      if (nowMs > request.deadlineMs) this.#giveUp(request, failures.noLeader)
      else if (hasMoved || request.isDue) this.#attempt(request)
    }
    this.#timer = this.#waiting.size > 0 ? this.#nextLook(isAnyDue) : undefined
  }

  #nextLook(isAnyDue: boolean): NodeJS.Timeout {
    return setTimeout(
      () => this.#look(),
      this.#standing.isLeader && !isAnyDue ? leaderLookMs : lookMs,
    )
  }

  #giveUp(request: Request, notDone: () => CallError): void {
    this.#waiting.delete(request)
    request.abandon?.()
    request.reject(request.doubts > 0 ? failures.timedOut() : notDone())
  }
}
