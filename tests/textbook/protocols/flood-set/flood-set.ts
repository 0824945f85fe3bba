// FloodSet (Lynch, Distributed Algorithms, section 6.2), in the form that keeps only the least value. A node's input is
// its own number.
//
// Model: synchronous, with reliable channels. Up to f nodes crash, and do not restart.
// Theorem: after f + 1 rounds, all nodes decide the same value, because one of the rounds has no crash.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Message = union({ seen: { value: natural } })

export const f = 1

export class FloodSet extends machine({
  state: { least: natural, round: natural, hasDecided: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: roundParameters,
}) {
  rounds() {
    return f + 1
  }

  start() {
    this.least = this.host.self
    this.beginFirstRound()
  }

  beginFirstRound() {
    this.timeout()
  }

  timeout() {
    this.round += 1
    if (this.round > this.rounds()) {
      this.hasDecided = true
      return this.host.output(decided(this.least))
    }
    this.broadcast({ kind: 'seen', value: this.least })
    this.host.setTimer('round', this.parameters.roundMs * 1_000)
  }

  receive(_from: NodeId, { value }: Infer<typeof Message>) {
    this.least = Math.min(this.least, value)
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<FloodSet> = {
  name: 'flood-set',
  family: 'crash',
  shape: 'none',
  node: FloodSet,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: f } },
  defaultParameters: roundsOfThreeDelays,
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
