import { Sessions, withoutPauses } from '@quorate/core/machines'
import type { MemberIdentity } from '@quorate/core/members/member-identity'
import {
  type AnyNode,
  encode,
  type Protocol,
  parameterValues,
  type StateMachine,
  type StoredLog,
} from '@quorate/core/model'
import { protocolNamed } from '@quorate/core/protocols'
import { readIdentity } from '../members/member-identity.ts'
import { readChecksummed } from '../storage/checksummed-file.ts'
import { DirectoryLock } from '../storage/directory-lock.ts'
import { Disk } from '../storage/disk.ts'
import { readLabel } from '../storage/file-label.ts'
import { readLog } from '../storage/log-directory.ts'
import { DataLossError, LogDamageError } from '../storage/log-format.ts'
import { logFormatOf } from '../storage/log-head.ts'
import { readOwner } from '../storage/log-recovery.ts'
import { replayingLog } from '../storage/log-replay.ts'
import { logOwnerOf } from '../storage/node-storage.ts'
import { NumberedFiles } from '../storage/numbered-files.ts'
import { snapshotIdOf } from '../storage/snapshot-format.ts'
import { holdsNodeData, readMaxSessions } from './max-sessions-file.ts'
import { salvagedLog } from './salvaged-log.ts'

/** How far a recovery raises the revision: more than a cluster writes in a day at 10,000 writes per second. */
export const recoveryRevisionBump = 1_000_000_000

/** The data directory of a node that is not running. Reading it needs no quorum, and changes no data. */
export class StoppedNode {
  readonly directory: string
  readonly protocol: Protocol
  /** Undefined if the file `member` is damaged. */
  readonly identity: MemberIdentity | undefined
  /** As much of the log as could be read. */
  readonly log: StoredLog
  /** What is wrong with the files; undefined if they are intact. */
  readonly damage: string | undefined
  /** The parameter that the node ran with; undefined if an earlier release wrote the directory, or the file is damaged. */
  readonly maxSessions: number | undefined

  /** @throws DirectoryInUseError, or LogDamageError if the directory holds no data that can be recovered */
  static async open(directory: string): Promise<StoppedNode> {
    if (!holdsNodeData(directory))
      throw new LogDamageError(`${directory} is not the data directory of a node`)
    const lock = DirectoryLock.acquireIfWritable(directory)
    try {
      const disk = new Disk()
      const found = await ownerOf(disk, directory)
      const protocol = protocolNamed(found.protocol)
      if (protocol?.storedLogOf === undefined) {
        const why = protocol
          ? 'only the data of raft, multi-paxos and other logs that declare storedLogOf can be recovered'
          : 'name its file with --protocol'
        throw new LogDamageError(`${directory} belongs to ${found.protocol}: ${why}`)
      }
      const parameters = parameterValues(protocol.node.schema.parameters, {})
      // The node only replays its records, which needs nothing of a host but its number.
      const host = { self: found.node, nodes: [found.node], peers: [] }
      const node: AnyNode = new protocol.node(host as never, parameters as never)
      let damage: string | undefined
      const note = (error: unknown): undefined => {
        if (!(error instanceof DataLossError)) throw error
        damage ??= error.damage
      }
      await readLog({ disk, directory, owner: logOwnerOf(protocol, node, directory) }).catch(note)
      const isLogDamaged = damage !== undefined
      const identity = await Promise.resolve(directory).then(readIdentity).catch(note)
      const stored = protocol.storedLogOf(node)
      const log = isLogDamaged ? salvagedLog(stored, snapshotsIn(directory)) : stored
      return new StoppedNode(directory, protocol, identity, log, damage, readMaxSessions(directory))
    } finally {
      lock?.release()
    }
  }

  private constructor(
    directory: string,
    protocol: Protocol,
    identity: MemberIdentity | undefined,
    log: StoredLog,
    damage: string | undefined,
    maxSessions: number | undefined,
  ) {
    this.directory = directory
    this.protocol = protocol
    this.identity = identity
    this.log = log
    this.damage = damage
    this.maxSessions = maxSessions
  }

  /** The index of the last entry that could be read. */
  get lastIndex(): number {
    return this.log.snapshotIndex + this.log.entries.length
  }

  /**
   * Restores the snapshot into an empty state machine, and applies the log.
   * @param assumedMaxSessions used if the directory does not record its value
   * @returns the client sessions, for `seedDataDirectory`
   * @throws DataLossError if the snapshot is damaged
   */
  replayInto(
    machine: StateMachine,
    assumedMaxSessions = defaultMaxSessions(this.protocol),
  ): Uint8Array {
    const { log, maxSessions = assumedMaxSessions } = this
    const path =
      log.snapshot && snapshotsIn(this.directory).pathOf(snapshotIdOf(log.snapshot).number)
    const snapshot = path === undefined ? undefined : readChecksummed(path, readLabel(path).start)
    const sessions = withoutPauses(replayingLog(machine, log, snapshot, maxSessions))
    // The new cluster's log starts again at index 1, and its own sessions must count as more recent.
    for (const session of sessions.values()) session.lastUsed = 0
    return encode(Sessions, sessions)
  }
}

export function defaultMaxSessions(protocol: Protocol): number {
  return parameterValues(protocol.node.schema.parameters, {}).maxSessions as number
}

/** The protocol and the node's number are in the file `member`, and again in each WAL segment. */
async function ownerOf(disk: Disk, directory: string): Promise<{ protocol: string; node: number }> {
  if (logFormatOf(directory) === 1) {
    throw new LogDamageError(
      `${directory} was written by version 0.1.0: start its node once with this version, which migrates it`,
    )
  }
  try {
    const identity = readIdentity(directory)
    if (identity) return { protocol: identity.initialCluster.protocol, node: identity.self }
  } catch (error) {
    if (!(error instanceof DataLossError)) throw error
  }
  const segments = new NumberedFiles(disk, directory, 'log')
  for (const number of segments.numbers()) {
    const owner = await readOwner(disk, segments.pathOf(number))
    if (owner) return owner
  }
  throw new LogDamageError(
    `${directory} has no readable file 'member' and no readable log: restore a backup`,
  )
}

function snapshotsIn(directory: string): NumberedFiles {
  return new NumberedFiles(new Disk(), directory, 'snapshot')
}
