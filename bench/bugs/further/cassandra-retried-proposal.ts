// A register with compare-and-set (CAS) on Paxos, after Cassandra's lightweight transactions. Any
// replica coordinates a request. It tolerates the crash of f replicas of 2f + 1, and replicas may
// restart.
//
// The bug (CASSANDRA-6013): a coordinator whose proposal is refused starts again, although a
// minority may have accepted the proposal. If another coordinator completes that proposal, the
// first one finds its own update, and reports that the condition has failed. With fixed=1 the
// coordinator gives no result, so the client times out. The bug needs 3 nodes.
//
// Cassandra proposes updates, which it commits to a table in a further phase. Here a proposal is
// the whole value of the register, and a read proposes the value that it has found. Cassandra's fix
// still retries if every replica has refused, and this model does not.

import {
  defineProtocol,
  durable,
  encode,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeSet,
  oneOf,
  type RequestId,
  requestId,
  struct,
  union,
} from 'quorate'

const Command = union({ read: {}, cas: { expected: natural, value: natural } })
const Proposal = struct({ ballot: natural, value: natural })
const Message = union({
  prepare: { ballot: natural },
  promise: { ballot: natural, accepted: Proposal },
  propose: { ballot: natural, value: natural },
  accepted: { ballot: natural },
  refused: { ballot: natural, promised: natural },
})
const Record = union({ promised: { ballot: natural }, accepted: { proposal: Proposal } })

/** Both commands return the value that they find, so a CAS has succeeded if it returns `expected`. */
const valueAfter = (value: number, command: Infer<typeof Command>) =>
  command.kind === 'cas' && command.expected === value ? command.value : value

export class CasRegister extends machine({
  state: {
    promised: durable(natural),
    accepted: durable(Proposal),
    // The coordinator's state. It works on the first of the requests.
    requests: list(struct({ request: requestId, command: Command })),
    phase: oneOf('idle', 'prepare', 'propose'),
    ballot: natural,
    highestRefusal: natural,
    latest: Proposal,
    granted: nodeSet,
    refused: nodeSet,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['retry'],
  parameters: {
    fixed: {
      what: 'give no result for an update whose proposal was refused',
      unit: 'flag',
      initial: 0,
      minimum: 0,
      maximum: 1,
    },
  },
}) {
  start() {}

  propose(command: Infer<typeof Command>, request: RequestId) {
    this.requests.push({ request, command })
    if (this.requests.length === 1) this.prepare()
  }

  /** After a timeout the outcome of a proposed update is unknown, so it is not retried. */
  timeout() {
    if (this.hasProposedUpdate()) this.finish()
    else this.prepare()
  }

  prepare() {
    const { nodes, self } = this.host
    const highest = Math.max(this.promised, this.highestRefusal)
    this.ballot = (Math.floor(highest / nodes.length) + 1) * nodes.length + self
    // The coordinator's own promise keeps it from using the ballot again after a restart.
    this.record({ kind: 'promised', ballot: this.ballot })
    this.latest = { ballot: 0, value: 0 }
    this.begin('prepare', { kind: 'prepare', ballot: this.ballot })
  }

  begin(phase: 'prepare' | 'propose', message: Infer<typeof Message>) {
    this.phase = phase
    this.granted.clear()
    this.refused.clear()
    this.host.setTimer('retry', 1_000_000)
    for (const node of this.host.nodes) this.host.send(node, message)
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    const { ballot } = message
    if (message.kind === 'prepare' || message.kind === 'propose') {
      if (ballot < this.promised)
        this.host.send(from, { kind: 'refused', ballot, promised: this.promised })
      else if (message.kind === 'prepare') this.onPrepare(from, ballot)
      else this.onPropose(from, { ballot, value: message.value })
    } else if (ballot !== this.ballot || this.phase === 'idle') return
    else if (message.kind === 'promise') this.onPromise(from, message.accepted)
    else if (message.kind === 'accepted') this.onAccepted(from)
    else this.onRefused(from, message.promised)
  }

  onPrepare(from: NodeId, ballot: number) {
    if (ballot > this.promised) this.record({ kind: 'promised', ballot })
    this.host.send(from, { kind: 'promise', ballot, accepted: this.accepted })
  }

  onPropose(from: NodeId, proposal: Infer<typeof Proposal>) {
    this.record({ kind: 'accepted', proposal })
    this.host.send(from, { kind: 'accepted', ballot: proposal.ballot })
  }

  onPromise(from: NodeId, accepted: Infer<typeof Proposal>) {
    if (this.phase !== 'prepare') return
    if (accepted.ballot > this.latest.ballot) this.latest = accepted
    if (this.granted.add(from).size < this.majority()) return
    this.begin('propose', { kind: 'propose', ballot: this.ballot, value: this.newValue() })
  }

  onAccepted(from: NodeId) {
    const [first] = this.requests
    if (!first || this.granted.add(from).size < this.majority()) return
    this.host.reply(first.request, { kind: 'done', result: encode(natural, this.latest.value) })
    this.finish()
  }

  onRefused(from: NodeId, promised: number) {
    this.highestRefusal = Math.max(this.highestRefusal, promised)
    if (this.host.nodes.length - this.refused.add(from).size >= this.majority()) return
    if (this.parameters.fixed && this.hasProposedUpdate()) return this.finish()
    // A random pause lets one of the competing coordinators finish.
    this.phase = 'idle'
    this.host.setTimer('retry', Math.floor(1_000 + 300_000 * this.host.random()))
  }

  finish() {
    this.requests.shift()
    this.phase = 'idle'
    if (this.requests.length > 0) this.prepare()
    else this.host.cancelTimer('retry')
  }

  newValue() {
    const [first] = this.requests
    return first ? valueAfter(this.latest.value, first.command) : this.latest.value
  }

  hasProposedUpdate() {
    return this.phase === 'propose' && this.newValue() !== this.latest.value
  }

  majority() {
    return Math.floor(this.host.nodes.length / 2) + 1
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'accepted') this.accepted = record.proposal
    this.promised = record.kind === 'accepted' ? record.proposal.ballot : record.ballot
  }
}

export default defineProtocol({
  name: 'cassandra-retried-proposal',
  family: 'crash',
  shape: 'none',
  node: CasRegister,
  result: natural,
  model: { initial: 0, step: (value, command) => [valueAfter(value, command), value] },
})
