import type { LogPosition, NodeId, RequestId } from './identity.ts'
import type { SnapshotHandle } from './snapshot-store.ts'

/**
 * One node of a protocol: a deterministic state machine that does no I/O. The host calls these
 * methods one at a time, and the node acts only through its `Host`.
 */
export interface ProtocolNode<Message, Record, Command, Timer extends string> {
  /**
   * Called before any other event. After a crash it is called again, once the durable records have been replayed
   * through `apply`.
   */
  start(): void
  receive(from: NodeId, message: Message): void
  timeout(timer: Timer): void
  propose(command: Command, request: RequestId): void
  /** Called when all records up to `position` have reached the disk. */
  durable(position: LogPosition): void
  /** The only method that writes durable fields. It runs for each new record, and during recovery. */
  apply(record: Record): void
  /** The snapshots that the node may still restore or send. The host deletes all other snapshots. */
  snapshotsInUse?(): SnapshotHandle[]
  /** Called when the host has found that a snapshot is damaged. See `SnapshotStore.isDamaged`. */
  snapshotDamaged?(): void
  /**
   * A hint that a peer may be down. The hint may be wrong, or may never come, so the node must use it only to adjust
   * timers.
   */
  connectionLost?(peer: NodeId): void
  /** The 80-byte block header to mine on; the host varies its nonce. Only called between `mine` and `stopMining`. */
  template(): Uint8Array
  /** Called when mining has succeeded. The header is the latest `template`, with the winning nonce. */
  mined(header: Uint8Array): void
}
