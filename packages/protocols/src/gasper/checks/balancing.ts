/** Two attacks that keep the correct nodes evenly divided between two branches, so that neither is justified. */
import { type NodeId, text, withFields } from '@quorate/protocol-api'
import { epochAt } from '../beacon-state.ts'
import type { Attestation, GasperMessage, Root, ValidatorIndex } from '../gasper.messages.ts'
import { signBlock } from '../signatures.ts'
import { Attacker, lateInSlot } from './attacker.ts'

/** 1 for the attacker's branch, −1 for the sibling’s, 0 for a vote from before the fork. */
type Side = number

/**
 * Schwarz-Schilling and others, "Three Attacks on Proof-of-Stake Ethereum" (2022). The attacker forks the chain with a late block, and saves
 * its votes. Before each slot it shows some nodes just enough of them to prefer the lighter branch. The others
 * get those votes after they have attested. Nothing that it signs is slashable.
 */
export class Balances extends withFields(Attacker, { fork: text }) {
  override onSlot(): void {
    if (!this.blocks.has(this.fork) || this.finalized.root === this.fork) this.fork = ''
    super.onSlot()
    if (this.fork !== '')
      this.host.setTimer('attestation', this.microsUntil(this.slot + lateInSlot))
  }

  override proposeBlock(proposer: ValidatorIndex): void {
    if (this.fork !== '' || this.slot < this.nextProposalSlot) return
    if (this.slot === 0 || this.proposingNodeAt(this.slot + 1) === this.host.self)
      return super.proposeBlock(proposer)
    const block = signBlock(this, this.buildBlock(this.slot, proposer))
    this.record({ kind: 'proposed', slot: this.slot })
    this.fork = block.id
    this.keep(block)
  }

  override attest(): void {
    if (this.fork === '') super.attest()
    else this.updateHead()
  }

  override timeout(timer: 'slot' | 'attestation'): void {
    super.timeout(timer)
    if (timer === 'attestation' && this.blocks.has(this.fork)) this.balance()
  }

  private balance(): void {
    const { block } = this.entryOf(this.fork)
    const isHidden = block.slot === this.slot
    const sibling = this.children.get(block.parent)?.find((child) => child !== this.fork)
    const latest = this.latestVotes()
    const sides = latest.map((vote) => this.sideOf(vote, sibling))
    const lead = sides.reduce((sum, side) => sum + side, 0)
    const isAhead = sibling !== undefined && (lead > 0 || (lead === 0 && this.fork > sibling))
    const behind = isAhead ? -1 : 1
    // The next proposer builds on the heavier branch, and boosts it.
    const needed = Math.abs(lead) + this.boostInVotes
    const votes =
      isHidden || sibling
        ? this.savedVotes(isAhead ? sibling : this.fork, behind, needed, latest, sides)
        : []
    const messages: GasperMessage[] = votes.map((attestation) => ({
      kind: 'attestation',
      attestation,
    }))
    if (isHidden) messages.unshift({ kind: 'block', block })
    // A lead of a whole committee means that the correct nodes agree again.
    if (Math.abs(lead) > this.parameters.validators / this.parameters.slotsPerEpoch) {
      this.fork = ''
      for (const message of messages) this.broadcast(message)
      return
    }
    for (const vote of votes) {
      this.enqueue(vote)
      for (const index of vote.validators) sides[index] = behind
    }
    const swayed = this.nodesToSway(sides, behind)
    for (const to of this.host.peers) {
      for (const message of messages)
        this.deliverAt(swayed.includes(to) ? this.slot : this.slot + 1.5, to, message)
    }
  }

  /** Each validator's latest vote, as it will be when the next slot begins. */
  private latestVotes(): (Attestation | undefined)[] {
    const latest = [...this.latestMessages]
    for (const vote of this.queuedAttestations) {
      for (const index of vote.validators) {
        if (vote.target.epoch > (latest[index]?.target.epoch ?? -1)) latest[index] = vote
      }
    }
    return latest
  }

  private sideOf(vote: Attestation | undefined, sibling: Root | undefined): Side {
    if (vote === undefined || !this.blocks.has(vote.head)) return 0
    if (this.isAncestor(this.fork, vote.head)) return 1
    return sibling !== undefined && this.isAncestor(sibling, vote.head) ? -1 : 0
  }

