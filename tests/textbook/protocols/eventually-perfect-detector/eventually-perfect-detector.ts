// The eventually perfect failure detector "increasing timeout" (Chandra and Toueg 1996; Cachin, Guerraoui and Rodrigues,
// Introduction to Reliable and Secure Distributed Programming, section 2.6).
//
// Model: partially synchronous, with reliable channels. All nodes but one may crash, and they do not restart.
// Theorem: eventually, every correct node suspects exactly the crashed nodes, for ever.
import { defineProtocol, type Infer, machine, type NodeId, natural, nodeSet, union } from 'quorate'

const Message = union({ heartbeatRequest: {}, heartbeatReply: {} })

const incrementMicros = 500_000

class EventuallyPerfectDetector extends machine({
  state: { alive: nodeSet, suspected: nodeSet, delayMicros: natural },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['check'],
  parameters: {},
}) {
  start() {
    this.alive = new Set(this.host.peers)
    this.delayMicros = incrementMicros
    this.host.setTimer('check', this.delayMicros)
  }

  timeout() {
    const wasMistaken = [...this.alive].some((peer) => this.suspected.has(peer))
    if (wasMistaken) this.delayMicros += incrementMicros
    this.suspected = new Set(this.host.peers.filter((peer) => !this.alive.has(peer)))
    this.alive.clear()
    this.broadcast({ kind: 'heartbeatRequest' })
    this.host.setTimer('check', this.delayMicros)
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (kind === 'heartbeatRequest') this.host.send(from, { kind: 'heartbeatReply' })
    else this.alive.add(from)
  }

  propose() {}
  apply() {}
}

export default defineProtocol({
  name: 'eventually-perfect-detector',
  family: 'crash',
  shape: 'none',
  node: EventuallyPerfectDetector,
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: 2 } },
  goals: [
    {
      property: 'exactly the crashed nodes are suspected',
      eventually: ({ nodes }) =>
        [...nodes.values()].every(({ suspected }) =>
          [0, 1, 2].every((id) => suspected.has(id) === !nodes.has(id)),
        ),
      staysTrue: true,
    },
  ],
})
