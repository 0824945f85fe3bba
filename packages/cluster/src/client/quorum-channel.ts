import { setTimeout as sleep } from 'node:timers/promises'
import { calls, decodeAnswer, putResponse } from '@quorate/core/machines/etcd'
import { decode, encode, equalBytes, type RequestId, signedRequest } from '@quorate/core/model'
import type { ClientKeys } from '../wire/client-keys.ts'
import { methods } from '../wire/etcd-api.ts'
import { CallError, codes, failures } from '../wire/method.ts'
import {
  maxSignedBytes,
  replyStatement,
  SignedCall,
  SignedReply,
  signedMethod,
  unknownClient,
  Verdict,
} from '../wire/signed-messages.ts'
import type { Call, Channel } from './channel.ts'
import { BadRequestError } from './client-errors.ts'
import type { Endpoint } from './endpoint.ts'
import { checkSendable, failureOf, finalError } from './failures.ts'
import { InFlightLimit } from './in-flight-limit.ts'
import { Sessions } from './sessions.ts'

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

/** The state of one request that is broadcast to all nodes. */
interface Poll {
  readonly call: Uint8Array
  readonly deadlineMs: number
  /** The verdicts so far, at most one from each node. */
  readonly verdicts: Uint8Array[]
  readonly errors: Map<Endpoint, string>
  wasSent: boolean
  isOver: boolean
}

/**
 * Sends each signed request to all n nodes, and accepts a reply that f + 1 of them have signed, where n >
 * 3f. One of those is honest (Castro and Liskov 1999, §4.1).
 */
export class QuorumChannel implements Channel {
  readonly #endpoints: readonly Endpoint[]
  readonly #keys: ClientKeys
  readonly #timeoutMs: number
  readonly #sessions: Sessions
  readonly #needed: number
  readonly #inFlight = new InFlightLimit(128)
  #isClosed = false

  constructor(endpoints: readonly Endpoint[], keys: ClientKeys, timeoutMs: number) {
    if (endpoints.length !== keys.nodes) {
      throw new BadRequestError(
        `the cluster has ${keys.nodes} nodes: give the endpoints of all, in the order of their keys`,
      )
    }
    this.#endpoints = endpoints
    this.#keys = keys
    this.#timeoutMs = timeoutMs
    this.#sessions = new Sessions(keys.newClient)
    this.#needed = Math.floor((keys.nodes - 1) / 3) + 1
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
    for (let requestId = this.#sessions.take(); ; requestId = this.#sessions.takeNew()) {
      const verdict = await this.#poll(call, this.#signed(requestId, body), deadlineMs)
      if (verdict.kind === 'done') {
        this.#sessions.release(requestId)
        return responseOf(call.what, verdict.result)
      }
      if (verdict.reason === unknownClient) {
        throw finalError(call.what, new CallError(codes.permissionDenied, unknownClient), false)
      }
    }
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

  async #poll({ what, effect }: Call, call: Uint8Array, deadlineMs: number): Promise<Verdict> {
    const poll: Poll = {
      call,
      deadlineMs,
      verdicts: [],
      errors: new Map(),
      wasSent: false,
      isOver: false,
    }
    const agreed = await new Promise<Uint8Array | undefined>((resolve) => {
      const finish = (verdict?: Uint8Array) => {
        poll.isOver = true
        clearTimeout(timer)
        resolve(verdict)
      }
      const timer = setTimeout(finish, Math.max(0, deadlineMs - performance.now()))
      const asked = this.#endpoints.map(async (endpoint, node) => {
        const verdict = await this.#callNode(endpoint, node, poll)
        if (verdict === undefined) return
        poll.verdicts.push(verdict)
        if (poll.verdicts.filter((other) => equalBytes(other, verdict)).length >= this.#needed)
          finish(verdict)
      })
      void Promise.all(asked).then(() => finish())
    })
    if (agreed) return decode(Verdict, agreed)
    const reasons = [
      `no ${this.#needed} nodes gave the same signed answer`,
      ...new Set(poll.errors.values()),
    ]
    const reason = this.#isClosed ? 'the client is closed' : reasons.join('; ')
    // Whatever a node reports, it may have forwarded the request.
    throw finalError(
      what,
      new CallError(codes.unavailable, reason),
      poll.wasSent && effect !== 'read',
    )
  }

  /** The verdict that a node has signed; undefined if it gives none. */
  async #callNode(endpoint: Endpoint, node: number, poll: Poll): Promise<Uint8Array | undefined> {
    while (!poll.isOver && !this.#isClosed) {
      try {
        const link = await endpoint.link()
        if (poll.isOver) break
        if (link.unsentBytes > maxUnsentBytes) link.close('it does not read')
        poll.wasSent = true
        const reply = await link.call(signedMethod, poll.call, poll.deadlineMs - performance.now())
        if (poll.isOver) break
        const { verdict, signature } = decode(SignedReply, reply)
        if (this.#keys.verify(node, replyStatement(poll.call, verdict), signature)) return verdict
        throw new Error(`${endpoint.name} does not sign with the key of node ${node}`)
      } catch (error) {
        // The message may come from a Byzantine node, so truncate and sanitize it.
        poll.errors.set(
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
