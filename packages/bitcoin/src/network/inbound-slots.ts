/** Decides which inbound peer makes room for a newcomer (AttemptToEvictConnection in Bitcoin Core). */

import { scopeOf } from '../discovery/address-scope.ts'

export const maxInboundPeers = 100
/** Many students may share one address, so a host is limited only when another host needs a slot. */
const sharePerHost = 32
/** The oldest connections include those between the initial nodes, which may be all that joins their peers. */
const protectedPeers = 16

export interface InboundPeer {
  readonly host: string
  /** Nodes of release 0.8 do not report their number of peers. */
  readonly info: { readonly peerCount?: number | undefined } | undefined
}

/**
 * Chooses the peer that loses its slot: one of a host that has more than its share, or else, for a newcomer that is cut
 * off, one that has other peers. Nodes behind firewalls have no slots to offer, so without the second rule the first
 * hundred of them would fill every node that can be reached.
 * @param peers the oldest first
 * @param missesBlocks whether the newcomer lacks this node's recent blocks. If so, its peers are cut off with it.
 */
export function peerToEvict<T extends InboundPeer>(
  peers: readonly T[],
  newcomer: InboundPeer,
  missesBlocks = false,
): T | undefined {
  const slotsOf = ({ host }: InboundPeer) => peers.filter((peer) => peer.host === host).length
  const exceedsShare = (peer: T) =>
    slotsOf(peer) > sharePerHost && scopeOf(peer.host) !== 'loopback'
  const excess = slotsOf(newcomer) < sharePerHost ? peers.findLast(exceedsShare) : undefined
  const isCutOff = missesBlocks || newcomer.info?.peerCount === 0
  if (excess !== undefined || !isCutOff) return excess
  const isReplaceable = (peer: T) =>
    (peer.info?.peerCount ?? 0) > 1 &&
    (peer.host === newcomer.host || slotsOf(newcomer) < sharePerHost)
  return peers.slice(protectedPeers).findLast(isReplaceable)
}
