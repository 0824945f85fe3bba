/**
 * Paxos, the single-decree Synod protocol: Leslie Lamport, "Paxos Made Simple" (2001), whose sections the
 * comments name; first in "The Part-Time Parliament" (1998). Acceptors answer a repeated prepare request, and
 * proposers abandon a ballot once they hear of a higher one, as in van Renesse and Altinbuken, "Paxos Made
 * Moderately Complex" (2015).
 *
 * Model: nodes crash and recover from their disks; messages are lost, duplicated, delayed and reordered;
 * there are no Byzantine faults. Safe under full asynchrony. Live while a majority is up, messages arrive
 * within some bound, known or not, and competing proposers back off for random times. Tolerates f crashed
 * nodes of n > 2f.
 *
 * Every node is a proposer, an acceptor and a learner.
 */

import {
  bytes,
  durable,
  equalBytes,
  type Infer,
  type LogPosition,
  list,
  machine,
  type NodeId,
  natural,
  oneOf,
  option,
  perNode,
  type RequestId,
  requestId,
  shared,
  union,
} from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'

/** A value with its ballot, which the paper calls the proposal number. Ballots start at 1 and are unique. */
const Proposal = shared('Proposal', { ballot: natural, value: bytes })
export type Proposal = Infer<typeof Proposal>

const PaxosMessage = union({
  /** Phase 1a: a proposer asks for the promise to accept nothing below `ballot` any more. */
  prepare: { ballot: natural },
  /** Phase 1b: the promise, with the highest-numbered proposal that the acceptor has accepted. */
  promise: { ballot: natural, accepted: option(Proposal) },
  /** Phase 2a: a proposer asks to accept the value of its ballot. */
  accept: { proposal: Proposal },
  /** Phase 2b: an acceptor tells every learner what it has accepted. */
  accepted: { proposal: Proposal },
  /** Sent instead of phase 1b or 2b: the acceptor has promised a higher ballot than `ballot` (§2.2). */
  rejected: { ballot: natural, promised: natural },
  /** A learner asks what has been accepted, in case a phase 2b message was lost (§2.3). */
  enquiry: {},
  /** The value is chosen. */
  decided: { value: bytes },
})
export type PaxosMessage = Infer<typeof PaxosMessage>
type Message<K extends PaxosMessage['kind']> = Extract<PaxosMessage, { kind: K }>

/** The durable state of an acceptor (§2.5), and the decision of a learner. */
const PaxosRecord = union({
  promise: { ballot: natural },
  acceptance: { proposal: Proposal },
  decision: { value: bytes },
})
export type PaxosRecord = Infer<typeof PaxosRecord>

const PaxosCommand = union({
  /** Let this node propose `value`, and answer with what is decided. */
  propose: { value: bytes },
})
export type PaxosCommand = Infer<typeof PaxosCommand>

const state = {
  // The acceptor: the highest ballot that it has promised, 0 for none, and the latest proposal it has accepted.
  promised: durable(natural),
  accepted: durable(option(Proposal)),
  /** The WAL position of the latest acceptance, until it is on disk. */
  writing: option(natural),

  // The learner: the latest acceptance received from each acceptor, and the decision.
  acceptances: perNode(Proposal),
  decision: durable(option(bytes)),

  // The proposer. It is `idle` until a client submits a value, and `waiting` after it sees a higher ballot.
  phase: oneOf('idle', 'waiting', 'prepare', 'accept'),
  /** The ballot of the phases `prepare` and `accept`. */
  ballot: natural,
  /** The value that a client submitted. */
  ownValue: option(bytes),
  /** The promises to this ballot, each with what the acceptor had accepted before. */
  promises: perNode(option(Proposal)),
  /** The highest ballot that an acceptor is known to have promised. */
  highestSeen: natural,
  /** How many ballots it has begun since it last started. */
  ballots: natural,
  /** The clients that wait for the decision. */
  requests: list(requestId),
}

