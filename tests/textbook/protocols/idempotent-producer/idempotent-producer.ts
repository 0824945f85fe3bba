// Kafka's idempotent producer (KIP-98 and KIP-360), with two partitions. A partition appends a batch only if the batch
// has the next sequence number. In a new epoch, the sequence numbers of every partition begin again at 0.
//
// Model: channels lose messages, but do not duplicate or reorder them. Nodes do not crash.
// Theorem: each partition appends its items exactly once and in order, and every item is acknowledged.
import {
  bool,
  defineProtocol,
  type Infer,
  type Monitor,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  perNode,
  type RequestId,
  struct,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

// The items of a partition are numbered from 0. `base` is the item with the sequence number 0 in the current epoch.
const Progress = struct({ produced: natural, acknowledged: natural, base: natural })
const Message = union({
  batch: { epoch: natural, sequence: natural, item: natural },
  ack: { item: natural },
  outOfOrder: { epoch: natural, item: natural },
})
// `expire` makes an idle producer begin a new epoch, as if partition 1 had forgotten the producer.
const Command = union({ produce: { to: natural }, expire: {} })
type Message = Infer<typeof Message>

const producer = 0
const partitions = [1, 2]
const maxInFlight = 2

export class IdempotentProducer extends machine({
  // The producer keeps `progress` and `hasExpired`, a partition keeps `nextSequence`, and both keep an epoch.
  state: { epoch: natural, progress: perNode(Progress), nextSequence: natural, hasExpired: bool },
  message: Message,
  record: union({}),
  command: Command,
  timers: ['resend'],
  parameters: {},
}) {
  start() {
    if (this.host.self !== producer) return
    for (const partition of partitions)
      this.progress.set(partition, { produced: 0, acknowledged: 0, base: 0 })
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (command.kind === 'produce') this.produce(command.to)
    else if (!this.hasExpired && this.isIdle()) {
      this.hasExpired = true
      this.bumpEpoch(1)
    }
    this.host.reply(request, done)
  }

  produce(partition: NodeId) {
    const progress = this.progressOf(partition)
    if (progress.produced - progress.acknowledged < maxInFlight)
      this.sendBatch(partition, progress.produced++)
  }

  sendBatch(partition: NodeId, item: number) {
    const sequence = item - this.progressOf(partition).base
    this.host.send(partition, { kind: 'batch', epoch: this.epoch, sequence, item })
    this.host.setTimer('resend', 300_000)
  }

  timeout() {
    for (const [partition, { acknowledged, produced }] of this.progress) {
      for (let item = acknowledged; item < produced; item++) this.sendBatch(partition, item)
    }
  }

  receive(from: NodeId, message: Message) {
    if (message.kind === 'batch') return this.append(message)
    const progress = this.progressOf(from)
    if (message.kind === 'ack')
      progress.acknowledged = Math.max(progress.acknowledged, message.item + 1)
    else if (message.epoch === this.epoch && this.needsNewEpoch(from, message.item))
      this.bumpEpoch(from)
  }

  append({ epoch, sequence, item }: Extract<Message, { kind: 'batch' }>) {
    if (epoch < this.epoch) return
    const expected = epoch > this.epoch ? 0 : this.nextSequence
    if (sequence > expected) return this.host.send(producer, { kind: 'outOfOrder', epoch, item })
    if (sequence === expected) {
      this.epoch = epoch
      this.nextSequence = sequence + 1
      this.host.output({ kind: 'custom', name: 'appended', value: item })
    }
    this.host.send(producer, { kind: 'ack', item })
  }

  /** If an earlier item is still unacknowledged, its loss explains the gap, and sending it again closes the gap. */
  needsNewEpoch(partition: NodeId, rejectedItem: number) {
    return rejectedItem === this.progressOf(partition).acknowledged
  }

  bumpEpoch(failed: NodeId) {
    this.epoch += 1
    for (const partition of this.partitionsToReset(failed)) {
      const progress = this.progressOf(partition)
      progress.base = progress.acknowledged
    }
  }

  partitionsToReset(_failed: NodeId) {
    return partitions
  }

  progressOf(partition: NodeId) {
    return this.progress.get(partition)!
  }

  isIdle() {
    return [...this.progress.values()].every(
      ({ acknowledged, produced }) => acknowledged === produced,
    )
  }

  apply() {}
}

const exactlyOnce: Monitor<{ lengths: number[] }> = {
  property: 'exactly once',
  initial: { lengths: [0, 0, 0] },
  output({ lengths }, { node, output }) {
    if (output.kind !== 'custom') return
    const offset = lengths[node]!++
    if (output.value === offset) return
    return `partition ${node} appended item ${output.value} at offset ${offset}`
  },
}

export const declaration: ProtocolDeclaration<IdempotentProducer> = {
  name: 'idempotent-producer',
  family: 'crash',
  shape: 'none',
  node: IdempotentProducer,
  channels: { lose: true, duplicate: false, reorder: false },
  roles: {
    producer: { crashes: 'never', commands: ['produce', 'expire'] },
    partition: { count: partitions.length, crashes: 'never' },
  },
  commands: [{ kind: 'produce', to: 1 }, { kind: 'produce', to: 2 }, { kind: 'expire' }],
  monitors: [exactlyOnce],
  goals: [
    { property: 'all are acknowledged', eventually: ({ nodes }) => nodes.get(producer)!.isIdle() },
  ],
}

export default defineProtocol(declaration)
