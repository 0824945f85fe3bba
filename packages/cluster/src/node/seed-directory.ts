import { createHash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import {
  encode,
  type NodeId,
  type Protocol,
  type SnapshotHandle,
  type Type,
} from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { Sessions } from '@quorate/state-machines'
import { initialTable } from '../members/bootstrap.ts'
import {
  fileOwnerOf,
  identityFile,
  isSeeded,
  memberPath,
  readIdentity,
  withNewDirectory,
} from '../members/member-identity.ts'
import { firstRuns, runsFile, runsPath } from '../members/runs-file.ts'
import type { Address } from '../network/address.ts'
import { writeFileAtomically } from '../storage/atomic-file.ts'
import { readChecksummed, withChecksum } from '../storage/checksummed-file.ts'
import { DirectoryLock } from '../storage/directory-lock.ts'
import { Disk } from '../storage/disk.ts'
import { type EntryId, encodeLabel, newFileId, readLabel } from '../storage/file-label.ts'
import { createLog } from '../storage/log-directory.ts'
import { DataLossError } from '../storage/log-format.ts'
import { LogHead } from '../storage/log-head.ts'
import { lastEntryOf, replayingNode } from '../storage/node-storage.ts'
import { NumberedFiles } from '../storage/numbered-files.ts'
import {
  checkRestoreFinished,
  hasRestoreMarker,
  withRestoreMarker,
} from '../storage/restore-marker.ts'
import { handleOf, machineBytesOf, snapshotFile } from '../storage/snapshot-format.ts'

/** The options of `seedDataDirectory`. */
export interface SeedOptions {
  readonly directory: string
  readonly protocol: Protocol
  readonly self: NodeId
  /** How many nodes the new cluster has. */
  readonly nodes: number
  /** The name that the nodes will be started with; none by default. */
  readonly cluster?: string
  /** The encoded client sessions, so that a write that is retried across a recovery is applied once. */
  readonly sessions?: Uint8Array | undefined
  /** The result of the state machine's `snapshot`, whole or in chunks. */
  readonly snapshot: Uint8Array | readonly Uint8Array[]
  /** The peer addresses of all members. By default, the node's first start decides them. */
  readonly addresses?: readonly Address[] | undefined
}

/** What a new cluster begins with. */
interface Seed {
  readonly protocol: Protocol
  readonly identity: MemberIdentity
  readonly snapshotNumber: number
  /** The bytes of the snapshot's file, after its label. */
  readonly snapshot: Iterable<Uint8Array>
}

const nodeFile = /^(member|runs|joining|log|(log|checkpoint|snapshot)-\d+)$/

/**
 * Bootstraps the data directory of one node of a new cluster from a snapshot. All nodes need the same
 * snapshot: they refuse peers that were bootstrapped from another one, or from none. If the call fails or is
 * killed, it can be repeated.
 * @throws RangeError if the directory holds a node's data, or if the protocol cannot begin with a snapshot
 */
export async function seedDataDirectory(options: SeedOptions): Promise<void> {
  const { directory, protocol, self, nodes, cluster = '', snapshot, addresses } = options
  // A protocol without these records must fail before anything is written.
  bootstrapRecords(protocol, nodes, new Uint8Array(0))
  const chunks = snapshot instanceof Uint8Array ? [snapshot] : snapshot
  const backup = digestOf(chunks)
  const initialCluster = {
    protocol: protocol.name,
    cluster,
    backup,
    nodes,
    voters: nodes,
    learners: 0,
  }
  const table = addresses
    ? initialTable(addresses, initialCluster)
    : { version: 0, nextNode: nodes, entries: [] }
  const identity = withNewDirectory({ initialCluster, self, directories: [], table })
  const head = {
    sessions: options.sessions ?? encode(Sessions, new Map()),
    addressBook: new Uint8Array(0),
  }
  const seed = { protocol, identity, snapshotNumber: 1, snapshot: snapshotFile(head, chunks) }
  const disk = new Disk()
  await disk.createDirectory(directory)
  const lock = DirectoryLock.acquire(directory)
  try {
    if (!hasRestoreMarker(directory) && readdirSync(directory).some((name) => nodeFile.test(name)))
      throw new RangeError(`${directory} holds the data of a node: give a new or empty directory`)
    await withRestoreMarker(disk, directory, {
      fill: () => writeSeed(disk, directory, seed),
      clear: () => removeNodeFiles(disk, directory),
    })
  } finally {
    lock.release()
  }
}

/**
 * Assigns an unused, restored Raft directory to one of these members. The directory gets a new id, since it may be a
 * copy. The file `member` is written last, so that after a crash the directory can be assigned again.
 * @returns its new identity
 */
export async function assignSeededDirectory(
  directory: string,
  { addresses, self }: { readonly addresses: readonly Address[]; readonly self: NodeId },
): Promise<MemberIdentity> {
  const lock = DirectoryLock.acquire(directory)
  try {
    checkRestoreFinished(directory)
    const seeded = readIdentity(directory)
    const protocol = protocolNamed(seeded?.initialCluster.protocol ?? '')
    if (seeded === undefined || protocol === undefined || !isSeeded(seeded))
      throw new RangeError(`${directory} is not a newly restored data directory`)
    const nodes = addresses.length
    const { number, content } = readSeededSnapshot(directory, seeded, protocol)
    const initialCluster = { ...seeded.initialCluster, nodes, voters: nodes }
    const table = initialTable(addresses, initialCluster)
    const identity = withNewDirectory({ initialCluster, self, directories: [], table })
    const seed = { protocol, identity, snapshotNumber: number + 1, snapshot: withChecksum(content) }
    await writeSeed(new Disk(), directory, seed)
    return identity
  } finally {
    lock.release()
  }
}

/** @throws DataLossError if the directory holds anything but the backup that its file `member` names */
function readSeededSnapshot(
  directory: string,
  { initialCluster }: MemberIdentity,
  protocol: Protocol,
): { readonly number: number; readonly content: Uint8Array[] } {
  const bootstrap = bootstrapRecords(protocol, initialCluster.nodes, new Uint8Array(0))
  if (LogHead.read(directory).position > bootstrap.length)
    throw new DataLossError(`${memberPath(directory)} is older than the log beside it`)
  const files = new NumberedFiles(new Disk(), directory, 'snapshot')
  const number = files.numbers().at(-1) ?? 1
  const path = files.pathOf(number)
  const content = readChecksummed(path, readLabel(path).start)
  if (digestOf(machineBytesOf(content)) !== initialCluster.backup)
    throw new DataLossError(`${path} is not the backup that this directory was restored from`)
  return { number, content }
}

async function writeSeed(disk: Disk, directory: string, seed: Seed): Promise<void> {
  const { protocol, identity, snapshotNumber: number } = seed
  const owner = fileOwnerOf(identity)
  const label = { owner, number, id: newFileId(), entry: seedEntryOf(protocol) }
  function* file() {
    yield encodeLabel(label)
    yield* seed.snapshot
  }
  const snapshots = new NumberedFiles(disk, directory, 'snapshot')
  await writeFileAtomically(disk, snapshots.pathOf(number), file())
  const records = bootstrapRecords(protocol, identity.initialCluster.nodes, handleOf(label))
  const location = { disk, directory, owner: { protocol: protocol.name, node: identity.self } }
  await createLog(location, owner, { records })
  await writeFileAtomically(disk, runsPath(directory), runsFile(firstRuns(identity)))
  await writeFileAtomically(disk, memberPath(directory), identityFile(identity))
}

/** The entry that a protocol's first snapshot covers. */
function seedEntryOf(protocol: Protocol): EntryId | undefined {
  const node = replayingNode(protocol, 0)
  for (const record of protocol.bootstrapRecords?.(new Uint8Array(0), [0]) ?? []) node.apply(record)
  return lastEntryOf(protocol, node)
}

/** Deletes what `seedDataDirectory` writes. The directory may hold other files too, such as the backup. */
async function removeNodeFiles(disk: Disk, directory: string): Promise<void> {
  for (const name of readdirSync(directory))
    if (nodeFile.test(name.replace(/\.next$/, ''))) await disk.remove(join(directory, name))
}

function digestOf(chunks: Iterable<Uint8Array>): string {
  const hash = createHash('sha256')
  for (const chunk of chunks) hash.update(chunk)
  return hash.digest('hex')
}

function bootstrapRecords(
  protocol: Protocol,
  nodes: number,
  snapshot: SnapshotHandle,
): Uint8Array[] {
  const voters = Array.from({ length: nodes }, (_, node) => node)
  const records = protocol.bootstrapRecords?.(snapshot, voters)
  if (records === undefined) {
    throw new RangeError(`${protocol.title} cannot begin from a backup: use raft or multi-paxos`)
  }
  return records.map((record) => encode(protocol.node.schema.record as Type<unknown>, record))
}
