import type { RequestId } from '@quorate/protocol-api'
import { isSignedByClient, Request } from '@quorate/state-machines/signed-request'
import type { LogNode } from './log-node.ts'
import { refuse, replyDone } from './replies.ts'

// Clients' requests from their arrival until a block has them.

/** Replies from the client's session if the request was already executed, and queues it otherwise. */
export function admit(node: LogNode, request: Request): void {
  const session = node.sessions.get(request.client)
  if (session?.sequence === request.sequence) replyDone(node, request, session.result)
  else if (node.isGenuine(request)) remember(node, request)
  else refuse(node, request, 'not signed by the client')
}

/** Verifies the client's signature, unless the request is pending and so was verified on arrival. */
export function isPendingOrSigned({ pending, host }: LogNode, request: Request): boolean {
  const known = pending.get(request.client)
  if (known !== undefined && Request.equal(known.request, request)) return true
  return isSignedByClient(host, request)
}

/** Remembers a verified request until it is executed. */
export function remember(node: LogNode, request: Request): void {
  const { client, sequence } = request
  const { pending } = node
  if (hasRun(node, request)) return
  const known = pending.get(client)
  if (known === undefined) {
    if (pending.size >= node.parameters.maxPendingRequests) return
  } else if (known.request.sequence >= sequence) return
  node.arrivals += 1
  pending.set(client, { request, arrival: node.arrivals })
}

export function hasRun({ sessions }: LogNode, { client, sequence }: RequestId): boolean {
  const session = sessions.get(client)
  return session !== undefined && sequence <= session.sequence
}

/** The oldest pending requests, up to one block's worth. */
export function oldestPending(
  { pending, parameters }: LogNode,
  passedOver: (request: Request) => boolean,
): Request[] {
  return [...pending.values()]
    .filter(({ request }) => !passedOver(request))
    .sort((left, right) => left.arrival - right.arrival)
    .slice(0, parameters.maxRequestsPerBlock)
    .map(({ request }) => request)
}
