import { join } from 'node:path'
import { defaultFolder, readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { UsageError } from '@quorate/primitives/usage-error'
import { initialNames, readInitialNodes } from '../bitcoin/initial-nodes-file.ts'
import { nodeIn } from '../bitcoin/local-network.ts'

const unnamedDirectory = 'node'
/** The folder's lock, and the devices of Windows. The folder's other files have a dot in their names. */
const reservedNames = /^(lock|con|prn|aux|nul|com\d|lpt\d)$/

/** A file name for any node name. It is in lower case, so that it means the same on every file system. */
export function directoryNameOf(name: string): string {
  const safe = name.toLowerCase().replace(/[^\p{L}\p{N}-]/gu, '_')
  return reservedNames.test(safe) ? `${safe}_` : safe
}

/**
 * The directory of a joiner without `--data`. It is in the default folder, where the other commands find it.
 * @throws UsageError if the joiner would take over another node's key, or write among another cluster's files
 */
export function defaultDirectory(name: string | undefined): string {
  const cluster = readClusterSettings(defaultFolder)
  if (cluster)
    throw new UsageError(
      `'${defaultFolder}' has the data of ${cluster.protocol}: name a directory for this node with --data`,
    )
  const entry = name ? directoryNameOf(name) : unnamedDirectory
  const directory = join(defaultFolder, entry)
  const refusal = (owner: string) =>
    new UsageError(
      `'${directory}' belongs to ${owner}: choose another --name, or another directory with --data`,
    )
  if (initialNames.includes(entry) && readInitialNodes(defaultFolder))
    throw refusal(`the initial node ${entry}`)
  const earlier = nodeIn(directory)
  if (name && earlier && earlier.name !== name) throw refusal(`the node '${earlier.name}'`)
  return directory
}
