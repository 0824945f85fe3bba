import { DecodeError, decode } from '@quorate/protocol-api'
import { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import type { Address } from '../network/address.ts'
import { handshakeTimeoutMs, helloOf, probeTimeoutMs } from '../network/handshake.ts'
import { sendHandshake } from '../network/handshake-request.ts'

/** No member has this number. Peers of every release welcome an unknown node, since it may have joined recently. */
export const unknownNode = 1_000_000

/**
 * Finds out which node runs at a peer address, from the first half of a handshake.
 * @returns its identity without directory ids; `unrelated` if it has another protocol or cluster name; undefined if
 * no node answers
 */
export async function probePeer(
  address: Address,
  { protocol, cluster }: MemberIdentity['initialCluster'],
  { tls, proxyFor }: NodeOptions,
): Promise<MemberIdentity | 'unrelated' | undefined> {
  const hello = helloOf({ protocol, cluster, self: unknownNode, clientPort: 0 }, 0)
  const dialled = proxyFor?.(address) ?? address
  const reply = await sendHandshake(dialled, tls, hello, handshakeTimeoutMs, {
    connectTimeoutMs: probeTimeoutMs,
  })
  if (reply.kind !== 'welcome') return reply.kind === 'refused' ? 'unrelated' : undefined
  try {
    return decode(MemberIdentity, reply.identity)
  } catch (error) {
    if (error instanceof DecodeError) return 'unrelated'
    throw error
  }
}
