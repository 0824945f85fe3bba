// Root contention in IEEE 1394 (Stoelinga and Vaandrager 1999), without its timing. Two nodes toss coins until the
// results differ, which breaks the symmetry between them.
//
// Model: asynchronous, with reliable FIFO channels and no crashes.
// Theorem: a root is chosen with probability 1, although there is a run in which the coins never differ.
import { bool, defineProtocol, type Infer, machine, type NodeId, union } from 'quorate'

const Message = union({ toss: { isHeads: bool } })

class RootContention extends machine({
  state: { isHeads: bool, isResolved: bool },
  message: Message,
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    this.toss()
  }

  toss() {
    this.isHeads = this.host.random() < 0.5
    this.broadcast({ kind: 'toss', isHeads: this.isHeads })
  }

  receive(_from: NodeId, { isHeads }: Infer<typeof Message>) {
    if (isHeads === this.isHeads) this.toss()
    else this.isResolved = true
  }

  propose() {}
  timeout() {}
  apply() {}
}

export default defineProtocol({
  name: 'root-contention',
  family: 'crash',
  shape: 'none',
  node: RootContention,
  synchrony: 'asynchronous',
  channels: 'fifo',
  roles: { process: { count: 2, crashes: 'never' } },
  goals: [
    {
      property: 'a root is chosen',
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.isResolved),
    },
  ],
})
