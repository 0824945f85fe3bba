import {
  type AnyNode,
  decode,
  type FieldObject,
  type LogPosition,
  type Protocol,
  Reader,
  type Type,
} from '@quorate/core/model'
import { PooledEncoder } from '../runtime/pooled-encoder.ts'
import { checkpointChunks } from './checkpoint-chunks.ts'
import type { CommitEvents } from './group-commit.ts'
import { LogDamageError } from './log-format.ts'
import { logFormatOf } from './log-head.ts'
import type { LogOwner } from './log-recovery.ts'
import { migrateLog } from './migration.ts'
import { SegmentedLog } from './segmented-log.ts'
import { SnapshotFiles, type SnapshotFilesOptions } from './snapshot-files.ts'

export interface NodeStorageOptions extends SnapshotFilesOptions, CommitEvents {
  readonly protocol: Protocol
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
    this.snapshots = new SnapshotFiles(options)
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
    const { name, node: NodeClass } = this.#options.protocol
    return {
      protocol: name,
      node: node.host.self,
      restore: (checkpoint) => {
        this.snapshots.loggedBytes = checkpoint.length
        NodeClass.state.durable.readInto(new Reader(checkpoint), node as unknown as FieldObject)
      },
      replay: (record) => {
        this.snapshots.loggedBytes += record.length
        node.apply(this.#decoded(record))
      },
    }
  }

  #decoded(record: Uint8Array): unknown {
    try {
      return decode(this.#recordType, record)
    } catch (error) {
      const { directory, protocol } = this.#options
      throw new LogDamageError(
        `the log in ${directory} has a record that this version of ${protocol.name} cannot read: ${(error as Error).message}`,
      )
    }
  }
}
