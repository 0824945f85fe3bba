import { calls, clusterVersionRequest, latestClusterVersion } from '@quorate/state-machines/etcd'
import type { Backend } from './backend.ts'

/**
 * The leader raises the cluster version of a new store, or of one from 0.2.0 or earlier. That takes an entry of the log,
 * so the entries before it replay as they were applied. Every peer that a node accepts supports the latest version.
 */
export async function advanceClusterVersion(backend: Backend): Promise<void> {
  const { store, nodeStatus } = backend
  if (!store.isUpgraded && nodeStatus.isLeader) {
    const request = clusterVersionRequest.encode({ version: latestClusterVersion })
    await backend.command(calls.clusterVersion, request)
  }
}
