import { setTimeout as sleep } from 'node:timers/promises'
import { decode, encode } from '@quorate/protocol-api'
import { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { JoinOptions, NodeOptions } from '../config/node-options.ts'
import { openNetworkHint } from '../config/open-network-hint.ts'
import type { Address } from '../network/address.ts'
import { addressText } from '../network/address.ts'
import { type HandshakeMessage, joinTimeoutMs } from '../network/handshake.ts'
import { sendHandshake } from '../network/handshake-request.ts'
import type { RefusalKind } from '../network/peer-refusal.ts'
import { sanitizePeerText } from '../network/peer-text.ts'
import { NotAMemberError } from './member-identity.ts'
import { Change } from './member-table.ts'
import { peerAddressOf } from './peer-addresses.ts'

/** Unreachable members are retried for this long, since they may be starting too. */
const retryWindowMs = 2_000
const pauseMs = 250

/** No member has let this node join. */
class JoinError extends NotAMemberError {
  /** The kinds of the refusals, one for each member that has refused. */
  readonly refusalKinds: readonly RefusalKind[]

  constructor(message: string, refusalKinds: readonly RefusalKind[]) {
    super(message)
    this.refusalKinds = refusalKinds
  }
}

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
    if (!isRefusedAs(error, 'no such member')) throw error
    // This node may have replaced that member already, and crashed before it stored the answer. The successor then
    // has this node's address, and is replaced in turn.
    return await askMembers(options, { ...join, replaces: undefined }, true).catch(
      (second: Error) => Promise.reject(isUnlisted(second) ? error : second),
    )
  }
}

/** Whether a join was refused because the member to be replaced does not exist. */
export function isUnlisted(error: Error): boolean {
  return isRefusedAs(error, 'no such member') || isRefusedAs(error, 'unlisted address')
}

/** Whether this is the error of a join that no member has answered. */
export function isUnanswered(error: unknown): boolean {
  return error instanceof JoinError && error.refusalKinds.length === 0
}

/** Whether this is the error of a join that at least one member has refused in this way. */
export function isRefusedAs(error: unknown, kind: RefusalKind): boolean {
  return error instanceof JoinError && error.refusalKinds.includes(kind)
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
    const refusalKinds: RefusalKind[] = []
    for (const member of through) {
      const answer = await sendHandshake(
        options.etcd ? member : await peerAddressOf(member, tls),
        tls,
        handshake,
        joinTimeoutMs,
      )
      if (answer.kind === 'joined') return decode(MemberIdentity, answer.identity)
      let reason = answer.kind === 'unanswered' ? answer.reason : 'its reply is not one to a join'
      if (answer.kind === 'refused') {
        reason = answer.refusal.message
        refusalKinds.push(answer.refusal.kind)
      }
      failures.push(`${addressText(member)}: ${sanitizePeerText(reason)}`)
    }
    if (refusalKinds.length > 0 || performance.now() > deadlineMs) {
      throw new JoinError(
        `cannot join through ${failures.join('; ')}${openNetworkHint(protocol)}`,
        refusalKinds,
      )
    }
    await sleep(pauseMs)
  }
}
