// A directory says which member a node is, and the flags say where it listens. These checks find a directory that
// was copied or moved to an address at which its peers do not expect that member.

import { setTimeout as sleep } from 'node:timers/promises'
import { InitialCluster, type MemberIdentity } from '@quorate/core/members/member-identity'
import { maxRedialMs } from '@quorate/core/members/redial-backoff'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, addressText, parseAddress } from '../network/address.ts'
import { NotAMemberError } from './member-identity.ts'
import { activeEntries } from './member-table.ts'
import { probePeer } from './peer-probe.ts'
import { howToRejoin } from './remedies.ts'

/** @throws NotAMemberError if the member table has this address for another member */
export function checkOwnAddress(
  { self, table }: MemberIdentity,
  address: Address,
  options: Pick<NodeOptions, 'directory'> & { readonly etcd?: unknown },
): void {
  const owner = activeEntries(table).find((entry) => entry.address === addressText(address))
  if (owner === undefined || owner.node === self) return
  if (!activeEntries(table).some(({ node }) => node === self))
    throw new NotAMemberError(
      `${options.directory} belongs to node ${self}, which is no longer a member, and ${owner.address} is now the address of node ${owner.node}. Start this node with the current directory of node ${owner.node}, or with an empty one and ${howToRejoin(options)}`,
    )
  throw new NotAMemberError(
    `${options.directory} belongs to node ${self}, but ${owner.address} is the address of node ${owner.node}, and a copy of another member's directory cannot replace it. Start this node with its own directory, or with an empty one and ${howToRejoin(options)}`,
  )
}

/**
 * Finds out why a peer has another address for this node. That is harmless if the peer's connections arrive, as they
 * do through a proxy.
 * @param wasDialled whether any node has dialled this one since it started, or it has stopped
 * @returns a warning, if the node has moved without telling its peers
 * @throws NotAMemberError if the same member runs at the other address
 */
export async function checkAddressAtPeer(
  own: MemberIdentity,
  peer: MemberIdentity,
  options: NodeOptions,
  wasDialled: () => boolean,
): Promise<string | undefined> {
  const { self, initialCluster } = own
  const listening = addressText(options.addresses[options.self] as Address)
  const expected = peer.table.entries.find(({ node }) => node === self)?.address ?? listening
  const address = parseAddress(expected)
  if (expected === listening || address === undefined) return undefined
  await sleep(2 * maxRedialMs, undefined, { ref: false })
  if (wasDialled()) return undefined
  const other = await probePeer(address, initialCluster, options)
  // The probe itself may have arrived here.
  if (wasDialled()) return undefined
  const isRunningTwice =
    typeof other === 'object' &&
    other.self === self &&
    InitialCluster.equal(other.initialCluster, initialCluster)
  if (!isRunningTwice)
    return `this node listens at ${listening}, but its peers dial it at ${expected}, so it receives nothing. If it has moved, run 'etcdctl member update'`
  throw new NotAMemberError(
    `${options.directory} belongs to node ${self}, which already runs at ${expected}. To add a member, start this node with an empty directory and ${howToRejoin(options)}`,
  )
}
