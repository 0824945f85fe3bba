// Eager reliable broadcast (Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure Distributed
// Programming, section 3.3). There is only one message, and any node may broadcast it.
//
// Model: asynchronous, with reliable channels. Fewer than half of the nodes crash, and they do not restart.
// Theorem: if a correct node delivers the message, then every correct node does, because each node relays it.
import {
  bool,
  defineProtocol,
  type GoalView,
  type LivenessGoal,
  machine,
  type NodeId,
  nodeSet,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

export class EagerBroadcast extends machine({
  // `ack` has the nodes that are known to have the message. Only majority-ack.ts reads it.
  state: { hasRelayed: bool, ack: nodeSet, hasDelivered: bool },
  message: union({ data: {} }),
  record: union({}),
  command: union({ broadcast: {} }),
  timers: [],
  parameters: {},
}) {
  propose(_command: unknown, request: RequestId) {
    this.receive(this.host.self)
    this.host.reply(request, done)
  }

  receive(from: NodeId) {
    this.ack.add(from).add(this.host.self)
    if (!this.hasDelivered && this.canDeliver()) {
      this.hasDelivered = true
      this.host.output({ kind: 'custom', name: 'delivered', value: 1 })
    }
    if (!this.hasRelayed && this.relaysFrom(from)) {
      this.hasRelayed = true
      this.broadcast({ kind: 'data' })
    }
  }

  canDeliver() {
    return true
  }

  relaysFrom(_node: NodeId) {
    return true
  }

  start() {}
  timeout() {}
  apply() {}
}

const allHaveDelivered = ({ nodes }: GoalView<EagerBroadcast>) =>
  [...nodes.values()].every((node) => node.hasDelivered)

const agreement: LivenessGoal<EagerBroadcast> = {
  property: 'agreement',
  whenever: ({ nodes }) => [...nodes.values()].some((node) => node.hasDelivered),
  eventually: allHaveDelivered,
}

/** Unlike `agreement`, this goal also counts a delivery by a node that crashes afterwards. */
export const uniformAgreement: LivenessGoal<EagerBroadcast> = {
  property: 'uniform agreement',
  initial: { wasDelivered: false },
  output(state) {
    state.wasDelivered = true
  },
  whenever: ({ state }) => state.wasDelivered,
  eventually: allHaveDelivered,
}

export const declaration: ProtocolDeclaration<EagerBroadcast> = {
  name: 'eager-broadcast',
  family: 'crash',
  shape: 'none',
  node: EagerBroadcast,
  synchrony: 'asynchronous',
  channels: 'reliable',
  crashes: 'stop',
  goals: [agreement],
}

export default defineProtocol(declaration)
