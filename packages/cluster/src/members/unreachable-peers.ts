import type { NodeId } from '@quorate/protocol-api'
import type { Transport } from '../network/transport.ts'

const checkMs = 1_000
/** An election or a quick restart of a peer takes less, and is not worth a warning. */
export const graceMs = 5_000

/**
 * Warns once for each outage of a peer.
 * @returns a function that ends the warnings
 */
export function warnOfUnreachablePeers(
  transport: Transport,
  addressesTriedFor: (peer: NodeId) => readonly string[],
  warn: (message: string) => void,
): () => void {
  let outagesMs = new Map<NodeId, number>()
  const timer = setInterval(() => {
    const connected = transport.connected()
    const unreachable = transport.peers.filter((peer) => !connected.includes(peer))
    outagesMs = new Map(unreachable.map((peer) => [peer, (outagesMs.get(peer) ?? 0) + checkMs]))
    for (const [peer, elapsedMs] of outagesMs) {
      if (elapsedMs === graceMs) warn(cannotReach(peer, addressesTriedFor(peer)))
    }
  }, checkMs).unref()
  return () => clearInterval(timer)
}

/** @param tried the address that is dialled, and then the others at which the peer is looked for */
export function cannotReach(peer: NodeId, [dialled, ...others]: readonly string[]): string {
  const elsewhere = others.length === 0 ? '' : ` (also tried ${others.join(', ')})`
  return `cannot reach node ${peer} at ${dialled}${elsewhere}`
}
