import type { NodeId } from '@quorate/core/model'
import { InitialCluster, MemberIdentity } from './member-identity.ts'
import type { MemberTable } from './member-table.ts'

export interface KnownMembersEvents {
  /** The identity has changed. It must be durable when this returns. */
  changed(identity: MemberIdentity): void
  /** This node must stop, because it has lost its data directory or was removed from the cluster. */
  evicted(why: 'lost' | 'removed'): void
}

/** A sanity limit on node numbers, since the protocol allocates arrays of this length. */
const maxNextNode = 100_000

/**
 * Decides which peers this node accepts, from their member identities.
 *
 * A node that has lost its data directory has forgotten its votes and entries, and cannot detect that. Its
 * peers can, because it presents a new directory id. Nodes gossip all directory ids and the latest member
 * table. The check therefore also works between two nodes that never met, and a node that was away can
 * find a leader that joined in the meantime.
 */
export class KnownMembers {
  #identity: MemberIdentity
  readonly #events: KnownMembersEvents

  constructor(identity: MemberIdentity, events: KnownMembersEvents) {
    this.#identity = identity
    this.#events = events
  }

  get identity(): MemberIdentity {
    return this.#identity
  }

  /**
   * Merges a peer's identity, or returns why the peer is refused.
   * @param isOutgoing whether this node dialled the peer. A stray incoming connection must not make this
   * node stop
   */
  checkPeer(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean): string | undefined {
    const { initialCluster, self, table } = this.#identity
    if (!InitialCluster.equal(initialCluster, theirs.initialCluster)) {
      return `nodes ${self} and ${peer} were bootstrapped with another list of members or from another backup; a new member starts with an empty directory and --join, or --initial-cluster-state existing`
    }
    if (theirs.table.nextNode > maxNextNode) return `node ${peer} names too many members`
    const shared = theirs.directories.filter(({ node }) => this.#idOf(node) !== undefined)
    const disputed = shared
      .filter(({ node, id }) => id !== this.#idOf(node))
      .map(({ node }) => node)
    if (disputed.length > 0) {
      if (isOutgoing && disputed.includes(self) && !disputed.includes(peer))
        this.#events.evicted('lost')
      return `node ${disputed[0]} has lost its data directory, or is of another cluster`
    }
    const newest = theirs.table.version > table.version ? theirs.table : table
    const isUnknown = !isListed(table, peer) && shared.length === 0
    if (isUnknown || !isListed(newest, peer)) return `node ${peer} is not a member`
    this.#learn(newest, theirs.directories)
    return isListed(newest, self) ? undefined : `node ${self} is not a member`
  }

  /** Adopts a committed member table, if it is newer. */
  adopt(table: MemberTable): void {
    if (table.version > this.#identity.table.version) this.#learn(table, [])
  }

  #learn(table: MemberTable, reported: MemberIdentity['directories']): void {
    const news = reported.filter(({ node }) => this.#idOf(node) === undefined)
    const directories = [...this.#identity.directories, ...news].filter(({ node }) =>
      isListed(table, node),
    )
    const identity = { ...this.#identity, table, directories }
    if (MemberIdentity.equal(identity, this.#identity)) return
    this.#events.changed(identity)
    this.#identity = identity
    if (!isListed(table, identity.self)) this.#events.evicted('removed')
  }

  #idOf(node: NodeId): string | undefined {
    return this.#identity.directories.find((known) => known.node === node)?.id
  }
}

function isListed({ entries }: MemberTable, node: NodeId): boolean {
  return entries.some((entry) => entry.node === node)
}
