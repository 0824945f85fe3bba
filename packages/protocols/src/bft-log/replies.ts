import type { RequestId } from '@quorate/protocol-api'
import { sessionExpired } from '@quorate/protocol-api/contract/output'
import type { Execution } from '@quorate/state-machines/session'
import type { Request } from '@quorate/state-machines/signed-request'
import type { LogNode } from './log-node.ts'

// What a node reports about a request: an output for the checkers, and a reply for the client. A committed
// request is on the disks of a quorum, so the reply need not wait for this node's disk.

type Replier = Pick<LogNode, 'host'>

/** @param term the view, round or height that the entry carries */
export function outputCommitted(
  { host }: Replier,
  { client, sequence, body }: Request,
  index: number,
  term: number,
  execution: Execution,
): void {
  const [request, applied] = [{ client, sequence }, execution.kind === 'ran']
  host.output({ kind: 'committed', index, term, command: body, request, applied })
}

/** @param done replies with the result, if there is one */
export function replyExecuted(
  node: Replier,
  request: RequestId,
  execution: Execution,
  done = (result: Uint8Array) => replyDone(node, request, result),
): void {
  if (execution.kind === 'expired') refuse(node, request, sessionExpired)
  else if (execution.result !== undefined) done(execution.result)
}

export function replyDone(
  { host }: Replier,
  { client, sequence }: RequestId,
  result: Uint8Array,
): void {
  host.replyEagerly({ client, sequence }, { kind: 'done', result })
}

export function refuse({ host }: Replier, { client, sequence }: RequestId, reason: string): void {
  host.replyEagerly({ client, sequence }, { kind: 'refused', reason, leader: undefined })
}
