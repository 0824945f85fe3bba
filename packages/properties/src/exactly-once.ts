import type { Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { FirstSeen } from './first-seen.ts'

/** The only column stored per request: the index at which it ran. */
const indexFact = 0

/**
 * Exactly-once: however often a client retries a request, the state machine runs it at only one index.
 * (Whether it runs at all shows in the responses, which the linearizability checker covers.)
 */
export class ExactlyOnce implements Checker {
  readonly property = 'exactly once'
  readonly kind = 'safety'
  violation: Violation | undefined
  private requests = 0
  /** The requests of each client that ran, by sequence number. */
  private readonly ran = new Map<number, FirstSeen>()

  get examined(): Examined {
    return examined(this.requests, 'request')
  }

  /** The index at which a request first ran, or undefined if it has not. */
  indexOf(client: number, sequence: number): number | undefined {
    const first = this.ran.get(client)
    return first?.has(sequence) ? first.factAt(sequence, indexFact) : undefined
  }

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'committed' || !output.applied || !output.request) return
    const { client, sequence } = output.request
    let first = this.ran.get(client)
    if (!first) {
      first = new FirstSeen(1)
      this.ran.set(client, first)
    }
    if (!first.has(sequence)) {
      this.requests++
      first.note(sequence, node, moment.event)
      first.noteFact(sequence, indexFact, output.index)
      return
    }
    const index = first.factAt(sequence, indexFact)
    if (index === output.index || this.violation) return
    const firstNode = first.nodeAt(sequence)
    this.violation = {
      property: this.property,
      message: `request ${sequence} of client ${client} ran at index ${index} on node ${firstNode} and at index ${output.index} on node ${node}`,
      nodes: [firstNode, node],
      events: [first.eventAt(sequence), moment.event],
    }
  }
}
