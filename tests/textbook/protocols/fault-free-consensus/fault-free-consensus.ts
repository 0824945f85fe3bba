// Consensus without faults (Lynch, Distributed Algorithms, chapter 5, in its introduction). Every node gets an input,
// and sends it to all nodes. A node that has all inputs decides the least.
//
// Model: asynchronous, with reliable channels and no crashes.
// Theorem: once every node has an input, all nodes decide the same input.
import {
  bytes,
  defineProtocol,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  option,
  perNode,
  type RequestId,
  struct,
  toHex,
  union,
} from 'quorate'

const Message = union({ input: { value: bytes } })
const Command = union({ propose: { value: bytes } })

const lesser = (a: Uint8Array, b: Uint8Array) => (toHex(a) <= toHex(b) ? a : b)

class FaultFreeConsensus extends machine({
  state: {
    inputs: perNode(bytes),
    waiting: list(struct({ client: natural, sequence: natural })),
    decision: option(bytes),
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  /** The first proposal that reaches a node is its input. */
  propose({ value }: Infer<typeof Command>, request: RequestId) {
    const message = { kind: 'input', value } as const
    this.waiting.push({ ...request })
    if (!this.inputs.has(this.host.self)) this.broadcast(message)
    this.receive(this.host.self, message)
  }

  receive(from: NodeId, { value }: Infer<typeof Message>) {
    if (!this.inputs.has(from)) this.inputs.set(from, value)
    if (this.inputs.size < this.host.nodes.length) return
    if (this.decision === undefined) {
      this.decision = [...this.inputs.values()].reduce(lesser)
      this.host.output({ kind: 'decided', value: this.decision })
    }
    for (const request of this.waiting.splice(0))
      this.host.reply(request, { kind: 'done', result: this.decision })
  }

  start() {}
  timeout() {}
  apply() {}
}

export default defineProtocol({
  name: 'fault-free-consensus',
  family: 'crash',
  shape: 'decision',
  node: FaultFreeConsensus,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'never' } },
})
