import { PooledEncoder } from '@quorate/operating-system/pooled-encoder'
import { inSlices } from '@quorate/operating-system/time-slices'
import {
  type AnyNode,
  decode,
  type FieldObject,
  type LogPosition,
  type NodeId,
  type ParameterValues,
  type Protocol,
  parameterValues,
  Reader,
  type StateMachine,
  type Type,
} from '@quorate/protocol-api'
import { checkpointChunks } from './checkpoint-chunks.ts'
import type { EntryId, FileOwner } from './file-label.ts'
import type { CommitEvents } from './group-commit.ts'
import { LogDamageError } from './log-format.ts'
import { logFormatOf } from './log-head.ts'
import type { LogOwner } from './log-recovery.ts'
import { replayingLog } from './log-replay.ts'
import { migrateLog } from './migration.ts'
import { SegmentedLog } from './segmented-log.ts'
import { SnapshotFiles, type SnapshotFilesOptions } from './snapshot-files.ts'

export interface NodeStorageOptions extends Omit<SnapshotFilesOptions, 'labelOwner'>, CommitEvents {
  readonly protocol: Protocol
  readonly fileOwner: FileOwner | undefined
  readonly checkpointBytes: number | undefined
}

/** The write-ahead log (WAL) and the snapshots of one node. */
export class NodeStorage {
  readonly snapshots: SnapshotFiles
  readonly #options: NodeStorageOptions
  readonly #recordType: Type<unknown>
  readonly #encoder = new PooledEncoder()
  #log: SegmentedLog | undefined
  /** Old snapshots are deleted once the log is durable up to the record that replaces them. */
  #cleanup: { readonly position: LogPosition; run(): void } | undefined

  constructor(options: NodeStorageOptions) {
    this.#options = options
    this.#recordType = options.protocol.node.schema.record as Type<unknown>
    this.snapshots = new SnapshotFiles({ ...options, labelOwner: () => this.#log?.fileOwner })
  }

  /**
   * Returns a node with the durable fields that the directory holds.
   * @throws LogDamageError
   */
  async open(createNode: () => AnyNode): Promise<AnyNode> {
    const { protocol, disk, directory } = this.#options
    if (logFormatOf(directory) === 1) {
      const old = createNode()
      await migrateLog({ disk, directory, owner: this.#ownerOf(old) }, protocol, old)
    }
    const node = createNode()
    await this.snapshots.open()
    this.#log = await SegmentedLog.open({
      ...this.#options,
      owner: this.#ownerOf(node),
      checkpoint: () =>
        checkpointChunks(protocol.node.state.durable, node as unknown as FieldObject),
      lastEntry: () => lastEntryOf(protocol, node),
      durable: (position) => {
        this.#cleanUp()
        this.#options.durable(position)
      },
    })
    return node
  }

  get log(): SegmentedLog {
    if (this.#log === undefined) throw new Error('the log is not open: nothing can be persisted')
    return this.#log
  }

  /** The commit index that the directory had at the start. It may be too low, and is 0 in format 2. */
  get savedCommitIndex(): number {
    return this.log.savedCommitIndex
  }

  /** Saves the commit index soon, without an fsync. */
  saveCommitIndex(index: number): void {
    this.log.saveCommitIndex(index)
  }

  persist(record: unknown): LogPosition {
    const bytes = this.#encoder.encode(this.#recordType, record)
    this.snapshots.loggedBytes += bytes.length
    return this.log.append(bytes)
  }

  dropUnusedSnapshots(node: AnyNode): void {
    if (node.snapshotsInUse === undefined) return
    this.#cleanup = {
      position: this.log.appended,
      run: this.snapshots.findUnused(node.snapshotsInUse()),
    }
    this.#cleanUp()
  }

  /** Verifies all files in use, and starts the repair of damaged ones. Returns the number of bytes in them. */
  async scrub(node: AnyNode): Promise<number> {
    const [snapshot] = node.snapshotsInUse?.() ?? []
    const logBytes = await this.log.scrub((path) =>
      this.#options.report?.({ kind: 'damaged', path }),
    )
    return logBytes + (snapshot ? await this.snapshots.scrub(snapshot) : 0)
  }

  /** @throws DataLossError if the snapshot is damaged */
  async replayInto(
    machine: StateMachine,
    node: AnyNode,
    parameters: ParameterValues,
  ): Promise<void> {
    const { protocol } = this.#options
    const log = protocol.storedLogOf?.(node)
    if (log === undefined)
      throw new Error(`${protocol.title} cannot replay its log without a quorum`)
    const snapshot = log.snapshot && (await this.snapshots.load(log.snapshot))
    await inSlices(replayingLog(machine, log, snapshot, parameters.maxSessions as number))
  }

  async close(): Promise<void> {
    try {
      await this.#log?.close()
    } finally {
      await this.snapshots.close()
    }
  }

  #cleanUp(): void {
    if (this.#cleanup === undefined || this.log.durable < this.#cleanup.position) return
    this.#cleanup.run()
    this.#cleanup = undefined
  }

  #ownerOf(node: AnyNode): LogOwner {
    const { protocol, directory } = this.#options
    const owner = logOwnerOf(protocol, node, directory)
    return {
      ...owner,
      restore: (checkpoint) => {
        this.snapshots.loggedBytes = checkpoint.length
        owner.restore(checkpoint)
      },
      replay: (record) => {
        this.snapshots.loggedBytes += record.length
        owner.replay(record)
      },
    }
  }
}

export function lastEntryOf(protocol: Protocol, node: AnyNode): EntryId | undefined {
  const log = protocol.storedLogOf?.(node)
  return log && { index: log.snapshotIndex + log.entries.length, term: log.lastTerm }
}

/** A node that only replays records, for which it needs nothing of a host but its number and a cache. */
export function replayingNode(protocol: Protocol, self: NodeId): AnyNode {
  const parameters = parameterValues(protocol.node.schema.parameters, {})
  return new protocol.node(
    { self, nodes: [self], peers: [], arena: new Map() } as never,
    parameters as never,
  )
}

/** Fills a new node's durable fields from the log in a directory. */
export function logOwnerOf(protocol: Protocol, node: AnyNode, directory: string): LogOwner {
  return {
    protocol: protocol.name,
    node: node.host.self,
    restore: (checkpoint) => {
      const reader = new Reader(checkpoint)
      try {
        protocol.node.state.durable.readInto(reader, node as unknown as FieldObject)
        if (reader.left > 0) throw new Error(`${reader.left} bytes follow its durable fields`)
      } catch (error) {
        throw unreadable('checkpoint', error, protocol, directory)
      }
    },
    replay: (record) => node.apply(decodeRecord(protocol, record, directory)),
  }
}

/** @throws LogDamageError */
export function decodeRecord(protocol: Protocol, record: Uint8Array, directory: string): unknown {
  try {
    return decode(protocol.node.schema.record as Type<unknown>, record)
  } catch (error) {
    throw unreadable('record', error, protocol, directory)
  }
}

/** The checksums were right, so the protocol has changed. A `DataLossError` would start a repair. */
function unreadable(
  what: string,
  error: unknown,
  protocol: Protocol,
  directory: string,
): LogDamageError {
  return new LogDamageError(
    `the log in ${directory} has a ${what} that this version of ${protocol.name} cannot read: ${(error as Error).message}. Go back to the version that wrote it, or use a new directory`,
  )
}
