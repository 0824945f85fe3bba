import type { Checker, Moment, NodeId, Output, RequestId, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'

/** Validity of a log: a client sent each committed request. A changed command shows in the replies instead. */
export class SentRequests implements Checker {
  readonly property = 'validity'
  readonly kind = 'safety'
  violation: Violation | undefined
  readonly #wasSent: (request: RequestId) => boolean | undefined
  #requests = 0
  #lastIndex = -1

  /** @param wasSent returns undefined if it cannot tell */
  constructor(wasSent: (request: RequestId) => boolean | undefined) {
    this.#wasSent = wasSent
  }

  get examined(): Examined {
    return examined(this.#requests, 'request')
  }

  output(node: NodeId, output: Output, { event }: Moment): void {
    if (output.kind !== 'committed' || output.index <= this.#lastIndex || !output.request) return
    this.#lastIndex = output.index
    const wasSent = this.#wasSent(output.request)
    if (wasSent !== undefined) this.#requests++
    if (wasSent !== false) return
    const { client, sequence } = output.request
    const message = `node ${node} committed request ${sequence} of client ${client}, which no client sent`
    this.violation ??= { property: this.property, message, nodes: [node], events: [event] }
  }
}
