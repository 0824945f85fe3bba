import type { Holders } from '@quorate/properties/holders'
import type { Checker, CheckerContext, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'

/**
 * If a leader counts a server as having an entry, that entry has been on that server's disk (dissertation,
 * §3.5, §3.8, §10.2.1). This includes the leader's own disk. A wrong count seldom leads to a wrong commit, so
 * the count itself is checked.
 */
export class AcknowledgementsAreDurable implements Checker<Raft> {
  readonly property = 'acknowledgements are durable'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly holders: Holders
  private readonly byzantine: ReadonlySet<NodeId>
  /** By leader and server: the last matchIndex seen, and its term. */
  private readonly seen: { term: number; readonly counted: number[] }[] = []

  /** @param holders which disks have held which entries, maintained by `QuorumOnDisk` */
  constructor(holders: Holders, { byzantine }: Pick<CheckerContext, 'byzantine'>) {
    this.holders = holders
    this.byzantine = byzantine
  }

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    if (node.role === 'leader') this.checkCounts(id, node, moment)
  }

  private checkCounts(id: NodeId, node: Raft, moment: Moment): void {
    this.seen[id] ??= { term: 0, counted: [] }
    const seen = this.seen[id]
    if (seen.term !== node.currentTerm) {
      seen.term = node.currentTerm
      seen.counted.fill(0)
    }
    const { members, matchIndex } = node
    for (let i = 0; i < members.length; i += 1) {
      const server = members[i] as NodeId
      const counted = matchIndex[server] as number
      if (counted === seen.counted[server]) continue
      seen.counted[server] = counted
      this.judge(id, node, server, counted, moment)
    }
  }

  private judge(id: NodeId, node: Raft, server: NodeId, counted: number, moment: Moment): void {
    // Committed entries were checked at their commit, and their holders are no longer tracked.
    if (counted <= this.holders.forgottenThrough || this.byzantine.has(server)) return
    const term = node.termAt(counted)
    if (this.holders.has(counted, term, server)) return
    const what = term === 0 ? `${counted}, which is not in its log` : `${counted} of term ${term}`
    const whose = server === id ? 'itself' : `node ${server}`
    this.violation ??= {
      property: this.property,
      message: `node ${id}, which leads term ${node.currentTerm}, counts ${whose} for entry ${what}; that disk has never held it`,
      nodes: server === id ? [id] : [id, server],
      events: [moment.event],
    }
  }
}
