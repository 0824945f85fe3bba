// Mutual exclusion with quorums (Maekawa 1985), in which a site asks its voters one at a time, in ascending order
// (Havender 1968). A site's quorum is itself and its successor, so any two of the three quorums intersect.
//
// Model: reliable FIFO channels, and no crashes.
// Theorem: at most one site is in the critical section. Every site gets its turn, because waiting cannot form a cycle.
import {
  bool,
  defineProtocol,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { mutualExclusion } from '../exclusion.ts'
import { done } from '../outcomes.ts'

const Message = union({ request: {}, locked: {}, release: {} })

const sites = 3
const quorumSize = 2

export class OrderedMutex extends machine({
  // As a voter, a site is locked for the first site in `queue`.
  state: { isRequesting: bool, votes: natural, queue: list(nodeId) },
  message: Message,
  record: union({}),
  command: union({ enter: {} }),
  timers: ['leave'],
  parameters: {},
}) {
  quorum() {
    return [this.host.self, (this.host.self + 1) % sites].sort((a, b) => a - b)
  }

  propose(_command: unknown, request: RequestId) {
    this.host.reply(request, done)
    if (this.isRequesting) return
    this.isRequesting = true
    this.requestVotes()
  }

  /** Runs at first, and again after each vote that does not complete the quorum. */
  requestVotes() {
    this.host.send(this.quorum()[this.votes]!, { kind: 'request' })
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    switch (kind) {
      case 'request':
        this.queue.push(from)
        if (this.queue.length === 1) this.lockForFirst()
        return
      case 'locked':
        this.votes += 1
        if (this.votes === quorumSize) this.host.setTimer('leave', 10_000)
        else this.requestVotes()
        return
      case 'release':
        this.queue.shift()
        return this.lockForFirst()
    }
  }

  lockForFirst() {
    const [first] = this.queue
    if (first !== undefined) this.host.send(first, { kind: 'locked' })
  }

  /** Leaves the critical section. */
  timeout() {
    this.isRequesting = false
    this.votes = 0
    for (const voter of this.quorum()) this.host.send(voter, { kind: 'release' })
  }

  start() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<OrderedMutex> = {
  name: 'ordered-mutex',
  family: 'crash',
  shape: 'none',
  node: OrderedMutex,
  channels: 'fifo',
  roles: { site: { count: sites, crashes: 'never' } },
  invariants: [mutualExclusion((node) => node.votes === quorumSize)],
  goals: [
    {
      property: 'everyone is served',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => !node.isRequesting),
    },
  ],
}

export default defineProtocol(declaration)
