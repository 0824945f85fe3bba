// Your Paxos node. README.md gives the rules, stage by stage.

import {
  bytes,
  equalBytes,
  type Infer,
  machine,
  type NodeId,
  natural,
  nodeSet,
  oneOf,
  option,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'

/** A value that an acceptor has accepted, and the ballot in which it did. */
const Vote = struct({ ballot: natural, value: bytes })
type Vote = Infer<typeof Vote>

const Message = union({
  prepare: { ballot: natural },
  promise: { ballot: natural, vote: option(Vote) },
  accept: { ballot: natural, value: bytes },
  accepted: { ballot: natural },
  decided: { value: bytes },
})
type Message = Infer<typeof Message>
type MessageOf<Kind> = Extract<Message, { kind: Kind }>

/** What a node writes to its disk, from stage 6 on. */
const DiskRecord = union({
  ballot: { ballot: natural },
  promised: { ballot: natural },
  vote: { vote: Vote },
})

const Command = union({ propose: { value: bytes } })

export class PaxosNode extends machine({
  // Each field is a property of `this`. You may add fields, but the stages read these.
  state: {
    // TODO stage 6: make the fields durable that must survive a crash.
    // The acceptor.
    promised: natural,
    vote: option(Vote),

    // The proposer.
    ballot: natural,
    role: oneOf('idle', 'candidate', 'leader'),
    proposal: option(bytes),
    promises: nodeSet,
    highestVote: option(Vote),
    accepts: nodeSet,

    // The learner.
    decision: option(bytes),
    client: option(requestId),
  },
  message: Message,
  record: DiskRecord,
  command: Command,
  timers: ['retry'],
  parameters: {},
}) {
  /** Starts phase 1. `propose`, below, calls it once `this.proposal` is set. */
  startBallot() {
    // TODO stage 1: choose a new ballot, and ask for promises.
    // TODO stage 5: forget the previous ballot, and start the retry timer.
  }

  onPrepare(from: NodeId, message: MessageOf<'prepare'>) {
    // TODO stages 1 and 4: promise.
  }

  onPromise(from: NodeId, message: MessageOf<'promise'>) {
    // TODO stages 1 and 5: count the promise, and become the leader with a majority.
    // TODO stages 2 and 3: choose a value, and ask the acceptors to accept it.
  }

  onAccept(from: NodeId, message: MessageOf<'accept'>) {
    // TODO stages 2 and 4: accept the value.
  }

  onAccepted(from: NodeId, message: MessageOf<'accepted'>) {
    // TODO stages 2 and 5: count the reply. With a majority, decide and tell the others.
  }

  /** Called when the retry timer fires. */
  timeout() {
    // TODO stage 5: try again.
  }

  /** The only method that changes `ballot`. */
  setBallot(ballot: number) {
    // TODO stage 6: write a record instead.
    this.ballot = ballot
  }

  /** The only method that changes `promised`. */
  setPromised(ballot: number) {
    // TODO stage 6: write a record instead.
    this.promised = ballot
  }

  /** The only method that changes `vote`. */
  setVote(vote: Vote) {
    // TODO stage 6: write a record instead.
    this.vote = vote
  }

  /** Called by `this.record`, and after a crash for each record on the disk. */
  apply(record: Infer<typeof DiskRecord>) {
    // TODO stage 6: update the durable fields.
  }

  // The methods below are complete.

  start() {}

  /** Called when a client proposes a value to this node. A client that gets no reply asks again. */
  propose({ value }: Infer<typeof Command>, request: RequestId) {
    this.client = request
    if (this.decision !== undefined) return this.decide(this.decision)
    if (this.proposal !== undefined) return
    this.proposal = value
    this.startBallot()
  }

  receive(from: NodeId, message: Message) {
    switch (message.kind) {
      case 'prepare':
        return this.onPrepare(from, message)
      case 'promise':
        return this.onPromise(from, message)
      case 'accept':
        return this.onAccept(from, message)
      case 'accepted':
        return this.onAccepted(from, message)
      case 'decided':
        return this.decide(message.value)
    }
  }

  majority(): number {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  /** A ballot above `ballot` and `promised` that no other node can use: modulo the number of nodes, it is this node's number. */
  nextBallot(): number {
    const { self, nodes } = this.host
    const round = Math.floor(Math.max(this.ballot, this.promised) / nodes.length) + 1
    return round * nodes.length + self
  }

  /** Sends a message to every node, including this one. */
  sendToAll(message: Message) {
    for (const node of this.host.nodes) this.host.send(node, message)
  }

  /** Starts or restarts the retry timer, with a random delay of 150 to 300 ms. */
  resetRetryTimer() {
    this.host.setTimer('retry', 150_000 + Math.floor(this.host.random() * 150_000))
  }

  /** Reports a decision to the checkers and to the client, and stops the retry timer. */
  decide(value: Uint8Array) {
    const isKnown = this.decision !== undefined && equalBytes(this.decision, value)
    if (!isKnown) this.host.output({ kind: 'decided', value })
    this.decision = value
    this.host.cancelTimer('retry')
    if (this.client) this.host.reply(this.client, { kind: 'done', result: value })
    this.client = undefined
  }
}
