import { executeBatch, restoreState } from '../bft-log/execution.ts'
import { takeCheckpoint } from './checkpoints.ts'
import type { Block, Checkpoint } from './hotstuff.messages.ts'
import type { HotStuff } from './hotstuff.ts'

/**
 * Executes the requests of a committed block.
 * @param live false during crash recovery
 */
export function execute(node: HotStuff, block: Block, live: boolean): void {
  const { view, height, id, requests } = block
  executeBatch(node, requests, view, live)
  node.executed = { view, height, block: id }
  takeCheckpoint(node, block, live)
}

/** Restores the state machine and the sessions from the checkpoint. */
export function restore(node: HotStuff, { view, height, block, content }: Checkpoint): void {
  restoreState(node, content)
  node.executed = { view, height, block }
}
