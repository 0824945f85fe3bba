// One term of Raft's election among five nodes. A vote is written to an asynchronous disk, and nodes crash and restart.
// The environment gives the numbers of TIMEOUTS and CRASHES. held-out-disk.pml has the same states.
import {
  defineProtocol,
  durable,
  type Infer,
  machine,
  type NodeId,
  nodeId,
  nodeSet,
  option,
  union,
} from 'quorate'

const nodeCount = 5
const quorum = 3

const Message = union({ request: {}, grant: {} })
const Vote = union({ vote: { candidate: nodeId } })

class Voter extends machine({
  state: { votedFor: durable(option(nodeId)), votes: nodeSet },
  message: Message,
  record: Vote,
  command: union({}),
  timers: ['election'],
  parameters: {},
}) {
  start() {
    if (this.votedFor === undefined) this.host.setTimer('election', 1000)
  }

  timeout() {
    this.record({ kind: 'vote', candidate: this.host.self })
    this.votes.add(this.host.self)
    this.broadcast({ kind: 'request' })
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (kind === 'request') this.onRequest(from)
    // A candidate that has restarted has no votes, and gives up.
    else if (this.votes.size > 0 && this.votes.size < quorum) this.votes.add(from)
  }

  onRequest(candidate: NodeId) {
    if (this.votedFor !== undefined) return
    this.record({ kind: 'vote', candidate })
    this.host.cancelTimer('election')
    this.host.send(candidate, { kind: 'grant' })
  }

  apply({ candidate }: Infer<typeof Vote>) {
    this.votedFor = candidate
  }

  propose() {}
}

export default defineProtocol({
  name: 'election',
  family: 'crash',
  shape: 'none',
  node: Voter,
  invariants: [
    {
      property: 'one leader',
      broken(nodes) {
        const leaders = [...nodes]
          .filter(([, node]) => node.votes.size === quorum)
          .map(([id]) => id)
        return leaders.length > 1 ? { nodes: leaders, message: 'two leaders' } : undefined
      },
    },
  ],
  worlds: [
    {
      name: 'all',
      nodes: nodeCount,
      disk: 'asynchronous',
      bounds: { timeouts: Number(process.env.TIMEOUTS), crashes: Number(process.env.CRASHES) },
    },
  ],
})
