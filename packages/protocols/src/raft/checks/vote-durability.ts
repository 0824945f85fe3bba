import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Raft } from '../raft.ts'

/** A node's term, its vote, and as a candidate the number of its votes, when it was last seen. */
interface Seen {
  readonly term: number
  readonly votedFor: NodeId | undefined
  votes: number
}

/**
 * Vote durability: a vote that a candidate has counted is never forgotten or granted again, even across
 * crashes (dissertation, §3.8). Election safety rests on it, and fails much more rarely.
 */
export class VoteDurability implements Checker<Raft> {
  readonly property = 'vote durability'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** For each voter and term: the candidate that has counted its vote. */
  private readonly counted: Map<number, { readonly for: NodeId; readonly event: number }>[] = []
  /** For each voter: the latest term in which its vote was counted. */
  private readonly latest: number[] = []
  private readonly seen: Seen[] = []

  stepped(id: NodeId, node: Raft, moment: Moment): void {
    let seen = this.seen[id]
    if (seen?.term !== node.currentTerm || seen.votedFor !== node.votedFor)
      seen = this.voteChanged(id, node, moment)
    if (node.role !== 'candidate' && node.role !== 'leader') return
    if (seen.votes !== node.votes.size) this.countAll(id, node, seen, moment)
  }

  private voteChanged(id: NodeId, { currentTerm, votedFor }: Raft, moment: Moment): Seen {
    this.checkVote(id, currentTerm, votedFor, moment)
    this.seen[id] = { term: currentTerm, votedFor, votes: 0 }
    return this.seen[id]
  }

  private countAll(id: NodeId, node: Raft, seen: Seen, moment: Moment): void {
    seen.votes = node.votes.size
    for (const voter of node.votes) this.count(voter, node.currentTerm, id, moment)
  }

  restarted(id: NodeId, node: Raft, moment: Moment): void {
    const term = this.latest[id]
    if (term !== undefined && node.currentTerm < term) {
      this.report(id, term, `restarted in term ${node.currentTerm}`, moment)
    }
    this.checkVote(id, node.currentTerm, node.votedFor, moment)
  }

  private count(voter: NodeId, term: number, candidate: NodeId, moment: Moment): void {
    this.counted[voter] ??= new Map()
    const counted = this.counted[voter]
    const first = counted.get(term)
    if (first === undefined) {
      counted.set(term, { for: candidate, event: moment.event })
      this.latest[voter] = Math.max(this.latest[voter] ?? 0, term)
    } else if (first.for !== candidate) {
      this.report(voter, term, `voted for node ${candidate} too`, moment)
    }
  }

  private checkVote(id: NodeId, term: number, votedFor: NodeId | undefined, moment: Moment): void {
    const counted = this.counted[id]?.get(term)
    if (counted === undefined || counted.for === votedFor) return
    const now = votedFor === undefined ? 'has no vote' : `has voted for node ${votedFor}`
    this.report(id, term, `${now} in that term`, moment)
  }

  private report(voter: NodeId, term: number, what: string, moment: Moment): void {
    const counted = this.counted[voter]?.get(term)
    if (this.violation || counted === undefined) return
    this.violation = {
      property: this.property,
      message: `node ${voter} voted for node ${counted.for} in term ${term}, and ${what}`,
      nodes: [voter, counted.for],
      events: [counted.event, moment.event],
    }
  }
}
