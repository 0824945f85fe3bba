// An emptied member takes the node numbers from the order of its list. If that is not the order of the first start, a
// survivor refuses it for dialling the wrong number, before the handshake can show that it has lost its data.

import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/protocol-api'
import type { KnownMembers } from '@quorate/protocols/members/known-members'
import { directoryIdOf, type MemberIdentity } from '@quorate/protocols/members/member-identity'
import { RedialBackoff } from '@quorate/protocols/members/redial-backoff'
import type { NodeOptions } from '../config/node-options.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Transport } from '../network/transport.ts'
import { listeningAddress, type MemberSearch } from './member-search.ts'
import { memberAddress, otherMemberAt } from './member-table.ts'
import { probePeer } from './peer-probe.ts'

interface Parts {
  readonly options: NodeOptions
  readonly host: ProcessHost
  readonly transport: Transport
  readonly known: KnownMembers
  readonly search: MemberSearch
}

/**
 * Probes the peers that refuse a node of a new cluster, until the node has met them all or stops.
 * @returns the peer at whose address a node has known another directory in this node's place
 */
export async function survivorAmongUnmetPeers(parts: Parts): Promise<NodeId | undefined> {
  const { host, transport, known } = parts
  if (transport.gate === undefined || known.identity.initialCluster.backup !== '') return undefined
  const backoff = new RedialBackoff()
  while (host.isRunning && known.identity.table.version === 0) {
    const { identity } = known
    const unmet = identity.table.entries.filter(
      ({ node }) => directoryIdOf(identity, node) === undefined,
    )
    if (unmet.length === 0) break
    for (const { node, address } of unmet)
      if (transport.wasRefusedBy(node) && (await isSurvivorAt(address, parts))) return node
    await sleep(backoff.nextPauseMs(0), undefined, { ref: false })
  }
  return undefined
}

async function isSurvivorAt(address: string, { options, known, search }: Parts): Promise<boolean> {
  const probed = await probePeer(memberAddress(address), known.identity.initialCluster, options)
  if (probed === undefined || probed === 'unrelated') return false
  const theirs = await search.identityAt(address, probed.self)
  return typeof theirs !== 'string' && provesLoss(known.identity, theirs, listeningAddress(options))
}

function provesLoss(own: MemberIdentity, theirs: MemberIdentity, listening: string): boolean {
  const predecessor = otherMemberAt(theirs.table, listening, theirs.self)
  if (predecessor === undefined || directoryIdOf(theirs, predecessor.node) === undefined)
    return false
  return theirs.directories.every(({ id }) => id !== directoryIdOf(own, own.self))
}
