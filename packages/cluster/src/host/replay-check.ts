import type { AnyNode } from '@quorate/protocol-api'
import type { FinalState } from '../storage/final-state-file.ts'
import type { OutputSummary } from './output-summary.ts'

/** Keeps a user's edited code from replaying a node's log to another state than the node had. */
export interface ReplayCheck {
  /**
   * Called once the node has read its log, and before it starts.
   * @param recorded undefined if the directory has no usable record
   * @throws ChangedStateError
   */
  begin(recorded: FinalState | undefined, node: AnyNode): void
  /** Called after each step of the node. It returns nothing if the last record still stands. */
  nextRecord(node: AnyNode, outputs: OutputSummary): FinalState | undefined
}

/** The user's code no longer gives the state that a directory had. The message lists the ways to go on. */
export class ChangedStateError extends Error {
  override readonly name = 'ChangedStateError'
  /** The node's last log line has this field, for programs that read it. */
  readonly kind = 'changed state'
}
