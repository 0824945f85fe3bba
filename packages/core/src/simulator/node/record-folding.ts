import type {
  AnyNode,
  AnyNodeClass,
  Host,
  LogPosition,
  ParameterValues,
} from '../../model/index.ts'
import type { WorldOptions } from '../world-options.ts'
import type { Disk } from './disk.ts'

/**
 * After this many records a disk replaces them by the state that they lead to, since a long run has millions.
 * Soon, so that they are still in the processor's cache, and young for the garbage collector. But the nodes of a
 * chain share their records, and the state takes more memory than these.
 */
const recordsPerCheckpoint = { chain: 16_384, other: 32 }

/**
 * Makes a node from what its disk has, and keeps the list of records short. That saves memory and
 * has no other effect.
 */
export class RecordFolding {
  /** An independent fold of the node's records, where the world verifies it. */
  shadow: AnyNode | undefined = undefined
  readonly #class: AnyNodeClass
  readonly #host: Host<unknown, unknown, string>
  readonly #parameters: ParameterValues
  readonly #disk: Disk
  readonly #recordsApart: number
  /** The checkpoint, as long as no other disk has it too. */
  #own: AnyNode | undefined = undefined

  constructor(
    nodeClass: AnyNodeClass,
    host: Host<unknown, unknown, string>,
    { parameters, protocol }: WorldOptions,
    disk: Disk,
  ) {
    this.#class = nodeClass
    this.#host = host
    this.#parameters = parameters
    this.#disk = disk
    this.#recordsApart = recordsPerCheckpoint[protocol.shape === 'chain' ? 'chain' : 'other']
  }

  /** A new node with what the disk's checkpoint and these records, which follow it, lead to. */
  revived(records: readonly unknown[]): AnyNode {
    const node = new this.#class(this.#host, this.#parameters as never)
    const { checkpointState } = this.#disk
    // A node that runs an attack by now may have written it while it was honest.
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

  /** The records up to `position` are durable: folds them, if they are many. */
  synced(position: LogPosition): void {
    const disk = this.#disk
    if (position - disk.checkpointPosition >= this.#recordsApart && !disk.lying)
      this.#fold(position)
  }

  /** Another disk is about to get the checkpoint, which must then stay as it is. */
  share(): void {
    this.#own = undefined
  }

  #fold(position: LogPosition): void {
    const disk = this.#disk
    const node = this.#own && this.#own === disk.checkpointState ? this.#own : this.revived([])
    for (let at = disk.checkpointPosition; at < position; at++) node.apply(disk.recordAt(at))
    disk.checkpoint(node, position)
    this.#own = node
  }
}
