// Hierarchical consensus (Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed Programming,
// section 5.1). A node proposes its own number, and decides in the round of its rank. The end of a round takes the place
// of the perfect failure detector.
//
// Model: synchronous, with reliable channels. All nodes but one may crash, and they do not restart.
// Theorem: all correct nodes decide the same value.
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
import { allDecide, decided } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Message = union({ decided: { value: natural } })

export class HierarchicalConsensus extends machine({
  // `proposer` is the rank of the node whose proposal this node has adopted.
  state: { proposal: natural, proposer: natural, hasDecided: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['turn'],
  parameters: roundParameters,
}) {
  start() {
    this.proposal = this.host.self
    this.host.setTimer('turn', (this.host.self + 1) * this.parameters.roundMs * 1_000)
  }

  timeout() {
    this.hasDecided = true
    this.host.output(decided(this.proposal))
    this.broadcast({ kind: 'decided', value: this.proposal })
  }

  receive(from: NodeId, { value }: Infer<typeof Message>) {
    if (this.hasDecided || from >= this.host.self || from < this.proposer) return
    this.proposer = from
    this.proposal = value
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<HierarchicalConsensus> = {
  name: 'hierarchical-consensus',
  family: 'crash',
  shape: 'none',
  node: HierarchicalConsensus,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: 2 } },
  defaultParameters: roundsOfThreeDelays,
  invariants: [
    {
      property: 'live nodes agree',
      broken(nodes) {
        const deciders = [...nodes].filter(([, node]) => node.hasDecided)
        if (new Set(deciders.map(([, node]) => node.proposal)).size <= 1) return undefined
        return { nodes: deciders.map(([id]) => id), message: 'they decided different values' }
      },
    },
  ],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
