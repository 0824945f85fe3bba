import { type Execution, runOnce } from '../../machines/session.ts'
import { decode, type RequestId } from '../../model/index.ts'
import { takeCheckpoint } from './checkpoints.ts'
import { type Block, type Checkpoint, CheckpointContent } from './hotstuff.messages.ts'
import type { HotStuff } from './hotstuff.ts'
import { hasRun, refuse } from './requests.ts'

/**
 * Executes the requests of a committed block, skipping duplicates, and replies to their clients.
 * @param live false during crash recovery, when no client is waiting for a reply
 */
export function execute(node: HotStuff, block: Block, live: boolean): void {
  const { host, pending, parameters } = node
  for (const { client, sequence, body } of block.requests) {
    const request = { client, sequence }
    node.lastIndex += 1
    const index = node.lastIndex
    const { maxSessions } = parameters
    const execution = runOnce(host.application, node.sessions, request, body, index, maxSessions)
    const applied = execution.kind === 'ran'
    host.output({ kind: 'committed', index, term: block.view, command: body, request, applied })
    if (live) answer(node, request, execution)
    const known = pending.get(client)
    if (known !== undefined && known.request.sequence <= sequence) pending.delete(client)
  }
  const { view, height, id } = block
  node.executed = { view, height, block: id }
  // Committed commands are never rolled back, so their undo records can go.
  host.application.forgetUndo(0)
  takeCheckpoint(node, block, live)
}

/** An executed block is on the disks of n − f nodes, so the reply need not wait for this node's disk. */
function answer(node: HotStuff, request: RequestId, execution: Execution): void {
  switch (execution.kind) {
    case 'ran':
    case 'repeated':
      if (execution.result !== undefined) {
        node.host.replyEagerly(request, { kind: 'done', result: execution.result })
      }
      return
    case 'expired':
      refuse(node, request, 'session expired')
  }
}

/** Restores the state machine and the sessions from the checkpoint. */
export function restore(node: HotStuff, checkpoint: Checkpoint): void {
  const { index, sessions, machine } = decode(CheckpointContent, checkpoint.content)
  node.host.application.restore(machine)
  node.sessions = sessions
  node.lastIndex = index
  const { view, height, block } = checkpoint
  node.executed = { view, height, block }
  for (const [client, { request }] of node.pending) {
    if (hasRun(node, request)) node.pending.delete(client)
  }
}
