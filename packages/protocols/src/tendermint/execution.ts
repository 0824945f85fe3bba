import { runOnce } from '@quorate/state-machines/session'
import { outputCommitted, replyExecuted } from '../bft-log/replies.ts'
import { proveCheckpoint, takeCheckpoint } from './snapshots.ts'
import type { Block } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

/**
 * Executes the decided blocks that have not been executed yet.
 * @param answering whether to reply to clients; false during crash recovery
 */
export function runDecided(validator: Tendermint, answering: boolean): void {
  while (validator.executed < validator.height) {
    const { block } = validator.commitAt(validator.executed)
    run(validator, block, answering)
    validator.executed += 1
    proveCheckpoint(validator)
    takeCheckpoint(validator)
  }
  // Committed commands are never rolled back, so their undo records can go.
  validator.host.application.forgetUndo(0)
}

/** Executes a block's requests, skipping duplicates. */
function run(validator: Tendermint, block: Block, answering: boolean): void {
  const { host, sessions, pool, parameters } = validator
  for (const request of block.requests) {
    const { client, sequence, body } = request
    validator.index += 1
    const { index } = validator
    const { maxSessions } = parameters
    const execution = runOnce(host.application, sessions, request, body, index, maxSessions)
    if (answering) replyExecuted(validator, request, execution)
    outputCommitted(validator, request, index, block.height, execution)
    const pooled = pool.get(client)
    if (pooled !== undefined && pooled.request.sequence <= sequence) pool.delete(client)
  }
}
