// Early-deciding uniform consensus (Charron-Bost and Schiper 2004; Raynal, Fault-Tolerant Agreement in Synchronous
// Message-Passing Systems). A node's input is its own number. If a node hears from as many nodes as in the previous
// round, it has the least value that is left. It announces that value for one more round, and then decides.
//
// Model: synchronous, with reliable channels. Up to t nodes crash, and do not restart.
// Theorem: in a run with f crashes, the nodes decide within min(f + 2, t + 1) rounds, and no two decisions differ.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  map,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  perNode,
  struct,
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Estimate = struct({ value: natural, isEarly: bool })
const Message = union({ estimate: { round: natural, value: natural, isEarly: bool } })
type Estimate = Infer<typeof Estimate>

const t = 2

export class EarlyDeciding extends machine({
  state: {
    estimate: natural,
    isEarly: bool,
    round: natural,
    // A message of the next round may arrive just before this node's round ends.
    received: map(natural, perNode(Estimate)),
    previousSenders: natural,
    hasDecided: bool,
  },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: roundParameters,
}) {
  start() {
    this.estimate = this.host.self
    this.previousSenders = this.host.nodes.length
    this.beginRound()
  }

  beginRound() {
    this.round += 1
    const { round, estimate, isEarly } = this
    const message = { kind: 'estimate', round, value: estimate, isEarly } as const
    this.broadcast(message)
    this.receive(this.host.self, message)
    this.host.setTimer('round', this.parameters.roundMs * 1_000)
  }

  receive(from: NodeId, { round, value, isEarly }: Infer<typeof Message>) {
    if (this.hasDecided || round < this.round) return
    const estimates = this.received.get(round) ?? new Map<NodeId, Estimate>()
    this.received.set(round, estimates.set(from, { value, isEarly }))
  }

  timeout() {
    // The node has survived the round of its announcement, so every live node has received the announcement.
    if (this.isEarly) return this.decide()

    const estimates = [...this.received.get(this.round)!.values()]
    this.received.delete(this.round)
    this.estimate = Math.min(...estimates.map(({ value }) => value))
    this.isEarly =
      estimates.length === this.previousSenders || estimates.some(({ isEarly }) => isEarly)
    this.previousSenders = estimates.length
    if (this.round === t + 1) this.decide()
    else this.beginRound()
  }

  decide() {
    if (this.hasDecided) return
    this.hasDecided = true
    this.received.clear()
    this.host.output(decided(this.estimate))
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<EarlyDeciding> = {
  name: 'early-deciding',
  family: 'crash',
  shape: 'none',
  node: EarlyDeciding,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: t } },
  defaultParameters: roundsOfThreeDelays,
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
