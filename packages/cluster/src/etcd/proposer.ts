import { PooledEncoder } from '@quorate/operating-system/pooled-encoder'
import {
  bytes,
  decode,
  type NodeId,
  natural,
  type Outcome,
  type Protocol,
  type RequestId,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import {
  type Answer,
  calls,
  decodeAnswer,
  encodeAnswer,
  encodeCall,
  keptAside,
  Refusal,
  rangeRequest,
} from '@quorate/state-machines/etcd'
import { InFlightLimit } from '../client/in-flight-limit.ts'
import {
  isFirstRequest,
  newSession,
  nextRequestId,
  openingRequest,
  Sessions,
} from '../client/sessions.ts'
import type { ProcessHost } from '../host/process-host.ts'
import { PeerCallError, type PeerCalls } from '../network/peer-calls.ts'
import { CallError, codes, failures } from '../wire/method.ts'
import { corruptFailure, type StoreGuard } from './comparison/store-guard.ts'
import { type Attempt, LeaderRequests, requestTimeoutMs } from './leader-requests.ts'
import { PendingResult } from './pending-result.ts'

const ForwardedWrite = struct({ client: natural, sequence: natural, command: bytes })
/** `applied` is the leader's applied index when it replied. */
const LeaderReply = union({ done: { result: bytes, applied: natural }, refused: { reason: text } })

/** Followers learn of a commit from the leader's next message. If none is sent within this time, one is forced. */
const announceMs = 10
/** How often a node without `statusOf` looks for its leader while it knows none. */
const leaderSearchMs = 100
/** The timeout of a request that is forwarded to the leader. */
const forwardMs = 4_000
/** A dummy read that forces a ReadIndex round. */
const dummyRead = encodeCall({
  call: calls.range,
  request: rangeRequest.encode({ key: '\0', countOnly: true }),
})
const openingCommand = encodeCall({ call: calls.leaseRevoke, request: openingRequest })
/** Further writes wait for a session. Opening one for each write of a burst would expire those of other nodes. */
const maxSessionsInUse = 2_048
/**
 * A larger result stays on the leader, since it would delay the heartbeats behind it. Only a command of a replica's
 * machine can have one, and the follower computes that result too. A follower of 0.8 does not look for its own.
 */
const maxForwardedResultBytes = 1 << 20
const noBytes = new Uint8Array()

/**
 * Proposes commands, and forwards them if another node is the leader. When a request resolves, the local
 * store has applied it. Retries reuse the request id, so a write is applied once even if the leader fails:
 * see `Sessions`.
 */
export class Proposer {
  /** Writes that wait for their commit. */
  pending = 0
  /** Writes that ended without a known commit. */
  failed = 0
  readonly #protocol: Protocol
  readonly #host: ProcessHost
  readonly #peers: PeerCalls
  readonly #guard: StoreGuard
  readonly #requests: LeaderRequests
  readonly #encoder = new PooledEncoder()
  readonly #sessions = new Sessions()
  readonly #inFlight = new InFlightLimit(maxSessionsInUse)
  /** The last id of the requests that need no session. */
  #lastSessionlessId = newSession()
  #barrier: Promise<unknown> | undefined
  #nextBarrier: Promise<unknown> | undefined
  /** Replies from the leader that wait for the local applied index to catch up. */
  readonly #behind = new Set<{ readonly applied: number; release(): void }>()
  readonly #announcement: NodeJS.Timeout
  readonly #leaderSearch: NodeJS.Timeout | undefined

  constructor(protocol: Protocol, host: ProcessHost, peers: PeerCalls, guard: StoreGuard) {
    this.#protocol = protocol
    this.#host = host
    this.#peers = peers
    this.#guard = guard
    this.#requests = new LeaderRequests(host)
    this.#announcement = setTimeout(() => {
      // A request that is in flight may carry the commit index.
      if (this.#requests.isIdle) this.#announce()
      else this.#announcement.refresh()
    }, announceMs).unref()
    // Such a node learns its leader only from a request, and refuses those of clients until then.
    if (protocol.statusOf === undefined) {
      this.#leaderSearch = setInterval(() => {
        if (host.status.leader === undefined && this.#requests.isIdle)
          this.catchUp().catch(() => {})
      }, leaderSearchMs).unref()
    }
    this.#serve('write', async (body, from) => {
      const { client, sequence, command } = decode(ForwardedWrite, body)
      const requestId = { client, sequence }
      let outcome = await this.proposeHere(protocol.requests.write?.(command), requestId)
      this.#announce()
      if (outcome.kind === 'done' && outcome.result instanceof PendingResult)
        outcome = {
          kind: 'done',
          result: await outcome.result.settled(performance.now() + forwardMs),
        }
      // The result comes from this node's store.
      const comparing = guard.untilCompared(failures.timedOut)
      if (comparing) await comparing
      const isKept = outcome.kind === 'done' && outcome.result.length > maxForwardedResultBytes
      return isKept && !peers.runsPreviousRelease(from) ? resultKeptAside : outcome
    })
    this.#serve('barrier', async () => {
      await this.catchUp()
      return { kind: 'done', result: noBytes }
    })
  }

  stop(): void {
    clearTimeout(this.#announcement)
    clearInterval(this.#leaderSearch)
    this.#requests.stop()
  }

  /** To be called after the node has applied entries. */
  applied(): void {
    const { appliedIndex, isLeader } = this.#host.status
    if (isLeader) this.#announcement.refresh()
    for (const waiting of this.#behind) {
      if (waiting.applied > appliedIndex) continue
      this.#behind.delete(waiting)
      waiting.release()
    }
  }

  /**
   * The read barrier (ReadIndex): resolves once the local store has every write that was acknowledged
   * before the call. Concurrent callers share one round. After a start, it also waits until the store has been
   * compared with the other members' stores.
   * @throws CallError
   */
  barrier(): Promise<unknown> {
    const caughtUp = this.catchUp()
    if (this.#guard.standing === 'trusted') return caughtUp
    return caughtUp.then(() => this.#guard.untilCompared(corruptFailure))
  }

  /** The same as `barrier`, for a caller that reads nothing from the store. @throws CallError */
  catchUp(): Promise<unknown> {
    this.#nextBarrier ??= this.#passBarrier(performance.now() + requestTimeoutMs)
    return this.#nextBarrier
  }

  async #passBarrier(deadlineMs: number): Promise<void> {
    // A round that is already in flight began too early for these callers.
    await this.#barrier
    this.#nextBarrier = undefined
    const { requests, statusOf } = this.#protocol
    // Without `statusOf`, a node that has started from a snapshot learns its applied index from the next commit.
    const canRead = requests.read && (statusOf || this.#host.status.appliedIndex > 0)
    const passed = canRead
      ? this.#confirmRead(deadlineMs)
      : this.#commitInOwnSession(openingCommand, deadlineMs)
    this.#barrier = passed.catch(() => {})
    await passed
  }

  #confirmRead(deadlineMs: number): Promise<Uint8Array> {
    return this.#requests.run<Uint8Array>((attempt) => {
      const read = this.#protocol.requests.read?.(dummyRead, false)
      // Raft answers reads on any node, Multi-Paxos on its leader only.
      let abandon: (() => void) | undefined
      const forget = this.#propose(read, this.#sessionlessId(), (outcome) => {
        if (outcome.kind === 'done') attempt.done(noBytes)
        else if (attempt.leader === this.#host.self) attempt.refused()
        else abandon = this.#forward('barrier', noBytes, attempt)
      })
      return () => (abandon ?? forget)()
    }, deadlineMs)
  }

  /** A linearizable read. @throws CallError */
  async read(question: Uint8Array): Promise<Answer> {
    await this.barrier()
    return checkedAnswer(this.#host.application.query(question))
  }

  /**
   * @param given the request id, if the client has sessions of its own
   * @throws CallError
   */
  async write(command: Uint8Array, given?: RequestId): Promise<Answer> {
    const deadlineMs = performance.now() + requestTimeoutMs
    let result: Uint8Array | undefined
    this.pending += 1
    const waiting = given ? undefined : this.#inFlight.acquire(command)
    try {
      if (waiting) {
        await waiting
        if (performance.now() > deadlineMs) throw failures.tooMany()
      }
      result = await (given
        ? this.#commit(command, given, deadlineMs)
        : this.#commitInOwnSession(command, deadlineMs))
      if (result === undefined) throw new CallError(codes.aborted, sessionExpired)
      if (result instanceof PendingResult) result = await result.settled(deadlineMs)
      const comparing = this.#guard.untilCompared(failures.timedOut)
      if (comparing) await comparing
    } catch (error) {
      this.failed += 1
      throw error
    } finally {
      this.pending -= 1
      if (!given) this.#inFlight.release(command)
    }
    return checkedAnswer(result)
  }

  /** The same as `write`, for a caller that ignores the result, and so need not wait for a comparison. @throws CallError */
  async commit(command: Uint8Array): Promise<void> {
    await this.#commitInOwnSession(command, performance.now() + requestTimeoutMs)
  }

  #commitInOwnSession(command: Uint8Array, deadlineMs: number): Promise<Uint8Array> {
    return this.#sessions.write(
      () => this.#openSession(deadlineMs),
      (requestId) => this.#commit(command, requestId, deadlineMs),
    )
  }

  #openSession(deadlineMs: number): Promise<RequestId> {
    return this.#requests.run<RequestId>((attempt) => {
      const requestId = newSession()
      const opening = { ...attempt, done: () => attempt.done(requestId) }
      return this.#submit(openingCommand, requestId, opening, () => attempt.refused())
    }, deadlineMs)
  }

  /** @returns undefined if the session has expired, and no attempt can have been applied */
  #commit(
    command: Uint8Array,
    requestId: RequestId,
    deadlineMs: number,
  ): Promise<Uint8Array | undefined> {
    return this.#requests.run<Uint8Array | undefined>((attempt) => {
      if (attempt.mayHaveApplied && isFirstRequest(requestId)) {
        attempt.failed(failures.timedOut())
        return undefined
      }
      return this.#submit(command, requestId, attempt, (reason) => {
        if (reason !== sessionExpired) attempt.refused()
        else if (attempt.mayHaveApplied) attempt.failed(failures.timedOut())
        else attempt.done(undefined)
      })
    }, deadlineMs)
  }

  /** One attempt at a write, which appends at most one entry to the log. */
  #submit(
    command: Uint8Array,
    requestId: RequestId,
    attempt: Attempt<Uint8Array>,
    refused: (reason: string) => void,
  ): () => void {
    if (attempt.leader !== this.#host.self) {
      const { client, sequence } = requestId
      const body = this.#encoder.encode(ForwardedWrite, { client, sequence, command })
      return this.#forward('write', body, attempt, refused)
    }
    return this.#propose(this.#protocol.requests.write?.(command), requestId, (outcome) =>
      outcome.kind === 'done' ? attempt.done(outcome.result) : refused(outcome.reason),
    )
  }

  /**
   * Registers a function that any node can call and that runs on the leader. It may run more than once.
   * @param run returns undefined if this node turns out not to lead
   */
  onLeader(
    method: string,
    run: (body: Uint8Array) => Promise<Uint8Array | undefined>,
  ): (body: Uint8Array) => Promise<Uint8Array> {
    this.#serve(method, async (body) => {
      const result = await run(body)
      return result ? { kind: 'done', result } : notTheLeader
    })
    return (body) =>
      this.#requests.run((attempt) => {
        if (attempt.leader !== this.#host.self) return this.#forward(method, body, attempt)
        run(body).then(
          (result) => (result ? attempt.done(result) : attempt.refused()),
          () => attempt.lost(),
        )
        return undefined
      })
  }

  /**
   * Proposes a protocol command locally, without forwarding or retries.
   * @throws CallError if there is no outcome in time
   */
  proposeHere(command: unknown, requestId = this.#sessionlessId()): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        forget()
        reject(failures.timedOut())
      }, requestTimeoutMs).unref()
      const forget = this.#propose(command, requestId, (outcome) => {
        clearTimeout(timer)
        resolve(outcome)
      })
    })
  }

  #propose(command: unknown, requestId: RequestId, answer: (outcome: Outcome) => void): () => void {
    this.#host.propose(command, requestId, answer)
    return () => this.#host.forget(requestId, answer)
  }

  #sessionlessId(): RequestId {
    this.#lastSessionlessId = nextRequestId(this.#lastSessionlessId)
    return this.#lastSessionlessId
  }

  /** A read triggers a round of heartbeats, which carry the commit index. */
  #announce(): void {
    // Without reads the barrier is a write, whose commit would have to be announced in turn.
    if (this.#protocol.requests.read === undefined) return
    if (this.#host.status.isLeader && this.#nextBarrier === undefined)
      this.catchUp().catch(() => {})
  }

  #serve(method: string, run: (body: Uint8Array, from: NodeId) => Promise<Outcome>): void {
    this.#peers.serve(method, async (body, from) => {
      const outcome = this.#host.status.isLeader ? await run(body, from) : notTheLeader
      const applied = this.#host.status.appliedIndex
      return this.#encoder.encode(
        LeaderReply,
        outcome.kind === 'done' ? { kind: 'done', result: outcome.result, applied } : outcome,
      )
    })
  }

  #forward(
    method: string,
    body: Uint8Array,
    attempt: Attempt<Uint8Array>,
    refused: (reason: string) => void = () => attempt.refused(),
  ): () => void {
    let isAbandoned = false
    const waiting = { applied: 0, release: () => {} }
    const take = (answer: Uint8Array) => {
      if (isAbandoned) return
      const reply = decode(LeaderReply, answer)
      if (reply.kind === 'refused') return refused(reply.reason)
      if (reply.applied <= this.#host.status.appliedIndex) return attempt.done(reply.result)
      waiting.applied = reply.applied
      waiting.release = () => attempt.done(reply.result)
      this.#behind.add(waiting)
    }
    this.#peers
      .call(attempt.leader, method, body, forwardMs)
      .then(take)
      .catch((error: unknown) => {
        if (isAbandoned) return
        if (error instanceof PeerCallError && !error.wasSent) attempt.refused()
        else attempt.lost()
      })
    return () => {
      isAbandoned = true
      this.#behind.delete(waiting)
    }
  }
}

const notTheLeader: Outcome = { kind: 'refused', reason: 'not the leader', leader: undefined }
const resultKeptAside: Outcome = {
  kind: 'done',
  result: encodeAnswer(0, new Refusal(keptAside, '')),
}

/** @throws CallError if the store refused */
function checkedAnswer(result: Uint8Array): Answer {
  const answer = decodeAnswer(result)
  if (answer.code === 0 || answer.code === keptAside) return answer
  throw new CallError(answer.code, Buffer.from(answer.body).toString())
}
