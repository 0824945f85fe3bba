import type { Attack, AttackerHost, NodeId } from '@quorate/protocol-api'
import { Request } from '@quorate/state-machines/signed-request'
import { blocksOf, countAuthors } from '../dag.ts'
import type { Block, Reference } from '../mysticeti.messages.ts'
import { Mysticeti } from '../mysticeti.ts'

function correctNodes({ host }: Mysticeti): NodeId[] {
  const { accomplices } = host as AttackerHost<never, never, never>
  return host.nodes.filter((node) => !accomplices.includes(node))
}

function sendTo({ host }: Mysticeti, block: Block, receives: (peer: NodeId) => boolean): void {
  for (const peer of host.peers) if (receives(peer)) host.send(peer, { kind: 'block', block })
}

/** The references of a block of this round without one author's, if a quorum of parents is left. */
function without(node: Mysticeti, all: readonly Reference[], round: number, author: NodeId) {
  const others = all.filter((reference) => reference.author !== author)
  const parents = others.filter((reference) => reference.round === round - 1)
  return parents.length >= node.quorum ? others : [...all]
}

/** The second block has no requests and lacks one parent: it may be no vote, or no certificate. */
class Equivocates extends Mysticeti {
  override sendBlock(block: Block): void {
    const { author, round } = block
    const omitted = Math.floor(this.host.random() * this.host.nodes.length)
    const references = without(this, block.references, round, omitted)
    const other = this.signBlock({ author, round, references, requests: [] })
    const first = this.host.peers.filter(() => this.host.random() < 0.5)
    sendTo(this, block, (peer) => first.includes(peer))
    sendTo(this, other, (peer) => !first.includes(peer))
  }
}

/** The other correct nodes must fetch its blocks before they can accept those that refer to them. */
class Withholds extends Mysticeti {
  override sendBlock(block: Block): void {
    const correct = correctNodes(this)
    const chosen = correct[Math.floor(this.host.random() * correct.length)]
    sendTo(this, block, (peer) => peer === chosen || !correct.includes(peer))
  }

  override onFetch(): void {}
}

/**
 * The attack of Qiu, Xiao and Shao. The attackers never vote, so a certificate needs the votes of all n − f
 * correct nodes. In each round they keep their blocks from one of these, which therefore enters the next round
 * late, when a quorum of its blocks is already there. If it then jumps, that round lacks its vote.
 */
class ForcesJumps extends Mysticeti {
  override get hasLeaders(): boolean {
    const leader = this.commitRule().leaderOf(this.round - 1)
    const others = blocksOf(this.dag, this.round - 1).filter(({ author }) => author !== leader)
    return this.round === 1 || countAuthors(others) >= this.quorum
  }

  override referencesFor(round: number): Reference[] {
    return without(this, super.referencesFor(round), round, this.commitRule().leaderOf(round - 1))
  }

  override sendBlock(block: Block): void {
    const correct = correctNodes(this)
    sendTo(this, block, (peer) => peer !== correct[block.round % correct.length])
  }

  override onFetch(): void {}
}

class OmitsParents extends Mysticeti {
  override referencesFor(round: number): Reference[] {
    const parent = super
      .referencesFor(round)
      .find((reference) => reference.author !== this.host.self && reference.round === round - 1)
    // In every other round it repeats the parent, for a node that counts references and not authors.
    return parent ? Array.from({ length: round % 2 === 0 ? 1 : this.quorum }, () => parent) : []
  }
}

class ForgesRequests extends Mysticeti {
  override requestsToPropose(): Request[] {
    return super.requestsToPropose().map((request) => {
      const body = request.body.map((byte, at) =>
        at === request.body.length - 1 ? byte ^ 1 : byte,
      )
      return Request({ ...request, body })
    })
  }
}

export const mysticetiAttacks: readonly Attack<Mysticeti>[] = [
  {
    name: 'equivocates',
    what: 'signs two blocks in every round, and sends each to some of the nodes',
    node: Equivocates,
    inChaos: true,
  },
  {
    name: 'withholds',
    what: 'sends each block to only one correct node, and ignores fetches',
    node: Withholds,
    inChaos: true,
  },
  {
    name: 'forces-jumps',
    what: 'never votes, and makes a different correct node late in every round (Qiu, Xiao and Shao, 2026)',
    node: ForcesJumps,
    inChaos: true,
  },
  {
    name: 'omits-parents',
    what: 'makes blocks that refer to only one block, once or n − f times',
    node: OmitsParents,
    inChaos: true,
  },
  {
    name: 'forges-requests',
    what: 'alters its clients’ requests',
    node: ForgesRequests,
    inChaos: true,
  },
]
