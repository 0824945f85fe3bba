// Causal broadcast with vector clocks (Birman, Schiper and Stephenson 1991; Cachin, Guerraoui and Rodrigues, section 3.9).
//
// Model: asynchronous, with reliable channels that reorder. One of three nodes may crash, and does not restart.
// Theorem: a node delivers a message only after every message that causally precedes it.
import {
  defineProtocol,
  type Infer,
  list,
  type Monitor,
  machine,
  type NodeId,
  natural,
  nodeId,
  type ProtocolDeclaration,
  type RequestId,
  struct,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

// `past` says how many messages of each node the sender had delivered.
const Message = union({ data: { past: list(natural) } })
const Pending = struct({ from: nodeId, past: list(natural) })
export type Pending = Infer<typeof Pending>

export class CausalBroadcast extends machine({
  state: { clock: list(natural), pending: list(Pending) },
  message: Message,
  record: union({}),
  command: union({ broadcast: {} }),
  timers: [],
  parameters: {},
}) {
  start() {
    this.clock = this.host.nodes.map(() => 0)
  }

  propose(_command: unknown, request: RequestId) {
    const message = { kind: 'data', past: [...this.clock] } as const
    this.broadcast(message)
    this.receive(this.host.self, message)
    this.host.reply(request, done)
  }

  receive(from: NodeId, { past }: Infer<typeof Message>) {
    this.pending.push({ from, past: [...past] })
    this.deliverPending()
  }

  deliverPending() {
    const next = this.pending.find((message) => this.canDeliver(message))
    if (next === undefined) return
    this.pending.splice(this.pending.indexOf(next), 1)
    this.clock[next.from]! += 1
    this.host.output({ kind: 'custom', name: 'delivered', value: next })
    this.deliverPending()
  }

  canDeliver({ past }: Pending) {
    return past.every((count, node) => count <= this.clock[node]!)
  }

  timeout() {}
  apply() {}
}

const causalOrder: Monitor<{ delivered: number[][] }> = {
  property: 'causal order',
  // For each node, the number of messages that it has delivered from each sender.
  initial: { delivered: Array.from({ length: 3 }, () => [0, 0, 0]) },
  output({ delivered }, { node, output }) {
    if (output.kind !== 'custom') return
    const { from, past }: Pending = output.value
    const counts = delivered[node]!
    if (past.some((count, sender) => count > counts[sender]!))
      return `node ${node} delivered a message of node ${from} before a message that precedes it`
    counts[from]! += 1
    return undefined
  },
}

export const declaration: ProtocolDeclaration<CausalBroadcast> = {
  name: 'causal-broadcast',
  family: 'crash',
  shape: 'none',
  node: CausalBroadcast,
  synchrony: 'asynchronous',
  channels: 'reliable',
  roles: { process: { count: 3, crashes: 'stop', maxFaulty: 1 } },
  monitors: [causalOrder],
}

export default defineProtocol(declaration)
