import type {
  Micros,
  NodeId,
  Output,
  ParameterValues,
  Protocol,
  StateMachine,
} from '@quorate/protocol-api'
import type { NodeKeys } from '../network/node-keys.ts'
import type { Disk } from '../storage/disk.ts'
import type { FileOwner } from '../storage/file-label.ts'
import type { SnapshotGuard, StorageEvent } from '../storage/snapshot-files.ts'
import type { FinalityReversal } from './output-summary.ts'
import type { ReplayCheck } from './replay-check.ts'

/** The network interface that a host needs. In a cluster it is a `Transport`. */
export interface Network {
  send(to: NodeId, frame: Uint8Array): void
  /** Backpressure: stops reading input until `resume`. */
  pause(): void
  resume(): void
}

/** The options of `ProcessHost.start`. */
export interface ProcessHostOptions {
  readonly protocol: Protocol
  readonly self: NodeId
  /** How many nodes there are. */
  readonly nodes: number
  readonly parameters: ParameterValues
  /** The node's data directory. The caller holds its lock. */
  readonly directory: string
  /** @internal Whose files the directory must hold. */
  readonly fileOwner?: FileOwner | undefined
  /** @internal If true, the node gets no message, request or timeout, and sends nothing, until `release` is called. */
  readonly isHeld?: boolean
  readonly network: Network
  readonly application: StateMachine
  /** Needed by protocols that sign. */
  readonly keys?: NodeKeys | undefined
  readonly hashesPerSecond?: number | undefined
  readonly snapshotGuard?: SnapshotGuard | undefined
  /** @internal With this, the directory gets the file `final-state`. */
  readonly replayCheck?: ReplayCheck | undefined
  readonly disk?: Disk | undefined
  /** Added to the clock that the node reads. Timers keep their lengths. */
  readonly clockOffsetMicros?: (() => Micros) | undefined
  readonly checkpointBytes?: number | undefined
  /** Called with the node's outputs. It must not call the node. */
  output?(event: Output): void
  /** Called with the protocol's warnings, at a limited rate. It must not call the node. */
  warn?(message: string): void
  /** @internal Called when a reorg has undone final blocks. It must not call the node. */
  finalityReversed?(reversal: FinalityReversal): void
  /** Called when the node has found damage that it can handle. */
  report?(event: StorageEvent): void
  /** Called when the node has stopped because of an error: of the disk, or an assertion of the protocol. */
  failed(error: Error): void
}
