import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Paxos } from '../paxos.ts'

/**
 * Promises are kept: once a proposer has counted an acceptor's promise, the acceptor remembers it and accepts
 * nothing below it, even across crashes (Lamport 2001, P1a and §2.5). Agreement rests on it. A broken promise
 * is seen much more often than the disagreement that it may lead to.
 */
export class PromiseKept implements Checker<Paxos> {
  readonly property = 'promises kept'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By acceptor: the highest ballot for which a proposer has counted its promise. */
  private readonly counted: { ballot: number; proposer: NodeId; event: number }[] = []
  /** By acceptor: the ballot of its latest acceptance, as seen since it last started. */
  private readonly accepted: (number | undefined)[] = []

  stepped(id: NodeId, node: Paxos, moment: Moment): void {
    if (node.phase === 'prepare') {
      for (const acceptor of node.promises.keys()) this.count(acceptor, node.ballot, id, moment)
    }
    const ballot = node.accepted?.ballot ?? 0
    const last = this.accepted[id]
    if (ballot === last) return
    this.accepted[id] = ballot
    if (last === undefined || ballot >= this.countedOf(id)) return
    this.report(id, `accepts ballot ${ballot}`, moment)
  }

  crashed(id: NodeId): void {
    this.accepted[id] = undefined
  }

  restarted(id: NodeId, node: Paxos, moment: Moment): void {
    if (node.promised >= this.countedOf(id)) return
    this.report(id, `restarted with a promise of only ballot ${node.promised}`, moment)
  }

  private countedOf(acceptor: NodeId): number {
    return this.counted[acceptor]?.ballot ?? 0
  }

  private count(acceptor: NodeId, ballot: number, proposer: NodeId, moment: Moment): void {
    // A proposer's own promise may still be lost: its requests are held until that is on disk.
    if (acceptor === proposer || ballot <= this.countedOf(acceptor)) return
    this.counted[acceptor] = { ballot, proposer, event: moment.event }
  }

  private report(acceptor: NodeId, what: string, moment: Moment): void {
    const counted = this.counted[acceptor]
    if (this.violation || counted === undefined) return
    this.violation = {
      property: this.property,
      message: `node ${acceptor} promised ballot ${counted.ballot} to node ${counted.proposer}, and ${what}`,
      nodes: [acceptor, counted.proposer],
      events: [counted.event, moment.event],
    }
  }
}
