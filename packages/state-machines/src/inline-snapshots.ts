import {
  type Host,
  microsPerMillisecond,
  Reader,
  type SnapshotHandle,
  type SnapshotHead,
  type SnapshotStore,
  Writer,
} from '@quorate/protocol-api'
import { joinPieces } from './pieces.ts'
import { Sessions } from './session.ts'

/** The declaration of the parameter `snapshotMs`. */
export const snapshotMs = {
  what: 'how long a simulated node takes to write a snapshot, while it goes on; 0 for no time',
  unit: 'ms',
  initial: 0,
  minimum: 0,
  maximum: 3_600_000,
} as const

interface SnapshotOwner {
  readonly host: Pick<Host<never, never, 'snapshot'>, 'application' | 'snapshots' | 'setTimer'>
  readonly parameters: { readonly snapshotMs: number }
}

/** The host's store if it has one; otherwise one that keeps snapshots inside the node's records. */
export function snapshotsOf(node: SnapshotOwner): SnapshotStore {
  return node.host.snapshots ?? new InlineSnapshots(node)
}

/**
 * Snapshots for simulated nodes. The handle is the snapshot itself, and a timer models the time that
 * writing a file would take. The simulator and the model checker can therefore interleave crashes,
 * elections and other snapshots with it, as with any timer.
 */
class InlineSnapshots implements SnapshotStore {
  private readonly node: SnapshotOwner

  constructor(node: SnapshotOwner) {
    this.node = node
  }

  get isInstant(): boolean {
    return this.node.parameters.snapshotMs === 0
  }

  isDue(hasEnoughEntries: boolean): boolean {
    return hasEnoughEntries
  }

  save({ sessions, addressBook }: SnapshotHead): SnapshotHandle {
    const machine = this.node.host.application.snapshot()
    const length = new Writer()
    length.natural(machine.length)
    return this.assemble([sessions, length.finish(), machine, addressBook])
  }

  assemble(pieces: readonly Uint8Array[]): SnapshotHandle {
    const { host, parameters } = this.node
    if (!this.isInstant) {
      host.setTimer('snapshot', Math.ceil(parameters.snapshotMs * microsPerMillisecond))
    }
    return joinPieces(pieces)
  }

  restore(handle: SnapshotHandle): SnapshotHead {
    const { head, machine } = splitInlineSnapshot(handle)
    this.node.host.application.restore(machine)
    return head
  }

  size(handle: SnapshotHandle): number {
    return handle.length
  }

  read(handle: SnapshotHandle, start: number, end: number): Uint8Array {
    return handle.subarray(start, end)
  }
}

/** The parts of a snapshot that is stored inside a record. @throws DecodeError */
export function splitInlineSnapshot(snapshot: Uint8Array): {
  head: SnapshotHead
  machine: Uint8Array
} {
  const reader = new Reader(snapshot)
  Sessions.read(reader)
  const sessions = snapshot.subarray(0, reader.position)
  const machine = reader.bytes()
  return { head: { sessions, addressBook: reader.raw(reader.left) }, machine }
}
