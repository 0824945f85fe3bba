import { FirstSeen } from '@quorate/properties/first-seen'
import type { Checker, Moment, NodeId, Output, Violation } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'

// The columns stored per committed entry: its term, and the term in which it was committed.
const termFact = 0
const committedInFact = 1

/**
 * Leader completeness: if an entry is committed in a given term, it is present in the logs of the
 * leaders of all higher terms (dissertation, figure 3.2, §3.6.3). Checked when a leader is elected.
 */
export class LeaderCompleteness implements Checker<Raft> {
  readonly property = 'leader completeness'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly committed = new FirstSeen(2)
  private lastCommitted = 0
  /** The indexes first committed in the current step. */
  private readonly newlyCommitted: { readonly index: number; readonly term: number }[] = []
  private readonly led: number[] = []

  output(_id: NodeId, output: Output): void {
    if (output.kind !== 'committed' || output.index <= this.lastCommitted) return
    this.newlyCommitted.push(output)
  }

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    if (this.newlyCommitted.length > 0) this.remember(id, node, moment)
    if (node.role === 'leader' && this.led[id] !== node.currentTerm) this.elected(id, node, moment)
  }

  private elected(id: NodeId, node: Raft, moment: Moment): void {
    this.led[id] = node.currentTerm
    // State-machine safety covers what the leader itself has committed.
    for (let index = node.commitIndex + 1; index <= this.lastCommitted; index += 1) {
      if (!this.committed.has(index)) continue
      if (this.committed.factAt(index, committedInFact) >= node.currentTerm) continue
      if (node.termAt(index) !== this.committed.factAt(index, termFact))
        this.report(id, node, index, moment)
    }
  }

  private remember(id: NodeId, node: Raft, moment: Moment): void {
    for (const { index, term } of this.newlyCommitted) {
      this.committed.note(index, id, moment.event)
      this.committed.noteFact(index, termFact, term)
      this.committed.noteFact(index, committedInFact, node.currentTerm)
      this.lastCommitted = Math.max(this.lastCommitted, index)
    }
    while (this.newlyCommitted.length > 0) this.newlyCommitted.pop()
  }

  private report(id: NodeId, node: Raft, index: number, moment: Moment): void {
    const entry = `entry ${index} of term ${this.committed.factAt(index, termFact)}`
    const committer = this.committed.nodeAt(index)
    this.violation ??= {
      property: this.property,
      message: `node ${id} leads term ${node.currentTerm} without ${entry}, which node ${committer} committed in term ${this.committed.factAt(index, committedInFact)}`,
      nodes: [committer, id],
      events: [this.committed.eventAt(index), moment.event],
    }
  }
}
