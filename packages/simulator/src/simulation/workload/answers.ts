import { NumberRows } from '@quorate/properties/number-rows'
import type { Micros, NodeId } from '@quorate/protocol-api'

/** The reply to the operation that this client invoked at this time. A client has one operation at a time. */
export interface Answer {
  readonly client: number
  readonly callMicros: Micros
  readonly node: NodeId
  readonly event: number
}

const clientAt = 0
const callAt = 1
const nodeAt = 2
const eventAt = 3

/** The node and event of each reply, so that a violation can name them. */
export class Answers implements Iterable<Answer> {
  private readonly rows = new NumberRows(4)
  private count = 0

  note(client: number, callMicros: Micros, node: NodeId, event: number): void {
    const row = this.count++
    this.rows.set(row, clientAt, client)
    this.rows.set(row, callAt, callMicros)
    this.rows.set(row, nodeAt, node)
    this.rows.set(row, eventAt, event)
  }

  /** The reply to an operation, if it had one. */
  to(client: number, callMicros: Micros): Answer | undefined {
    for (const answer of this) {
      if (answer.client === client && answer.callMicros === callMicros) return answer
    }
    return undefined
  }

  /** In order of arrival. */
  *[Symbol.iterator](): Generator<Answer, void> {
    for (let row = 0; row < this.count; row++) {
      yield {
        client: this.rows.get(row, clientAt),
        callMicros: this.rows.get(row, callAt),
        node: this.rows.get(row, nodeAt),
        event: this.rows.get(row, eventAt),
      }
    }
  }
}
