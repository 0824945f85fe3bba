import type { NodeId } from '@quorate/protocol-api'
import {
  directoryIdOf,
  InitialCluster,
  MemberIdentity,
  type MemberTable,
  withDirectory,
} from './member-identity.ts'

/** What a node number is in a member table. An unknown node has joined later, or is of another cluster. */
export type PeerStanding = 'member' | 'former member' | 'unknown'

/**
 * Why a node must stop: its peers know it with another data directory, it was about to found a cluster at the
 * address of another cluster's member, or it was removed.
 */
export type Eviction = 'lost' | 'address taken' | 'removed'

export interface KnownMembersEvents {
  /** The identity has changed. It must be durable when this returns. */
  changed(identity: MemberIdentity): void
  /** @param peer the node whose identity has shown a loss */
  evicted(why: Eviction, peer?: NodeId): void
  /** Whether the node may hold data of its clients. */
  hasData(): boolean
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
  readonly #newDirectoryId: () => string
  /** For each peer, the initial members whose directory ids it has shown since this node started. */
  readonly #shownBy = new Map<NodeId, Set<NodeId>>()

  constructor(identity: MemberIdentity, events: KnownMembersEvents, newDirectoryId: () => string) {
    this.#identity = identity
    this.#events = events
    this.#newDirectoryId = newDirectoryId
  }

  get identity(): MemberIdentity {
    return this.#identity
  }

