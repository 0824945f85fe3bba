import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import type { Raft } from '../raft.ts'

const noTerm = -1

/**
 * One lease: while a leader's lease is valid, there is no other leader (dissertation, §6.4.1). A violation
 * causes a stale read only if a client reads from the old leader at that moment, so this is checked at every
 * election, whether or not anyone reads.
 */
export class ExclusiveLease implements Checker<Raft> {
  readonly property = 'exclusive lease'
  readonly kind = 'safety'
  violation: Violation | undefined
  examined = examined(0, 'election')
  /** The nodes last seen as leaders, with their terms. */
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
    this.examined = examined(this.examined.count + 1, 'election')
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
