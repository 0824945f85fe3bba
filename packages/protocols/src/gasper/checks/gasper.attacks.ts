import type { Attack } from '@quorate/protocol-api'
import { epochAt, stateTransition, unrealizedCheckpoints } from '../beacon-state.ts'
import type {
  Block,
  BlockContent,
  GasperMessage,
  Root,
  ValidatorIndex,
} from '../gasper.messages.ts'
import { Gasper } from '../gasper.ts'
import { signAttestation, signBlock } from '../signatures.ts'
import { Attacker, lateInSlot } from './attacker.ts'
import { Balances, BalancesByEquivocating } from './balancing.ts'

/**
 * Schwarz-Schilling and others, "Three Attacks on Proof-of-Stake Ethereum" (2022). The attacker withholds its
 * block and its votes for it. The next correct proposer builds beside that block, while all other nodes get
 * it just in time to prefer it.
 */
class ReorgsExAnte extends Attacker {
  override broadcast(message: GasperMessage): void {
    const { members } = this.coalition
    let release = this.slot
    while (release < this.slot + 64 && members.includes(this.proposingNodeAt(release) ?? -1))
      release += 1
    if (release === this.slot || message.kind === 'transaction') return super.broadcast(message)
    for (const to of this.host.peers) {
      const time = to === this.proposingNodeAt(release) ? release + 0.5 : release - 1 + lateInSlot
      this.deliverAt(members.includes(to) ? this.slot : time, to, message)
    }
  }
}

/**
 * As the first proposer of an epoch, the attacker builds on the earliest block whose votes justify the epoch
 * before. Only its own branch has then crossed the epoch boundary and realised that justification.
 */
class ReorgsByJustification extends Gasper {
  override buildBlock(slot: number, proposer: ValidatorIndex): BlockContent {
    let parent = this.entryOf(this.head)
    const { epoch } = parent.unrealizedJustified
    const isFirst = slot === this.startSlotOf(epoch + 1) && epoch > 0
    while (isFirst && this.blocks.get(parent.block.parent)?.unrealizedJustified.epoch === epoch) {
      parent = this.entryOf(parent.block.parent)
    }
    return super.buildBlock(slot, proposer, parent)
  }
}

/**
 * "Analysis of bouncing attack on FFG" (ethresear.ch, 2019). The attacker publishes nothing, until the correct
 * nodes are about to justify this epoch. Then it publishes a block of the last epoch, on another branch, whose
 * votes justify that epoch. The correct nodes must switch, and leave behind a checkpoint that again lacks only
 * the attacker's votes.
 */
class Bounces extends Attacker {
  override onSlot(): void {
    super.onSlot()
    this.host.setTimer('attestation', this.microsUntil(this.slot + lateInSlot))
  }

  override proposeBlock(): void {}

  override attest(): void {
    this.updateHead()
  }

  override timeout(timer: 'slot' | 'attestation'): void {
    super.timeout(timer)
    const block = timer === 'attestation' && this.isAboutToBeJustified() && this.justifyingBlock()
    if (!block) return
    this.keep(block)
    for (const to of this.host.peers) this.deliverAt(this.slot, to, { kind: 'block', block })
  }

  private isAboutToBeJustified(): boolean {
    if (epochAt(this.slot + 1, this.parameters) > this.epoch) return false
    let votes = this.correctNodes.flatMap((node) =>
      this.duties.committeeAt(this.slot + 1, node),
    ).length
    for (let slot = this.startSlotOf(this.epoch); slot <= this.slot; slot += 1) {
      for (const { target, validators } of this.attestationPool.get(slot) ?? []) {
        if (target.root === this.headState.currentTarget) votes += validators.length
      }
    }
    return 3 * votes >= 2 * this.parameters.validators
  }

  /** It uses the attacker's last slot of the previous epoch, which can carry the most votes. */
  private justifyingBlock(): Block | undefined {
    const epoch = this.epoch - 1
    if (epoch <= this.justified.epoch) return undefined
    let slot = this.startSlotOf(epoch + 1) - 1
    while (slot > this.startSlotOf(epoch) && this.proposingNodeAt(slot) !== this.host.self)
      slot -= 1
    if (this.proposingNodeAt(slot) !== this.host.self) return undefined
    for (const leaf of [...this.leaves].sort()) {
      const parent = this.entryOf(this.getAncestor(leaf, slot - 1))
      if (epochAt(parent.block.slot, this.parameters) !== epoch) continue
      const block = this.blockWithOwnVotes(slot, parent.block.id)
      const state = stateTransition(parent.state, block, this.parameters)
      if (state && unrealizedCheckpoints(state, this.parameters).currentJustified.epoch === epoch)
        return block
    }
    return undefined
  }

  private blockWithOwnVotes(slot: number, parent: Root): Block {
    const content = this.buildBlock(
      slot,
      this.proposerAt(slot, this.headState) as number,
      this.entryOf(parent),
    )
    const attestations = [...content.attestations]
    for (
      let earlier = this.startSlotOf(epochAt(slot, this.parameters));
      earlier < slot;
      earlier += 1
    ) {
      const validators = this.duties.committeeAt(earlier, this.host.self)
      if (validators.length > 0) attestations.push(this.voteOn(parent, earlier, validators))
    }
    return signBlock(this, { ...content, attestations })
  }
}

/** Gives every correct node a vote for that node's own head, even across a partition. */
class VotesOnBothSides extends Attacker {
  override proposeBlock(): void {}

  override attest(): void {
    this.updateHead()
  }

  override timeout(timer: 'slot' | 'attestation'): void {
    super.timeout(timer)
    const validators = this.duties.committeeAt(this.slot, this.host.self)
    if (timer === 'slot' || validators.length === 0) return
    for (const to of this.correctNodes) {
      const victim = this.coalition.observe(to)
      if (victim?.slot !== this.slot) continue
      const attestation = signAttestation(
        this,
        this.attestationData(this.slot, victim.headState),
        validators,
      )
      this.deliverAt(this.slot, to, { kind: 'attestation', attestation })
    }
  }
}

export const gasperAttacks: readonly Attack<Gasper>[] = [
  {
    name: 'ex-ante-reorg',
    what: 'withholds its block and its votes, and releases them against the next correct block (Schwarz-Schilling and others 2022)',
    node: ReorgsExAnte,
    inChaos: true,
  },
  {
    name: 'justification-reorg',
    what: 'as an epoch’s first proposer, builds on the earliest block that justifies the previous epoch',
    node: ReorgsByJustification,
    inChaos: true,
  },
  {
    name: 'balancing',
    what: 'releases saved votes to some nodes before others, to keep two branches level (Schwarz-Schilling and others 2022)',
    node: Balances,
    inChaos: true,
  },
  {
    name: 'equivocating-balancing',
    what: 'votes for two branches, and shows each half of the nodes its own vote first (Neu, Tas and Tse 2022)',
    node: BalancesByEquivocating,
    inChaos: true,
  },
  {
    name: 'bouncing',
    what: 'justifies the previous epoch of another branch, whenever the current epoch is about to be justified (ethresear.ch topic 6113)',
    node: Bounces,
    inChaos: false,
  },
  {
    name: 'votes-on-both-sides',
    what: 'votes for every correct node’s own head, even across a partition',
    node: VotesOnBothSides,
    inChaos: true,
  },
]
