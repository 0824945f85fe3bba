import { setTimeout as sleep } from 'node:timers/promises'
import { MemberIdentity } from '@quorate/core/members/member-identity'
import { decode, encode } from '@quorate/core/model'
import type { JoinOptions, NodeOptions } from '../config/node-options.ts'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { Address } from '../network/address.ts'
import { addressText } from '../network/address.ts'
import { type HandshakeMessage, joinTimeoutMs } from '../network/handshake.ts'
import { sendHandshake } from '../network/handshake-request.ts'
import { sanitizePeerText } from '../network/peer-text.ts'
import { NotAMemberError } from './member-identity.ts'
import { Change } from './member-table.ts'
import { peerAddressOf } from './peer-addresses.ts'

/** Unreachable members are retried for this long, since they may be starting too. */
const retryWindowMs = 2_000
const pauseMs = 250

/**
 * Requests to join the cluster through a running member, and returns the new member's identity.
 * @throws NotAMemberError
 */
export async function requestJoin(
  options: NodeOptions,
  join: JoinOptions,
): Promise<MemberIdentity> {
  try {
    return await askMembers(options, join, options.etcd !== undefined)
  } catch (error) {
    if (!(error instanceof NotAMemberError && error.message.includes('no such member'))) throw error
    // This node may have replaced that member already, and crashed before it stored the answer. The successor then
    // has this node's address, and is replaced in turn.
    return await askMembers(options, { ...join, replaces: undefined }, true).catch(
      (second: Error) => Promise.reject(isUnlisted(second) ? error : second),
    )
  }
}

/** Whether a join was refused because the member to be replaced does not exist. */
export function isUnlisted({ message }: Error): boolean {
  return /no such member|no member has the peer address/.test(message)
}

/** @param mustBeListed whether a member must already have this node's address */
async function askMembers(
  options: NodeOptions,
  { through, replaces }: JoinOptions,
  mustBeListed: boolean,
): Promise<MemberIdentity> {
  const { protocol, cluster, addresses, self, tls } = options
  const address = addressText(addresses[self] as Address)
  const request = encode(Change, { kind: 'join', address, replaces })
  const handshake: HandshakeMessage = mustBeListed
    ? { kind: 'joinAsListed', protocol: protocol.name, request }
    : { kind: 'join', protocol: protocol.name, cluster, request }
  const deadlineMs = performance.now() + retryWindowMs
  for (;;) {
    const failures: string[] = []
    let wasRefused = false
    for (const member of through) {
      const answer = await sendHandshake(
        options.etcd ? member : await peerAddressOf(member, tls),
        tls,
        handshake,
        joinTimeoutMs,
      )
      if (answer.kind === 'joined') return decode(MemberIdentity, answer.identity)
      wasRefused ||= answer.kind === 'refused'
      const reason = answer.kind === 'welcome' ? 'its reply is not one to a join' : answer.reason
      failures.push(`${addressText(member)}: ${sanitizePeerText(reason)}`)
    }
    if (wasRefused || performance.now() > deadlineMs) {
      throw new NotAMemberError(
        `cannot join through ${failures.join('; ')}${openNetworkHint(protocol)}`,
      )
    }
    await sleep(pauseMs)
  }
}
