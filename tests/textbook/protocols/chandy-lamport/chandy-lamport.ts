// The distributed snapshot (Chandy and Lamport 1985), taken of a bank whose branches pass coins round a ring.
//
// Model: asynchronous, with reliable FIFO channels and no crashes.
// Theorem: the snapshot is a consistent global state, so it counts every coin exactly once.
import {
  defineProtocol,
  type Infer,
  machine,
  type NodeId,
  natural,
  nodeSet,
  option,
  type ProtocolDeclaration,
  type RequestId,
  union,
} from 'quorate'
import { done } from '../outcomes.ts'

const Message = union({ coin: {}, marker: {} })
const Command = union({ pay: {}, snapshot: {} })

const branches = 3
const coinsPerBranch = 2

export class ChandyLamport extends machine({
  state: {
    coins: natural,
    // The coins that the snapshot has found in this branch and on its incoming channels.
    recorded: option(natural),
    markersFrom: nodeSet,
  },
  message: Message,
  record: union({}),
  command: Command,
  timers: [],
  parameters: {},
}) {
  start() {
    this.coins = coinsPerBranch
  }

  propose({ kind }: Infer<typeof Command>, request: RequestId) {
    if (kind === 'snapshot') this.recordState()
    else this.pay()
    this.host.reply(request, done)
  }

  pay() {
    if (this.coins === 0) return
    this.coins -= 1
    this.host.send((this.host.self + 1) % branches, { kind: 'coin' })
  }

  /** The marker-sending rule. */
  recordState() {
    if (this.recorded !== undefined) return
    this.recorded = this.coins
    this.broadcast({ kind: 'marker' })
  }

  /** The marker-receiving rule: a channel's state is what arrives after the node has recorded, and before the marker. */
  receive(from: NodeId, { kind }: Infer<typeof Message>) {
    if (kind === 'marker') {
      this.recordState()
      this.markersFrom.add(from)
    } else {
      this.coins += 1
      if (this.recorded !== undefined && !this.markersFrom.has(from)) this.recorded += 1
    }
  }

  timeout() {}
  apply() {}
}

export const declaration: ProtocolDeclaration<ChandyLamport> = {
  name: 'chandy-lamport',
  family: 'crash',
  shape: 'none',
  node: ChandyLamport,
  synchrony: 'asynchronous',
  channels: 'fifo',
  roles: { branch: { count: branches, crashes: 'never' } },
  invariants: [
    {
      property: 'the snapshot has every coin',
      broken(nodes) {
        const all = [...nodes.values()]
        const isComplete = all.every((node) => node.markersFrom.size === branches - 1)
        const counted = all.reduce((sum, node) => sum + (node.recorded ?? 0), 0)
        const total = branches * coinsPerBranch
        if (!isComplete || counted === total) return undefined
        return { nodes: [...nodes.keys()], message: `it counts ${counted} coins, not ${total}` }
      },
    },
  ],
}

export default defineProtocol(declaration)
