// Two-phase commit with the cooperative termination protocol (Bernstein, Hadzilacos and Goodman, Concurrency Control and
// Recovery in Database Systems, section 7.4). Node 0 is the coordinator.
//
// Model: the default. Channels are lossy, nodes crash and restart from their logs, and a minority may stay down.
// Theorem: the protocol blocks if the coordinator stays down while every participant is uncertain.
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

const Phase = oneOf('idle', 'uncertain', 'commit', 'abort')
const Message = union({ voteRequest: {}, yes: {}, decisionRequest: {}, commit: {}, abort: {} })
const Record = union({ phase: { phase: Phase } })

const coordinator = 0

export class TwoPhaseCommit extends machine({
  state: { phase: durable(Phase), votes: nodeSet },
  message: Message,
  record: Record,
  command: union({ begin: {} }),
  timers: ['wait'],
  parameters: {},
}) {
  start() {
    this.waitIfUncertain()
  }

  propose(_command: unknown, request: RequestId) {
    if (this.host.self !== coordinator) {
      const reason = 'not the coordinator'
      return this.host.reply(request, { kind: 'refused', reason, leader: coordinator })
    }
    if (this.phase === 'idle') {
      this.enter('uncertain')
      this.broadcast({ kind: 'voteRequest' })
    }
    this.host.reply(request, done)
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (this.phase === 'commit' || this.phase === 'abort') {
      if (kind === 'decisionRequest') this.host.send(from, { kind: this.phase })
      return
    }
    switch (kind) {
      case 'voteRequest':
        if (this.phase !== 'idle') return
        this.enter('uncertain')
        return this.host.send(coordinator, { kind: 'yes' })
      case 'yes':
        if (this.votes.add(from).size === this.host.peers.length) this.decide('commit')
        return
      case 'decisionRequest':
        // A node that has not voted is still free to abort.
        if (this.phase === 'idle') this.decide('abort')
        return
      case 'commit':
      case 'abort':
        return this.enter(kind)
    }
  }

  timeout() {
    if (this.host.self === coordinator) return this.decide('abort')
    this.broadcast({ kind: 'decisionRequest' })
    this.waitIfUncertain()
  }

  decide(kind: 'commit' | 'abort') {
    this.enter(kind)
    this.broadcast({ kind })
  }

  enter(phase: Infer<typeof Phase>) {
    this.record({ kind: 'phase', phase })
    this.host.cancelTimer('wait')
    this.waitIfUncertain()
  }

  waitIfUncertain() {
    if (this.phase === 'uncertain') this.host.setTimer('wait', 500_000)
  }

  apply({ phase }: Infer<typeof Record>) {
    this.phase = phase
  }
}

export const declaration: ProtocolDeclaration<TwoPhaseCommit> = {
  name: 'cooperative-two-phase-commit',
  family: 'crash',
  shape: 'none',
  node: TwoPhaseCommit,
  goals: [
    {
      property: 'non-blocking',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.phase !== 'uncertain'),
    },
  ],
}

export default defineProtocol(declaration)
