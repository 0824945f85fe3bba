/** Identifies a snapshot in a node's state and records. Only the store that issued it can read it. */
export type SnapshotHandle = Uint8Array

/** The small amount of encoded state that a protocol replicates besides the state machine. */
export interface SnapshotHead {
  readonly sessions: Uint8Array
  /** Empty if the protocol has none. */
  readonly addressBook: Uint8Array
}

/** The last log entry that a snapshot covers. */
interface SnapshotEnd {
  readonly index: number
  /** 0 if the protocol's entries have no term. */
  readonly term: number
}

/**
 * Stores a node's snapshots, so that the protocol never handles the whole state machine in one step.
 *
 * `save` and `assemble` start background work, and cancel any earlier work. When the work is done, the store
 * fires the node's timer `snapshot`. Only then may the node record the handle and discard its log. A crash
 * before that record loses only the snapshot.
 */
export interface SnapshotStore {
  /** True if the work is done when `save` or `assemble` returns. No timer fires then. */
  readonly isInstant: boolean
  /** How many bytes of the log a node may keep before its snapshot, for peers that lag. No limit if omitted. */
  readonly maxTrailingBytes?: number
  /**
   * Whether a snapshot has turned out to be corrupt. `read` then returns no bytes. The node must replace its
   * own with a new one, and discard one that it received.
   */
  isDamaged?(handle: SnapshotHandle): boolean
  /** False while the machine cannot be saved at all, not even to replace a corrupt snapshot (default: true). */
  readonly canSave?: boolean
  /** Whether to save a snapshot now. The protocol counts entries; the store may weigh bytes too. */
  isDue(hasEnoughEntries: boolean): boolean
  /**
   * Saves the machine as it is at this call. The node may continue to apply commands.
   * @param end lets a recovery use the snapshot even if the log that refers to it is damaged
   */
  save(head: SnapshotHead, end?: SnapshotEnd): SnapshotHandle
  /**
   * Stores a peer's snapshot, given as the chunks that the peer's `read` returned, and prepares to restore
   * it.
   */
  assemble(pieces: readonly Uint8Array[], end?: SnapshotEnd): SnapshotHandle
  /** Replaces the machine's state by the snapshot's. */
  restore(handle: SnapshotHandle): SnapshotHead
  /** The size of the snapshot in bytes. */
  size(handle: SnapshotHandle): number
  /** The bytes from `start` to `end`; fewer if the snapshot ends before. */
  read(handle: SnapshotHandle, start: number, end: number): Uint8Array
}
