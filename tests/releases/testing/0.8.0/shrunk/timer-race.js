import { bool, defineProtocol, machine, union } from 'quorate'

/** Each node waits ten seconds for a message that node 0 sends too late. */
class TimerRace extends machine({
  state: { hasHeard: bool, hasGivenUp: bool },
  message: union({ hello: {} }),
  record: union({}),
  command: union({}),
  timers: ['wait'],
  parameters: {},
}) {
  start() {
    this.host.setTimer('wait', 10_000_000)
  }

  receive() {
    this.hasHeard = true
  }

  timeout() {
    if (this.host.self !== 0) this.hasGivenUp = !this.hasHeard
    else for (const peer of this.host.peers) this.host.send(peer, { kind: 'hello' })
  }

  propose() {}
  apply() {}
}

export default defineProtocol({
  name: 'timer-race',
  family: 'crash',
  shape: 'none',
  synchrony: 'synchronous',
  node: TimerRace,
  invariants: [
    {
      property: 'no node gives up',
      broken(nodes) {
        for (const [id, node] of nodes)
          if (node.hasGivenUp) return { nodes: [id], message: `node ${id} has given up` }
      },
    },
  ],
})
