import type { Micros, NodeId, Reply, RequestId } from '@quorate/protocol-api'
import type { View } from '@quorate/protocol-api/contract/schema/type'
import { outcomeText, type ResultType } from '@quorate/reports/words/output-words'
import { storeResultWords } from '@quorate/simulator/experiments/words/run-words'
import { messageText } from './default-presentation.ts'
import type { ClientMessage } from './field-recording.ts'

/** A step of a node. */
interface Where {
  readonly node: NodeId
  readonly step: number
  readonly atMicros: Micros
}

/** Records the clients' requests and the replies to them. */
export class ClientRecorder {
  recorded: ClientMessage[] = []
  readonly #protocol: ResultType
  readonly #clients: number

  /** @param clients a simulated client uses a new id for each session, and the id modulo this count is the client */
  constructor(protocol: ResultType, clients = Number.POSITIVE_INFINITY) {
    this.#protocol = protocol
    this.#clients = clients
  }

  /** Starts a new window with each client's latest request, and the replies to that request. */
  begin(): void {
    const requests = this.recorded.filter(({ kind }) => kind === 'request')
    const latest = new Map(requests.map((one) => [one.client, one]))
    const kept = [...latest.values()].flatMap((sent) =>
      this.recorded
        .slice(this.recorded.indexOf(sent))
        .filter((one) => one.request === sent.request),
    )
    this.recorded = kept.map(({ arrival, ...message }) => ({
      ...message,
      step: -1,
      ...(arrival && { arrival: { ...arrival, step: -1 } }),
    }))
  }

  requested(request: RequestId, command: View, where: Where): void {
    const text = messageText(command)
    this.recorded.push({ kind: 'request', ...this.#identify(request), text, ...where })
  }

  replied(reply: Reply, where: Where): void {
    this.recorded.push({ ...this.#describe(reply), ...where })
  }

  /** Records that a reply reaches its client. */
  arrived(reply: Reply, { node, ...arrival }: Where): void {
    const { request, text } = this.#describe(reply)
    const index = this.recorded.findLastIndex(
      (one) =>
        one.kind !== 'request' &&
        !one.arrival &&
        one.request === request &&
        one.node === node &&
        one.text === text,
    )
    const sent = this.recorded[index]
    if (sent) this.recorded[index] = { ...sent, arrival }
  }

  #describe({ request, outcome }: Reply) {
    const kind = outcome.kind === 'refused' ? 'refusal' : 'reply'
    const text = outcomeText(outcome, this.#protocol, storeResultWords)
    return { kind, ...this.#identify(request), text } as const
  }

  #identify({ client, sequence }: RequestId) {
    return { client: client % this.#clients, request: `${client} ${sequence}` }
  }
}
