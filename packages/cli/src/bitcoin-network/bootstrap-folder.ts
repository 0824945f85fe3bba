import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { replacementOf } from '@quorate/bitcoin/storage/replace-file'
import { readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { openFolder } from '@quorate/cluster/service/empty-folder'
import { isLockFile } from '@quorate/cluster/storage/directory-lock'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'
import type { Job } from '@quorate/jobs/job'
import { renameWithRetrySync } from '@quorate/operating-system/rename'
import { UsageError } from '@quorate/primitives/usage-error'
import { initialNames, initialNodesFileName } from '../bitcoin/initial-nodes-file.ts'
import { findNetwork, type LocalNode, nodeIn } from '../bitcoin/local-network.ts'
import { ownerPidFileName } from '../service/local-cluster.ts'
import { commandFor } from './command-text.ts'

// A network is created in a draft folder, and exists once the initial nodes' file is written. After a crash, the next start
// discards the draft if that file is missing, and otherwise moves the rest of the draft into place.
const draftName = '.bootstrap'

/** @throws UsageError unless the folder is empty, apart from what a killed bootstrap has left */
export function requireUnusedFolder(folder: string): void {
  const leftovers = [draftName, ownerPidFileName, replacementOf(initialNodesFileName)]
  if (openFolder(folder).every((name) => leftovers.includes(name) || isLockFile(name))) return
  const node = findNetwork(folder)?.nodes[0]
  if (node)
    throw new UsageError(
      `'${folder}' has a node of an existing network: start that node with ${commandFor(node.directory, 'bitcoin')}, or name another folder with --data`,
    )
  const cluster = readClusterSettings(folder)
  const contents = cluster
    ? `the data of ${cluster.file ?? cluster.protocol}`
    : 'files that quorate up did not write'
  throw new UsageError(`'${folder}' has ${contents}: name a new or empty folder with --data`)
}

/** @returns the hash of the genesis block, or undefined if the job was interrupted */
export async function bootstrapDraft(
  folder: string,
  targetSpacingSeconds: number,
  job: Job,
): Promise<string | undefined> {
  const { bootstrapNetwork } = await import('@quorate/bitcoin/network/bootstrap')
  removeDraft(folder)
  try {
    return await bootstrapNetwork({
      initialNodes: initialNames.map((name) => ({
        name,
        directory: join(folder, draftName, name),
      })),
      targetSpacingSeconds,
      signal: job.signal,
      onProgress: (blocks, total) =>
        job.progress(() => `mined ${blocks} of the first ${total} blocks`),
    })
  } catch (error) {
    removeDraft(folder)
    if (job.signal.aborted) return undefined
    throw error
  }
}

/** Moves the initial nodes out of the draft, if there is one. @throws UsageError if an initial node's directory is gone */
export function openInitialNodes(folder: string, genesis: string): LocalNode[] {
  const initial = initialNames.map((name) => {
    const [draft, directory] = [join(folder, draftName, name), join(folder, name)]
    if (existsSync(draft)) renameWithRetrySync(draft, directory)
    const node = nodeIn(directory, true)
    if (node?.genesis === genesis) return node
    throw new UsageError(
      `'${directory}' no longer has the initial node ${name}: put that directory back, or start the other nodes with quorate bitcoin --data DIRECTORY`,
    )
  })
  // The moves must be durable before the draft goes, or a power failure could lose the keys.
  syncDirectoryNow(folder)
  removeDraft(folder)
  return initial
}

function removeDraft(folder: string): void {
  rmSync(join(folder, draftName), { recursive: true, force: true })
}
