import type { Checker, Moment, NodeId, Output, Violation } from '../model/index.ts'
import { FirstSeen } from './first-seen.ts'

/** The one fact that is kept of a request: the index at which it ran. */
const indexFact = 0

/**
 * Exactly-once: however often a client repeats a request, the machine runs it at one index only.
 * (Whether it runs at all shows in the client's answers, which linearizability checks.)
 */
export class ExactlyOnce implements Checker {
  readonly property = 'exactly once'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** The requests of each client that ran, by sequence number. */
  private readonly ran = new Map<number, FirstSeen>()

  /** The index at which the machine ran a request first; undefined if it did not. */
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
