// Binary-value broadcast (Mostéfaoui, Moumen and Raynal 2014). A node's input is the parity of its number. A node echoes
// a value that t + 1 nodes have sent, and delivers a value that n − t nodes have sent. With n = 3t + 1, that is the
// paper's 2t + 1.
//
// Model: asynchronous, with reliable and authenticated channels. Up to t nodes are Byzantine.
// Theorem: if n > 3t, every correct node delivers a value, because t + 1 correct nodes have the same input.
import {
  bool,
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  nodeSet,
  type ProtocolDeclaration,
  set,
  union,
} from 'quorate'

const Message = union({ value: { isOne: bool } })

export const t = 1

export class BinaryValueBroadcast extends machine({
  state: { sentZero: nodeSet, sentOne: nodeSet, binValues: set(natural) },
  message: Message,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    this.sendToAll({ kind: 'value', isOne: this.host.self % 2 === 1 })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    const senders = (message.isOne ? this.sentOne : this.sentZero).add(from)
    if (senders.size > t && !senders.has(this.host.self)) this.sendToAll(message)
    if (senders.size >= this.host.nodes.length - t) this.binValues.add(Number(message.isOne))
  }

  sendToAll(message: Infer<typeof Message>) {
    this.broadcast(message)
    this.receive(this.host.self, message)
  }

  propose() {}
  timeout() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<BinaryValueBroadcast> = {
  name: 'binary-value-broadcast',
  family: 'byzantine',
  shape: 'none',
  node: BinaryValueBroadcast,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: { process: { count: 3 * t + 1, crashes: 'stop', maxFaulty: t } },
  goals: [
    {
      property: 'all deliver a value',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.binValues.size > 0),
    },
  ],
}

export default defineProtocol(declaration)
