import { defineProtocol, machine, natural, union } from 'quorate'

/** Node 0 sends its value to the others. */
class Teller extends machine({
  state: { value: natural },
  message: union({ tell: { value: natural } }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self !== 0) return
    this.value = 1
    for (const peer of this.host.peers) this.host.send(peer, { kind: 'tell', value: this.told() })
  }

  told() {
    return this.value
  }

  receive(_from, { value }) {
    this.value = value
  }

  propose() {}
  apply() {}
  timeout() {}
}

class TellsAnotherValue extends Teller {
  told() {
    return 2
  }
}

// Paxos has the same two identifiers, but displays them differently.
export default defineProtocol({
  name: 'own-names',
  family: 'crash',
  shape: 'none',
  node: Teller,
  invariants: [
    {
      property: 'one value a ballot',
      broken(nodes) {
        for (const [id, { value }] of nodes)
          if (value > 1) return { nodes: [id], message: `node ${id} has the value ${value}` }
      },
    },
  ],
  mutants: [
    {
      name: 'told-before-written',
      bug: 'node 0 sends a value that it does not have',
      breaks: ['one value a ballot'],
      node: TellsAnotherValue,
    },
  ],
  displayNames: { 'one value a ballot': 'a single value', 'told-before-written': 'wrong-value' },
})
