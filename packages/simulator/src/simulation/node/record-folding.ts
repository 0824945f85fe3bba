import type {
  AnyNode,
  AnyNodeClass,
  Host,
  LogPosition,
  ParameterValues,
} from '@quorate/protocol-api'
import type { SimulatorOptions } from '../simulator-options.ts'
import type { Disk } from './disk.ts'

/**
 * A long run writes millions of records. To save memory, a disk replaces them with a checkpoint of the state that they
 * produce, each time that it has this many. The number is small, so that the records are still in the CPU cache and
 * in the young generation when they are applied.
 *
 * The number for chains is large. Their nodes share the blocks in their records, so a checkpoint would take more
 * memory than the records do.
 */
const recordsPerCheckpoint = { chain: 16_384, other: 32 }

/** Rebuilds a node from its disk, and compacts the disk's records. Compaction only saves memory. */
export class RecordFolding {
  /** An independent fold of the node's records, if `verifyFold` is on. */
  shadow: AnyNode | undefined = undefined
  readonly #class: AnyNodeClass
  readonly #host: Host<unknown, unknown, string>
  readonly #parameters: ParameterValues
  readonly #disk: Disk
  readonly #recordsPerCheckpoint: number
  /** The disk's checkpoint, if no other disk shares it. Only then can it be updated in place. */
  #privateCheckpoint: AnyNode | undefined = undefined

  constructor(
    nodeClass: AnyNodeClass,
    host: Host<unknown, unknown, string>,
    { parameters, protocol }: SimulatorOptions,
    disk: Disk,
  ) {
    this.#class = nodeClass
    this.#host = host
    this.#parameters = parameters
    this.#disk = disk
    this.#recordsPerCheckpoint =
      recordsPerCheckpoint[protocol.shape === 'chain' ? 'chain' : 'other']
  }

  /** A new node, rebuilt from the disk's checkpoint and these later records. */
  revived(records: readonly unknown[]): AnyNode {
    const node = new this.#class(this.#host, this.#parameters as never)
    const { checkpointState } = this.#disk
    // A node that now runs an attack may have written the checkpoint while it was honest.
    const { state } = (checkpointState?.constructor ?? this.#class) as AnyNodeClass
    if (checkpointState) state.copyInto(checkpointState as never, node as never)
    for (const record of records) node.apply(record)
    return node
  }

  /** The durable fields that the node has changed without a record; empty if there are none. */
  unrecorded(node: AnyNode): string {
    const { durable } = this.#class.state
    if (!this.shadow || durable.equal(node as never, this.shadow as never)) return ''
    return durable.differing(node as never, this.shadow as never).join(', ')
  }

  /** Called when the records up to `position` are durable. Folds them if there are many. */
  synced(position: LogPosition): void {
    const disk = this.#disk
    if (position - disk.checkpointPosition >= this.#recordsPerCheckpoint && !disk.lying)
      this.#fold(position)
  }

  /** Marks the checkpoint as shared with another disk, so that it is no longer modified. */
  share(): void {
    this.#privateCheckpoint = undefined
  }

  #fold(position: LogPosition): void {
    const disk = this.#disk
    const node =
      this.#privateCheckpoint && this.#privateCheckpoint === disk.checkpointState
        ? this.#privateCheckpoint
        : this.revived([])
    for (let at = disk.checkpointPosition; at < position; at++) node.apply(disk.recordAt(at))
    disk.checkpoint(node, position)
    this.#privateCheckpoint = node
  }
}
