import { PeerRefusal, type RefusalKind } from '../network/peer-refusal.ts'
import type { MembershipError } from './membership.ts'

const refusalKinds: { readonly [Reason in MembershipError['reason']]?: RefusalKind } = {
  'not found': 'no such member',
  'no leader': 'no majority',
  'no quorum left': 'no majority',
}

/** What a member answers to a joining node if the change of the membership has failed. */
export function failedChangeRefusal({ reason, message }: MembershipError): PeerRefusal {
  return new PeerRefusal(refusalKinds[reason] ?? 'other', message)
}

export function unlistedAddressRefusal(address: string): PeerRefusal {
  return new PeerRefusal(
    'unlisted address',
    `no member has the peer address ${address}: run 'etcdctl member add' first, and use the settings that it prints`,
  )
}
