// Bracha's reliable broadcast (Bracha 1987), with quorums of n − f. Node 0 broadcasts one value.
//
// Model: asynchronous, with reliable and authenticated channels. Up to f nodes are Byzantine.
// Theorem: if n > 3f, either all correct nodes deliver the same value, or none delivers any.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  perNode,
  type RequestId,
  union,
} from 'quorate'
import { decided, sameDecision } from '../decisions.ts'
import { done } from '../outcomes.ts'

const Message = union({
  initial: { value: natural },
  echo: { value: natural },
  ready: { value: natural },
})
const Command = union({ broadcast: { value: natural } })
type Message = Infer<typeof Message>

export const f = 1
const sender = 0

const countOf = (value: number, votes: ReadonlyMap<NodeId, number>) =>
  [...votes.values()].filter((vote) => vote === value).length

export class Bracha extends machine({
  // `echoes` and `readies` have the first such message of each node, including this one.
  state: { hasSent: bool, echoes: perNode(natural), readies: perNode(natural), hasDelivered: bool },
  message: Message,
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  propose({ value }: Infer<typeof Command>, request: RequestId) {
    if (this.host.self !== sender || this.hasSent) {
      const reason = 'only the sender broadcasts, and only once'
      return this.host.reply(request, { kind: 'refused', reason, leader: sender })
    }
    this.hasSent = true
    this.sendToAll({ kind: 'initial', value })
    this.host.reply(request, done)
  }

  receive(from: NodeId, { kind, value }: Message) {
    const { self, nodes } = this.host
    if (kind === 'initial') {
      if (from === sender && !this.echoes.has(self)) this.sendToAll({ kind: 'echo', value })
      return
    }
    const votes = kind === 'echo' ? this.echoes : this.readies
    if (!votes.has(from)) votes.set(from, value)

    const quorum = nodes.length - f
    const isSupported = countOf(value, this.echoes) >= quorum || countOf(value, this.readies) > f
    if (isSupported && !this.readies.has(self)) this.sendToAll({ kind: 'ready', value })
    if (!this.hasDelivered && countOf(value, this.readies) >= quorum) {
      this.hasDelivered = true
      this.host.output(decided(value))
    }
  }

  sendToAll(message: Message) {
    this.broadcast(message)
    this.receive(this.host.self, message)
  }

  start() {}
  timeout() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<Bracha> = {
  name: 'bracha-broadcast',
  family: 'byzantine',
  shape: 'none',
  node: Bracha,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: { process: { count: 3 * f + 1, crashes: 'stop', maxFaulty: f } },
  commands: [
    { kind: 'broadcast', value: 1 },
    { kind: 'broadcast', value: 2 },
  ],
  monitors: [sameDecision],
  goals: [
    {
      property: 'totality',
      whenever: ({ nodes }) => [...nodes.values()].some((node) => node.hasDelivered),
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.hasDelivered),
    },
  ],
}

export default defineProtocol(declaration)
