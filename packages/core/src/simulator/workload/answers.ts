import { NumberRows } from '../../checkers/number-rows.ts'
import type { Micros, NodeId } from '../../model/index.ts'

/** The answer to the operation that this client called at this time: a client has one at a time. */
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

/** Where and when each answer came from, to name it in a violation. */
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

  /** The answer to an operation, if it had one. */
  to(client: number, callMicros: Micros): Answer | undefined {
    for (const answer of this) {
      if (answer.client === client && answer.callMicros === callMicros) return answer
    }
    return undefined
  }

  /** In the order in which they came. */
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
