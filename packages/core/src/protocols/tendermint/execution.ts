import { type Execution, runOnce } from '../../machines/session.ts'
import type { RequestId } from '../../model/index.ts'
import { done, refuse } from './requests.ts'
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
  for (const { client, sequence, body } of block.requests) {
    const request: RequestId = { client, sequence }
    validator.index += 1
    const { index } = validator
    const { maxSessions } = parameters
    const execution = runOnce(host.application, sessions, request, body, index, maxSessions)
    if (answering) answer(validator, request, execution)
    const applied = execution.kind === 'ran'
    host.output({ kind: 'committed', index, term: block.height, command: body, request, applied })
    const pooled = pool.get(client)
    if (pooled !== undefined && pooled.request.sequence <= sequence) pool.delete(client)
  }
}

function answer(validator: Tendermint, request: RequestId, execution: Execution): void {
  switch (execution.kind) {
    case 'ran':
      return done(validator, request, execution.result)
    case 'repeated':
      if (execution.result !== undefined) done(validator, request, execution.result)
      return
    case 'expired':
      return refuse(validator, request, 'session expired')
  }
}
