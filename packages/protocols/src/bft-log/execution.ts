import { bytes, decode, encode, natural, struct } from '@quorate/protocol-api'
import { runOnce, Sessions } from '@quorate/state-machines/session'
import type { Request } from '@quorate/state-machines/signed-request'
import type { LogNode } from './log-node.ts'
import { outputCommitted, replyExecuted } from './replies.ts'
import { hasRun } from './requests.ts'

/**
 * Executes a committed batch of requests, skipping duplicates, and replies to their clients.
 * @param term the view or round that the entries carry in the node's outputs
 * @param live false during crash recovery, when no client is waiting for a reply
 */
export function executeBatch(
  node: LogNode,
  requests: readonly Request[],
  term: number,
  live: boolean,
): void {
  const { host, pending, parameters } = node
  for (const request of requests) {
    const { client, sequence, body } = request
    node.lastIndex += 1
    const index = node.lastIndex
    const { maxSessions } = parameters
    const execution = runOnce(host.application, node.sessions, request, body, index, maxSessions)
    outputCommitted(node, request, index, term, execution)
    if (live) replyExecuted(node, request, execution)
    const known = pending.get(client)
    if (known !== undefined && known.request.sequence <= sequence) pending.delete(client)
  }
  // Committed commands are never rolled back, so their undo records can go.
  host.application.forgetUndo(0)
}

/** The decoded `content` of a checkpoint. `index` is the number of entries that it covers. */
export const CheckpointContent = struct({ index: natural, sessions: Sessions, machine: bytes })

/** The replicated state, as the `content` of a checkpoint. */
export function encodeState({ lastIndex, sessions, host }: LogNode): Uint8Array {
  const machine = host.application.snapshot()
  return encode(CheckpointContent, { index: lastIndex, sessions, machine })
}

/** Replaces the state machine and the sessions with the `content` of a checkpoint. */
export function restoreState(node: LogNode, content: Uint8Array): void {
  const { index, sessions, machine } = decode(CheckpointContent, content)
  node.host.application.restore(machine)
  node.sessions = sessions
  node.lastIndex = index
  for (const [client, { request }] of node.pending) {
    if (hasRun(node, request)) node.pending.delete(client)
  }
}
