import type { Address } from './address.ts'
import { type Hello, handshakeTimeoutMs } from './handshake.ts'
import { sendHandshake } from './handshake-request.ts'
import { PeerRefusal } from './peer-refusal.ts'
import type { NodeTls } from './tls.ts'

/**
 * Checks that a peer with wire version 3 runs 0.8. Releases 0.3 to 0.7 send that version too, but a cluster with them
 * could diverge unnoticed, since some of them cannot compare their state with ours. Only 0.8 sends the kind of a
 * refusal, so this sends a hello that every release refuses.
 * @throws if the peer runs an earlier release, or does not answer
 */
export async function checkPreviousRelease(
  address: Address,
  tls: NodeTls | undefined,
  hello: Hello,
  signal: AbortSignal,
): Promise<void> {
  const refused = { ...hello, magic: '' }
  const reply = await sendHandshake(address, tls, refused, handshakeTimeoutMs, { signal })
  if (reply.kind === 'unanswered') throw new Error(reply.reason)
  if (reply.kind === 'refused' && reply.hasKind) return
  throw new PeerRefusal(
    'old release',
    'the peer runs Quorate 0.7 or earlier, which cannot be in one cluster with this release: stop all members, and upgrade them together',
  )
}
