import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { decode, encode, type RequestId, signedRequest } from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import { sequenceAfter } from '@quorate/state-machines'
import { calls, decodeAnswer, putResponse } from '@quorate/state-machines/etcd'
import { maxIdleSessionMs } from '@quorate/state-machines/session'
import type { ClientKeys } from '../wire/client-keys.ts'
import { methods } from '../wire/etcd-api.ts'
import { CallError, codes, failures } from '../wire/method.ts'
import {
  awaitMethod,
  maxSignedBytes,
  openingCommand,
  RequestOutcome,
  replyStatement,
  SignedCall,
  SignedReply,
  signedMethod,
  unknownClient,
} from '../wire/signed-messages.ts'
import type { Call, Channel } from './channel.ts'
import { BadRequestError } from './client-errors.ts'
import type { Endpoint } from './endpoint.ts'
import { checkSendable, failureOf, finalError } from './failures.ts'
import { InFlightLimit } from './in-flight-limit.ts'
import { nextRequestId } from './sessions.ts'

const commands = new Map<string, number>([
  [methods.range, calls.range],
  [methods.put, calls.put],
  [methods.delete, calls.delete],
  [methods.transaction, calls.transaction],
  [methods.compact, calls.compact],
])

const retryMs = 100
/** A node that leaves this much unread is disconnected, so that it cannot exhaust the client's memory. */
const maxUnsentBytes = 64 << 20

/** A session that is not in use. */
interface IdleSession {
  readonly lastRequest: RequestId
  readonly sinceMs: number
  /** It has sent `openingCommand`, and so may write. */
  readonly isOpen: boolean
}

/** The state of one request that is broadcast to all nodes. */
interface Broadcast {
  readonly call: Uint8Array
  readonly deadlineMs: number
  /** The outcomes so far, at most one from each node. */
  readonly outcomes: RequestOutcome[]
  readonly errors: Map<Endpoint, string>
  /** The nodes that it is submitted to. The others are only asked for its outcome. */
  readonly submittedTo: Set<number>
  /** The latest node that it was submitted to. */
  proposer: number
  wasSent: boolean
  isDone: boolean
}

/**
 * Sends each signed request to all n nodes, and accepts a reply that f + 1 of them have signed, where n >
 * 3f. One of those is honest (Castro and Liskov 1999, §4.1).
 *
 * Where every node proposes, a request should be in one block and not in n. So it is submitted to one node, and
 * the others are asked to await it. If that node fails or takes too long, it is submitted to the next one.
 */
export class QuorumChannel implements Channel {
  readonly #endpoints: readonly Endpoint[]
  readonly #keys: ClientKeys
  readonly #timeoutMs: number
  readonly #attemptTimeoutMs: number
  #idle: IdleSession[] = []
  readonly #replyQuorum: number
  readonly #inFlight = new InFlightLimit(128)
  /** The node that new requests are submitted to. Clients start at random ones, which spreads the load. */
  #proposer: number
  #isClosed = false

  constructor(
    endpoints: readonly Endpoint[],
    keys: ClientKeys,
    {
      timeoutMs,
      attemptTimeoutMs,
    }: { readonly timeoutMs: number; readonly attemptTimeoutMs: number },
  ) {
    if (endpoints.length !== keys.nodes) {
      throw new BadRequestError(
        `the cluster has ${keys.nodes} nodes: give the endpoints of all, in the order of their keys`,
      )
    }
    this.#endpoints = endpoints
    this.#keys = keys
    this.#timeoutMs = timeoutMs
    this.#attemptTimeoutMs = attemptTimeoutMs
    this.#proposer = randomInt(keys.nodes)
    this.#replyQuorum = Math.floor((keys.nodes - 1) / 3) + 1
  }

  call(call: Call): Promise<Uint8Array> {
    const deadlineMs = performance.now() + this.#timeoutMs
    return this.#inFlight.run(call.request, () => this.#send(call, deadlineMs))
  }

