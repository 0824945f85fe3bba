/**
 * A replicated state machine: deterministic, and separate from the protocol that orders its
 * commands.
 *
 * Any state machine works with any protocol. A log protocol only applies commands; a chain protocol
 * may also have to `undo` them in a reorg.
 */
export interface StateMachine {
  /** Applies one command and returns the client's result. A malformed command returns an error result; it never throws. */
  apply(command: Uint8Array): Uint8Array
  /**
   * Lets a slow command run in pieces. Each call does a small part of the next command's work, without any visible
   * effect. Raft calls `prepare` until it returns true, and sends heartbeats between the calls. `apply` must give the
   * same result whether or not `prepare` was called.
   */
  prepare?(command: Uint8Array): boolean
  /** Answers a read-only query. */
  query(question: Uint8Array): Uint8Array
  /** Serialises the whole state. Equal states must give equal bytes. */
  snapshot(): Uint8Array
  /** Replaces the state with a state that `snapshot` returned. */
  restore(snapshot: Uint8Array): void
  /**
   * For a large state: returns the bytes that `snapshot` would return at the time of this call, in small chunks.
   * Commands that are applied while the chunks are read must not affect the chunks.
   */
  pieces?(): Iterable<Uint8Array>
  /**
   * For a large state: builds a new state from a snapshot's chunks, without touching the current state. It yields
   * often, so that the node stays responsive. The returned function installs the new state.
   */
  restoring?(pieces: Iterable<Uint8Array>): Generator<void, () => void>
  /** Reverts the latest command that has not been reverted yet. Only chain protocols need this method. */
  undo(): void
  /** Forgets the undo data of all but the latest `depth` commands. */
  forgetUndo(depth: number): void
}
