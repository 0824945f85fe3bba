import type { NodeId } from '@quorate/core/model'
import { Card, Founding } from './member-identity.ts'
import type { Roster } from './member-table.ts'

export interface KnownMembersEvents {
  /** The card has changed. It must be durable when this returns. */
  changed(card: Card): void
  /** This node must stop: it has lost the data that its peers know it by, or it was removed. */
  expelled(why: 'lost' | 'removed'): void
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
  #card: Card
  readonly #events: KnownMembersEvents

  constructor(card: Card, events: KnownMembersEvents) {
    this.#card = card
    this.#events = events
  }

  get card(): Card {
    return this.#card
  }

  /**
   * Learns from a peer's card, or says why the peer is refused.
   * @param wasDialled this node chose the peer's address. A stray caller cannot make it stop
   */
  meet(peer: NodeId, theirs: Card, wasDialled: boolean): string | undefined {
    const { founding, self, roster } = this.#card
    if (!Founding.equal(founding, theirs.founding)) {
      return `nodes ${self} and ${peer} were founded with other --nodes or from another backup; a new member starts with an empty directory and --join`
    }
    if (theirs.roster.nextNode > maxNextNode) return `node ${peer} names too many members`
    const shared = theirs.directories.filter(({ node }) => this.#idOf(node) !== undefined)
    const disputed = shared
      .filter(({ node, id }) => id !== this.#idOf(node))
      .map(({ node }) => node)
    if (disputed.length > 0) {
      if (wasDialled && disputed.includes(self) && !disputed.includes(peer))
        this.#events.expelled('lost')
      return `node ${disputed[0]} has lost its data directory, or is of another cluster`
    }
    const newest = theirs.roster.version > roster.version ? theirs.roster : roster
    const isStranger = !hasSeat(roster, peer) && shared.length === 0
    if (isStranger || !hasSeat(newest, peer)) return `node ${peer} is not a member`
    this.#learn(newest, theirs.directories)
    return hasSeat(newest, self) ? undefined : `node ${self} is not a member`
  }

  /** Takes a committed roster, if it is newer. */
  adopt(roster: Roster): void {
    if (roster.version > this.#card.roster.version) this.#learn(roster, [])
  }

  #learn(roster: Roster, heard: Card['directories']): void {
    const news = heard.filter(({ node }) => this.#idOf(node) === undefined)
    const directories = [...this.#card.directories, ...news].filter(({ node }) =>
      hasSeat(roster, node),
    )
    const card = { ...this.#card, roster, directories }
    if (Card.equal(card, this.#card)) return
    this.#events.changed(card)
    this.#card = card
    if (!hasSeat(roster, card.self)) this.#events.expelled('removed')
  }

  #idOf(node: NodeId): string | undefined {
    return this.#card.directories.find((known) => known.node === node)?.id
  }
}

function hasSeat({ seats }: Roster, node: NodeId): boolean {
  return seats.some((seat) => seat.node === node)
}
