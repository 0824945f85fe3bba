import type { LogPosition, NodeId, RequestId } from './identity.ts'
import type { SnapshotHandle } from './snapshot-store.ts'

/**
 * One node of a protocol: a deterministic state machine that does no I/O. The host calls these
 * methods one at a time, and the node acts only through its `Host`.
 */
export interface ProtocolNode<Message, Record, Command, Timer extends string> {
  /** Called first, and again after a crash once the durable records have been replayed through `apply`. */
  start(): void
  receive(from: NodeId, message: Message): void
  timeout(timer: Timer): void
  propose(command: Command, request: RequestId): void
  /** Everything recorded up to `position` has reached the disk. */
  durable(position: LogPosition): void
  /** The only method that writes durable fields. It runs for each new record, and during recovery. */
  apply(record: Record): void
  /** The snapshots that the node may still restore or send. Its host deletes the others. */
  snapshotsInUse?(): SnapshotHandle[]
  /** The host has found a snapshot damaged: see `SnapshotStore.isDamaged`. */
  snapshotDamaged?(): void
  /** A hint that a peer may be down. It may be wrong or never come, so it may only affect timers. */
  connectionLost?(peer: NodeId): void
  /** The 80-byte block header to mine on; the host varies its nonce. Only called between `mine` and `stopMining`. */
  template(): Uint8Array
  /** Mining succeeded. The header is the latest `template`, with the winning nonce. */
  mined(header: Uint8Array): void
}
