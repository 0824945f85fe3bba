import { HistoryRecorder } from '@quorate/properties/history'
import {
  type ClientRule,
  clientSigner,
  type NodeId,
  type Reply,
  type RequestForms,
  type RequestId,
  signedRequest,
} from '@quorate/protocol-api'
import type { KeyValueCommand, KeyValueResult } from '@quorate/state-machines/key-value-command'
import { encodeCommand } from '@quorate/state-machines/key-value-command'
import type { Simulator, Workload } from '../../simulation/simulator.ts'
import type { Step } from '../../simulation/steps/step.ts'
import { Answers } from '../../simulation/workload/answers.ts'
import { crashFaultClients } from '../../simulation/workload/key-value.ts'
import { MatchingAnswers, resultOf } from '../../simulation/workload/matching-answers.ts'
import { commandOf, type ParsedRequest, parseRequest } from '../scenario/request-text.ts'

type Ask = Extract<Step, { readonly kind: 'ask' }>

/** One client operation. The client may send it several times, and to several nodes. */
interface Operation {
  readonly client: number
  readonly asked: ParsedRequest
  readonly request: RequestId
  readonly answers: MatchingAnswers
  /** Its index in the history, and its invocation time; undefined until it is first sent. */
  called: { readonly number: number; readonly micros: number } | undefined
  answered: boolean
  /** The number of its attempts in the whole run, and how many of them were rejected. */
  attempts: number
  refusals: number
}

/**
 * Clients that send exactly the requests that a run's steps list, at the listed times, whatever the replies
 * are. An operation whose outcome they never learn stays pending in the history.
 *
 * A client's writes form sessions. Their sequence numbers are consecutive, whichever writes are listed.
 */
export class ListedClients implements Workload {
  readonly history = new HistoryRecorder<KeyValueCommand, KeyValueResult>()
  readonly answers = new Answers()
  private readonly asks: readonly Ask[]
  private readonly forms: RequestForms
  private readonly rule: ClientRule
  private readonly trustsRefusals: boolean
  private readonly operations = new Map<string, Operation>()
  private readonly byRequest = new Map<string, Operation>()

  /** @param endpoints the number of clients. Their reads and later sessions use client ids from there on. */
  constructor(
    asks: readonly Ask[],
    forms: RequestForms,
    rule: ClientRule = crashFaultClients,
    { nodes, endpoints }: { readonly nodes: number; readonly endpoints: number },
  ) {
    this.asks = asks
    this.forms = forms
    this.rule = rule
    this.trustsRefusals = rule.asks === 'one' && rule.matchingReplies(nodes) === 1
    const numbers = new Map<number, number>()
    for (const { client, operation, command } of asks) {
      const again = this.operations.get(`${client}.${operation}`)
      if (again) {
        again.attempts++
        continue
      }
      const asked = parseRequest(command)
      const stream = client + endpoints * streamOf(asked)
      const sequence = (numbers.get(stream) ?? 0) + 1
      numbers.set(stream, sequence)
      const request = { client: stream, sequence }
      const answers = new MatchingAnswers(rule.matchingReplies(nodes))
      const made: Operation = {
        client,
        asked,
        request,
        answers,
        called: undefined,
        answered: false,
        attempts: 1,
        refusals: 0,
      }
      this.operations.set(`${client}.${operation}`, made)
      this.byRequest.set(nameOf(request), made)
    }
  }

  start(simulator: Simulator): void {
    for (const ask of this.asks) simulator.at(ask.sentMicros, () => this.ask(simulator, ask))
  }

  private ask(simulator: Simulator, { client, operation: number, to, takesMicros }: Ask): void {
    const operation = this.operations.get(`${client}.${number}`) as Operation
    const { asked, request } = operation
    const isOfStore = asked.kind === 'write' || asked.kind === 'read'
    if (isOfStore && !operation.called) {
      const { nowMicros: micros } = simulator
      operation.called = { number: this.history.call(client, micros, asked.command), micros }
    }
    const signature =
      isOfStore && this.rule.signs
        ? simulator.signatures.sign(
            clientSigner(request.client),
            signedRequest(request, encodeCommand(asked.command)),
          )
        : undefined
    const command = commandOf(asked, this.forms, signature)
    simulator.requestListed(client, to, command, request, takesMicros)
  }

  woken(): void {
    // These clients wait for nothing.
  }

  replied(simulator: Simulator, client: number, { request, outcome }: Reply, from: NodeId): void {
    const operation = this.byRequest.get(nameOf(request))
    if (!operation?.called || operation.answered) return
    const { asked, called } = operation
    if (asked.kind !== 'write' && asked.kind !== 'read') return
    if (!operation.answers.note(from, outcome)) return
    if (outcome.kind !== 'done') {
      this.refused(operation)
      return
    }
    const result = resultOf(asked.command, outcome.result)
    if (result === undefined) return
    operation.answered = true
    this.history.return(called.number, simulator.nowMicros, result)
    const { event } = simulator.moment()
    this.answers.note(client, called.micros, from, event)
  }

  /**
   * A rejection is final for its attempt, so an operation that was rejected every time did not take effect.
   * If nodes may be Byzantine, a rejection proves nothing.
   */
  private refused(operation: Operation): void {
    if (!this.trustsRefusals || !operation.called) return
    operation.refusals++
    if (operation.refusals < operation.attempts) return
    operation.answered = true
    this.history.refuse(operation.called.number)
  }
}

/** Returns the client's request stream to which a request belongs: see `KeyValueWorkload`. */
function streamOf(asked: ParsedRequest): number {
  if (asked.kind === 'read') return 1
  return asked.kind === 'write' && asked.session > 1 ? asked.session : 0
}

function nameOf({ client, sequence }: RequestId): string {
  return `${client} ${sequence}`
}
