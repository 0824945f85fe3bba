// The only member of a cluster elects itself, and has no reason to dial anyone. If its flags name other nodes, they
// may be about to join it, or they may be the real cluster, beside which it must not serve. So it probes them.

import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/protocol-api'
import { InitialCluster, type MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, addressText } from '../network/address.ts'
import { probeTimeoutMs } from '../network/handshake.ts'
import { NotAMemberError } from './member-identity.ts'
import { activeEntries } from './member-table.ts'
import { peerAddressOf } from './peer-addresses.ts'
import { probePeer, unknownNode } from './peer-probe.ts'
import { howToJoin } from './remedies.ts'

const probeIntervalMs = 1_500

/** A node that runs at an address in the flags. */
interface ListedNode {
  readonly address: string
  readonly identity: MemberIdentity | 'unrelated'
}

export function isSoleMember({ initialCluster, self, table }: MemberIdentity): boolean {
  if (table.version === 0) return initialCluster.nodes === 1
  return table.entries.every(({ node, hasJoined }) => node === self || !hasJoined)
}

/**
 * Checks a sole member before it opens its log or listens, so that a refusal leaves its directory as it was.
 * @throws NotAMemberError if its flags name a running node
 */
export async function checkBeforeStart(own: MemberIdentity, options: NodeOptions): Promise<void> {
  const [running] = await probeListed(own, options)
  if (running) throw secondClusterError(running, options)
}

/**
 * A warning if a node that has never had a peer is dialled as a member. It does not stop, since the caller may be a
 * survivor of the cluster that it replaces, and a greeting proves nothing.
 */
export function dialledWarning(
  own: MemberIdentity,
  from: NodeId | undefined,
  options: NodeOptions,
): string | undefined {
  if (from === unknownNode || !isSoleMember(own) || own.table.entries.length > 1) return undefined
  return `${options.directory} belongs to a cluster of one member, but a node of another cluster expects one of its own members at this address. If that cluster still serves, stop this node, and start it with an empty directory and ${howToJoin(options)}. Otherwise stop the nodes of that cluster`
}

/** Repeats the check while the node runs, since the listed nodes may start later, or may have been cut off. */
export class SoleMemberCheck {
  readonly #identity: () => MemberIdentity
  readonly #options: NodeOptions
  readonly #warn: (message: string) => void

  constructor(
    identity: () => MemberIdentity,
    options: NodeOptions,
    warn: (message: string) => void,
  ) {
    this.#identity = identity
    this.#options = options
    this.#warn = warn
  }

