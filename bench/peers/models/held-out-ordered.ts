// Lamport's mutual exclusion among three nodes, from "Time, Clocks, and the Ordering of Events in a Distributed System".
// It needs ordered channels. The environment gives the number of REQUESTS. held-out-ordered.pml has the same states.
import {
  bool,
  defineProtocol,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeSet,
  union,
} from 'quorate'

const nodeCount = 3

const Message = union({ request: { clock: natural }, ack: {}, release: {} })

class Contender extends machine({
  // `requests` has the timestamp of each node's request, or 0.
  state: { clock: natural, requests: list(natural), acks: nodeSet, holdsLock: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['request', 'release'],
  parameters: {},
}) {
  start() {
    this.clock = 1
    this.requests = this.host.nodes.map(() => 0)
    this.host.setTimer('request', 1000)
  }

  timeout(timer: 'request' | 'release') {
    if (timer === 'release') return this.release()
    this.requests[this.host.self] = this.clock
    this.acks.add(this.host.self)
    this.broadcast({ kind: 'request', clock: this.clock })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    if (message.kind === 'request') return this.onRequest(from, message.clock)
    if (message.kind === 'ack') this.acks.add(from)
    else this.requests[from] = 0
    if (this.acks.size < nodeCount || !this.host.peers.every((peer) => this.precedes(peer))) return
    this.holdsLock = true
    this.host.setTimer('release', 1000)
  }

  onRequest(from: NodeId, clock: number) {
    this.requests[from] = clock
    this.clock = Math.max(this.clock, clock) + 1
    this.host.send(from, { kind: 'ack' })
  }

  precedes(peer: NodeId) {
    const { self } = this.host
    const [own, other] = [this.requests[self] ?? 0, this.requests[peer] ?? 0]
    return other === 0 || own < other || (own === other && self < peer)
  }

  release() {
    this.holdsLock = false
    this.requests[this.host.self] = 0
    this.acks.clear()
    this.broadcast({ kind: 'release' })
    this.host.setTimer('request', 1000)
  }

  propose() {}
  apply() {}
}

export default defineProtocol({
  name: 'mutex',
  family: 'crash',
  shape: 'none',
  node: Contender,
  channels: 'fifo',
  roles: { contender: { count: nodeCount, crashes: 'never' } },
  invariants: [
    {
      property: 'mutual exclusion',
      broken(nodes) {
        const holders = [...nodes].filter(([, node]) => node.holdsLock).map(([id]) => id)
        return holders.length > 1 ? { nodes: holders, message: 'two holders' } : undefined
      },
    },
  ],
  worlds: [
    {
      name: 'all',
      nodes: nodeCount,
      bounds: { timeouts: { request: Number(process.env.REQUESTS), release: 'any' } },
    },
  ],
})
