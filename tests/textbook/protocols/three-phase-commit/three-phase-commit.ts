// Three-phase commit (Skeen 1981; Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database
// Systems, section 7.5). Each participant draws its vote at random. The decision 1 is commit, and 0 is abort.
//
// Model: synchronous, with reliable channels. The coordinator may crash, and does not restart.
// Theorem: all live nodes reach the same decision, even if the coordinator crashes.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  nodeSet,
  oneOf,
  type ProtocolDeclaration,
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Message = union({
  voteRequest: {},
  yes: {},
  preCommit: {},
  ack: {},
  commit: {},
  abort: {},
  committable: {},
})

const coordinator = 0

export class ThreePhaseCommit extends machine({
  state: {
    phase: oneOf('idle', 'uncertain', 'committable'),
    votes: nodeSet,
    acks: nodeSet,
    isTerminating: bool,
    hasDecided: bool,
  },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['wait'],
  parameters: roundParameters,
}) {
  start() {
    if (this.host.self === coordinator) this.broadcast({ kind: 'voteRequest' })
    else this.waitRounds(3)
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (this.hasDecided) return
    const participants = this.host.peers.length
    switch (kind) {
      case 'voteRequest':
        if (this.phase === 'idle') this.vote()
        return
      case 'yes':
        if (this.votes.add(from).size === participants) this.allVotedYes()
        return
      case 'preCommit':
        this.phase = 'committable'
        return this.host.send(coordinator, { kind: 'ack' })
      case 'ack':
        if (this.acks.add(from).size === participants) this.decide('commit')
        return
      case 'committable':
        this.phase = 'committable'
        return
      case 'commit':
      case 'abort':
        return this.decide(kind)
    }
  }

  /** A participant that votes no aborts at once. */
  vote() {
    if (this.host.random() < 0.2) return this.decide('abort')
    this.phase = 'uncertain'
    this.host.send(coordinator, { kind: 'yes' })
  }

  allVotedYes() {
    this.broadcast({ kind: 'preCommit' })
  }

  timeout() {
    if (this.phase === 'idle') this.decide('abort')
    else this.terminate()
  }

  /** The termination protocol: the participants take one round to learn whether any of them is committable. */
  terminate() {
    if (this.isTerminating) return this.decide(this.phase === 'committable' ? 'commit' : 'abort')
    this.isTerminating = true
    if (this.phase === 'committable') this.broadcast({ kind: 'committable' })
    this.waitRounds(1)
  }

  decide(kind: 'commit' | 'abort') {
    this.hasDecided = true
    this.host.cancelTimer('wait')
    this.host.output(decided(kind === 'commit' ? 1 : 0))
    this.broadcast({ kind })
  }

  waitRounds(rounds: number) {
    this.host.setTimer('wait', rounds * this.parameters.roundMs * 1_000)
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<ThreePhaseCommit> = {
  name: 'textbook-three-phase-commit',
  family: 'crash',
  shape: 'none',
  node: ThreePhaseCommit,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: {
    coordinator: { crashes: 'stop', maxFaulty: 1 },
    participant: { count: 2, crashes: 'never' },
  },
  defaultParameters: roundsOfThreeDelays,
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
