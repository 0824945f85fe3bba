import { calls, clusterVersionRequest, latestClusterVersion } from '@quorate/core/machines/etcd'
import type { Backend } from './backend.ts'

/**
 * Rolling upgrades. The leader raises the store's cluster version once every member runs this version. From
 * then on commands may use its features, so each node locks older versions out.
 */
export async function advanceClusterVersion(backend: Backend): Promise<void> {
  const { store, nodeStatus, options } = backend
  if (!store.isUpgraded && nodeStatus.isLeader && options.versions.areAllCurrent()) {
    const request = clusterVersionRequest.encode({ version: latestClusterVersion })
    await backend.command(calls.clusterVersion, request)
  }
}