const parameters = {
  proposers: {
    what: 'number of proposers, starting from node 0; 0 for all nodes; 1 for a distinguished proposer (§2.4)',
    unit: 'nodes',
    initial: 0,
    minimum: 0,
    maximum: 1_000_000,
    valuesToTry: [],
  },
  backoffMs: {
    what: 'maximum random backoff of a preempted proposer, doubled each time; 0 to retry at once',
    unit: 'ms',
    initial: 10,
    minimum: 0,
    maximum: 3_600_000,
  },
  ballotTimeoutMs: {
    what: 'timeout of a proposer’s first ballot; each further ballot gets this much longer',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
  enquiryMs: {
    what: 'interval at which a learner without a decision polls the acceptors',
    unit: 'ms',
    initial: 1_000,
    minimum: 1,
    maximum: 3_600_000,
  },
} as const

/** The maximum number of times that a proposer's backoff doubles. */
const maxDoublings = 8

export class Paxos extends machine({
  state,
  message: PaxosMessage,
  record: PaxosRecord,
  command: PaxosCommand,
  timers: ['ballot', 'enquiry'],
  parameters,
}) {
  /** The size of a majority. Safety rests on any two majorities sharing an acceptor. */
  get majority(): number {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  start(): void {
    if (this.decision === undefined) this.awaitDecision()
    else this.host.output({ kind: 'decided', value: this.decision })
  }

  propose({ value }: PaxosCommand, request: RequestId): void {
    if (this.decision !== undefined) {
      this.host.replyEagerly(request, { kind: 'done', result: this.decision })
      return
    }
    const { proposers } = this.parameters
    if (proposers > 0 && this.host.self >= proposers) {
      const reason = 'takes no proposals'
      this.host.replyEagerly(request, { kind: 'refused', reason, leader: undefined })
      return
    }
    if (!this.isWaiting(request)) this.requests.push(request)
    this.ownValue ??= value
    if (this.phase === 'idle') this.beginBallot()
  }

  private isWaiting({ client, sequence }: RequestId): boolean {
    return this.requests.some((known) => known.client === client && known.sequence === sequence)
  }

  receive(from: NodeId, message: PaxosMessage): void {
    if (message.kind === 'decided') {
      this.decide(message.value)
      return
    }
    if (this.decision !== undefined) {
      this.answerWithDecision(from, message, this.decision)
      return
    }
    switch (message.kind) {
      case 'prepare':
        return this.onPrepare(from, message)
      case 'promise':
        return this.onPromise(from, message)
      case 'accept':
        return this.onAccept(from, message)
      case 'accepted':
        return this.learnAcceptance(from, message.proposal)
      case 'rejected':
        return this.onRejected(message)
      case 'enquiry':
        return this.onEnquiry(from)
    }
  }

  /** After a decision, any request is answered with it. This ends ballots that are still running. */
  private answerWithDecision(from: NodeId, { kind }: PaxosMessage, value: Uint8Array): void {
    if (kind === 'prepare' || kind === 'accept' || kind === 'enquiry') {
      this.host.sendEagerly(from, { kind: 'decided', value })
    }
  }

  timeout(timer: 'ballot' | 'enquiry'): void {
    switch (timer) {
      case 'ballot':
        // Either the backoff is over, or the ballot has timed out because messages may have been lost.
        return this.beginBallot()
      case 'enquiry':
        this.broadcast({ kind: 'enquiry' })
        return this.awaitDecision()
    }
  }

  // §2.2, phase 1: a majority promises the ballot.

  /** Phase 1a, in a ballot above all that this node knows of. */
  beginBallot(): void {
    this.phase = 'prepare'
    this.ballot = this.nextBallot()
    this.highestSeen = this.ballot
    this.promises.clear()
    this.ballots += 1
    // Each ballot gets a longer timeout than the last, so the message delay need not be known.
    this.host.setTimer('ballot', this.ballots * micros(this.parameters.ballotTimeoutMs))
    // A proposer must remember the highest ballot that it has begun (§2.5). The promise of its own
    // acceptor does that, and no request leaves before it is on disk.
    this.promise(this.ballot)
    this.broadcast({ kind: 'prepare', ballot: this.ballot })
    this.countPromise(this.host.self, this.accepted)
  }

  /**
   * Different proposers choose their numbers from disjoint sets (§2.5): of n nodes, node i uses those
   * congruent to i modulo n.
   */
  nextBallot(): number {
    const { self, nodes } = this.host
    const round = Math.floor(Math.max(this.promised, this.highestSeen) / nodes.length)
    return (round + 1) * nodes.length + self
  }

  /** Phase 1b. A repeated request is answered again, in case the first answer was lost. */
  private onPrepare(from: NodeId, { ballot }: Message<'prepare'>): void {
    if (ballot < this.promised) {
      this.host.send(from, { kind: 'rejected', ballot, promised: this.promised })
      return
    }
    if (ballot > this.promised) this.promise(ballot)
    this.host.send(from, { kind: 'promise', ballot, accepted: this.accepted })
    this.higherBallotSeen(ballot)
  }

  promise(ballot: number): void {
    this.record({ kind: 'promise', ballot })
  }

  private onPromise(from: NodeId, { ballot, accepted }: Message<'promise'>): void {
    if (this.phase === 'prepare' && ballot === this.ballot) this.countPromise(from, accepted)
  }

  private countPromise(from: NodeId, accepted: Proposal | undefined): void {
    this.promises.set(from, accepted)
    if (this.promises.size >= this.majority) this.beginPhase2()
  }

  // §2.2, phase 2: a majority accepts the value of the ballot.

  /**
   * Phase 2a. The requests do not wait for the disk: it holds the ballot already, and a node that
   * forgets the rest begins another.
   */
  private beginPhase2(): void {
    const proposal = Proposal({ ballot: this.ballot, value: this.valueToPropose() })
    this.phase = 'accept'
    this.promises.clear()
    const request = { kind: 'accept', proposal } as const
    for (const peer of this.host.peers) this.host.sendEagerly(peer, request)
    this.accept(proposal)
  }

  /** P2c: the value of the highest-numbered proposal among the promises, or any value if there is none. */
  valueToPropose(): Uint8Array {
    let highest: Proposal | undefined
    for (const accepted of this.promises.values()) {
      if (accepted !== undefined && accepted.ballot > (highest?.ballot ?? 0)) highest = accepted
    }
    return highest?.value ?? (this.ownValue as Uint8Array)
  }

  /** Phase 2b. */
  private onAccept(from: NodeId, { proposal }: Message<'accept'>): void {
    if (!this.mayAccept(proposal)) {
      const { promised } = this
      this.host.send(from, { kind: 'rejected', ballot: proposal.ballot, promised })
      return
    }
    this.accept(proposal)
    this.higherBallotSeen(proposal.ballot)
  }

  /** P1a: an acceptor accepts a proposal if and only if it has not promised a higher ballot. */
  mayAccept(proposal: Proposal): boolean {
    return proposal.ballot >= this.promised
  }

  private accept(proposal: Proposal): void {
    if (this.accepted?.ballot !== proposal.ballot) {
      this.writing = this.record({ kind: 'acceptance', proposal })
    }
    this.notifyLearners(proposal)
  }

  // §2.3: a proposal that a majority has accepted is chosen, and every learner finds out.

  /** Notifies every learner, so that each learns two delays after phase 2 began. Held until it is on disk. */
  notifyLearners(proposal: Proposal): void {
    this.broadcast({ kind: 'accepted', proposal })
  }

  /** The node's own learner, like all others, counts an acceptance only once it is on disk. */
  override durable(position: LogPosition): void {
    if (this.writing === undefined || position < this.writing) return
    this.writing = undefined
    this.learnAcceptance(this.host.self, this.accepted as Proposal)
  }

  private learnAcceptance(acceptor: NodeId, proposal: Proposal): void {
    if (this.decision !== undefined) return
    const known = this.acceptances.get(acceptor)
    if (known !== undefined && known.ballot >= proposal.ballot) return
    this.acceptances.set(acceptor, proposal)
    let count = 0
    for (const other of this.acceptances.values()) if (this.isSame(other, proposal)) count += 1
    if (count >= this.majority) this.decide(proposal.value)
  }

  /** Are these acceptances of one proposal, so that both count for it? */
  isSame(other: Proposal, proposal: Proposal): boolean {
    return other.ballot === proposal.ballot
  }

  /** A value that a majority has on disk stays chosen, so nothing that follows waits for this node's disk. */
  private decide(value: Uint8Array): void {
    if (this.decision !== undefined) {
      if (equalBytes(this.decision, value)) return
      throw new Error('learned two different chosen values')
    }
    this.record({ kind: 'decision', value })
    this.acceptances.clear()
    this.host.cancelTimer('enquiry')
    this.host.output({ kind: 'decided', value })
    this.phase = 'idle'
    this.promises.clear()
    this.host.cancelTimer('ballot')
    for (const request of this.requests.splice(0)) {
      this.host.replyEagerly(request, { kind: 'done', result: value })
    }
  }

  /** A learner without a decision polls the acceptors, because messages to it may be lost. */
  private awaitDecision(): void {
    this.host.setTimer('enquiry', micros(this.parameters.enquiryMs))
  }

  private onEnquiry(from: NodeId): void {
    if (this.accepted !== undefined) {
      this.host.send(from, { kind: 'accepted', proposal: this.accepted })
    }
  }

  // §2.4: duelling proposers can preempt each other forever. That costs only liveness, and no deterministic
  // rule can prevent it (Fischer, Lynch and Paterson 1985). So a preempted proposer backs off for a random
  // time.

  get isProposing(): boolean {
    return this.phase === 'prepare' || this.phase === 'accept'
  }

  private onRejected({ ballot, promised }: Message<'rejected'>): void {
    if (this.isProposing && ballot === this.ballot) this.higherBallotSeen(promised)
  }

  /** An acceptor, this node's own or another, has promised this ballot: a lower one is abandoned (§2.2). */
  private higherBallotSeen(promised: number): void {
    if (promised > this.highestSeen) this.highestSeen = promised
    if (!this.isProposing || promised <= this.ballot) return
    this.phase = 'waiting'
    this.promises.clear()
    this.host.setTimer('ballot', this.randomBackoff())
  }

  private randomBackoff(): number {
    const factor = 1 << Math.min(this.ballots - 1, maxDoublings)
    return Math.floor(this.host.random() * micros(this.parameters.backoffMs) * factor)
  }

  // §2.5: what must survive a crash is on disk before any answer leaves.

  /** The only code that writes durable fields, both in normal operation and during WAL replay. */
  apply(record: PaxosRecord): void {
    switch (record.kind) {
      case 'promise':
        this.promised = record.ballot
        break
      case 'acceptance':
        this.promised = Math.max(this.promised, record.proposal.ballot)
        this.accepted = record.proposal
        break
      case 'decision':
        this.decision = record.value
        break
    }
  }
}
