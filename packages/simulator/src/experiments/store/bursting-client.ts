import type { Micros, RequestId } from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import { type Answer, decodeAnswer } from '@quorate/state-machines/etcd/answer'
import { calls, encodeCall } from '@quorate/state-machines/etcd/calls'
import { putRequest } from '@quorate/state-machines/etcd/messages'
import type { Simulator } from '../../simulation/simulator.ts'
import { type Script, ScriptClient } from './script.ts'

/** Revoking lease 0 changes nothing. */
const opening = encodeCall({ call: calls.leaseRevoke, request: new Uint8Array() })
const burstPut = encodeCall({ call: calls.put, request: putRequest.encode({ key: 'burst' }) })

/**
 * A client that sometimes sends more writes at once than the cluster has sessions, so that all sessions expire.
 * Like real nodes and the client library, it never retries the first request of a session, which would run again.
 */
export class BurstingClient extends ScriptClient {
  private readonly maxSessions: number

  constructor(simulator: Simulator, client: number, timeoutMicros: Micros, maxSessions: number) {
    super(simulator, client, timeoutMicros)
    this.maxSessions = maxSessions
  }

  override *write(body: Uint8Array, attempts: number): Script<Answer | undefined> {
    // Bursts then add about one put per write, whatever their size.
    if (this.simulator.workloadRandom.bernoulli(1 / (this.maxSessions + 1))) this.burst()
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      if (!this.hasSession() && !(yield* this.writeInSession(opening, 1))) continue
      const answer = yield* this.writeInSession(body, attempts)
      if (answer !== 'expired') return answer
    }
    return undefined
  }

  protected hasSession(): boolean {
    return this.writes > 0
  }

  /** Returns `expired` only if no attempt can have been applied. */
  private *writeInSession(
    body: Uint8Array,
    attempts: number,
  ): Script<Answer | 'expired' | undefined> {
    this.writes += 1
    const command = this.simulator.options.protocol.requests.write?.(body)
    let mayHaveApplied = false
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      const outcome = yield* this.attempt(command, this.lastWrite, attempt)
      if (outcome?.kind === 'done') return decodeAnswer(outcome.result)
      if (outcome?.reason === sessionExpired) {
        this.leaveSession()
        return mayHaveApplied ? undefined : 'expired'
      }
      mayHaveApplied ||= outcome === undefined
    }
    this.leaveSession()
    return undefined
  }

  /** Each put has a new session and is sent once. Nothing waits for the replies. */
  private burst(): void {
    const command = this.simulator.options.protocol.requests.write?.(burstPut)
    for (let sent = 0; sent <= this.maxSessions; sent += 1) {
      this.leaveSession()
      const request: RequestId = { ...this.lastWrite, sequence: 1 }
      this.simulator.request(this.client, this.node, command, request)
    }
    this.leaveSession()
  }
}
