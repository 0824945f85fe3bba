import { type ClusterSettings, clientPorts } from '@quorate/cluster/service/cluster-folder'
import { freePorts, isFreePort } from '@quorate/operating-system/free-ports'
import { UsageError } from '@quorate/primitives/usage-error'

/** @throws UsageError if a port would serve both clients and peers */
export function refuseOverlappingPorts({
  nodes,
  port,
  peerPort,
}: Pick<ClusterSettings, 'nodes' | 'port' | 'peerPort'>): void {
  if (peerPort === undefined || Math.abs(peerPort - port) >= nodes) return
  throw new UsageError(
    `--port ${port} and --peer-port ${peerPort} overlap: they must differ by at least ${nodes}, the number of nodes`,
  )
}

/** @throws UsageError if a client port, or a peer port that the user chose, is not free */
export async function portsOf(settings: ClusterSettings) {
  const { nodes, peerPort: first, peerPorts: earlier } = settings
  const clients = clientPorts(settings)
  await requireFree(clients, '--port')
  const peerPorts = await choosePorts({
    nodes,
    flag: '--peer-port',
    first,
    earlier,
    taken: clients,
  })
  return { clientPorts: clients, peerPorts }
}

async function requireFree(ports: readonly number[], flag: string): Promise<void> {
  for (const port of ports) {
    if (!(await isFreePort(port)))
      throw new UsageError(`port ${port} is in use or not allowed: choose others with ${flag}`)
  }
}

interface PortChoice {
  readonly nodes: number
  readonly flag: string
  /** The port of node 0, if the user chose it with the flag. */
  readonly first: number | undefined
  readonly earlier: readonly number[] | undefined
  /** Ports that are needed for something else. */
  readonly taken: readonly number[]
}

/**
 * Chooses a port for each node. The earlier ports stay while they are free, since nodes that joined later know them.
 * @throws UsageError if a port that the user chose is not free
 */
export async function choosePorts(choice: PortChoice): Promise<number[]> {
  const { nodes, flag, first, earlier = [], taken } = choice
  if (first !== undefined) {
    const chosen = Array.from({ length: nodes }, (_, node) => first + node)
    await requireFree(chosen, flag)
    return chosen
  }
  const ports = await freePorts(nodes, [...taken, ...earlier])
  for (const [node, port] of earlier.slice(0, nodes).entries())
    if (!taken.includes(port) && (await isFreePort(port))) ports[node] = port
  return ports
}
