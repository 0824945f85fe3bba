// Mutual exclusion with logical clocks (Lamport, Time, Clocks, and the Ordering of Events in a Distributed System, 1978).
//
// Model: reliable FIFO channels, and no crashes.
// Theorem: at most one process holds the resource. A later message from a peer shows that all earlier requests of that
// peer have arrived.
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
import { mutualExclusion } from '../exclusion.ts'
import { done } from '../outcomes.ts'

const Message = union({
  request: { timestamp: natural },
  ack: { timestamp: natural },
  release: { timestamp: natural },
})

export class LamportMutex extends machine({
  // `queue` has the timestamp of each process's request, and `latest` the highest timestamp from each peer.
  state: { clock: natural, queue: perNode(natural), latest: perNode(natural), holdsResource: bool },
  message: Message,
  record: union({}),
  command: union({ enter: {} }),
  timers: ['leave'],
  parameters: {},
}) {
  /** Rule 1: request the resource. */
  propose(_command: unknown, request: RequestId) {
    this.host.reply(request, done)
    if (this.queue.has(this.host.self)) return
    this.clock += 1
    this.queue.set(this.host.self, this.clock)
    this.broadcast({ kind: 'request', timestamp: this.clock })
  }

  /** Rules 2 and 4: queue and acknowledge a request, and remove it when it is released. */
  receive(from: NodeId, { kind, timestamp }: Infer<typeof Message>) {
    this.clock = Math.max(this.clock, timestamp) + 1
    this.latest.set(from, Math.max(timestamp, this.latest.get(from) ?? 0))
    if (kind === 'request') {
      this.queue.set(from, timestamp)
      this.host.send(from, { kind: 'ack', timestamp: this.clock })
    }
    if (kind === 'release') this.queue.delete(from)
    if (this.holdsResource || !this.isGranted()) return
    this.holdsResource = true
    this.host.setTimer('leave', 10_000)
  }

  /** Rule 3: release the resource. */
  timeout() {
    this.holdsResource = false
    this.clock += 1
    this.queue.delete(this.host.self)
    this.broadcast({ kind: 'release', timestamp: this.clock })
  }

  /** Rule 5: the process's own request is the first in its queue, and every peer has sent a later message. */
  isGranted() {
    const { self, peers } = this.host
    const own = this.queue.get(self)
    if (own === undefined) return false
    return peers.every((peer) => {
      const other = this.queue.get(peer)
      const isFirst = other === undefined || own < other || (own === other && self < peer)
      return isFirst && (this.latest.get(peer) ?? 0) > own
    })
  }

  start() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<LamportMutex> = {
  name: 'lamport-mutex',
  family: 'crash',
  shape: 'none',
  node: LamportMutex,
  channels: 'fifo',
  roles: { process: { count: 3, crashes: 'never' } },
  invariants: [mutualExclusion((node) => node.holdsResource)],
}

export default defineProtocol(declaration)
