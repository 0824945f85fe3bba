import { isSignedByClient, Request } from '../../machines/signed-request.ts'
import type { RequestId } from '../../model/index.ts'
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
    if (asked.sequence === session.sequence) done(validator, asked, session.result)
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

/** After a snapshot is installed: answers the pending requests that the snapshot has already executed. */
export function answerPool(validator: Tendermint): void {
  const { sessions, pool } = validator
  for (const [client, { request }] of pool) {
    const session = sessions.get(client)
    if (session === undefined || session.sequence < request.sequence) continue
    pool.delete(client)
    if (session.sequence === request.sequence) done(validator, request, session.result)
  }
}

/**
 * Every validator answers, and the client waits for f+1 equal answers. The decision is on the disks
 * of a quorum, as precommits that bind their voters, so the reply need not wait for this validator's disk.
 */
export function done({ host }: Tendermint, request: RequestId, result: Uint8Array): void {
  host.replyEagerly(request, { kind: 'done', result })
}

export function refuse({ host }: Tendermint, request: RequestId, reason: string): void {
  host.replyEagerly(request, { kind: 'refused', reason, leader: undefined })
}
