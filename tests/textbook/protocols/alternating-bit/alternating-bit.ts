// The alternating-bit protocol (Bartlett, Scantlebury and Wilkinson 1969; Lynch, Distributed Algorithms, section 22.3).
// The sender transfers the items 0, 1 and 2.
//
// Model: channels lose and duplicate messages, but keep their order. Nodes do not crash.
// Theorem: the receiver delivers every item exactly once, and in order.
import {
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  union,
} from 'quorate'
import { onceAndInOrder } from '../deliveries.ts'

const Message = union({ data: { bit: natural, item: natural }, ack: { bit: natural } })

const sender = 0
const receiver = 1
const items = 3

export class AlternatingBit extends machine({
  // `next` is the item that the node sends or expects. Only gives-up.ts counts `attempts`.
  state: { next: natural, attempts: natural },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['resend'],
  parameters: {},
}) {
  start() {
    if (this.host.self === sender) this.timeout()
  }

  timeout() {
    if (this.next < items) this.sendItem()
  }

  sendItem() {
    this.host.send(receiver, { kind: 'data', bit: this.next % 2, item: this.next })
    this.host.setTimer('resend', 1_000_000)
  }

  receive(_from: NodeId, message: Infer<typeof Message>) {
    if (message.kind === 'data') this.host.send(sender, { kind: 'ack', bit: message.bit })
    if (message.bit !== this.next % 2) return
    this.next += 1
    this.attempts = 0
    if (message.kind === 'ack') this.timeout()
    else this.host.output({ kind: 'custom', name: 'delivered', value: message.item })
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<AlternatingBit> = {
  name: 'alternating-bit',
  family: 'crash',
  shape: 'none',
  node: AlternatingBit,
  channels: { lose: true, duplicate: true, reorder: false },
  roles: { sender: { crashes: 'never' }, receiver: { crashes: 'never' } },
  monitors: [onceAndInOrder],
  goals: [
    {
      property: 'all arrive',
      eventually: ({ nodes }) => (nodes.get(receiver)?.next ?? 0) >= items,
    },
  ],
}

export default defineProtocol(declaration)
