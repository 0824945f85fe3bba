// A safe register on masking quorums, without signatures (Malkhi and Reiter, Byzantine Quorum Systems, 1998, section 4).
// Node 0 is the client. It writes and then reads, twice, and waits for n − f servers in each operation.
//
// Model: asynchronous, with reliable and authenticated channels. Up to f of the n servers are Byzantine.
// Theorem: if n > 4f, a read that overlaps no write returns the last value written, because any two quorums have f + 1
// correct servers in common.
import {
  defineProtocol,
  type Infer,
  type Monitor,
  machine,
  type NodeId,
  natural,
  nodeSet,
  type ProtocolDeclaration,
  perNode,
  struct,
  union,
} from 'quorate'

const Pair = struct({ timestamp: natural, value: natural })
// The client's nth write has the timestamp n, and the read that follows it has the id n.
const Message = union({
  write: { timestamp: natural, value: natural },
  ack: { timestamp: natural },
  read: { id: natural },
  reply: { id: natural, timestamp: natural, value: natural },
})
type Pair = Infer<typeof Pair>
type Message = Infer<typeof Message>

export const f = 1
const client = 0
const valuesToWrite = [7, 8]

export class MaskingQuorums extends machine({
  state: {
    // A server.
    stored: Pair,
    // The client.
    timestamp: natural,
    acks: nodeSet,
    replies: perNode(Pair),
    completedReads: natural,
  },
  message: Message,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self === client) this.writeNext()
  }

  writeNext() {
    const value = valuesToWrite[this.timestamp]
    if (value === undefined) return
    this.timestamp += 1
    this.acks.clear()
    this.replies.clear()
    this.broadcast({ kind: 'write', timestamp: this.timestamp, value })
  }

  receive(from: NodeId, message: Message) {
    if (this.host.self !== client) {
      if (from === client) this.serve(message)
    } else if (message.kind === 'ack' && message.timestamp === this.timestamp) this.onAck(from)
    else if (message.kind === 'reply' && message.id === this.timestamp)
      this.onReply(from, { timestamp: message.timestamp, value: message.value })
  }

  serve(message: Message) {
    if (message.kind === 'write') {
      const { timestamp, value } = message
      if (timestamp > this.stored.timestamp) this.stored = { timestamp, value }
      this.host.send(client, { kind: 'ack', timestamp })
    }
    if (message.kind === 'read')
      this.host.send(client, { kind: 'reply', id: message.id, ...this.stored })
  }

  onAck(server: NodeId) {
    if (this.isQuorum(this.acks) || !this.isQuorum(this.acks.add(server))) return
    this.host.output({ kind: 'custom', name: 'wrote', value: valuesToWrite[this.timestamp - 1] })
    this.broadcast({ kind: 'read', id: this.timestamp })
  }

  onReply(server: NodeId, pair: Pair) {
    const isReading = this.isQuorum(this.acks) && !this.isQuorum(this.replies)
    if (!isReading || !this.isQuorum(this.replies.set(server, pair))) return
    this.completedReads += 1
    this.host.output({ kind: 'custom', name: 'read', value: this.newestVouchedValue() })
    this.writeNext()
  }

  /** A pair counts only if f + 1 servers have sent it. Without such a pair, the result is the initial value 0. */
  newestVouchedValue() {
    const pairs = [...this.replies.values()]
    const isVouched = ({ timestamp, value }: Pair) =>
      pairs.filter((other) => other.timestamp === timestamp && other.value === value).length > f
    const [newest] = pairs.filter(isVouched).sort((a, b) => b.timestamp - a.timestamp)
    return newest?.value ?? 0
  }

  isQuorum(servers: { readonly size: number }) {
    return servers.size >= this.host.peers.length - f
  }

  propose() {}
  timeout() {}
  apply() {}
}

const readReturnsLastWrite: Monitor<{ written: number }> = {
  property: 'a read returns the last write',
  initial: { written: 0 },
  output(state, { output }) {
    if (output.kind !== 'custom') return
    if (output.name === 'wrote') state.written = output.value
    if (output.value === state.written) return
    return `the client read ${output.value} after it had written ${state.written}`
  },
}

export const rolesFor = (servers: number) =>
  ({
    client: { crashes: 'never' },
    server: { count: servers, crashes: 'stop', maxFaulty: f },
  }) as const

export const declaration: ProtocolDeclaration<MaskingQuorums> = {
  name: 'masking-quorums',
  family: 'byzantine',
  shape: 'none',
  node: MaskingQuorums,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: rolesFor(4 * f + 1),
  monitors: [readReturnsLastWrite],
  goals: [
    {
      property: 'every operation completes',
      eventually: ({ nodes }) => nodes.get(client)?.completedReads === valuesToWrite.length,
    },
  ],
}

export default defineProtocol(declaration)
