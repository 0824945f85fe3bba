// The sliding window protocol with selective repeat (Stenning 1976; Tanenbaum, Computer Networks, section 3.4). The
// sender transfers six items. Both nodes have a window of w = 2 items, and sequence numbers wrap around.
//
// Model: channels lose messages, but do not duplicate or reorder them. Nodes do not crash.
// Theorem: with 2w sequence numbers, the receiver delivers the items in order, and none of them twice.
import {
  defineProtocol,
  type Infer,
  machine,
  map,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  set,
  union,
} from 'quorate'
import { onceAndInOrder } from '../deliveries.ts'

const Message = union({ data: { sequence: natural, item: natural }, ack: { sequence: natural } })

export const w = 2
const sender = 0
const receiver = 1
const items = 6

export class SelectiveRepeat extends machine({
  // `base` is the first index of the node's window. The sender keeps `acknowledged`, and the receiver keeps `buffer`.
  state: { base: natural, acknowledged: set(natural), buffer: map(natural, natural) },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['resend'],
  parameters: {},
}) {
  sequenceNumbers() {
    return 2 * w
  }

  start() {
    if (this.host.self === sender) this.timeout()
  }

  timeout() {
    for (const index of this.window()) if (!this.acknowledged.has(index)) this.sendItem(index)
  }

  sendItem(index: number) {
    if (index >= items) return
    this.host.send(receiver, {
      kind: 'data',
      sequence: index % this.sequenceNumbers(),
      item: index,
    })
    this.host.setTimer('resend', 1_000_000)
  }

  receive(_from: NodeId, message: Infer<typeof Message>) {
    const { sequence } = message
    const index = this.window().find((one) => one % this.sequenceNumbers() === sequence)
    // An item from before the window is acknowledged too, because its first acknowledgement may be lost.
    if (message.kind === 'data') this.host.send(sender, { kind: 'ack', sequence })
    if (index === undefined) return
    if (message.kind === 'data') this.accept(index, message.item)
    else this.acknowledge(index)
  }

  accept(index: number, item: number) {
    if (!this.buffer.has(index)) this.buffer.set(index, item)
    while (this.buffer.has(this.base)) {
      this.host.output({ kind: 'custom', name: 'delivered', value: this.buffer.get(this.base) })
      this.buffer.delete(this.base)
      this.base += 1
    }
  }

  acknowledge(index: number) {
    this.acknowledged.add(index)
    while (this.acknowledged.delete(this.base)) {
      this.sendItem(this.base + w)
      this.base += 1
    }
  }

  window() {
    return Array.from({ length: w }, (_, offset) => this.base + offset)
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<SelectiveRepeat> = {
  name: 'selective-repeat',
  family: 'crash',
  shape: 'none',
  node: SelectiveRepeat,
  channels: { lose: true, duplicate: false, reorder: false },
  roles: { sender: { crashes: 'never' }, receiver: { crashes: 'never' } },
  monitors: [onceAndInOrder],
}

export default defineProtocol(declaration)
