// Reliable broadcast by flooding, in a network that is not complete (Hadzilacos 1987). The network is a ring of four
// nodes, so its connectivity is 2. There is only one message, and any node may broadcast it.
//
// Model: asynchronous, with reliable FIFO channels between neighbours. Up to f nodes crash, and do not restart.
// Theorem: if the connectivity exceeds f, and a correct node delivers the message, then every correct node does.
import {
  bool,
  defineProtocol,
  machine,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

export const n = 4

export class Flooding extends machine({
  state: { hasDelivered: bool },
  message: union({ data: {} }),
  record: union({}),
  command: union({ broadcast: {} }),
  timers: [],
  parameters: {},
}) {
  propose(_command: unknown, request: RequestId) {
    this.receive()
    this.host.reply(request, done)
  }

  receive() {
    if (this.hasDelivered) return
    this.hasDelivered = true
    for (const offset of [1, n - 1]) this.host.send((this.host.self + offset) % n, { kind: 'data' })
  }

  start() {}
  timeout() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<Flooding> = {
  name: 'ring-flooding',
  family: 'crash',
  shape: 'none',
  node: Flooding,
  synchrony: 'asynchronous',
  channels: 'fifo',
  roles: { process: { count: n, crashes: 'stop', maxFaulty: 1 } },
  goals: [
    {
      property: 'all deliver',
      whenever: ({ nodes }) => [...nodes.values()].some((node) => node.hasDelivered),
      eventually: ({ nodes }) => [...nodes.values()].every((node) => node.hasDelivered),
    },
  ],
}

export default defineProtocol(declaration)
