import { startCluster } from '../../testing/start-cluster.ts'

export async function startMysticeti(parameters: Record<string, number> = {}) {
  const cluster = await startCluster({
    protocol: 'mysticeti',
    nodes: 4,
    parameters: { leaderTimeoutMs: 100, fetchTimeoutMs: 100, ...parameters },
  })
  const ports = cluster.clientAddresses.map(({ port }) => port)
  const keys = cluster.keysDirectory as string
  return { cluster, ports, keys }
}
