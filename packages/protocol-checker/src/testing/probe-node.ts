import {
  bool,
  durable,
  type Infer,
  machine,
  type NodeId,
  natural,
  type RequestId,
  union,
} from 'quorate'

const Message = union({ ping: { sequence: natural, isFirst: bool } })
const Record = union({ sent: { sequence: natural } })
const Command = union({ configure: {}, put: {}, get: {} })

const tickMicros = 200_000

/** Longer than the bound on delays of every simulated network. */
export const roundMicros = 2_000_000

/** The output of a probe for each message that it receives. */
export interface Receipt {
  readonly from: NodeId
  readonly sequence: number
  /** Whether this is the sender's first message since it last started. */
  readonly isFirst: boolean
  /** The receiver's role according to its host, or the empty string. */
  readonly role: string
  readonly batchSize: number
}

/** Sends numbered messages to the next node of a ring, and outputs every message that it receives. */
export class Probe extends machine({
  // The counter is durable, so a node does not reuse a sequence number after a restart.
  state: { sequence: durable(natural) },
  message: Message,
  record: Record,
  command: Command,
  timers: ['tick'],
  parameters: {
    // The probe only reports this value, so a shrinker that may drop the parameter will drop it.
    batchSize: {
      what: 'size of a batch',
      unit: 'entries',
      initial: 64,
      minimum: 1,
      maximum: 100,
      valuesToTry: [1, 2, 3, 5],
    },
    delayBoundMicros: {
      what: 'bound on message delay',
      unit: 'µs',
      initial: 0,
      minimum: 0,
      maximum: roundMicros / 2,
      valuesToTry: [],
    },
  },
}) {
  get next(): NodeId {
    return (this.host.self + 1) % this.host.nodes.length
  }

  start() {
    this.tick(true)
  }

  timeout() {
    this.tick(false)
  }

  /** Two messages leave together, so that even the smallest world can reorder them. */
  tick(isFirst: boolean) {
    this.record({ kind: 'sent', sequence: this.sequence + 2 })
    this.host.send(this.next, { kind: 'ping', sequence: this.sequence - 1, isFirst })
    this.host.send(this.next, { kind: 'ping', sequence: this.sequence, isFirst: false })
    this.host.setTimer('tick', tickMicros)
  }

  apply({ sequence }: Infer<typeof Record>) {
    this.sequence = sequence
  }

  receive(from: NodeId, { sequence, isFirst }: Infer<typeof Message>) {
    const role = this.host.roles?.[this.host.self] ?? ''
    const { batchSize } = this.parameters
    const value = { from, sequence, isFirst, role, batchSize } satisfies Receipt
    this.host.output({ kind: 'custom', name: 'received', value })
  }

  propose(_command: Infer<typeof Command>, request: RequestId) {
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }
}

/** A probe that also outputs its clock at every tick. */
export class ClockProbe extends Probe {
  override tick(isFirst: boolean) {
    this.host.output({ kind: 'custom', name: 'clock', value: this.host.now() })
    super.tick(isFirst)
  }
}

/** The output of a quiet probe for each message that has left it. */
export interface Dispatch {
  readonly to: NodeId
  readonly sequence: number
}

/**
 * A probe in which one node sends two messages each time it starts. Its worlds are small, and a search soon knows that
 * a goal is out of reach.
 * @param hasRound whether the receiver ends one round with a timeout, so that time passes
 */
export function quietProbe(senderAmong: (size: number) => NodeId, hasRound: boolean): typeof Probe {
  return class QuietProbe extends Probe {
    override start() {
      const { self, nodes } = this.host
      const sender = senderAmong(nodes.length)
      if (self === sender) this.record({ kind: 'sent', sequence: this.sequence + 2 })
      if (hasRound && self === (sender + 1) % nodes.length) this.host.setTimer('tick', roundMicros)
    }

    /** Every crash may lose a message that waits for the disk, so these messages never wait for it. */
    override durable() {
      for (const sequence of [this.sequence - 1, this.sequence]) {
        const isFirst = sequence < this.sequence
        this.host.sendEagerly(this.next, { kind: 'ping', sequence, isFirst })
        const value = { to: this.next, sequence } satisfies Dispatch
        this.host.output({ kind: 'custom', name: 'sent', value })
      }
    }

    override timeout() {
      this.host.output({ kind: 'custom', name: 'round ended', value: true })
    }
  }
}
