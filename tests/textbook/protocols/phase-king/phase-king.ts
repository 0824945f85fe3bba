// The phase king algorithm (Berman and Garay 1989; Attiya and Welch, Distributed Computing, section 5.2.5). Each node
// draws its input at random. A phase has two rounds, and node k is the king of phase k.
//
// Model: synchronous, with reliable and authenticated channels. Up to f nodes are Byzantine.
// Theorem: if n > 4f, the correct nodes agree after f + 1 phases, because one of the phases has a correct king.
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
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Message = union({ preference: { round: natural, value: bool } })
type Values = ReadonlyMap<NodeId, boolean>

export const f = 1

export class PhaseKing extends machine({
  state: {
    preference: bool,
    // Whether the majority of this phase was so large that the node ignores the king.
    isSure: bool,
    round: natural,
    received: map(natural, perNode(bool)),
    hasDecided: bool,
  },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: roundParameters,
}) {
  phases() {
    return f + 1
  }

  king() {
    return Math.floor(this.round / 2)
  }

  isKingsRound() {
    return this.round % 2 === 1
  }

  start() {
    this.preference = this.host.random() < 0.5
    this.beginRound()
  }

  beginRound() {
    if (!this.isKingsRound() || this.host.self === this.king()) {
      const message = { kind: 'preference', round: this.round, value: this.preference } as const
      this.broadcast(message)
      this.receive(this.host.self, message)
    }
    this.host.setTimer('round', this.parameters.roundMs * 1_000)
  }

  receive(from: NodeId, { round, value }: Infer<typeof Message>) {
    if (round < this.round) return
    const values = this.received.get(round) ?? new Map<NodeId, boolean>()
    this.received.set(round, values.set(from, value))
  }

  /** Ends a round. A missing message counts as `false`. */
  timeout() {
    const values: Values = this.received.get(this.round) ?? new Map()
    this.received.delete(this.round)
    if (!this.isKingsRound()) this.adoptMajority(values)
    else if (!this.isSure) this.preference = values.get(this.king()) ?? false

    this.round += 1
    if (this.round < 2 * this.phases()) return this.beginRound()
    this.hasDecided = true
    this.host.output(decided(Number(this.preference)))
  }

  adoptMajority(values: Values) {
    const n = this.host.nodes.length
    const ones = [...values.values()].filter((value) => value).length
    const multiplicity = Math.max(ones, n - ones)
    this.preference = ones > n / 2
    this.isSure = multiplicity > n / 2 + f
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<PhaseKing> = {
  name: 'textbook-phase-king',
  family: 'byzantine',
  shape: 'none',
  node: PhaseKing,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { process: { count: 4 * f + 1, crashes: 'stop', maxFaulty: f } },
  defaultParameters: roundsOfThreeDelays,
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
