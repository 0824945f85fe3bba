/** Pending client requests: the latest of each client, in order of arrival (§4.1). */

import type { RequestId } from '@quorate/protocol-api'
import type { Request } from '@quorate/state-machines/signed-request'
import type { Pbft } from './pbft.ts'

/** The maximum number of requests forwarded to the primary in one tick. */
const maxRelayed = 64

/** Does this request wait to be executed? */
export function isWaiting(replica: Pbft, { client, sequence }: RequestId): boolean {
  return replica.requests.get(client)?.sequence === sequence
}

export function oldestWaiting(replica: Pbft): RequestId | undefined {
  const { queue } = replica
  let gone = 0
  while (gone < queue.length && !isWaiting(replica, queue[gone] as RequestId)) gone += 1
  queue.splice(0, gone)
  return queue[0]
}

/** The primary's next batch: takes up to `maxBatch` requests that it has not proposed yet. */
export function nextRequests(replica: Pbft): Request[] {
  const { proposals, parameters } = replica
  const requests: Request[] = []
  let taken = 0
  while (taken < proposals.length && requests.length < parameters.maxBatch) {
    const { client, sequence } = proposals[taken] as RequestId
    const request = replica.requests.get(client)
    if (request?.sequence === sequence) requests.push(request)
    taken += 1
  }
  proposals.splice(0, taken)
  return requests
}

/** Drops obsolete entries once they make up most of the queue, so that a client cannot exhaust memory. */
export function compactQueue(replica: Pbft): void {
  const enough = 2 * replica.requests.size + 64
  if (replica.queue.length > enough) {
    replica.queue = replica.queue.filter((waiting) => isWaiting(replica, waiting))
  }
  if (replica.proposals.length > enough) {
    replica.proposals = replica.proposals.filter((waiting) => isWaiting(replica, waiting))
  }
}

/**
 * A backup forwards requests that have waited a whole tick to the primary, a few at a time. It counts ticks
 * because the clock may be set back.
 */
export function relayRequests(replica: Pbft): void {
  if (replica.changing || replica.isPrimary) return
  const { queue } = replica
  let relayed = 0
  for (let i = 0; i < queue.length && relayed < maxRelayed; i += 1) {
    const waiting = queue[i] as { client: number; sequence: number; since: number }
    if (waiting.since + 1 >= replica.ticks) return
    if (!isWaiting(replica, waiting)) continue
    const request = replica.requests.get(waiting.client) as Request
    replica.host.sendEagerly(replica.primaryOf(replica.view), { kind: 'request', request })
    relayed += 1
  }
}