  async #send(call: Call, deadlineMs: number): Promise<Uint8Array> {
    const command = commands.get(call.method)
    if (command === undefined) throw notServed()
    checkSendable(call, deadlineMs)
    const body = Buffer.concat([Uint8Array.of(command), call.request])
    if (body.length > maxSignedBytes) throw finalError(call.what, failures.tooLarge(), false)
    const isWrite = call.effect !== 'read'
    for (;;) {
      const idle = this.#idle.pop()
      let requestId = idle
        ? nextRequestId(idle.lastRequest)
        : { client: this.#keys.newClient(), sequence: 1 }
      if (isWrite && (!idle?.isOpen || performance.now() - idle.sinceMs > maxIdleSessionMs)) {
        const opened = await this.#open(call, requestId, deadlineMs)
        if (opened === undefined) continue
        requestId = opened
      }
      const outcome = await this.#execute(call, requestId, body, deadlineMs)
      if (outcome.kind === 'done') {
        const isOpen = isWrite || idle?.isOpen === true
        this.#idle.push({ lastRequest: requestId, sinceMs: performance.now(), isOpen })
        return responseOf(call.what, outcome.result)
      }
      // The nodes may have refused a second copy of a write that they had run.
      if (isWrite) throw finalError(call.what, new CallError(codes.aborted, sessionExpired), true)
    }
  }

  /**
   * Prepares a session for writes. Any node can propose a signed request again, and request 1 runs again if its
   * session has expired in between. So request 1 is never a write, and writes name a recent log index, which
   * the nodes refuse in a session that was created again.
   * @returns the id of the next request; undefined if the session has expired
   */
  async #open(call: Call, requestId: RequestId, deadlineMs: number) {
    const opening: Call = { ...call, effect: 'read' }
    const outcome = await this.#execute(opening, requestId, openingCommand, deadlineMs)
    if (outcome.kind === 'refused') return undefined
    const next = nextRequestId(requestId)
    if (outcome.kind === 'done') return next
    return { ...next, sequence: Math.max(next.sequence, sequenceAfter(outcome.appliedIndex)) }
  }

  /** @returns `refused` only if the session has expired */
  async #execute(
    call: Call,
    requestId: RequestId,
    body: Uint8Array,
    deadlineMs: number,
  ): Promise<RequestOutcome> {
    const outcome = await this.#broadcast(call, this.#signed(requestId, body), deadlineMs)
    if (outcome.kind !== 'refused') return outcome
    if (outcome.reason === unknownClient) {
      throw finalError(call.what, new CallError(codes.permissionDenied, unknownClient), false)
    }
    // The idle sessions have probably expired too.
    this.#idle = []
    return outcome
  }

  open(): Promise<never> {
    return Promise.reject(notServed())
  }

  close(): void {
    this.#isClosed = true
    for (const endpoint of this.#endpoints) endpoint.close()
  }

  #signed(requestId: RequestId, body: Uint8Array): Uint8Array {
    return encode(SignedCall, {
      ...requestId,
      body,
      signature: this.#keys.sign(signedRequest(requestId, body)),
    })
  }

  async #broadcast(
    { what, effect }: Call,
    call: Uint8Array,
    deadlineMs: number,
  ): Promise<RequestOutcome> {
    const broadcast: Broadcast = {
      call,
      deadlineMs,
      outcomes: [],
      errors: new Map(),
      submittedTo: new Set([this.#proposer]),
      proposer: this.#proposer,
      wasSent: false,
      isDone: false,
    }
    const agreed = await new Promise<RequestOutcome | undefined>((resolve) => {
      const finish = (outcome?: RequestOutcome) => {
        broadcast.isDone = true
        clearTimeout(timer)
        clearInterval(attempts)
        resolve(outcome)
      }
      const timer = setTimeout(finish, Math.max(0, deadlineMs - performance.now()))
      const attempts = setInterval(() => this.#submitElsewhere(broadcast), this.#attemptTimeoutMs)
      const pending = this.#endpoints.map(async (endpoint, node) => {
        const outcome = await this.#callNode(endpoint, node, broadcast)
        if (outcome === undefined) return
        broadcast.outcomes.push(outcome)
        const trusted = trustedOutcome(broadcast.outcomes, this.#replyQuorum)
        if (trusted) finish(trusted)
      })
      void Promise.all(pending).then(() => finish())
    })
    if (agreed) return agreed
    const reasons = [
      `fewer than ${this.#replyQuorum} nodes returned matching signed replies`,
      ...new Set(broadcast.errors.values()),
    ]
    const reason = this.#isClosed ? 'the client is closed' : reasons.join('; ')
    // Whatever a node reports, it may have forwarded the request.
    throw finalError(
      what,
      new CallError(codes.unavailable, reason),
      broadcast.wasSent && effect !== 'read',
    )
  }

  /** After a reply the request has probably run. Nodes that ran it before the await arrived must be asked again. */
  #submitElsewhere(broadcast: Broadcast): void {
    const { submittedTo, outcomes } = broadcast
    broadcast.proposer = (broadcast.proposer + 1) % this.#endpoints.length
    this.#proposer = broadcast.proposer
    for (const [node, endpoint] of this.#endpoints.entries()) {
      if (submittedTo.has(node) || (node !== broadcast.proposer && outcomes.length === 0)) continue
      submittedTo.add(node)
      // The node gives the same outcome to the call that awaits it, which is the one that counts.
      void this.#callNode(endpoint, node, broadcast)
    }
  }

  /** The outcome that a node has signed; undefined if it gives none. */
  async #callNode(
    endpoint: Endpoint,
    node: number,
    broadcast: Broadcast,
  ): Promise<RequestOutcome | undefined> {
    while (!broadcast.isDone && !this.#isClosed) {
      const method = broadcast.submittedTo.has(node) ? signedMethod : awaitMethod
      try {
        const link = await endpoint.link()
        if (broadcast.isDone) break
        if (link.unsentBytes > maxUnsentBytes) link.close('its send buffer is full')
        broadcast.wasSent = true
        const reply = await link.call(
          method,
          broadcast.call,
          broadcast.deadlineMs - performance.now(),
        )
        if (broadcast.isDone) break
        const { verdict: outcome, signature } = decode(SignedReply, reply)
        if (this.#keys.verify(node, replyStatement(broadcast.call, outcome), signature))
          return decode(RequestOutcome, outcome)
        throw new Error(`${endpoint.name} does not sign with the key of node ${node}`)
      } catch (error) {
        if (node === broadcast.proposer && !broadcast.isDone) this.#submitElsewhere(broadcast)
        // The message may come from a Byzantine node, so truncate and sanitize it.
        broadcast.errors.set(
          endpoint,
          (error as Error).message.slice(0, 200).replaceAll(/\p{Cc}/gu, ' '),
        )
        if (!(error instanceof CallError) || failureOf(error) === 'invalid') break
        await sleep(retryMs, undefined, { ref: false })
      }
    }
    return undefined
  }
}

