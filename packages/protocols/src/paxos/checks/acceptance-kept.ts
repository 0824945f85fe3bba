import type { Checker, Moment, NodeId, Violation } from '@quorate/protocol-api'
import type { Paxos } from '../paxos.ts'

/**
 * Acceptances are kept: once an acceptor has told a learner that it accepted a proposal, it remembers this
 * proposal or a later one, even across crashes (Lamport 2001, §2.5). What is chosen rests on it.
 */
export class AcceptancesAreDurable implements Checker<Paxos> {
  readonly property = 'acceptances are durable'
  readonly kind = 'safety'
  violation: Violation | undefined
  /** By acceptor: the highest ballot in which a learner has received its acceptance. */
  private readonly heard: { ballot: number; learner: NodeId; event: number }[] = []

  stepped(id: NodeId, node: Paxos, moment: Moment): void {
    for (const [acceptor, { ballot }] of node.acceptances) {
      if (ballot <= (this.heard[acceptor]?.ballot ?? 0)) continue
      this.heard[acceptor] = { ballot, learner: id, event: moment.event }
    }
  }

  restarted(id: NodeId, node: Paxos, moment: Moment): void {
    const heard = this.heard[id]
    if (this.violation || heard === undefined) return
    if ((node.accepted?.ballot ?? 0) >= heard.ballot) return
    this.violation = {
      property: this.property,
      message: `node ${id} told node ${heard.learner} that it had accepted in ballot ${heard.ballot}, and lost that in a restart`,
      nodes: [id, heard.learner],
      events: [heard.event, moment.event],
    }
  }
}