  /**
   * Call this once the node listens. Of two nodes that start at the same time, at least one then finds the other.
   * @throws NotAMemberError
   */
  async checkOnce(): Promise<void> {
    const [foreign] = await this.#foreignNodes()
    if (foreign) throw secondClusterError(foreign, this.#options)
    const listed = listedAddresses(this.#identity(), this.#options).map(addressText)
    // A cluster that has shrunk to one member still has the addresses of the former ones in its flags.
    if (listed.length === 0 || this.#identity().table.version > 0) return
    this.#warn(
      `${this.#options.directory} belongs to a cluster of one member, so this node serves without ${listed.join(', ')}. Start each of them with an empty directory and ${howToJoin(this.#options)}`,
    )
  }

  /**
   * Resolves when the node has a peer, or is stopped.
   * @throws NotAMemberError if the listed nodes can serve as another cluster
   */
  async watch(isStopped: () => boolean): Promise<void> {
    const reported = new Set<string>()
    while (listedAddresses(this.#identity(), this.#options).length > 0) {
      await sleep(probeIntervalMs, undefined, { ref: false })
      const foreign = isStopped() ? [] : await this.#foreignNodes()
      if (isStopped()) return
      const serving = foreign.find((node) => hasMajority(node, foreign))
      if (serving) throw secondClusterError(serving, this.#options)
      // A survivor of the cluster that this one replaces must not be able to stop it.
      for (const { address } of foreign.filter(({ address }) => !reported.has(address))) {
        reported.add(address)
        this.#warn(
          `the node at ${address} belongs to another cluster. If this node's cluster replaces that one, stop that node, and start it with an empty directory and ${howToJoin(this.#options)}`,
        )
      }
    }
  }

  async #foreignNodes(): Promise<ListedNode[]> {
    const running = await probeListed(this.#identity(), this.#options)
    // A node may have joined in the meantime, and an address in the flags may be another name for this node.
    const own = this.#identity()
    return isSoleMember(own) ? running.filter(({ identity }) => !isSameMember(own, identity)) : []
  }
}

/** The other addresses in the flags of a sole member; none for any other node. */
function listedAddresses(own: MemberIdentity, { addresses, self, join }: NodeOptions): Address[] {
  if (!isSoleMember(own)) return []
  const all = [...addresses, ...(join?.through ?? [])]
  const listed = new Map(all.map((address) => [addressText(address), address]))
  listed.delete(addressText(addresses[self] as Address))
  return [...listed.values()]
}

/** Leaves out former members, which may run until they learn that they were removed. */
async function probeListed(own: MemberIdentity, options: NodeOptions): Promise<ListedNode[]> {
  const probe = async (address: Address): Promise<ListedNode[]> => {
    const [atPeerPort, atClientPort] = await Promise.all([
      probePeer(address, own.initialCluster, options),
      probeClientPort(address, own, options),
    ])
    const identity = atPeerPort ?? atClientPort
    if (identity === undefined || isFormerMember(own, identity)) return []
    return [{ address: addressText(address), identity }]
  }
  return (await Promise.all(listedAddresses(own, options).map(probe))).flat()
}

/** An address after `--join` may be a client port. */
async function probeClientPort(address: Address, own: MemberIdentity, options: NodeOptions) {
  if (options.etcd || !options.join?.through.includes(address)) return undefined
  const peer = await peerAddressOf(address, options.tls, probeTimeoutMs)
  return peer === address ? undefined : await probePeer(peer, own.initialCluster, options)
}

function isFormerMember(own: MemberIdentity, theirs: ListedNode['identity']): boolean {
  if (theirs === 'unrelated' || !InitialCluster.equal(own.initialCluster, theirs.initialCluster))
    return false
  return theirs.self !== own.self && theirs.self < own.table.nextNode
}

/** Directories that were restored from one backup differ only in their ids, which a probe lacks, and their addresses. */
function isSameMember(own: MemberIdentity, theirs: ListedNode['identity']): boolean {
  if (theirs === 'unrelated' || theirs.self !== own.self) return false
  const addressOf = ({ self, table }: MemberIdentity) =>
    table.entries.find(({ node }) => node === self)?.firstAddress
  return addressOf(own) === addressOf(theirs)
}

/** Whether a majority of the voters of this node's cluster is among the running nodes. */
function hasMajority({ identity }: ListedNode, running: readonly ListedNode[]): boolean {
  if (identity === 'unrelated') return false
  const voters = activeEntries(identity.table).filter(({ role }) => role === 'voter')
  const isRunning = (node: number) =>
    running.some(
      ({ identity: other }) =>
        other !== 'unrelated' &&
        other.self === node &&
        InitialCluster.equal(other.initialCluster, identity.initialCluster),
    )
  return 2 * voters.filter(({ node }) => isRunning(node)).length > voters.length
}

function secondClusterError({ address }: ListedNode, options: NodeOptions): NotAMemberError {
  return new NotAMemberError(
    `${options.directory} belongs to a cluster of one member, but a node that is not in that cluster runs at ${address}, so there would be two clusters. To keep the data of this directory, stop the other nodes, and start this one before they join it with empty directories. To keep their data, start this node with an empty directory and ${howToJoin(options)}`,
  )
}