  /** Unused votes, oldest first, that move more than `needed` to a branch. All of them if there are too few. */
  private savedVotes(
    branch: Root,
    side: Side,
    needed: number,
    latest: readonly (Attestation | undefined)[],
    sides: readonly Side[],
  ): Attestation[] {
    const oldest = this.startSlotOf(epochAt(this.slot + 1, this.parameters) - 1)
    const votes: Attestation[] = []
    const used = new Set<ValidatorIndex>()
    let moved = 0
    for (
      let slot = Math.max(oldest, this.entryOf(branch).block.slot);
      slot <= this.slot;
      slot += 1
    ) {
      for (const index of this.duties.committeeAt(slot, this.host.self)) {
        const hasVoted = (latest[index]?.target.epoch ?? -1) >= epochAt(slot, this.parameters)
        if (hasVoted || sides[index] === side || used.has(index)) continue
        used.add(index)
        votes.push(this.voteOn(this.tipOf(branch), slot, [index]))
        moved += Math.abs(side - (sides[index] as Side))
        if (moved > needed) return votes
      }
    }
    return votes
  }

  /** The nodes whose votes for the lighter branch leave the two nearly level after the next slot. */
  private nodesToSway(sides: readonly Side[], behind: Side): NodeId[] {
    const next = this.slot + 1
    const committees = this.correctNodes.map((node) => ({
      node,
      voters: this.duties.committeeAt(next, node),
    }))
    let lead = sides.reduce((sum, side) => sum + side, 0)
    for (const { voters } of committees)
      for (const index of voters) lead -= behind + (sides[index] as Side)
    // Subset sum: for each lead that can be reached, one set of nodes that reaches it.
    const choices = new Map<number, NodeId[]>([[lead, []]])
    for (const { node, voters } of committees) {
      if (node === this.proposingNodeAt(next)) continue
      const without = [...choices]
      for (const [sum, nodes] of without)
        choices.set(sum + 2 * behind * voters.length, [...nodes, node])
    }
    const [best] = [...choices].sort(([a], [b]) => Math.abs(a) - Math.abs(b))
    return best?.[1] ?? []
  }
}

/**
 * Neu, Tas and Tse, "Two Attacks On Proof-of-Stake GHOST/Ethereum" (2022). The attacker proposes two blocks and
 * votes for both branches in every slot. A node counts the vote that it sees first, so each half sees its own
 * branch ahead by all of the attacker's votes, which soon outweigh the boost.
 */
export class BalancesByEquivocating extends withFields(Attacker, { left: text, right: text }) {
  private get isBalancing(): boolean {
    return this.blocks.has(this.left) && this.blocks.has(this.right)
  }

  override proposeBlock(proposer: ValidatorIndex): void {
    if (this.isBalancing) return
    if (this.slot === 0 || this.left !== '' || this.headStart() <= this.boostInVotes)
      return super.proposeBlock(proposer)
    const content = this.buildBlock(this.slot, proposer)
    const left = signBlock(this, content)
    const right = signBlock(this, { ...content, graffiti: 1 })
    this.left = left.id
    this.right = right.id
    this.showBoth({ kind: 'block', block: left }, { kind: 'block', block: right })
    this.keep(left)
    this.keep(right)
  }

  /** The lead that each half would see by the next correct proposer's slot, at the least. */
  private headStart(): number {
    const { self } = this.host
    let lead = 0
    for (
      let slot = this.slot;
      slot < this.slot + 8 && this.proposingNodeAt(slot) === self;
      slot += 1
    ) {
      const halves = this.correctNodes.map(
        (node, at) => (at % 2 ? 1 : -1) * this.duties.committeeAt(slot, node).length,
      )
      lead +=
        this.duties.committeeAt(slot, self).length -
        Math.abs(halves.reduce((sum, votes) => sum + votes, 0))
    }
    return lead
  }

  override attest(): void {
    const isStarting = this.blocks.get(this.left)?.block.slot === this.slot
    if (!this.isBalancing && !isStarting) return super.attest()
    this.updateHead()
    const validators = this.duties.committeeAt(this.slot, this.host.self)
    if (validators.length === 0 || this.slot < this.nextAttestationSlot || !this.isBalancing) return
    this.recordAttestation(this.slot, this.minSourceEpoch)
    const voteFor = (root: Root) =>
      ({
        kind: 'attestation',
        attestation: this.voteOn(this.tipOf(root), this.slot, validators),
      }) as const
    this.showBoth(voteFor(this.left), voteFor(this.right))
  }

  /** Each half gets its own message now, and the other one late in the slot. */
  private showBoth(left: GasperMessage, right: GasperMessage): void {
    for (const [at, to] of this.correctNodes.entries()) {
      this.deliverAt(this.slot, to, at % 2 ? left : right)
      this.deliverAt(this.slot + lateInSlot, to, at % 2 ? right : left)
    }
  }
}
