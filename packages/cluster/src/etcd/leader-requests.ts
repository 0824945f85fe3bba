import type { NodeId } from '@quorate/protocol-api'
import type { ProcessHost } from '../host/process-host.ts'
import { type CallError, failures } from '../wire/method.ts'

/** Every request succeeds or fails within this time. */
export const requestTimeoutMs = 7_000
/** How often pending requests are checked for retries and timeouts. */
const pollMs = 10
/** The same on a leader with no retry due. It is longer because each poll wakes the process. */
const leaderPollMs = 50

/**
 * One attempt at a request to the leader. At most one of these callbacks is called: none if the outcome is
 * never learned.
 */
export interface Attempt<T> {
  readonly leader: NodeId
  /** Whether an earlier attempt may have taken effect. */
  readonly mayHaveApplied: boolean
  done(value: T): void
  /** This attempt has certainly done nothing. */
  refused(): void
  /** This attempt will get no response, and may have taken effect. */
  lost(): void
  failed(error: CallError): void
}

/** @returns a function that cancels the attempt */
type Try<T> = (attempt: Attempt<T>) => (() => void) | undefined

interface Request {
  readonly start: Try<unknown>
  readonly resolve: (value: unknown) => void
  readonly reject: (error: CallError) => void
  readonly deadlineMs: number
  /** The attempts that were not refused. */
  uncertainAttempts: number
  /** Whether the last attempt has ended. A slow leader gets no duplicates, which would only slow it down more. */
  isDue: boolean
  term: number
  leader: NodeId | undefined
  abandon: (() => void) | undefined
}

/** Retries idempotent requests to the leader until they succeed or time out. */
export class LeaderRequests {
  readonly #host: ProcessHost
  readonly #waiting = new Set<Request>()
  #timer: NodeJS.Timeout | undefined
  #isStopped = false
  /** How many peers have turned out not to lead. */
  #wrongGuesses = 0

  constructor(host: ProcessHost) {
    this.#host = host
  }

  /** @throws CallError: `timedOut` if it may have taken effect */
  run<T>(start: Try<T>, deadlineMs = performance.now() + requestTimeoutMs): Promise<T> {
    if (this.#isStopped) return Promise.reject(failures.stopped())
    this.#timer ??= this.#schedulePoll(false)
    return new Promise<unknown>((resolve, reject) => {
      const request = {
        start,
        resolve,
        reject,
        deadlineMs,
        uncertainAttempts: 0,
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

  /** Without `statusOf`, a follower does not know its leader, and tries its peers in turn as a client would. */
  #target(): { readonly leader: NodeId | undefined; readonly term: number } {
    const { status, protocol, peers } = this.#host
    if (status.leader !== undefined || protocol.statusOf) return status
    return { leader: peers[this.#wrongGuesses % peers.length], term: status.term }
  }

  #guessAgain(wrong: NodeId): void {
    if (this.#target().leader !== wrong) return
    this.#host.presumedLeader = undefined
    this.#wrongGuesses += 1
  }

  #attempt(request: Request): void {
    const { leader, term } = this.#target()
    if (leader === undefined) return
    request.abandon?.()
    request.leader = leader
    request.term = term
    request.isDue = false
    request.uncertainAttempts += 1
    request.abandon = request.start({
      leader,
      mayHaveApplied: request.uncertainAttempts > 1,
      done: (value) => {
        if (leader !== this.#host.self) this.#host.presumedLeader = leader
        this.#end(request)
        request.resolve(value)
      },
      refused: () => {
        request.uncertainAttempts -= 1
        request.isDue = true
        this.#guessAgain(leader)
      },
      lost: () => {
        request.isDue = true
        this.#guessAgain(leader)
      },
      failed: (error) => {
        this.#end(request)
        request.reject(error)
      },
    })
  }

  #end(request: Request): void {
    this.#waiting.delete(request)
    if (request.uncertainAttempts > 1) request.abandon?.()
  }

  #poll(): void {
    const nowMs = performance.now()
    const { leader, term } = this.#target()
    let isAnyDue = false
    for (const request of this.#waiting) {
      isAnyDue ||= request.isDue
      const hasMoved = request.leader !== leader || request.term !== term
      if (nowMs > request.deadlineMs) this.#giveUp(request, failures.noLeader)
      else if (hasMoved || request.isDue) this.#attempt(request)
    }
    this.#timer = this.#waiting.size > 0 ? this.#schedulePoll(isAnyDue) : undefined
  }

  #schedulePoll(isAnyDue: boolean): NodeJS.Timeout {
    return setTimeout(
      () => this.#poll(),
      this.#host.status.isLeader && !isAnyDue ? leaderPollMs : pollMs,
    )
  }

  #giveUp(request: Request, notDone: () => CallError): void {
    this.#waiting.delete(request)
    request.abandon?.()
    request.reject(request.uncertainAttempts > 0 ? failures.timedOut() : notDone())
  }
}
