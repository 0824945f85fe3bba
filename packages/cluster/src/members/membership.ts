import type { NodeId } from '@quorate/protocol-api'
import { PeerRefusal, type RefusalKind } from '../network/peer-refusal.ts'

/** One member of a cluster. */
export interface Member {
  /** Its node number in the protocol. Numbers are never reused. */
  readonly node: NodeId
  /** Its id in etcd's API. */
  readonly id: bigint
  /** Empty for a member that was added and has not started yet. */
  readonly name: string
  /** The member's peer URL: `http://10.0.0.1:2380`. */
  readonly peerUrl: string
  /** The member's client address; undefined if it serves none, or has not announced its port yet. */
  readonly clientUrl: string | undefined
  /** A learner gets the log, but does not vote. */
  readonly isLearner: boolean
}

/**
 * The cluster membership as one node sees it. Any node accepts a change and forwards it to the leader. A
 * change resolves once it is committed, or rejects with a `MembershipError` within a few seconds.
 */
export interface Membership {
  readonly clusterId: bigint
  idOf(node: NodeId): bigint
  list(): Member[]
  /** The ids of the members' data directories, as far as this node knows them. */
  directoryIds(): string[]
  add(peerUrl: string, as: 'voter' | 'learner'): Promise<Member>
  promote(id: bigint): Promise<void>
  remove(id: bigint): Promise<void>
  update(id: bigint, peerUrl: string): Promise<void>
}

/** Peers send a reason as its position, so new ones go last. */
const explanations = {
  unsupported: 'the members of this cluster are fixed: only Raft without --keys changes them',
  'not found': 'the cluster has no such member',
  'bad url': 'a peer URL is written as http://HOST:PORT or https://HOST:PORT',
  'url exists': 'another member has this peer URL',
  'not a learner': 'only a learner can be promoted',
  'learner behind': 'the learner has not caught up with the leader yet',
  'no quorum left': 'after this change, too few voters would be running to make a majority',
  'still running': 'the member to be replaced is still running',
  'too many': 'a cluster has at most 64 members',
  'no leader': 'the cluster has no leader',
  'timed out': 'the change was not confirmed in time, and may still happen',
  'fixed by roles': "the protocol's roles fix the members of this cluster",
  'cluster of one':
    'the only member was started with no address but its own, so it would found a second cluster if it lost its directory. Restart it with all future members in --nodes and with --join, and try again',
  'not started':
    'the cluster has not started yet, because it waits for all its initial members. If this node is one of them, start it without --join. If the others were restored, restore this node in the same way first',
} as const

type Reason = keyof typeof explanations
export const membershipReasons = Object.keys(explanations) as [Reason, ...Reason[]]

/** The reasons that a joining node tells apart. */
const refusalKinds: { readonly [Name in Reason]?: RefusalKind } = {
  'not found': 'no such member',
  'no leader': 'no majority',
  'no quorum left': 'no majority',
}

/** A membership change failed. Nothing has changed, unless the reason is `timed out`. */
export class MembershipError extends PeerRefusal {
  override readonly name = 'MembershipError'
  readonly reason: Reason

  constructor(reason: Reason) {
    super(refusalKinds[reason] ?? 'other', explanations[reason])
    this.reason = reason
  }
}

/** Refuses a joining node that must already be listed as a member. */
export function unlistedAddressRefusal(address: string): PeerRefusal {
  return new PeerRefusal(
    'unlisted address',
    `no member has the peer address ${address}: run 'etcdctl member add' first, and use the settings that it prints`,
  )
}
