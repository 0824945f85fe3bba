import type { AnyNode, ExecutedBatches, Moment, NodeId } from '@quorate/protocol-api'
import { FirstSeen } from './first-seen.ts'
import { StateMachineSafety } from './state-machine-safety.ts'

const entriesFact = 0

/**
 * State-machine safety for a protocol that orders batches of entries. An empty batch produces no
 * output, so the entries alone cannot tell a node that executed an empty batch in place of another
 * from a node that is behind. This checker also requires that nodes which have executed the same
 * number of batches have executed the same number of entries.
 */
export class BatchedStateMachineSafety<N extends AnyNode> extends StateMachineSafety {
  private readonly executedBy: (node: N) => ExecutedBatches
  /** By number of batches: the first node that reached it, and how many entries it had. */
  private readonly lengths = new FirstSeen(1)

  constructor(executedBy: (node: N) => ExecutedBatches) {
    super()
    this.executedBy = executedBy
  }

  stepped(id: NodeId, node: N, { event }: Moment): void {
    const { batches, entries } = this.executedBy(node)
    const { lengths } = this
    if (!lengths.has(batches)) {
      lengths.note(batches, id, event)
      lengths.noteFact(batches, entriesFact, entries)
      return
    }
    const firstEntries = lengths.factAt(batches, entriesFact)
    if (entries === firstEntries || this.violation) return
    const first = lengths.nodeAt(batches)
    this.violation = {
      property: this.property,
      message: `nodes ${first} and ${id} executed different batches: after batch ${batches}, the log ends at index ${firstEntries} on node ${first} and at index ${entries} on node ${id}`,
      nodes: [first, id],
      events: [lengths.eventAt(batches), event],
    }
  }
}
