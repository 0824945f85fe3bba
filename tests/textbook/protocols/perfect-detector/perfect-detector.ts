// The perfect failure detector "exclude on timeout" (Cachin, Guerraoui and Rodrigues, Introduction to Reliable and Secure
// Distributed Programming, section 2.6).
//
// Model: synchronous, with reliable channels that take at most Δ. One of three nodes may crash, and does not restart.
// Theorem: if the timeout is longer than a round trip of 2Δ, no node is suspected before it crashes.
import {
  defineProtocol,
  type Infer,
  list,
  machine,
  type NodeId,
  nodeId,
  nodeSet,
  type ProtocolDeclaration,
  union,
} from 'quorate'

const Message = union({ heartbeatRequest: {}, heartbeatReply: {} })

export class PerfectDetector extends machine({
  state: { alive: nodeSet, suspected: list(nodeId) },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['ping', 'check'],
  parameters: {
    boundMs: {
      what: 'the bound Δ on delays',
      unit: 'ms',
      initial: 100,
      minimum: 0.001,
      maximum: 600_000,
    },
  },
}) {
  /** 2.1Δ. */
  timeoutMicros() {
    return 2_100 * this.parameters.boundMs
  }

  start() {
    this.pingLater()
  }

  pingLater() {
    this.host.setTimer('ping', 1_000_000)
  }

  timeout(timer: 'ping' | 'check') {
    if (timer === 'ping') this.requestHeartbeats()
    else this.suspectSilentPeers()
  }

  requestHeartbeats() {
    this.alive.clear()
    this.broadcast({ kind: 'heartbeatRequest' })
    this.host.setTimer('check', Math.ceil(this.timeoutMicros()))
  }

  suspectSilentPeers() {
    this.suspected = this.host.peers.filter((peer) => !this.alive.has(peer))
    this.host.output({ kind: 'custom', name: 'suspects', value: [...this.suspected] })
    this.pingLater()
  }

  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (kind === 'heartbeatRequest') this.host.send(from, { kind: 'heartbeatReply' })
    else this.alive.add(from)
  }

  propose() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<PerfectDetector> = {
  name: 'perfect-detector',
  family: 'crash',
  shape: 'none',
  node: PerfectDetector,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: 1 } },
  defaultParameters: (_nodes, boundMicros) => ({ boundMs: boundMicros / 1_000 }),
  invariants: [
    {
      property: 'strong accuracy',
      broken(nodes) {
        const [id] =
          [...nodes].find(([, node]) => node.suspected.some((peer) => nodes.has(peer))) ?? []
        return id === undefined ? undefined : { nodes: [id], message: 'it suspects a live node' }
      },
    },
  ],
}

export default defineProtocol(declaration)
