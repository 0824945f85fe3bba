import { extname, join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { NodeId, Protocol } from '@quorate/protocol-api'
import { type Client, Supervisor } from '../index.ts'
import type { ProtocolReference } from '../service/cluster-protocol.ts'
import { maxSessionsOf } from '../service/max-sessions.ts'
import type { ChaosWorkerSettings, NodeCommand } from './chaos-node-worker.ts'
import { ProxiedLinks } from './proxied-links.ts'

export interface ChaosClusterOptions {
  readonly protocol: Protocol
  /** The protocol's name, perhaps with a planted bug. */
  readonly variant: string
  readonly reference: ProtocolReference
  readonly nodes: number
  readonly directory: string
  /** More flags of `quorate node`. */
  readonly flags: readonly string[]
}

/** Flags that override those of a node for one start. */
type Overrides = Map<NodeId, readonly string[]>

interface Wiring {
  readonly links: ProxiedLinks
  readonly peerPorts: readonly number[]
  readonly overrides: Overrides
}

/** The file to which a node of a chain appends its outputs. */
export function outputsPathOf(directory: string, node: NodeId): string {
  return join(directory, `node-${node}.outputs.jsonl`)
}

/** Node processes on this machine whose links, disks and clocks can be made to fail. */
export class ChaosCluster {
  readonly processes: Supervisor
  /** The addresses at which the nodes listen for peers, as `HOST:PORT`. */
  readonly peerAddresses: readonly string[]
  readonly links: ProxiedLinks
  readonly #options: ChaosClusterOptions
  readonly #overrides: Overrides
  readonly #clients: Client[] = []

  /** @throws NodeStartError */
  static async start(options: ChaosClusterOptions): Promise<ChaosCluster> {
    const { protocol, reference, nodes, directory, flags } = options
    const peerPorts = await freePorts(nodes)
    const links = await ProxiedLinks.between(peerPorts)
    const overrides: Overrides = new Map()
    try {
      const processes = await Supervisor.start({
        protocol: protocol.name,
        nodes,
        directory,
        peerPorts,
        program: new URL(`./chaos-node-worker${extname(import.meta.url)}`, import.meta.url),
        flags: (node) => [
          ...flags,
          ...(overrides.get(node) ?? []),
          JSON.stringify({
            reference,
            proxyPorts: links.proxyPortsOf(node),
            outputsPath: outputsPathOf(directory, node),
          } satisfies ChaosWorkerSettings),
        ],
      })
      return new ChaosCluster(options, processes, { links, peerPorts, overrides })
    } catch (error) {
      links.close()
      throw error
    }
  }

  private constructor(
    options: ChaosClusterOptions,
    processes: Supervisor,
    { links, peerPorts, overrides }: Wiring,
  ) {
    this.#options = options
    this.processes = processes
    this.links = links
    this.#overrides = overrides
    this.peerAddresses = peerPorts.map((port) => `127.0.0.1:${port}`)
  }

  get nodes(): NodeId[] {
    return this.processes.nodes
  }

  get protocol(): Protocol {
    return this.#options.protocol
  }

  /** Whether the nodes serve etcd's API, and compare their stores. Those of a Byzantine cluster do neither. */
  get servesEtcd(): boolean {
    return !this.#options.protocol.clients?.signs
  }

  get maxSessions(): number {
    const { protocol, flags } = this.#options
    return Number(maxSessionsOf(protocol, flags))
  }

  /** A client of these nodes only. `stop` closes it. */
  client(timeoutMs: number, nodes = this.nodes): Client {
    const endpoints = this.processes.endpoints.filter((_, node) => nodes.includes(node))
    const client = this.processes.connect({ endpoints, timeoutMs })
    this.#clients.push(client)
    return client
  }

  /** One client pinned to each node. A Byzantine cluster has none, since a single node is not trusted. */
  pinnedClients(timeoutMs: number): Client[] {
    if (this.#options.protocol.clients?.signs) return []
    return this.nodes.map((node) => this.client(timeoutMs, [node]))
  }

  /** A node that considers itself the leader. */
  async leader(): Promise<NodeId | undefined> {
    const client = this.processes.connect({ attemptTimeoutMs: 1_000 })
    const statuses = await client.status()
    await client.close()
    const leader = statuses.findIndex((status) => status.error === undefined && status.isLeader)
    return leader === -1 ? undefined : leader
  }

  /** For the time between faults, when every node must run: which node does not, and why. */
  unexpectedExit(): string | undefined {
    const ended = this.nodes.find((node) => this.processes.processOf(node) === undefined)
    if (ended === undefined) return undefined
    return `node ${ended} ended by itself: ${this.processes.lastLogLineOf(ended)}`
  }

  /** Starts a node with flags that override its own. @throws NodeStartError */
  async startWith(node: NodeId, flags: readonly string[]): Promise<void> {
    this.#overrides.set(node, flags)
    await this.processes.startNode(node).finally(() => this.#overrides.delete(node))
  }

  command(node: NodeId, command: NodeCommand): void {
    this.processes.writeStdin(node, JSON.stringify(command))
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()))
    await this.processes.stop()
    this.links.close()
  }
}
