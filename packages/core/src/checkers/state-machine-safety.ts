import type { Checker, Moment, NodeId, Output, Violation } from '../model/index.ts'
import { FirstSeen } from './first-seen.ts'
import { PackedBytes } from './packed-bytes.ts'

const termFact = 0

/**
 * State-machine safety: if a node has committed an entry at an index, no node ever commits another
 * there (Ongaro and Ousterhout 2014, figure 3). The whole history counts, crashed nodes included.
 */
export class StateMachineSafety implements Checker {
  readonly property = 'state-machine safety'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By index: what was committed there first, and who did it. */
  private readonly commands = new PackedBytes()
  private readonly first = new FirstSeen(1)

  output(node: NodeId, output: Output, moment: Moment): void {
    if (output.kind !== 'committed' || this.violation) return
    const { index, command } = output
    // The types of a user's protocol may never have been checked.
    const term = output.term ?? 0
    if (!this.first.has(index)) {
      this.first.noteFact(index, termFact, term)
      this.commands.set(index, command)
      this.first.note(index, node, moment.event)
      return
    }
    const firstTerm = this.first.factAt(index, termFact)
    if (firstTerm === term && this.commands.isSame(index, command)) return
    const firstNode = this.first.nodeAt(index)
    this.violation = {
      property: this.property,
      message: `node ${node} committed another entry at index ${index} (term ${term}) than node ${firstNode} (term ${firstTerm})`,
      nodes: [firstNode, node],
      events: [this.first.eventAt(index), moment.event],
    }
  }
}
