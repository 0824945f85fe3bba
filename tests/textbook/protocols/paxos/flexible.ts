// Flexible Paxos (Howard, Malkhi and Spiegelman 2016), with two proposers and five acceptors. Proposer p proposes the
// value p + 1. Only safety is checked.
//
// Model: messages may be delayed, lost, duplicated and reordered. Acceptors crash, and restart from their disks.
// Theorem: only one value is chosen if each quorum of phase 1 intersects each quorum of phase 2, that is, q1 + q2 > n.
import {
  bool,
  defineProtocol,
  durable,
  type Infer,
  machine,
  membersOf,
  type NodeId,
  natural,
  nodeSet,
  type ProtocolDeclaration,
  perNode,
  type RequestId,
  struct,
  union,
} from 'quorate'
import { decided, sameDecision } from '../decisions.ts'
import { done } from '../outcomes.ts'

// The ballot 0 means that the acceptor has not voted.
const Vote = struct({ ballot: natural, value: natural })
const Message = union({
  prepare: { ballot: natural },
  promise: { ballot: natural, vote: Vote },
  accept: { ballot: natural, value: natural },
  accepted: { ballot: natural },
})
const Record = union({ acceptor: { promised: natural, vote: Vote } })
export type Vote = Infer<typeof Vote>
type Message = Infer<typeof Message>

export class FlexiblePaxos extends machine({
  state: {
    // An acceptor.
    promised: durable(natural),
    vote: durable(Vote),
    // A proposer.
    ballot: natural,
    value: natural,
    promises: perNode(Vote),
    acceptances: nodeSet,
    hasDecided: bool,
  },
  message: Message,
  record: Record,
  command: union({ begin: {} }),
  timers: ['retry'],
  parameters: {},
}) {
  q1() {
    return 4
  }

  q2() {
    return 2
  }

  propose(_command: unknown, request: RequestId) {
    this.host.reply(request, done)
    if (this.ballot > 0) return
    this.value = this.host.self + 1
    this.beginFirstBallot()
  }

  beginFirstBallot() {
    this.timeout()
  }

  /** Phase 1a. Proposer 0 has the even ballots from 2, and proposer 1 has the odd ballots from 3. */
  timeout() {
    this.ballot = 2 * (Math.floor(this.ballot / 2) + 1) + this.host.self
    this.promises.clear()
    this.acceptances.clear()
    this.sendToAcceptors({ kind: 'prepare', ballot: this.ballot })
    this.retryLater()
  }

  receive(from: NodeId, message: Message) {
    switch (message.kind) {
      case 'prepare':
        return this.onPrepare(from, message.ballot)
      case 'promise':
        return this.onPromise(from, message.ballot, message.vote)
      case 'accept':
        return this.onAccept(from, message.ballot, message.value)
      case 'accepted':
        return this.onAccepted(from, message.ballot)
    }
  }

  /** Phase 1b. */
  onPrepare(from: NodeId, ballot: number) {
    if (ballot <= this.promised) return
    this.record({ kind: 'acceptor', promised: ballot, vote: { ...this.vote } })
    this.host.send(from, { kind: 'promise', ballot, vote: { ...this.vote } })
  }

  /** Phase 2a. */
  onPromise(from: NodeId, ballot: number, vote: Vote) {
    if (ballot !== this.ballot || this.promises.size >= this.q1()) return
    if (this.promises.set(from, vote).size < this.q1()) return
    const votes = [...this.promises.values()]
    const highest = Math.max(...votes.map((one) => one.ballot))
    if (highest > 0) this.value = this.pickValue(votes.filter((one) => one.ballot === highest))
    this.sendToAcceptors({ kind: 'accept', ballot, value: this.value })
  }

  /** All votes of one ballot have the same value. */
  pickValue(highestVotes: readonly Vote[]) {
    return highestVotes[0]!.value
  }

  /** Phase 2b. */
  onAccept(from: NodeId, ballot: number, value: number) {
    if (ballot < this.promised || ballot <= this.vote.ballot) return
    this.record({ kind: 'acceptor', promised: ballot, vote: { ballot, value } })
    this.host.send(from, { kind: 'accepted', ballot })
  }

  onAccepted(from: NodeId, ballot: number) {
    if (ballot !== this.ballot || this.hasDecided) return
    if (this.acceptances.add(from).size < this.q2()) return
    this.hasDecided = true
    this.host.cancelTimer('retry')
    this.host.output(decided(this.value))
  }

  sendToAcceptors(message: Message) {
    for (const acceptor of membersOf(this.host, 'acceptor')) this.host.send(acceptor, message)
  }

  retryLater() {
    this.host.setTimer('retry', 500_000)
  }

  apply({ promised, vote }: Infer<typeof Record>) {
    this.promised = promised
    this.vote = vote
  }

  start() {}
}

export const declaration: ProtocolDeclaration<FlexiblePaxos> = {
  name: 'textbook-flexible-paxos',
  family: 'crash',
  shape: 'none',
  node: FlexiblePaxos,
  roles: {
    proposer: { count: 2, crashes: 'never', commands: ['begin'] },
    acceptor: { count: 5, maxFaulty: 1 },
  },
  monitors: [sameDecision],
}

export default defineProtocol(declaration)
