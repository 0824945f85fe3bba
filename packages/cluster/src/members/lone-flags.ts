// A node whose flags name only itself founds a cluster whenever its directory is empty. So no cluster of several may
// have such a member. `quorate etcd` is exempt, because kubeadm grows a cluster in that way.

import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { NotAMemberError } from './member-identity.ts'
import { activeEntries, type Change } from './member-table.ts'
import { MembershipError } from './membership.ts'

/** @throws NotAMemberError if the member of a larger cluster has such flags */
export function checkLoneFlags({ self, table }: MemberIdentity, options: NodeOptions): void {
  const peers = activeEntries(table).filter(({ node, hasJoined }) => hasJoined && node !== self)
  if (peers.length === 0 || !namesOnlyItself(options)) return
  throw new NotAMemberError(
    `${options.directory} belongs to a cluster of ${peers.length + 1}, but --nodes lists only this node, so it would found a second cluster if it lost its directory. Add its peers to --nodes (${peers.map(({ address }) => address).join()}), and add --join with the same addresses`,
  )
}

/** @throws MembershipError if the change adds a member beside one with such flags */
export function checkMayGrow({ kind }: Change, options: NodeOptions): void {
  if ((kind === 'add' || kind === 'join') && namesOnlyItself(options))
    throw new MembershipError('cluster of one')
}

function namesOnlyItself({ addresses, join, etcd }: NodeOptions): boolean {
  return addresses.length === 1 && join === undefined && etcd === undefined
}
