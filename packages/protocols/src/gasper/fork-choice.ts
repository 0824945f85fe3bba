/**
 * LMD-GHOST with proposer boost, constrained by Casper FFG. It follows fork-choice.md of Ethereum's consensus
 * specification (Fulu), under the same names. Where the specification asserts, a handler returns false.
 */
import { type Micros, machine } from '@quorate/protocol-api'
import { ChainCommand } from '../chains/chain-node.ts'
import {
  attesterOffenders,
  type BeaconState,
  epochAt,
  isActive,
  isSlashableAttestationData,
  processSlots,
  stateTransition,
  totalActiveBalance,
  unrealizedCheckpoints,
  type Validator,
} from './beacon-state.ts'
import {
  type Attestation,
  type AttesterSlashing,
  type Block,
  Checkpoint,
  GasperMessage,
  GasperRecord,
  type Root,
  type ValidatorIndex,
} from './gasper.messages.ts'
import { gasperParameters, slotMicrosOf } from './gasper.parameters.ts'
import { BlockEntry, gasperState } from './gasper.state.ts'

export class ForkChoice extends machine({
  state: gasperState,
  message: GasperMessage,
  record: GasperRecord,
  command: ChainCommand,
  timers: ['slot', 'attestation'],
  parameters: gasperParameters,
}) {
  /** `get_forkchoice_store`. */
  initializeStore(block: Block, state: BeaconState): void {
    const anchor = Checkpoint({ epoch: epochAt(state.slot, this.parameters), root: block.id })
    this.slot = state.slot
    this.timeMicros = state.slot * this.slotMicros
    this.justified = this.finalized = this.unrealizedJustified = this.unrealizedFinalized = anchor
    this.justifiedState = state
    this.latestMessages = state.validators.map(() => undefined)
    const entry = {
      block,
      state,
      unrealizedJustified: anchor,
      unrealizedFinalized: anchor,
      jump: block.id,
    }
    this.blocks.set(block.id, BlockEntry(entry))
    this.leaves.add(block.id)
    this.head = block.id
  }

  get slotMicros(): Micros {
    return slotMicrosOf(this.parameters)
  }

  get attestationDueMicros(): Micros {
    return Math.floor(this.slotMicros / 3)
  }

  get epoch(): number {
    return epochAt(this.slot, this.parameters)
  }

  startSlotOf(epoch: number): number {
    return epoch * this.parameters.slotsPerEpoch
  }

  entryOf(root: Root): BlockEntry {
    return this.blocks.get(root) as BlockEntry
  }

  /** The last block of this chain at or before a slot, or the oldest block of the store. */
  getAncestor(root: Root, slot: number): Root {
    let entry = this.entryOf(root)
    while (entry.block.slot > slot) {
      const far = this.blocks.get(entry.jump)
      const next =
        far && far !== entry && far.block.slot >= slot ? far : this.blocks.get(entry.block.parent)
      if (next === undefined) break
      entry = next
    }
    return entry.block.id
  }

  isAncestor(ancestor: Root, of: Root): boolean {
    return this.getAncestor(of, this.entryOf(ancestor).block.slot) === ancestor
  }

  hasCheckpoint(root: Root, checkpoint: Checkpoint): boolean {
    return this.getAncestor(root, this.startSlotOf(checkpoint.epoch)) === checkpoint.root
  }

  // ── The head. ──

  /** For each block, the stake whose latest vote is for that very block. */
  getVotes(): Map<Root, number> {
    const votes = new Map<Root, number>()
    const { validators } = this.justifiedState
    for (let index = 0; index < validators.length; index += 1) {
      const validator = validators[index] as Validator
      const head = this.latestMessages[index]?.head
      if (head === undefined || validator.slashed || this.isEquivocating(index)) continue
      if (!isActive(validator, this.justified.epoch)) continue
      votes.set(head, (votes.get(head) ?? 0) + validator.effectiveBalance)
    }
    return votes
  }

  isEquivocating(index: ValidatorIndex): boolean {
    return this.equivocatingIndices.has(index)
  }

  getProposerScore(): number {
    const { slotsPerEpoch, proposerScoreBoost } = this.parameters
    const total = totalActiveBalance(this.justifiedState.validators, this.justified.epoch)
    return Math.floor((Math.floor(total / slotsPerEpoch) * proposerScoreBoost) / 100)
  }

  /** The source of an attestation for this head. */
  getVotingSource(root: Root): Checkpoint {
    const { block, state, unrealizedJustified } = this.entryOf(root)
    return epochAt(block.slot, this.parameters) < this.epoch
      ? unrealizedJustified
      : state.currentJustified
  }

  /** The test of a leaf in `filter_block_tree`. Voting for any other leaf could be a surround vote. */
  isViable(leaf: Root): boolean {
    const { justified, finalized } = this
    const source = this.getVotingSource(leaf)
    return (
      (justified.epoch === 0 ||
        source.epoch === justified.epoch ||
        source.epoch + 2 >= this.epoch) &&
      (finalized.epoch === 0 || this.hasCheckpoint(leaf, finalized))
    )
  }

  /** From the justified checkpoint, follows the heaviest child that leads to a viable leaf. */
  getHead(): Root {
    const { root } = this.justified
    if (this.leaves.size === 1) {
      const [leaf] = this.leaves
      return this.isViable(leaf as Root) ? (leaf as Root) : root
    }
    const votes = this.getVotes()
    const boosted = this.proposerBoostRoot
    if (boosted !== '') votes.set(boosted, (votes.get(boosted) ?? 0) + this.getProposerScore())
    const shortcut = this.undisputedBlock(votes)
    return (shortcut && this.bestLeaf(shortcut, votes)) ?? this.bestLeaf(root, votes) ?? root
  }

  /** GHOST in one pass from the leaves up, as in protolambda's proto-array. Undefined if no leaf is viable. */
  private bestLeaf(base: Root, votes: ReadonlyMap<Root, number>): Root | undefined {
    const subtree = [base]
    for (const root of subtree)
      for (const child of this.children.get(root) ?? []) subtree.push(child)
    const branches = new Map<Root, Branch>()
    for (const root of subtree.reverse()) {
      let weight = votes.get(root) ?? 0
      let best: Branch | undefined
      for (const child of this.children.get(root) ?? []) {
        const branch = branches.get(child) as Branch
        weight += branch.weight
        if (branch.leaf !== undefined && (best === undefined || isHeavier(branch, best)))
          best = branch
      }
      const leaf = this.leaves.has(root) && this.isViable(root) ? root : best?.leaf
      branches.set(root, { root, weight, leaf })
    }
    return branches.get(base)?.leaf
  }

  /**
   * A recent ancestor of the last head that outweighs all branches beside it together. It wins every fork
   * between the justified checkpoint and itself, so the search can start there. In an inactivity leak that
   * skips thousands of epochs.
   */
  private undisputedBlock(votes: ReadonlyMap<Root, number>): Root | undefined {
    const justifiedSlot = this.startSlotOf(this.justified.epoch)
    for (
      let age = 2 * this.parameters.slotsPerEpoch;
      this.slot - 2 * age > justifiedSlot;
      age *= 2
    ) {
      const candidate = this.getAncestor(this.head, this.slot - age)
      let lead = 0
      for (const [root, weight] of votes) {
        if (!this.blocks.has(root)) continue
        if (this.isAncestor(candidate, root)) lead += weight
        else if (!this.isAncestor(root, candidate)) lead -= weight
      }
      if (lead > 0 && this.isAncestor(this.justified.root, candidate)) return candidate
    }
    return undefined
  }

  // ── Handlers. ──

  onTick(timeMicros: Micros): void {
    if (timeMicros <= this.timeMicros) return
    const { slot, epoch } = this
    this.timeMicros = timeMicros
    this.slot = Math.floor(timeMicros / this.slotMicros)
    if (this.slot > slot) this.proposerBoostRoot = ''
    if (this.epoch > epoch)
      this.updateCheckpoints(this.unrealizedJustified, this.unrealizedFinalized)
  }

  onBlock(block: Block): boolean {
    if (this.blocks.has(block.id)) return true
    if (!this.blocks.has(block.parent) || block.slot > this.slot) return false
    if (block.slot <= this.startSlotOf(this.finalized.epoch)) return false
    if (!this.hasCheckpoint(block.parent, this.finalized)) return false
    const entry = this.evaluate(block)
    if (entry === undefined) return false

    if (this.deservesBoost(block)) this.proposerBoostRoot = block.id
    this.blocks.set(block.id, entry)
    this.children.set(block.parent, [...(this.children.get(block.parent) ?? []), block.id])
    this.leaves.delete(block.parent)
    this.leaves.add(block.id)

    this.updateCheckpoints(entry.state.currentJustified, entry.state.finalized)
    this.computePulledUpTip(entry)
    return true
  }

  /** Applies a block to its parent's state. Undefined if the block is invalid. */
  evaluate(block: Block): BlockEntry | undefined {
    const parent = this.entryOf(block.parent)
    const state = stateTransition(parent.state, block, this.parameters)
    if (state === undefined) return undefined
    const { currentJustified, finalized } = unrealizedCheckpoints(state, this.parameters)
    // As in a Fenwick tree, a jump clears the lowest set bit of the height.
    const height = block.height & (block.height - 1)
    let ancestor: BlockEntry | undefined = parent
    while (ancestor && ancestor.block.height > height) ancestor = this.blocks.get(ancestor.jump)
    // An ancestor that was pruned is final, so it is on the active chain.
    const jump = ancestor?.block.id ?? (this.activeChain[height] as Root)
    return BlockEntry({
      block,
      state,
      unrealizedJustified: currentJustified,
      unrealizedFinalized: finalized,
      jump,
    })
  }

  /** `record_block_timeliness` and `update_proposer_boost_root`. */
  private deservesBoost({ slot, parent }: Block): boolean {
    const isTimely = this.timeMicros - slot * this.slotMicros < this.attestationDueMicros
    if (!isTimely || this.proposerBoostRoot !== '') return false
    const head = this.getHead()
    if (head === parent || this.epoch < 2) return true
    // Only a block with the head's shuffling counts, and the shuffling is fixed an epoch ahead.
    const dependentSlot = this.startSlotOf(this.epoch - 1) - 1
    return this.getAncestor(head, dependentSlot) === this.getAncestor(parent, dependentSlot)
  }

  computePulledUpTip({ block, unrealizedJustified, unrealizedFinalized }: BlockEntry): void {
    if (unrealizedJustified.epoch > this.unrealizedJustified.epoch)
      this.unrealizedJustified = unrealizedJustified
    if (unrealizedFinalized.epoch > this.unrealizedFinalized.epoch)
      this.unrealizedFinalized = unrealizedFinalized
    if (epochAt(block.slot, this.parameters) < this.epoch) {
      this.updateCheckpoints(unrealizedJustified, unrealizedFinalized)
    }
  }

  updateCheckpoints(justified: Checkpoint, finalized: Checkpoint): void {
    if (justified.epoch > this.justified.epoch) {
      this.justified = justified
      const { state } = this.entryOf(justified.root)
      this.justifiedState = processSlots(state, this.startSlotOf(justified.epoch), this.parameters)
    }
    if (finalized.epoch > this.finalized.epoch) this.finalized = finalized
  }

  onAttestation(attestation: Attestation, isFromBlock: boolean): boolean {
    const { slot, head, target, validators } = attestation
    if (slot >= this.slot || target.epoch !== epochAt(slot, this.parameters)) return false
    if (!isFromBlock && target.epoch < this.epoch - 1) return false
    const state = this.blocks.get(head)?.state
    if (state === undefined || state.slot > slot) return false
    const checkpoint =
      epochAt(state.slot, this.parameters) === target.epoch ? state.currentTarget : head
    if (target.root !== checkpoint) return false

    for (const index of validators) {
      const latest = this.latestMessages[index]
      if (latest === undefined || target.epoch > latest.target.epoch)
        this.latestMessages[index] = attestation
    }
    return true
  }

  onAttesterSlashing(slashing: AttesterSlashing): boolean {
    for (const index of attesterOffenders(slashing)) this.equivocatingIndices.add(index)
    return isSlashableAttestationData(slashing.first, slashing.second)
  }

  /**
   * Removes the blocks that do not descend from the finalised checkpoint, as clients do. The specification
   * keeps them all.
   * @returns the removed blocks
   */
  prune(): Block[] {
    const { root } = this.finalized
    // These can conflict with the finalised checkpoint only if a third of the stake is slashable.
    const needed = [this.justified, this.unrealizedJustified, this.unrealizedFinalized]
    if (!needed.every((checkpoint) => this.isAncestor(root, checkpoint.root))) return []
    const removed = [this.entryOf(this.getAncestor(root, 0)).block].filter(({ id }) => id !== root)
    for (const { id } of removed) {
      for (const child of this.children.get(id) ?? [])
        if (child !== root) removed.push(this.entryOf(child).block)
      this.blocks.delete(id)
      this.children.delete(id)
      this.leaves.delete(id)
    }
    return removed
  }
}

/** A block, the weight of its subtree, and the leaf that GHOST reaches from it. */
interface Branch {
  readonly root: Root
  readonly weight: number
  readonly leaf: Root | undefined
}

/** Ties go to the greater root. */
function isHeavier(first: Branch, second: Branch): boolean {
  return first.weight === second.weight ? first.root > second.root : first.weight > second.weight
}
