import type { Checker, Moment, NodeId, Violation } from '../../../model/index.ts'
import type { Raft } from '../raft.ts'

const noTerm = -1

/**
 * One lease: while a leader trusts its lease, nobody else leads (dissertation, §6.4.1). Otherwise a read may be
 * out of date, but only if a client asks the old leader at that very moment. So this is checked whenever a leader
 * is elected, whether anybody reads or not.
 */
export class OneLease implements Checker<Raft> {
  readonly property = 'one lease'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** Those that led when last seen, in which term. */
  private readonly leaders = new Map<NodeId, { readonly node: Raft; readonly term: number }>()
  /** The same terms by node, since every step looks one up. */
  private readonly terms: number[] = []

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    const term = node.role === 'leader' ? node.currentTerm : noTerm
    if (this.terms[id] === term) return
    if (term === noTerm) this.forget(id)
    else this.elected(id, node, moment)
  }

  private elected(id: NodeId, node: Raft, moment: Moment): void {
    this.terms[id] = node.currentTerm
    this.leaders.set(id, { node, term: node.currentTerm })
    for (const [other, { node: leader, term }] of this.leaders) {
      if (other === id || !leader.holdsLease()) continue
      this.violation ??= {
        property: this.property,
        message: `node ${id} was elected for term ${node.currentTerm} while node ${other}, which leads term ${term}, trusts its lease`,
        nodes: [other, id],
        events: [moment.event],
      }
    }
  }

  crashed(id: NodeId): void {
    this.forget(id)
  }

  private forget(id: NodeId): void {
    this.terms[id] = noTerm
    this.leaders.delete(id)
  }
}
