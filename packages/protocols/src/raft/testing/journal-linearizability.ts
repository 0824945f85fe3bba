import {
  type Checker,
  decode,
  type Moment,
  type NodeId,
  type Outcome,
  type RequestId,
  text,
  type Violation,
} from '@quorate/protocol-api'

/**
 * Checks linearizability for a journal, whose replies give its number of writes. An operation that begins after
 * another has completed must see at least as many writes, and a write must see one more.
 */
export class JournalLinearizability implements Checker {
  readonly property = 'linearizability'
  readonly kind = 'safety'
  violation: Violation | undefined
  private answered = 0
  private readonly floors = new Map<string, number>()

  /** A client begins an operation; a retry belongs to the first attempt. */
  asked(request: RequestId): void {
    this.floors.set(`${request.client}.${request.sequence}`, this.answered)
  }

  replied(node: NodeId, request: RequestId, outcome: Outcome, moment: Moment): void {
    const floor = this.floors.get(`${request.client}.${request.sequence}`)
    if (outcome.kind !== 'done' || floor === undefined) return
    const result = decode(text, outcome.result)
    const isWrite = /^\d+$/.test(result)
    const count = isWrite ? Number(result) : result.split(' ').filter((line) => line !== '').length
    if (count < floor + (isWrite ? 1 : 0)) {
      this.violation ??= {
        property: this.property,
        message: `node ${node} answered ${request.client}.${request.sequence} from ${count} writes, though ${floor} had been answered before`,
        nodes: [node],
        events: [moment.event],
      }
    }
    this.answered = Math.max(this.answered, count)
  }
}
