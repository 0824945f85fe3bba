import type { RequestId } from '@quorate/protocol-api'
import { isSignedByClient, Request } from '@quorate/state-machines/signed-request'
import { refuse, replyDone } from '../bft-log/replies.ts'
import type { TendermintCommand } from './tendermint.messages.ts'
import type { Tendermint } from './tendermint.ts'

/** Adds a client request to the mempool. Returns true if there is something new to commit. */
export function admit(
  validator: Tendermint,
  { body, signature }: TendermintCommand,
  asked: RequestId,
): boolean {
  const { sessions, pool } = validator
  const session = sessions.get(asked.client)
  if (session !== undefined && asked.sequence <= session.sequence) {
    if (asked.sequence === session.sequence) replyDone(validator, asked, session.result)
    return false
  }
  const known = pool.get(asked.client)
  if (known !== undefined && known.request.sequence >= asked.sequence) return false
  const request = Request({ client: asked.client, sequence: asked.sequence, body, signature })
  if (!isSignedByClient(validator.host, request)) {
    refuse(validator, asked, 'not signed by the client')
    return false
  }
  if (pool.size >= validator.parameters.maxPendingRequests) {
    refuse(validator, asked, 'too many in flight')
    return false
  }
  validator.arrivals += 1
  pool.set(asked.client, { request, arrival: validator.arrivals })
  return true
}

/** After a snapshot is installed: replies to the pending requests that the snapshot has already executed. */
export function replyToExecutedRequests(validator: Tendermint): void {
  const { sessions, pool } = validator
  for (const [client, { request }] of pool) {
    const session = sessions.get(client)
    if (session === undefined || session.sequence < request.sequence) continue
    pool.delete(client)
    if (session.sequence === request.sequence) replyDone(validator, request, session.result)
  }
}
