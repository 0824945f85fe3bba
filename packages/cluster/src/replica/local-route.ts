import type { RequestId } from '@quorate/protocol-api'
import type { Raft } from '@quorate/protocols/raft/raft'
import { type Answer, decodeAnswer, keptAside, rangeRequest } from '@quorate/state-machines/etcd'
import { type Failure, failureOf } from '../client/failures.ts'
import type { CallOptions, OpenStream, StreamListener } from '../client/link.ts'
import type { Route, Target } from '../client/retrying-channel.ts'
import type { EtcdService } from '../etcd/etcd-service.ts'
import { requestTimeoutMs } from '../etcd/leader-requests.ts'
import { PendingResult } from '../etcd/pending-result.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { ClusterNode } from '../node/cluster-node.ts'
import { callOnce } from '../wire/call-once.ts'
import { methods } from '../wire/etcd-api.ts'
import {
  CallError,
  type Connection,
  callErrorOf,
  codes,
  failures,
  type Method,
  type StreamMethod,
} from '../wire/method.ts'
import type { DeferredEntries } from './machine/deferred-entries.ts'
import { packOutcome } from './machine/formats.ts'

/** The method for commands of the user's machine. It is not exposed on any port. */
export const runMethod = 'run'
/** The read barrier of the user's state: it waits for every write and every command that was acknowledged before. */
export const catchUpMethod = 'catch up'
/** Any linearizable read is a barrier for the store. */
const dummyRead = rangeRequest.encode({ key: '\0', countOnly: true })

/** The proposer looks for expired requests only now and then. */
const marginMs = 1_000

export const replicaClosed = 'the replica is closed'

export function closedError(): CallError {
  return new CallError(codes.unavailable, replicaClosed)
}

/** Routes the library's calls to the node in this process, which forwards them to the leader. */
export class LocalRoute implements Route, Target {
  readonly closedMessage = replicaClosed
  readonly #service: EtcdService
  readonly #host: ProcessHost
  readonly #deferred: DeferredEntries
  readonly #connection: Connection = { unreadBytes: 0, close: () => {} }
  /** A callback to fail each pending call. */
  readonly #waiting = new Set<(error: unknown) => void>()

  constructor({ clientSide, host }: ClusterNode, deferred: DeferredEntries) {
    this.#deferred = deferred
    this.#service = clientSide.etcd as EtcdService
    this.#host = host
  }

  target(): Target {
    return this
  }

  failed(_target: Target, error: CallError): Failure {
    return failureOf(error)
  }

  close(): void {
    // The service would otherwise wait for these calls when it stops, although their callers are gone.
    if (this.#waiting.size > 0) this.#service.proposer.stop()
    for (const fail of this.#waiting) fail(closedError())
  }

  call(
    method: string,
    body: Uint8Array,
    timeoutMs: number,
    options: CallOptions = {},
  ): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const forget = () => {
        clearTimeout(timer)
        this.#waiting.delete(fail)
      }
      const fail = (error: unknown) => {
        forget()
        reject(callErrorOf(error))
      }
      // The proposer ends a command that has a session within its own timeout, and a timer for each is not cheap.
      const endsInTime =
        method === runMethod && options.name && timeoutMs > requestTimeoutMs + marginMs
      const timer = endsInTime
        ? undefined
        : setTimeout(() => fail(failures.timedOut()), Math.max(0, timeoutMs))
      const succeed = (answer: Uint8Array) => {
        forget()
        resolve(answer)
      }
      const deadlineMs = performance.now() + timeoutMs
      const succeedOnceCaughtUp = (answerOf: () => Uint8Array) => {
        const { latest } = this.#deferred
        if (latest) latest.settled(deadlineMs).then(() => succeed(answerOf()), fail)
        else succeed(answerOf())
      }
      this.#waiting.add(fail)
      if (method === catchUpMethod) {
        this.#callStore(methods.range, dummyRead, options).then(
          (answer) => succeedOnceCaughtUp(() => answer),
          fail,
        )
        return
      }
      if (method !== runMethod) {
        this.#callStore(method, body, options).then(succeed, fail)
        return
      }
      const { leader, isLeader, term } = this.#host.status
      if (leader === undefined) return fail(failures.noLeader())
      this.#service.proposer.write(body, options.name).then((answer) => {
        if (isLeader && this.#host.status.term === term) succeed(answer.body)
        // If another replica has answered, the caller's next read must still find the command in this replica's state.
        else succeedOnceCaughtUp(() => this.#ownOutcome(options.name, answer))
      }, fail)
    })
  }

  open(path: string, listener: StreamListener): OpenStream {
    const stream = { isFull: false, onDrain: () => {}, send: listener.message, end: listener.ended }
    const handler = (this.#service.methods.get(path) as StreamMethod).open(stream, {
      connection: this.#connection,
    })
    return {
      send: (body) => stream.isFull || handler.message(body),
      close: () => {
        if (stream.isFull) return
        stream.isFull = true
        handler.ended()
      },
    }
  }

  /**
   * The outcome that this replica has computed. The leader may have another text of the command, and does not forward a
   * large result. Its answer counts only if the session has expired meanwhile.
   */
  #ownOutcome(request: RequestId | undefined, forwarded: Answer): Uint8Array {
    const session = request && (this.#host.node as Raft).sessions.get(request.client)
    if (session !== undefined && session.sequence === request?.sequence) {
      const { result } = session
      return decodeAnswer(result instanceof PendingResult ? (result.result as Uint8Array) : result)
        .body
    }
    if (forwarded.code !== keptAside) return forwarded.body
    const thrown =
      'the command was done, but its result is too large to forward from the leader. Return less, or raise maxSessions'
    return packOutcome({ thrown }, '')
  }

  async #callStore(path: string, body: Uint8Array, options: CallOptions): Promise<Uint8Array> {
    return await callOnce(this.#service.methods.get(path) as Method, body, {
      connection: this.#connection,
      ...options,
    })
  }
}
