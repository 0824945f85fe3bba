import type { NodeId } from '@quorate/protocol-api'
import { type Coalition, coalitionOf } from '@quorate/protocol-api/contract/coalition'
import { maxEffectiveBalance, processSlots } from '../beacon-state.ts'
import type { Attestation, Block, GasperMessage, Root, ValidatorIndex } from '../gasper.messages.ts'
import { Gasper } from '../gasper.ts'
import { signAttestation } from '../signatures.ts'

/** After the slot's votes have arrived, and before the next slot begins on any clock. */
export const lateInSlot = 5 / 6

/** What Gasper's attacks share. Times are in slots since genesis, with a fraction. */
export class Attacker extends Gasper {
  get coalition(): Coalition<GasperMessage, Gasper> {
    return coalitionOf(this.host)
  }

  get correctNodes(): NodeId[] {
    return this.host.nodes.filter((node) => !this.coalition.members.includes(node))
  }

  /** The proposer boost that a correct node applies, in validators. */
  get boostInVotes(): number {
    const node = this.coalition.observe(this.correctNodes[0] ?? this.host.self) ?? this
    return node.getProposerScore() / maxEffectiveBalance
  }

  /** Adds one of the attacker's blocks to its own store, without sending it. */
  keep(block: Block): void {
    this.host.output({ kind: 'mined', block: block.id, height: block.height })
    this.importBlock(this.host.self, block)
  }

  microsUntil(time: number): number {
    return Math.max(0, Math.round(time * this.slotMicros) - this.host.now())
  }

  deliverAt(time: number, to: NodeId, message: GasperMessage): void {
    this.coalition.deliverAfter(to, message, this.microsUntil(time))
  }

  /** The vote that a correct node on this block's chain would have cast in a slot, which may be long past. */
  voteOn(tip: Root, slot: number, validators: readonly ValidatorIndex[]): Attestation {
    const state = processSlots(
      this.entryOf(this.getAncestor(tip, slot)).state,
      slot,
      this.parameters,
    )
    return signAttestation(this, this.attestationData(slot, state), validators)
  }

  /** The newest leaf that descends from a block. */
  tipOf(root: Root): Root {
    const slotOf = (leaf: Root) => this.entryOf(leaf).block.slot
    const leaves = [...this.leaves].filter((leaf) => this.isAncestor(root, leaf))
    return leaves.sort((a, b) => slotOf(b) - slotOf(a) || (a < b ? 1 : -1))[0] as Root
  }
}
