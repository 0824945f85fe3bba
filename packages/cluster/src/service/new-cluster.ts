import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Protocol } from '@quorate/protocol-api'
import { isSeeded, readableIdentity } from '../members/member-identity.ts'
import type { Address } from '../network/address.ts'
import { nodeKeyPath } from '../network/node-keys.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { markSingleMember } from '../node/single-member-marker.ts'
import { type RevisionBump, raiseRevision } from '../recovery/new-revision.ts'
import { isLockFile } from '../storage/directory-lock.ts'
import { Disk } from '../storage/disk.ts'
import { hasRestoreMarker, withRestoreMarker } from '../storage/restore-marker.ts'
import {
  type ClusterSettings,
  defaultPort,
  settingsFileName,
  writeClusterSettings,
} from './cluster-folder.ts'
import { openFolder, requireEmptyFolder } from './empty-folder.ts'

const nodeFolder = /^node-\d+$/

/** A data directory for `quorate etcd`. */
export interface RestoredMember {
  readonly data: string
  readonly nodes: number
  readonly id: number
  /** The peer addresses of all members; undefined if the node's first start decides them, and with them `nodes` and `id`. */
  readonly addresses: readonly Address[] | undefined
  /** Set if the members are left to the first start, and nothing suggests that there will be several. */
  readonly isPresumedAlone?: boolean
}

/** A cluster that starts from a snapshot. */
export interface NewCluster {
  /** A new or empty folder. */
  readonly data: string
  readonly protocol: Protocol
  /** The absolute path of a user's protocol. */
  readonly file?: string | undefined
  readonly nodes: number
  /** If given, `data` becomes the data directory of this one node. Otherwise it becomes a folder for `quorate up`. */
  readonly id: number | undefined
  readonly cluster: string
  readonly snapshot: Iterable<Uint8Array>
  readonly sessions?: Uint8Array
  readonly bumpRevision: RevisionBump
  /** Set if `data` is for `quorate etcd`. */
  readonly etcd?: RestoredMember | undefined
  /** The settings of the `quorate up` folder that this one replaces. */
  readonly settings?: ClusterSettings | undefined
}

/** @throws UsageError */
export function checkNodeId({ id, nodes }: Pick<NewCluster, 'id' | 'nodes'>): void {
  if (id !== undefined && id >= nodes)
    throw new UsageError(`--id is ${id}: it must be 0 to ${nodes - 1}`)
}

/** @throws UsageError unless the folder is new or empty, or holds only what an interrupted restore has left */
function checkNewFolder(data: string): void {
  const names = openFolder(data)
  const isInterrupted =
    hasRestoreMarker(data) &&
    !names.includes(settingsFileName) &&
    !names.some((name) => nodeFolder.test(name) && hasRun(join(data, name)))
  // A restore that is killed at its very beginning leaves only its lock, and a node that could not join only its key.
  const isLeftOver = (name: string) => isLockFile(name) || join(data, name) === nodeKeyPath(data)
  if (!isInterrupted && !names.every(isLeftOver)) requireEmptyFolder(data)
}

/** Somebody may have started a node of an unfinished folder by hand, and written to it. */
function hasRun(directory: string): boolean {
  const identity = readableIdentity(directory)
  return identity !== undefined && !isSeeded(identity)
}

/**
 * Writes the data directories. If that fails or is killed, it can be repeated.
 * @returns the revision of the snapshot, and the revision at which the new cluster begins
 * @throws UsageError
 */
export async function writeNewCluster(
  options: NewCluster,
): Promise<{ readonly lastRevision: number; readonly revision: number }> {
  const { data, protocol, file, nodes, id, cluster, settings, sessions, etcd } = options
  checkNewFolder(data)
  const { snapshot, ...revisions } = raiseRevision(options.snapshot, options.bumpRevision)
  const common = { protocol, nodes, cluster, snapshot, sessions, addresses: etcd?.addresses }
  const fill = async () => {
    for (let self = 0; self < nodes; self++)
      await seedDataDirectory({ ...common, directory: join(data, `node-${self}`), self })
    const port = settings?.port ?? defaultPort()
    writeClusterSettings(data, {
      ...settings,
      protocol: protocol.name,
      file,
      nodes,
      port,
      peerPorts: undefined,
    })
  }
  try {
    if (id !== undefined) await seedDataDirectory({ ...common, directory: data, self: id })
    else await withRestoreMarker(new Disk(), data, { fill, clear: () => clearFolder(data) })
    if (etcd?.isPresumedAlone && options.bumpRevision === 'auto') markSingleMember(data)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error
    throw new UsageError(`cannot write into '${data}': ${plainReason(error)}`)
  }
  return revisions
}

/** Deletes what a restore writes into a folder for `quorate up`. */
async function clearFolder(data: string): Promise<void> {
  for (const name of readdirSync(data))
    if (nodeFolder.test(name) || name.startsWith(settingsFileName))
      rmSync(join(data, name), { recursive: true })
}
