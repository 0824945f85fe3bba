import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, type ConnectOptions, Supervisor } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { DelayProxy, type Path } from './delay-proxy.ts'
import type { Deployment } from './deployment.ts'
import type { ProxiedNodeSettings } from './proxied-node.ts'
import { Uplink } from './uplink.ts'

export interface ClusterSettings {
  readonly deployment: Deployment
  readonly protocol: string
  readonly parameters: { readonly [name: string]: number }
  /** If true, node 0 is made the leader, as in the simulated runs. */
  readonly hasStableLeader: boolean
  /** If given, the nodes in node 0's region are then killed, and this node is made the leader. */
  readonly leaderAfterRegionLoss?: number
}

const electionPollMs = 100
const maxElectionMs = 30_000

/** A cluster of real processes, in which every connection of a node or a client passes through a proxy. */
export class ProxiedCluster {
  /** By node. */
  readonly uplinks: readonly Uplink[]
  /** How late the proxies delivered each segment. */
  readonly latenessMs: number[] = []
  readonly deployment: Deployment
  readonly #proxies: DelayProxy[] = []
  readonly #clients: Client[] = []
  /** For each region, the addresses at which its clients reach the nodes. */
  readonly #endpoints: string[][] = []
  #supervisor: Supervisor | undefined

  /** Runs `use` with a new cluster, and then stops the cluster and its clients. */
  static async run<Result>(
    settings: ClusterSettings,
    use: (cluster: ProxiedCluster) => Promise<Result>,
  ): Promise<Result> {
    const cluster = new ProxiedCluster(settings.deployment)
    try {
      await cluster.#start(settings)
      if (settings.hasStableLeader) await cluster.#moveLeader(0)
      if (settings.leaderAfterRegionLoss !== undefined) {
        await cluster.#killLeaderRegion()
        await cluster.#moveLeader(settings.leaderAfterRegionLoss)
      }
      return await use(cluster)
    } finally {
      await cluster.#stop()
    }
  }

  private constructor(deployment: Deployment) {
    this.deployment = deployment
    this.uplinks = deployment.regionOfNode.map(() => new Uplink(deployment.bitsPerSecond))
  }

  /**
   * A client of the library in this region.
   * @param node if given, the client knows only this node
   */
  connect(region: number, options: Partial<ConnectOptions> = {}, node?: number): Client {
    const all = this.#endpoints[region] as string[]
    const endpoints = node === undefined ? all : [all[node] as string]
    const client = (this.#supervisor as Supervisor).connect({ ...options, endpoints })
    this.#clients.push(client)
    return client
  }

  async #killLeaderRegion(): Promise<void> {
    const { regionOfNode } = this.deployment
    for (const [node, region] of regionOfNode.entries())
      if (region === regionOfNode[0]) await this.#supervisor?.kill(node)
  }

  /** Raft may elect any node, and then hands over to this one. PBFT starts with node 0. */
  async #moveLeader(node: number): Promise<void> {
    const client = this.connect(0)
    for (const endMs = performance.now() + maxElectionMs; performance.now() < endMs; ) {
      const status = (await client.status())[node]
      if (status && status.error === undefined && status.leader !== undefined) {
        if (status.isLeader) return
        // Raft abandons a transfer that takes longer than an election timeout, as it may on a busy machine.
        await client.moveLeader(status.id).catch(() => sleep(electionPollMs))
      } else await sleep(electionPollMs)
    }
    throw new Error(`node ${node} did not become the leader within ${maxElectionMs} ms`)
  }

  async #start({ protocol, parameters }: ClusterSettings): Promise<void> {
    const { regions, regionOfNode, bitsPerSecond, readFrom } = this.deployment
    const nodes = regionOfNode.length
    const ports = await freePorts(2 * nodes)
    const [peerPorts, clientPorts] = [ports.slice(0, nodes), ports.slice(nodes)]
    const proxyPorts: Record<number, number>[] = []
    for (const [node, region] of regionOfNode.entries()) {
      const byPeerPort: Record<number, number> = {}
      for (const [peer, port] of peerPorts.entries()) {
        if (peer !== node)
          byPeerPort[port] = await this.#proxy(
            peer,
            port,
            region,
            () => this.uplinks[node] as Uplink,
          )
      }
      proxyPorts.push(byPeerPort)
    }
    // As in the simulator, a request enters a node at the node's bandwidth, and does not wait for other senders.
    const clientUplink = () => new Uplink(bitsPerSecond)
    for (const region of regions.keys()) {
      const proxied = clientPorts.map((port, node) => this.#proxy(node, port, region, clientUplink))
      this.#endpoints.push((await Promise.all(proxied)).map((port) => `127.0.0.1:${port}`))
    }
    this.#supervisor = await Supervisor.start({
      protocol,
      nodes,
      parameters,
      peerPorts,
      clientPorts,
      program: new URL('./proxied-node.ts', import.meta.url),
      flags: (node) => [
        JSON.stringify({
          proxyPorts: proxyPorts[node] ?? {},
          hasLeaseReads: readFrom === 'lease',
        } satisfies ProxiedNodeSettings),
      ],
    })
  }

  /** Starts a proxy through which a caller in some region reaches a port of a node, and returns its port. */
  async #proxy(
    node: number,
    targetPort: number,
    callerRegion: number,
    callerUplink: Path['uplink'],
  ): Promise<number> {
    const { regionOfNode, roundTripMs } = this.deployment
    const nodeRegion = regionOfNode[node] as number
    const path = (from: number, to: number, uplink: Path['uplink']): Path => ({
      delayMs: (roundTripMs[from]?.[to] as number) / 2,
      uplink,
    })
    const proxy = await DelayProxy.start({
      targetPort,
      toTarget: path(callerRegion, nodeRegion, callerUplink),
      fromTarget: path(nodeRegion, callerRegion, () => this.uplinks[node] as Uplink),
      delivered: (lateMs) => this.latenessMs.push(lateMs),
    })
    this.#proxies.push(proxy)
    return proxy.port
  }

  async #stop(): Promise<void> {
    for (const client of this.#clients) await client.close()
    await this.#supervisor?.stop()
    for (const proxy of this.#proxies) proxy.close()
  }
}