  /** What this node tells a peer whose standing is `unknown`, before it has seen that peer's identity. */
  get identityWithoutIds(): MemberIdentity {
    // Without the ids, the peer cannot tell whether this table is of its own cluster, so it must not adopt it.
    const table = { ...this.#identity.table, version: 0 }
    return { ...this.#identity, table, directories: [] }
  }

  /** The initial members whose directory ids this node has not stored. */
  get unknownMembers(): NodeId[] {
    return this.#initialMembers.filter((node) => this.#idOf(node) === undefined)
  }

  /** The other initial members that have not shown this node that they have stored the ids of all initial members. */
  get unconfirmedMembers(): NodeId[] {
    const members = this.#initialMembers
    const hasShownAll = (peer: NodeId) =>
      members.every((node) => this.#shownBy.get(peer)?.has(node))
    return members.filter((peer) => peer !== this.#identity.self && !hasShownAll(peer))
  }

  /**
   * Whether this node began empty and still has the members of its flags, so that it may be an emptied member of the
   * cluster with this name. Another name means that the new cluster is intended, but a restored cluster has its name from
   * the backup, and not from its flags.
   */
  mayBeEmptiedMemberOf(name: string): boolean {
    const { initialCluster, table } = this.#identity
    const { backup, cluster } = initialCluster
    const isNew = backup === '' && table.version === 0
    return isNew && (name === cluster || name === '' || cluster === '')
  }

  standingOf(node: NodeId): PeerStanding {
    const { table } = this.#identity
    if (isListed(table, node)) return 'member'
    return node < table.nextNode ? 'former member' : 'unknown'
  }

  /**
   * Merges a peer's identity, or returns why the peer is refused.
   * @param isOutgoing whether this node dialled the peer
   */
  checkPeer(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean): string | undefined {
    const { initialCluster, self, table } = this.#identity
    if (this.provesLoss(peer, theirs, isOutgoing)) {
      // A node without peers would otherwise serve again after each restart, until it is next dialled.
      if (table.entries.length === 1)
        this.#events.changed(withDirectory(this.#identity, this.#newDirectoryId()))
      this.#events.evicted('lost', peer)
      return `node ${self} has lost its data directory, or is of another cluster`
    }
    if (!InitialCluster.equal(initialCluster, theirs.initialCluster)) {
      return `nodes ${self} and ${peer} were bootstrapped with another list of members or from another backup; a new member starts with an empty directory and --join, or --initial-cluster-state existing`
    }
    if (theirs.table.nextNode > maxNextNode) return `node ${peer} names too many members`
    const shared = theirs.directories.filter(({ node }) => this.#idOf(node) !== undefined)
    const disputed = shared.find(({ node, id }) => id !== this.#idOf(node))
    if (disputed)
      return `node ${disputed.node} has lost its data directory, or is of another cluster`
    const newest = theirs.table.version > table.version ? theirs.table : table
    const isUnknown = !isListed(table, peer) && shared.length === 0
    if (isUnknown || !isListed(newest, peer)) return `node ${peer} is not a member`
    this.#learn(newest, theirs.directories)
    // A peer shows only what it has stored. An older identity may arrive after a newer one, on another connection.
    const shown = this.#initialMembers.filter((node) => directoryIdOf(theirs, node) !== undefined)
    this.#shownBy.set(peer, new Set([...(this.#shownBy.get(peer) ?? []), ...shown]))
    return isListed(newest, self) ? undefined : `node ${self} is not a member`
  }

  /** Adopts a committed member table, if it is newer. */
  adopt(table: MemberTable): void {
    if (table.version > this.#identity.table.version) this.#learn(table, [])
  }

  /** Stores new addresses for the same members. Where no log replicates the table, each node does that for itself. */
  relocate(table: MemberTable): void {
    this.#learn(table, [])
  }

  /** Whether a peer's identity shows that its cluster has had another directory in this node's place. */
  protected provesLoss(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean): boolean {
    const { initialCluster, self, table } = this.#identity
    // If this node has met another directory in the peer's place, either of the two may be the emptied one.
    const peerId = this.#idOf(peer)
    if (peerId !== undefined && peerId !== directoryIdOf(theirs, peer)) return false
    const ownId = this.#idOf(self)
    // Only a sole member can change its table, so a newer one shows that it runs on an old copy of its directory.
    const isOldCopy =
      table.entries.length === 1 &&
      theirs.table.version > table.version &&
      directoryIdOf(theirs, self) === ownId
    if (isOldCopy) return true
    const isDisputed = (directoryIdOf(theirs, self) ?? ownId) !== ownId
    const isReplaced =
      self < theirs.table.nextNode &&
      theirs.table.version > table.version &&
      !isListed(theirs.table, self) &&
      theirs.directories.length > 0 &&
      !theirs.directories.some(({ node, id }) => id === this.#idOf(node))
    if (!isDisputed && !isReplaced) return false
    if (InitialCluster.equal(initialCluster, theirs.initialCluster)) {
      if (this.#isSeparateRestoreFrom(theirs)) return false
      // This node does not dial a member that joined after the loss, so that member's incoming connection must count.
      if (isOutgoing || this.standingOf(peer) === 'unknown') return true
    } else if (isOutgoing) {
      // An emptied member does not know which backup or how many members its cluster began with.
      return initialCluster.backup === '' && table.version === 0
    }
    // Any other caller may be a copy, or restored from this node's own backup. But it may also be a survivor that has
    // moved, so it stops a node that has nothing to lose.
    return this.mayBeEmptiedMemberOf(theirs.initialCluster.cluster) && !this.#events.hasData()
  }

  /**
   * Whether a majority was restored from the same backup as the peer, but none of these directories is in the peer's
   * cluster. The operator has then repeated the restore. An emptied member is never part of such a majority, because
   * it has no backup.
   */
  #isSeparateRestoreFrom(theirs: MemberIdentity): boolean {
    if (this.#identity.initialCluster.backup === '') return false
    if (theirs.directories.some(({ node, id }) => id === this.#idOf(node))) return false
    return 2 * this.unknownMembers.length < this.#initialMembers.length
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

  /** Those that are still members. */
  get #initialMembers(): NodeId[] {
    const { initialCluster, table } = this.#identity
    return table.entries.map(({ node }) => node).filter((node) => node < initialCluster.nodes)
  }

  #idOf(node: NodeId): string | undefined {
    return directoryIdOf(this.#identity, node)
  }
}

function isListed({ entries }: MemberTable, node: NodeId): boolean {
  return entries.some((entry) => entry.node === node)
}
