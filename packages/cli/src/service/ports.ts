import { join } from 'node:path'
import { readableIdentity } from '@quorate/cluster/members/member-identity'
import { activeEntries } from '@quorate/cluster/members/member-table'
import { freePorts, isFreePort } from '@quorate/cluster/runtime/free-ports'
import { type ClusterSettings, clientPorts } from '@quorate/engines/service/cluster-folder'
import { UsageError } from '@quorate/engines/usage-error'

/** @throws UsageError if a port would serve both clients and peers */
export function refuseOverlappingPorts({ nodes, port, peerPort }: ClusterSettings): void {
  if (peerPort === undefined || Math.abs(peerPort - port) >= nodes) return
  throw new UsageError(
    `--port ${port} and --peer-port ${peerPort} overlap: they must differ by at least ${nodes}, the number of nodes`,
  )
}

/**
 * After the first membership change, the log records every member's address. A member that joins knows only
 * those addresses, so it could not reach a node that has moved.
 * @throws UsageError if `peerPort` moves a node away from its recorded address
 */
export function refuseUnrecordedMove(folder: string, settings: ClusterSettings): void {
  const { nodes, peerPort, peerPorts: earlier = [] } = settings
  if (peerPort === undefined) return
  for (let node = 0; node < nodes; node++) {
    const port = peerPort + node
    if (port === earlier[node]) continue
    const table = readableIdentity(join(folder, `node-${node}`))?.table
    if (table === undefined || table.version === 0) continue
    const recorded = activeEntries(table).find((entry) => entry.node === node)?.address
    if (recorded === undefined || recorded.endsWith(`:${port}`)) continue
    throw new UsageError(
      `'${folder}' has had a membership change, so its log records node ${node} at ${recorded}: leave out --peer-port, or first move the node to port ${port} with etcdctl member update`,
    )
  }
}

/** @throws UsageError if a client port, or a peer port that the user chose, is not free */
export async function portsOf(settings: ClusterSettings) {
  const { nodes, peerPort } = settings
  const clients = clientPorts(settings)
  await requireFree(clients, '--port')
  if (peerPort === undefined)
    return { clientPorts: clients, peerPorts: await automaticPeerPorts(settings, clients) }
  const peerPorts = Array.from({ length: nodes }, (_, node) => peerPort + node)
  await requireFree(peerPorts, '--peer-port')
  return { clientPorts: clients, peerPorts }
}

async function requireFree(ports: readonly number[], flag: string): Promise<void> {
  for (const port of ports) {
    if (!(await isFreePort(port)))
      throw new UsageError(`port ${port} is in use or not allowed: choose others with ${flag}`)
  }
}

/** The ports for peers stay the same while they are free, since members that joined later know them. */
async function automaticPeerPorts(
  { nodes, peerPorts: earlier = [] }: ClusterSettings,
  clients: readonly number[],
): Promise<number[]> {
  const peerPorts = await freePorts(nodes, [...clients, ...earlier])
  for (const [node, port] of earlier.slice(0, nodes).entries())
    if (!clients.includes(port) && (await isFreePort(port))) peerPorts[node] = port
  return peerPorts
}
