import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { MultiPaxos } from '@quorate/protocols/multi-paxos/multi-paxos'
import { Raft } from '@quorate/protocols/raft/raft'
import { holdsNodeData, readMaxSessions } from '../node/max-sessions-file.ts'
import { isMediaError } from '../storage/checksummed-file.ts'
import { DirectoryLock } from '../storage/directory-lock.ts'
import { Disk } from '../storage/disk.ts'
import type { FileOwner } from '../storage/file-label.ts'
import { readLog } from '../storage/log-directory.ts'
import { DataLossError, LogDamageError } from '../storage/log-format.ts'
import { logFormatOf } from '../storage/log-head.ts'
import { decodeRecord, logOwnerOf, replayingNode } from '../storage/node-storage.ts'
import { checkRestoreFinished } from '../storage/restore-marker.ts'
import { declaredRules } from './declared-rules.ts'
import { findOwner } from './directory-owner.ts'
import { damageOfNamed, readSnapshotFiles, type SnapshotFile } from './found-snapshots.ts'
import {
  type DecodedRun,
  type FoundEntry,
  type LogRules,
  latestEntries,
  type NamedSnapshot,
  type RunContents,
} from './log-rules.ts'
import { multiPaxosRules } from './multi-paxos-rules.ts'
import { raftRules } from './raft-rules.ts'
import { type RecordRun, salvageRecords } from './record-runs.ts'

/** All that can be read in the data directory of a stopped node. */
export interface DirectoryContents {
  readonly directory: string
  readonly protocol: Protocol
  readonly rules: LogRules
  /** Undefined in a directory of format 2 whose file `member` is damaged. */
  readonly owner: FileOwner | undefined
  /** Undefined if the file `member` is damaged. */
  readonly identity: MemberIdentity | undefined
  /** The parameter that the node ran with; undefined if an earlier release wrote the directory, or the file is damaged. */
  readonly maxSessions: number | undefined
  readonly runs: readonly RunContents[]
  /** The snapshots that those runs refer to, from the oldest to the newest. */
  readonly named: readonly NamedSnapshot[]
  readonly snapshotFiles: readonly SnapshotFile[]
  /** An index up to which the node knew that entries were committed. */
  readonly commitIndex: number
  /** The entries of its log after its last snapshot. */
  readonly entries: readonly FoundEntry[]
  /** Those that are committed. In a damaged log any entry may have been replaced, so the list is then empty. */
  readonly committed: readonly FoundEntry[]
  /** Whether the log has all the records that the node wrote. */
  readonly isLogIntact: boolean
  /** What is wrong with the files. If the list is empty, the node would start. */
  readonly damage: readonly string[]
}

/**
 * Reads a directory without changing it.
 * @throws DirectoryInUseError, or LogDamageError if the directory holds no data that can be recovered
 */
export async function readDirectory(directory: string): Promise<DirectoryContents> {
  checkRestoreFinished(directory)
  if (!holdsNodeData(directory))
    throw new LogDamageError(`${directory} is not the data directory of a node`)
  const lock = DirectoryLock.acquireIfWritable(directory)
  try {
    if (logFormatOf(directory) === 1) {
      throw new LogDamageError(
        `${directory} was written by version 0.1.0: start its node once with this version, which migrates it`,
      )
    }
    return await readLocked(directory)
  } finally {
    lock?.release()
  }
}

async function readLocked(directory: string): Promise<DirectoryContents> {
  const found = findOwner(directory)
  const { owner, identity } = found
  const records = salvageRecords(directory, found)
  const name = owner?.cluster?.protocol ?? records.preface?.protocol
  const self = owner?.node ?? records.preface?.node
  if (name === undefined || self === undefined)
    throw new LogDamageError(
      `${directory} has no readable file 'member' and no readable log: restore a backup`,
    )
  const { protocol, rules } = rulesOf(name, directory)
  const runs = records.runs.map((run) => rules.read(decoded(run, { protocol, self, directory })))
  const named = runs.flatMap(({ snapshots }) => snapshots)
  const snapshots = await readSnapshotFiles(directory)
  const logDamage = await firstDamageOfLog({ protocol, self, directory }, owner)
  const inUse = named.at(-1)
  const location = { directory, directoryId: owner?.directory }
  // A crash may leave files that an intact log no longer needs, and their damage does not matter.
  const ofFiles =
    logDamage === undefined
      ? [inUse && damageOfNamed(inUse, location, snapshots.damage)]
      : [logDamage, ...withoutFileOf(logDamage, [...records.damage, ...snapshots.damage])]
  const commitIndex = Math.max(found.head?.commitIndex ?? 0, inUse?.index ?? 0)
  const entries = latestEntries(rules, runs)
  const committed = entries
    .filter(
      ({ index, isCommitted }) => logDamage === undefined && (isCommitted || index <= commitIndex),
    )
    .map((entry) => ({ ...entry, isCommitted: true }))
  return {
    directory,
    protocol,
    rules,
    owner,
    identity,
    maxSessions: readMaxSessions(directory, owner?.directory),
    runs,
    named,
    snapshotFiles: snapshots.files,
    commitIndex,
    entries,
    committed,
    isLogIntact: logDamage === undefined,
    damage: [...ofFiles, found.damage].filter((damage) => damage !== undefined),
  }
}

/** The messages about other files than the one that a message names. */
function withoutFileOf(message: string, byPath: readonly (readonly [string, string])[]): string[] {
  // oxlint-disable-next-line error-text/no-matching -- only keeps a report from listing a file twice
  return byPath.filter(([path]) => !message.startsWith(`${path} `)).map(([, damage]) => damage)
}

interface LogOfNode {
  readonly protocol: Protocol
  readonly self: number
  readonly directory: string
}

function rulesOf(name: string, directory: string): { protocol: Protocol; rules: LogRules } {
  const protocol = protocolNamed(name)
  if (protocol?.storedLogOf === undefined) {
    const why = protocol
      ? 'only the data of raft, multi-paxos and other logs that declare storedLogOf can be recovered'
      : 'name its file with --protocol'
    throw new LogDamageError(`${directory} belongs to ${name}: ${why}`)
  }
  const node = replayingNode(protocol, 0)
  if (node instanceof Raft) return { protocol, rules: raftRules }
  if (node instanceof MultiPaxos) return { protocol, rules: multiPaxosRules }
  return { protocol, rules: declaredRules(protocol.storedLogOf.bind(protocol)) }
}

function decoded(
  { beginning, records }: RecordRun,
  { protocol, self, directory }: LogOfNode,
): DecodedRun {
  const node = beginning.kind === 'lost' ? undefined : replayingNode(protocol, self)
  if (node && beginning.kind === 'checkpoint')
    logOwnerOf(protocol, node, directory).restore(beginning.bytes)
  return {
    node,
    lastEntry: beginning.kind === 'lost' ? beginning.lastEntry : undefined,
    records: records.map((record) => decodeRecord(protocol, record, directory)),
  }
}

/** Why the node would refuse its log, since a start and a recovery must agree on what is damaged. */
async function firstDamageOfLog(
  { protocol, self, directory }: LogOfNode,
  owner: FileOwner | undefined,
): Promise<string | undefined> {
  const reader = { protocol: protocol.name, node: self, restore() {}, replay() {} }
  try {
    await readLog({ disk: new Disk(), directory, owner: reader }, owner?.directory)
    return undefined
  } catch (error) {
    if (error instanceof DataLossError) return error.damage
    if (error instanceof LogDamageError || isMediaError(error)) return (error as Error).message
    throw error
  }
}
