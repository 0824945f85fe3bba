// Two-phase commit with a transaction manager and resource managers, as in Gray and Lamport's "Consensus on
// Transaction Commit". Nobody crashes. The environment gives the number of MANAGERS. commit.pml has the same states, and
// so has Commit.tla if there are seven.
import { defineProtocol, type Infer, machine, type NodeId, nodeSet, oneOf, union } from 'quorate'

const resourceManagers = Number(process.env.MANAGERS)
const transactionManager = 0

const Phase = oneOf('working', 'prepared', 'committed', 'aborted')
const Message = union({ prepared: {}, committed: {}, aborted: {} })

class Manager extends machine({
  state: { phase: Phase, votes: nodeSet },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['yes', 'no'],
  parameters: {},
}) {
  start() {
    this.host.setTimer('no', 1000)
    if (this.host.self !== transactionManager) this.host.setTimer('yes', 1000)
  }

  timeout(timer: 'yes' | 'no') {
    if (this.host.self === transactionManager) return this.decide('aborted')
    this.become(timer === 'yes' ? 'prepared' : 'aborted')
    if (timer === 'yes') this.host.send(transactionManager, { kind: 'prepared' })
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (kind !== 'prepared') this.become(kind)
    else if (this.phase === 'working' && this.votes.add(from).size === resourceManagers)
      this.decide('committed')
  }

  decide(kind: 'committed' | 'aborted') {
    this.become(kind)
    this.broadcast({ kind })
  }

  become(phase: Infer<typeof Phase>) {
    this.phase = phase
    this.host.cancelTimer('yes')
    this.host.cancelTimer('no')
  }

  propose() {}
  apply() {}
}

export default defineProtocol({
  name: 'commit',
  family: 'crash',
  shape: 'none',
  node: Manager,
  roles: { tm: { crashes: 'never' }, rm: { count: resourceManagers, crashes: 'never' } },
  invariants: [
    {
      property: 'consistent',
      broken(nodes) {
        const phases = [...nodes.values()].map((node) => node.phase)
        const isMixed = phases.includes('committed') && phases.includes('aborted')
        return isMixed ? { nodes: [transactionManager], message: 'mixed outcome' } : undefined
      },
    },
  ],
  worlds: [
    { name: 'all', nodes: resourceManagers + 1, network: 'set', bounds: { timeouts: 'any' } },
  ],
})
