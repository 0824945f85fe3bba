import { bool, defineProtocol, machine, union } from 'quorate'

/** Node 0 sends `first` when it starts, and `second` 100 ms later. It repeats neither. */
class TwoMessages extends machine({
  state: { hasFirst: bool, hasSecond: bool, isLate: bool },
  message: union({ first: {}, second: {} }),
  record: union({}),
  command: union({}),
  timers: ['second', 'deadline'],
  parameters: {},
}) {
  start() {
    if (this.host.self !== 0) return
    for (const peer of this.host.peers) this.host.send(peer, { kind: 'first' })
    this.host.setTimer('second', 100_000)
  }

  receive(_from, { kind }) {
    if (kind === 'second') this.hasSecond = true
    else {
      this.hasFirst = true
      this.host.setTimer('deadline', 500_000)
    }
  }

  timeout(timer) {
    if (timer === 'deadline') this.isLate = !this.hasSecond
    else for (const peer of this.host.peers) this.host.send(peer, { kind: 'second' })
  }

  propose() {}
  apply() {}
}

const never = (property, isBroken, what) => ({
  property,
  broken(nodes) {
    for (const [id, node] of nodes)
      if (isBroken(node)) return { nodes: [id], message: `node ${id} ${what}` }
  },
})

export default defineProtocol({
  name: 'two-messages',
  family: 'crash',
  shape: 'none',
  synchrony: 'synchronous',
  channels: 'lossy',
  clocks: { largestJumpMicros: 0, largestDriftPpm: 0, maxOffsetMicros: 0 },
  node: TwoMessages,
  invariants: [
    never('the second follows', (node) => node.isLate, 'has only the first message'),
    never('the first precedes', (node) => node.hasSecond && !node.hasFirst, 'has only the second message'),
  ],
})
