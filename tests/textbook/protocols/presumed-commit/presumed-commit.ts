// Two-phase commit with presumed commit (Mohan, Lindsay and Obermarck 1986), for one transaction. Node 0 is the
// coordinator, and each subordinate draws its vote at random. The coordinator forgets a committed transaction at once,
// and answers "commit" if it is asked about a transaction that it does not know.
//
// Model: messages may be delayed, lost, duplicated and reordered. Any node may crash, and restarts from its log.
// Theorem: the transaction is atomic, provided that the coordinator logs a collecting record before it asks for votes.
import {
  defineProtocol,
  durable,
  type Infer,
  machine,
  type NodeId,
  nodeSet,
  oneOf,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

// The coordinator logs `collecting`, and then `committed` or `ended`. A subordinate logs `prepared` and its outcome.
const Status = oneOf('none', 'collecting', 'prepared', 'committed', 'aborted', 'ended')
const Message = union({ prepare: {}, yes: {}, no: {}, commit: {}, abort: {}, ack: {}, inquiry: {} })
const Record = union({ status: { status: Status } })
type Kind = Infer<typeof Message>['kind']

const coordinator = 0

export class PresumedCommit extends machine({
  state: {
    logged: durable(Status),
    // What the coordinator knows in memory, and which subordinates have answered in this phase.
    phase: oneOf('unknown', 'voting', 'aborting'),
    answered: nodeSet,
  },
  message: Message,
  record: Record,
  command: union({ begin: {} }),
  timers: ['wait'],
  parameters: {},
}) {
  /** Recovery. */
  start() {
    if (this.logged === 'collecting') this.abort()
    if (this.logged === 'prepared') this.wait()
  }

  propose(_command: unknown, request: RequestId) {
    if (this.logged === 'none' && this.phase === 'unknown') {
      this.logCollecting()
      this.phase = 'voting'
      this.broadcast({ kind: 'prepare' })
      this.wait()
    }
    this.host.reply(request, done)
  }

  logCollecting() {
    this.log('collecting')
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (this.host.self === coordinator) this.receiveAsCoordinator(from, kind)
    else this.receiveAsSubordinate(kind)
  }

  receiveAsCoordinator(from: NodeId, kind: Kind) {
    const subordinates = this.host.peers.length
    switch (this.phase) {
      case 'unknown':
        if (kind === 'inquiry') this.host.send(from, { kind: 'commit' })
        return
      case 'voting':
        if (kind === 'no') this.abort()
        if (kind === 'yes' && this.answered.add(from).size === subordinates) this.commit()
        return
      case 'aborting':
        if (kind === 'ack' && this.answered.add(from).size === subordinates) this.forget('ended')
    }
  }

  commit() {
    this.forget('committed')
    this.broadcast({ kind: 'commit' })
  }

  /** The coordinator must remember an abort until every subordinate has logged it. */
  abort() {
    this.phase = 'aborting'
    this.answered.clear()
    this.sendAbort()
  }

  sendAbort() {
    this.broadcast({ kind: 'abort' })
    this.wait()
  }

  forget(status: 'committed' | 'ended') {
    this.log(status)
    this.phase = 'unknown'
    this.answered.clear()
    this.host.cancelTimer('wait')
  }

  receiveAsSubordinate(kind: Kind) {
    if (kind === 'prepare' && this.logged === 'none') this.vote()
    if (kind === 'commit' && this.logged === 'prepared') this.log('committed')
    if (kind === 'abort') {
      if (this.logged === 'none' || this.logged === 'prepared') this.log('aborted')
      this.host.send(coordinator, { kind: 'ack' })
    }
  }

  vote() {
    const isWilling = this.host.random() >= 0.2
    this.log(isWilling ? 'prepared' : 'aborted')
    this.host.send(coordinator, { kind: isWilling ? 'yes' : 'no' })
    if (isWilling) this.wait()
  }

  timeout() {
    if (this.phase === 'voting') this.abort()
    else if (this.phase === 'aborting') this.sendAbort()
    else if (this.logged === 'prepared') {
      this.host.send(coordinator, { kind: 'inquiry' })
      this.wait()
    }
  }

  /** The host holds back later messages until the record is on disk. */
  log(status: Infer<typeof Status>) {
    this.record({ kind: 'status', status })
  }

  wait() {
    this.host.setTimer('wait', 500_000)
  }

  apply({ status }: Infer<typeof Record>) {
    this.logged = status
  }
}

export const declaration: ProtocolDeclaration<PresumedCommit> = {
  name: 'presumed-commit',
  family: 'crash',
  shape: 'none',
  node: PresumedCommit,
  roles: { coordinator: { commands: ['begin'] }, subordinate: { count: 2 } },
  invariants: [
    {
      property: 'atomicity',
      broken(nodes) {
        const subordinates = [...nodes].filter(([id]) => id !== coordinator)
        const statuses = subordinates.map(([, node]) => node.logged)
        if (!statuses.includes('committed') || !statuses.includes('aborted')) return undefined
        const message = 'one subordinate has committed, and the other has aborted'
        return { nodes: subordinates.map(([id]) => id), message }
      },
    },
  ],
  goals: [
    {
      property: 'no subordinate stays in doubt',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.logged !== 'prepared'),
    },
  ],
}

export default defineProtocol(declaration)
