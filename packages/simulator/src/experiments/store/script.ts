import type { Micros, NodeId, Outcome, RequestId } from '@quorate/protocol-api'
import { type Answer, decodeAnswer } from '@quorate/state-machines/etcd/answer'
import type { Simulator } from '../../simulation/simulator.ts'

/** A script waits for a timeout, or for the reply to a request if that comes sooner. */
export interface Wait {
  readonly micros: Micros
  readonly request?: RequestId
  /** Only a reply from this node counts. */
  readonly node?: NodeId
}

/** One client's behaviour as a generator. Each `yield` lets virtual time pass. */
export type Script<Result = void> = Generator<Wait, Result, Outcome | undefined>

const restMicros = 20_000

/**
 * Sends the requests of one script. Request ids follow `KeyValueWorkload`: stream 1 reads, and the others
 * write.
 */
export class ScriptClient {
  /** The node for the next request. After a reply, the node that sent it. */
  node: NodeId
  protected readonly simulator: Simulator
  protected readonly client: number
  protected writes = 0
  private readonly timeoutMicros: Micros
  private session = 2
  private reads = 0

  constructor(simulator: Simulator, client: number, timeoutMicros: Micros) {
    this.timeoutMicros = timeoutMicros
    this.simulator = simulator
    this.client = client
    this.node = client % simulator.options.nodes
  }

  /** Returns undefined if no attempt got a reply. */
  *read(body: Uint8Array, attempts: number): Script<Answer | undefined> {
    this.reads += 1
    const command = this.simulator.options.protocol.requests.read?.(body, false)
    return yield* this.ask(command, this.name(1, this.reads), attempts)
  }

  *write(body: Uint8Array, attempts: number): Script<Answer | undefined> {
    this.writes += 1
    const command = this.simulator.options.protocol.requests.write?.(body)
    const answer = yield* this.ask(command, this.name(this.session, this.writes), attempts)
    // The write may still run, so its session is not used again.
    if (answer === undefined) this.leaveSession()
    return answer
  }

  /** The request id of the latest write, if it got a reply. */
  get lastWrite(): RequestId {
    return this.name(this.session, this.writes)
  }

  protected leaveSession(): void {
    this.session += 1
    this.writes = 0
  }

  private name(stream: number, sequence: number): RequestId {
    return { client: this.client + this.simulator.options.clients * stream, sequence }
  }

  private *ask(command: unknown, request: RequestId, attempts: number): Script<Answer | undefined> {
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      const outcome = yield* this.attempt(command, request, attempt)
      if (outcome?.kind === 'done') return decodeAnswer(outcome.result)
    }
    return undefined
  }

  /** Sends a request once. If that fails, it chooses the node for the next attempt. */
  protected *attempt(
    command: unknown,
    request: RequestId,
    attempt: number,
  ): Script<Outcome | undefined> {
    const { simulator } = this
    simulator.request(this.client, this.node, command, request)
    const outcome = yield { micros: this.timeoutMicros * (1 + attempt), request, node: this.node }
    if (outcome?.kind === 'done') return outcome
    this.node = outcome?.leader ?? simulator.workloadRandom.below(simulator.options.nodes)
    if (outcome && outcome.leader === undefined) yield { micros: restMicros * (1 + attempt) }
    return outcome
  }
}
