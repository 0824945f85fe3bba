// Nodes that `up` has not started may have joined its cluster. So once the cluster has run, none of its own nodes may
// found another one.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { NodeOptions } from '@quorate/cluster/config/node-options'
import { foundClusterOfOne } from '@quorate/cluster/members/bootstrap'
import { addressText } from '@quorate/cluster/network/address'
import { holdsNodeData } from '@quorate/cluster/node/max-sessions-file'
import { readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { readableHead } from '@quorate/cluster/storage/log-head'
import { UsageError } from '@quorate/primitives/usage-error'
import type { NodeId } from '@quorate/protocol-api'

/**
 * Prepares the folder's nodes for `--join`.
 * @returns a function that gives a node's flag, at each of its starts
 * @throws UsageError if every node has lost its directory
 */
export async function prepareJoinFlags(
  folder: string,
  options: NodeOptions,
  peerPorts: readonly number[],
): Promise<(node: NodeId) => string[]> {
  const { membershipOf, nodeRoles } = options.protocol
  if (membershipOf === undefined || nodeRoles) return () => []
  const addresses = peerPorts.map((port) => ({ host: '127.0.0.1', port }))
  const directoryOf = (node: NodeId) => join(folder, `node-${node}`)
  const directories = addresses.map((_, node) => directoryOf(node))
  // A folder of release 0.8 does not record that it has run.
  const hasRun = () => readClusterSettings(folder)?.hasRun || directories.some(hasRecords)
  const isAlone = addresses.length === 1
  if (!directories.some(hasData)) {
    if (hasRun())
      throw new UsageError(
        `every node in '${folder}' has lost its data. If members that you joined by hand still have theirs, replace the lost nodes with quorate node --join, or run quorate recover on those members' directories. Otherwise restore a backup, or remove the folder to start a new cluster`,
      )
    if (isAlone) await foundClusterOfOne({ ...options, addresses, directory: directoryOf(0) })
  }
  // The only member needs the flag to accept newcomers.
  return (node) =>
    isAlone || (!hasData(directoryOf(node)) && hasRun())
      ? ['--join', addresses.map(addressText).join()]
      : []
}

function hasData(directory: string): boolean {
  return existsSync(directory) && holdsNodeData(directory)
}

function hasRecords(directory: string): boolean {
  return (readableHead(directory)?.position ?? 0) > 0
}
