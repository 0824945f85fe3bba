import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Lane } from '@quorate/reports/diagram/message-diagram'
import { laneOf } from '@quorate/reports/diagram/node-lane'
import type { Plan } from '../experiments/index.ts'
import { formatStrategy } from '../experiments/scenario/format-strategy.ts'
import type { TraceEvent } from '../simulation/trace.ts'

/** With more nodes than this, only those that take part in the shown events get a lane. */
const maxIdleNodes = 10
/** With more clients than this, they share one lane. */
const maxClientLanes = 3

/** The lanes of a run, and which of them belongs to each node and client. */
export class RunLanes {
  readonly lanes: readonly Lane[]
  readonly #nodes = new Map<number, number>()
  readonly #clients = new Map<number, number>()
  readonly #clientCount: number

  /** @param clients how many clients the simulator has */
  constructor(plan: Plan, clients: number, events: readonly TraceEvent[]) {
    this.#clientCount = clients
    const nodes = new Set<number>()
    /** Maps each client to the id in its latest request. A client uses a new id for each session. */
    const asking = new Map<number, number>()
    for (const { kind, node, peer } of events) {
      if (kind !== 'fault') nodes.add(node)
      if (kind === 'deliver' || kind === 'lost') nodes.add(peer)
      if (kind === 'propose') asking.set(this.#clientOf(peer), peer)
      if (kind === 'reply' && !asking.has(peer)) asking.set(peer, peer)
    }
    if (plan.nodes <= maxIdleNodes) {
      for (let node = 0; node < plan.nodes; node += 1) nodes.add(node)
    }
    const roles = rolesOfNodes(plan.protocol, plan.nodes)
    const lanes = ascending(nodes).map((node, index) => {
      this.#nodes.set(node, index)
      const strategy = plan.byzantine.get(node)
      return laneOf(roles, node, strategy && `Byzantine: ${formatStrategy(strategy)}`)
    })
    const shared = asking.size > maxClientLanes
    for (const [client, number] of [...asking].sort(([left], [right]) => left - right)) {
      this.#clients.set(client, lanes.length)
      if (!shared)
        lanes.push({ name: this.clientName(number), label: `c${client}`, role: 'client' })
    }
    if (shared) lanes.push({ name: 'clients', label: 'c', role: 'client' })
    this.lanes = lanes
  }

  has(node: number): boolean {
    return this.#nodes.has(node)
  }

  node(node: number): number {
    return this.#nodes.get(node) as number
  }

  /** The lane of a client, given the peer number in its request or reply. */
  client(peer: number): number {
    return this.#clients.get(this.#clientOf(peer)) as number
  }

  /** Violations name a client by its number, but logs name it by the id of its session. */
  clientName(id: number): string {
    const client = this.#clientOf(id)
    return client === id ? `client ${client}` : `client ${client} (id ${id})`
  }

  #clientOf(peer: number): number {
    return this.#clientCount === 0 ? peer : peer % this.#clientCount
  }
}

function ascending(numbers: ReadonlySet<number>): number[] {
  return [...numbers].sort((left, right) => left - right)
}
