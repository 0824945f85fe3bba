import type { NodeId } from '@quorate/protocol-api'
import { oldestPending, remember } from '../../bft-log/requests.ts'
import type { Certificate, Message } from './messages.ts'
import type { Replica } from './replica.ts'

// How a node gets the certificates that it has missed. They prove themselves, so any peer may send them.

/** Tells all nodes where this one is. Those that are behind follow its certificate, and those ahead send theirs. */
export function sendStatus(node: Replica): void {
  const { view, finalisation } = node
  if (view > 1) node.broadcast({ kind: 'certificate', certificate: entryCertificate(node) })
  const requests = oldestPending(node, () => false)
  node.broadcast({ kind: 'status', view, finalised: finalisation.view, requests })
}

export function onStatus(node: Replica, from: NodeId, status: Message<'status'>): void {
  const { view, finalised, requests } = status
  if (requests.length > node.parameters.maxRequestsPerBlock) return
  for (const request of requests) if (node.isGenuine(request)) remember(node, request)
  if (finalised < node.finalisation.view) send(node, from, node.finalisation)
  const entry = entryCertificate(node)
  if (view < node.view && entry !== node.finalisation) send(node, from, entry)
}

/** The certificate by which a node entered its view. */
function entryCertificate({ certificates, view, finalisation }: Replica): Certificate {
  return certificates.get(view - 1)?.[0] ?? finalisation
}

/**
 * Asks the leader, which must have the certificates that its proposal needs. A leader asks everybody. The
 * request is repeated only after a timeout or in the next view.
 */
export function fetchCertificates(node: Replica, view: number): void {
  if (node.wantedCertificate === view || view <= node.finalisation.view) return
  node.wantedCertificate = view
  const message = { kind: 'fetchCertificates', view, finalised: node.finalisation.view } as const
  const leader = node.leaderOf(node.view)
  if (leader === node.host.self) node.broadcast(message)
  else node.host.send(leader, message)
}

/** Sends the oldest first: the receiver asks again only when the view that it asked for has arrived. */
export function sendCertificates(
  node: Replica,
  to: NodeId,
  { view, finalised }: Message<'fetchCertificates'>,
): void {
  if (finalised < node.finalisation.view) send(node, to, node.finalisation)
  const after = Math.max(finalised, view - node.parameters.maxViewsPerReply)
  for (let known = after + 1; known <= Math.min(view, node.view); known += 1) {
    for (const certificate of node.certificates.get(known) ?? []) send(node, to, certificate)
  }
}

function send({ host }: Replica, to: NodeId, certificate: Certificate): void {
  host.send(to, { kind: 'certificate', certificate })
}
