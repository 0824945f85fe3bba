// Self-stabilising mutual exclusion with K-state machines (Dijkstra 1974). Each machine begins in a random state, and
// periodically sends its state to its successor.
//
// Model: reliable FIFO channels, and no crashes.
// Theorem: if K is large enough, then from any state the ring eventually has exactly one token, for ever. The ring has
// n machines and n channels, and K = 2n + 1.
import {
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  type ProtocolDeclaration,
  union,
} from 'quorate'

const Message = union({ state: { x: natural } })

const n = 4
const bottom = 0
const tickMicros = 100_000

export class TokenRing extends machine({
  state: { x: natural },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
}) {
  k() {
    return 2 * n + 1
  }

  firstState() {
    return Math.floor(this.host.random() * this.k())
  }

  start() {
    this.x = this.firstState()
    this.host.setTimer('tick', tickMicros)
  }

  timeout() {
    this.host.send((this.host.self + 1) % n, { kind: 'state', x: this.x })
    this.host.setTimer('tick', tickMicros)
  }

  receive(_from: NodeId, { x }: Infer<typeof Message>) {
    if (this.host.self !== bottom) this.x = x
    else if (x === this.x) this.x = (x + 1) % this.k()
  }

  propose() {}
  apply() {}
}

/** The bottom machine has a token if its state equals its predecessor's, and any other machine if the states differ. */
function countTokens(nodes: ReadonlyMap<NodeId, TokenRing>) {
  return [...nodes].filter(([id, { x }]) => {
    const equalsPredecessor = x === nodes.get((id + n - 1) % n)?.x
    return id === bottom ? equalsPredecessor : !equalsPredecessor
  }).length
}

export const declaration: ProtocolDeclaration<TokenRing> = {
  name: 'token-ring',
  family: 'crash',
  shape: 'none',
  node: TokenRing,
  channels: 'fifo',
  roles: { machine: { count: n, crashes: 'never' } },
  goals: [
    { property: 'one token', eventually: ({ nodes }) => countTokens(nodes) === 1, staysTrue: true },
  ],
}

export default defineProtocol(declaration)