/**
 * The outcome that an honest node vouches for, once there is one.
 * @param quorum f + 1
 */
function trustedOutcome(
  outcomes: readonly RequestOutcome[],
  quorum: number,
): RequestOutcome | undefined {
  const latest = outcomes.at(-1) as RequestOutcome
  if (outcomes.filter((other) => RequestOutcome.equal(other, latest)).length >= quorum)
    return latest
  // Honest nodes may report different indexes. The median of 2f + 1 lies between two honest ones.
  const indexes = outcomes
    .filter(({ kind }) => kind !== 'refused')
    .map((outcome) => (outcome.kind === 'opened' ? outcome.appliedIndex : 0))
    .sort((one, other) => one - other)
  const appliedIndex = indexes.length >= 2 * quorum - 1 ? indexes.at(-quorum) : 0
  return appliedIndex ? { kind: 'opened', appliedIndex } : undefined
}

/** Converts the store's result to a response of etcd's API. */
function responseOf(what: string, result: Uint8Array): Uint8Array {
  const { code, revision, body } = decodeAnswer(result)
  if (code !== 0) throw finalError(what, new CallError(code, Buffer.from(body).toString()), false)
  // Every response has its header in the same field.
  return Buffer.concat([putResponse.encode({ header: { revision } }), body])
}

function notServed(): BadRequestError {
  return new BadRequestError(
    'a Byzantine cluster supports only reads, writes, transactions and status',
  )
}
