import type { NodeId } from '@quorate/core/model'
import { InitialCluster, MemberIdentity } from './member-identity.ts'
import type { MemberTable } from './member-table.ts'

export interface KnownMembersEvents {
  /** The card has changed. It must be durable when this returns. */
  changed(identity: MemberIdentity): void
  /** This node must stop: it has lost the data that its peers know it by, or it was removed. */
  evicted(why: 'lost' | 'removed'): void
}

/** No cluster has had so many members. The protocol keeps lists of this length. */
const maxNextNode = 100_000

/**
 * Decides which peers this node talks to, from their cards.
 *
 * A node that has lost its directory has forgotten its votes and entries, and cannot know that. Its peers can:
 * it comes with a new directory id. Nodes pass on all ids and rosters that they know, so that this also works
 * between two that never met, and so that a node that was away can find a leader that joined meanwhile.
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
   * Learns from a peer's card, or says why the peer is refused.
   * @param isOutgoing this node chose the peer's address. A stray caller cannot make it stop
   */
  checkPeer(peer: NodeId, theirs: MemberIdentity, isOutgoing: boolean): string | undefined {
    const { initialCluster, self, table } = this.#identity
    if (!InitialCluster.equal(initialCluster, theirs.initialCluster)) {
      return `nodes ${self} and ${peer} were founded with other --nodes or from another backup; a new member starts with an empty directory and --join`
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
    const isStranger = !isListed(table, peer) && shared.length === 0
    if (isStranger || !isListed(newest, peer)) return `node ${peer} is not a member`
    this.#learn(newest, theirs.directories)
    return isListed(newest, self) ? undefined : `node ${self} is not a member`
  }

  /** Takes a committed roster, if it is newer. */
  adopt(table: MemberTable): void {
    if (table.version > this.#identity.table.version) this.#learn(table, [])
  }

  #learn(table: MemberTable, heard: MemberIdentity['directories']): void {
    const news = heard.filter(({ node }) => this.#idOf(node) === undefined)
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
