import type { Holders } from '../../../checkers/holders.ts'
import type { Checker, CheckerContext, Moment, NodeId, Violation } from '../../../model/index.ts'
import type { Raft } from '../raft.ts'

/**
 * If a leader counts a server among those that have an entry, that server has had this entry on disk
 * (dissertation, §3.5, §3.8, §10.2.1). That goes for the leader's own disk too. A wrong count seldom leads to
 * a wrong commit, so the counting itself is checked.
 */
export class CountedIsWritten implements Checker<Raft> {
  readonly property = 'what is counted is written'
  readonly kind = 'safety'
  violation: Violation | undefined
  private readonly holders: Holders
  private readonly byzantine: ReadonlySet<NodeId>
  /** By leader and server: up to where the leader was last seen to count it, and in which term. */
  private readonly seen: { term: number; readonly counted: number[] }[] = []

  /** @param holders who has had what on disk, kept by somebody else */
  constructor(holders: Holders, { byzantine }: Pick<CheckerContext, 'byzantine'>) {
    this.holders = holders
    this.byzantine = byzantine
  }

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    if (node.role === 'leader') this.lookAtCounts(id, node, moment)
  }

  private lookAtCounts(id: NodeId, node: Raft, moment: Moment): void {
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
    // Committed entries were checked when they were committed, and who holds them is forgotten since.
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
