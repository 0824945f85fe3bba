/**
 * Gasper: Casper FFG on top of LMD-GHOST, the consensus protocol of Ethereum.
 * Vitalik Buterin and others, "Combining GHOST and Casper" (2020), with the rules of Ethereum's consensus
 * specification (Fulu).
 *
 * Model: Byzantine validators hold less than a third of the stake. Finality is safe under any delay while
 * stakes are fixed. The head is stable only on a timely network with synchronised clocks.
 *
 * The algorithm has the specification's three parts: the state transition (beacon-state.ts), the fork choice
 * (fork-choice.ts), and the honest validator, which is this file. One node runs many validators.
 */
import { type NodeId, type RequestId, stakesOf } from '@quorate/protocol-api'
import { microsUntilSlot } from '@quorate/protocol-api/contract/slots'
import { adopt, finalise, startChain } from '../chains/active-chain.ts'
import type { ChainCommand } from '../chains/chain-node.ts'
import { addToMempool, submit, transactionsToPropose } from '../chains/mempool.ts'
import {
  addsVotes,
  attesterOffenders,
  type BeaconState,
  epochAt,
  genesisState,
  isActive,
  isSlashableAttestationData,
  processSlots,
  type Validator,
} from './beacon-state.ts'
import { Duties } from './duties.ts'
import {
  fetchBlock,
  importEarlyBlocks,
  onBlocks,
  onGetBlocks,
  onGossipedBlock,
} from './fetching.ts'
import { ForkChoice } from './fork-choice.ts'
import {
  Attestation,
  AttesterSlashing,
  Block,
  type BlockContent,
  Checkpoint,
  type GasperMessage,
  type GasperRecord,
  ProposerSlashing,
  type Root,
  type ValidatorIndex,
} from './gasper.messages.ts'
import type { BlockEntry } from './gasper.state.ts'
import {
  type AttestationData,
  headerOf,
  isValidAttestation,
  maxAttestationsPerBlock,
  rootLength,
  signAttestation,
  signBlock,
} from './signatures.ts'

export const genesis = Block({
  id: '0'.repeat(rootLength),
  slot: 0,
  proposer: 0,
  parent: '',
  height: 0,
  graffiti: 0,
  proposerSlashings: [],
  attesterSlashings: [],
  attestations: [],
  transactions: [],
  signature: new Uint8Array(0),
})

export class Gasper extends ForkChoice {
  /** Rebuilds the store from the blocks on disk. Votes that no block carries are lost in a crash. */
  start(): void {
    const { validators } = this.parameters
    this.initializeStore(genesis, genesisState(genesis.id, validators))
    startChain(this, genesis)
    this.tick()
    const stored = [...this.database.values()].sort(
      (a, b) => a.slot - b.slot || (a.id < b.id ? -1 : 1),
    )
    for (const block of stored) this.accept(this.host.self, block)
    this.onSlot()
  }

  timeout(timer: 'slot' | 'attestation'): void {
    this.tick()
    if (timer === 'slot') this.onSlot()
    else this.attest()
  }

  receive(from: NodeId, message: GasperMessage): void {
    this.tick()
    switch (message.kind) {
      case 'block':
        return onGossipedBlock(this, from, message.block)
      case 'attestation':
        return this.onGossipedAttestation(message.attestation)
      case 'getBlocks':
        return onGetBlocks(this, from, message.root, message.count)
      case 'blocks':
        return onBlocks(this, from, message.blocks)
      case 'transaction':
        addToMempool(this, message.transaction)
    }
  }

  propose(command: ChainCommand, request: RequestId): void {
    submit(this, command, request)
  }

  apply(record: GasperRecord): void {
    switch (record.kind) {
      case 'block':
        this.database.set(record.block.id, record.block)
        return
      case 'orphaned':
        for (const root of record.roots) this.database.delete(root)
        return
      case 'proposed':
        this.nextProposalSlot = record.slot + 1
        return
      case 'attested':
        this.nextAttestationSlot = record.slot + 1
        this.minSourceEpoch = record.sourceEpoch
    }
  }

  private tick(): void {
    const now = this.host.now()
    // A vote that arrived in time may be too old to count once the next epoch has begun.
    if (now >= this.startSlotOf(this.epoch + 1) * this.slotMicros) this.countQueuedAttestations()
    this.onTick(now)
  }

  // ── Duties. ──

  onSlot(): void {
    const { host, slot, slotMicros } = this
    host.setTimer('slot', microsUntilSlot(host, slot + 1, slotMicros))
    host.setTimer(
      'attestation',
      Math.max(0, slot * slotMicros + this.attestationDueMicros - host.now()),
    )
    this.updateHead()
    importEarlyBlocks(this)
    const proposer = this.proposerAt(slot, this.headState)
    if (proposer !== undefined && this.ownerOf(proposer) === host.self) this.proposeBlock(proposer)
    this.fetchUnknownHeads()
    if (slot === this.startSlotOf(this.epoch)) this.forgetOldAttestations()
  }

  proposeBlock(proposer: ValidatorIndex): void {
    const { slot } = this
    if (slot < this.nextProposalSlot || slot <= this.entryOf(this.head).block.slot) return
    if (this.headState.validators[proposer]?.slashed) return
    const block = signBlock(this, this.buildBlock(slot, proposer))
    this.record({ kind: 'proposed', slot })
    this.host.output({ kind: 'mined', block: block.id, height: block.height })
    this.broadcast({ kind: 'block', block })
    this.importBlock(this.host.self, block)
  }

  /**
   * The head, unless no leaf is viable. That happens if a block slashes validators whose votes had justified a
   * checkpoint earlier in the same epoch. The specification then builds on the justified block, which gives
   * another leaf that is not viable, for ever. A child of a block from before the slashing is viable.
   */
  proposalParent(): BlockEntry {
    const { head, justified } = this
    let parent = this.entryOf(head)
    if (this.leaves.has(head)) return parent
    for (const entry of this.blocks.values()) {
      const { id, slot } = entry.block
      if (slot >= this.slot || this.getVotingSource(id).epoch !== justified.epoch) continue
      if (slot > parent.block.slot || (slot === parent.block.slot && id > parent.block.id))
        parent = entry
    }
    return parent
  }

  /** A block with the votes that its chain lacks, and one piece of evidence. */
  buildBlock(
    slot: number,
    proposer: ValidatorIndex,
    parent: BlockEntry = this.proposalParent(),
  ): BlockContent {
    const { parameters } = this
    const state = processSlots(parent.state, slot, parameters)
    const attestations: Attestation[] = []
    const oldest = this.startSlotOf(epochAt(slot, parameters) - 1)
    for (let earlier = oldest; earlier < slot; earlier += 1) {
      for (const attestation of this.attestationPool.get(earlier) ?? []) {
        if (addsVotes(state, attestation, parameters)) attestations.push(attestation)
      }
    }
    const attesterSlashings = unpunishedAttesters(this, state).slice(0, 1)
    return {
      slot,
      proposer,
      parent: parent.block.id,
      height: parent.block.height + 1,
      graffiti: 0,
      proposerSlashings: unpunishedProposers(this, state).slice(0, 1 - attesterSlashings.length),
      attesterSlashings,
      attestations: attestations.slice(0, maxAttestationsPerBlock(this)),
      transactions: transactionsToPropose(this),
    }
  }

  /** Called when the slot's block arrives, or a third into the slot. */
  attest(): void {
    const { slot } = this
    this.host.cancelTimer('attestation')
    this.updateHead()
    const validators = this.ownCommittee(slot)
    if (validators.length === 0 || slot < this.nextAttestationSlot) return
    const data = this.attestationData(slot, this.headState)
    // A vote with an older source could surround an earlier vote.
    if (data.source.epoch < this.minSourceEpoch) return
    this.recordAttestation(slot, data.source.epoch)
    const attestation = signAttestation(this, data, validators)
    this.broadcast({ kind: 'attestation', attestation })
    this.enqueue(attestation)
  }

  recordAttestation(slot: number, sourceEpoch: number): void {
    this.record({ kind: 'attested', slot, sourceEpoch })
  }

  /** @param state the head's state in the slot's epoch */
  attestationData(slot: number, state: BeaconState): AttestationData {
    const target = Checkpoint({ epoch: epochAt(slot, this.parameters), root: state.currentTarget })
    return { slot, head: state.root, source: state.currentJustified, target }
  }

  /** This node's active validators in a slot's committee, in ascending order. */
  ownCommittee(slot: number): ValidatorIndex[] {
    const { validators } = this.headState
    const committee = this.duties.committeeAt(slot, this.host.self)
    return committee.filter((index) => isActive(validators[index] as Validator, this.epoch))
  }

  /** @param state a state in the slot's epoch */
  proposerAt(slot: number, state: BeaconState): ValidatorIndex | undefined {
    return this.duties.proposerAt(slot, state.validators)
  }

  /** The node that proposes in a slot, if the stakes stay as they are on this node's chain. */
  proposingNodeAt(slot: number): NodeId | undefined {
    const proposer = this.proposerAt(slot, this.headState)
    return proposer === undefined ? undefined : this.ownerOf(proposer)
  }

  ownerOf(index: ValidatorIndex): NodeId {
    return this.duties.ownerOf(index)
  }

  get duties(): Duties {
    const known = this.host.arena.get('gasper duties') as Duties | undefined
    if (known) return known
    const duties = new Duties(this.parameters, stakesOf(this.host))
    this.host.arena.set('gasper duties', duties)
    return duties
  }

  // ── The head and the finalised checkpoint. ──

  updateHead(): void {
    this.countQueuedAttestations()
    this.head = this.getHead()
    const { block, state } = this.entryOf(this.head)
    const latest = this.headState.root === this.head ? this.headState : state
    this.headState = processSlots(latest, this.startSlotOf(this.epoch), this.parameters)
    adopt(this, block)
    const finalized = this.entryOf(this.finalized.root)
    if (finalized.block.height <= this.finalisedHeight) return
    finalise(this, finalized.block)
    this.forgetBefore(finalized)
  }

  /** The finalised blocks stay in the database, for peers that catch up. */
  private forgetBefore({ block: finalized, state }: BlockEntry): void {
    const roots: Root[] = []
    for (const slot of this.blocksBySlot.keys())
      if (slot < finalized.slot) this.blocksBySlot.delete(slot)
    for (const { id, height } of this.prune()) {
      this.host.arena.delete(id)
      if (this.activeChain[height] !== id) roots.push(id)
    }
    if (roots.length > 0) this.record({ kind: 'orphaned', roots })
    this.attesterSlashings = unpunishedAttesters(this, state)
    this.proposerSlashings = unpunishedProposers(this, state)
  }

  blockOf(id: Root): Block | undefined {
    return id === genesis.id ? genesis : this.database.get(id)
  }

  // ── Blocks. ──

  /** @param block a well-formed block */
  importBlock(from: NodeId, block: Block): void {
    // An equivocating proposer can sign any number of blocks, so each peer has a quota per slot.
    const supplied =
      this.blocksBySlot.get(block.slot)?.filter((known) => known.from === from).length ?? 0
    if (supplied > this.host.nodes.length || !this.accept(from, block)) return
    this.record({ kind: 'block', block })
    if (block.slot === this.slot) this.attest()
    else this.updateHead()
  }

  private accept(from: NodeId, block: Block): boolean {
    if (this.blocks.has(block.id) || !this.onBlock(block)) return false
    const others = this.blocksBySlot.get(block.slot) ?? []
    this.blocksBySlot.set(block.slot, [...others, { block, from }])
    const [other] = others
    if (others.length === 1 && other?.block.proposer === block.proposer) {
      this.proposerSlashings.push(
        ProposerSlashing({ first: headerOf(other.block), second: headerOf(block) }),
      )
    }
    for (const attestation of block.attestations) this.count(attestation, true)
    for (const slashing of block.attesterSlashings) this.onAttesterSlashing(slashing)
    return true
  }

  /** Also checks the height and the proposer. All nodes would compute the same entry, so they share it. */
  override evaluate(block: Block): BlockEntry | undefined {
    const known = this.host.arena.get(block.id) as BlockEntry | undefined
    if (known) return known
    if (block.height !== this.entryOf(block.parent).block.height + 1) return undefined
    const entry = super.evaluate(block)
    if (entry === undefined || this.proposerAt(block.slot, entry.state) !== block.proposer)
      return undefined
    this.host.arena.set(block.id, entry)
    return entry
  }

  // ── Attestations. ──

  isValidGossip(attestation: Attestation): boolean {
    return isValidAttestation(this, attestation)
  }

  onGossipedAttestation(attestation: Attestation): void {
    const { slot, validators } = attestation
    if (slot > this.slot + 1 || slot < this.startSlotOf(this.epoch - 1)) return
    if (!this.isValidGossip(attestation)) return
    // A validator's second vote is evidence. A third adds nothing.
    const pooled = this.attestationPool.get(slot) ?? []
    const isNews = (index: ValidatorIndex) => {
      const [first, second] = pooled.filter((known) => known.validators.includes(index))
      return first === undefined || (second === undefined && !Attestation.equal(first, attestation))
    }
    if (validators.some(isNews)) this.enqueue(attestation)
  }

  enqueue(attestation: Attestation): void {
    // The pool is sorted, so that a block does not depend on the order in which its votes arrived.
    const pooled = this.attestationPool.get(attestation.slot) ?? []
    const first = attestation.validators[0] as number
    const before = pooled.findLastIndex(({ validators }) => (validators[0] as number) <= first)
    pooled.splice(before + 1, 0, attestation)
    this.attestationPool.set(attestation.slot, pooled)
    this.queuedAttestations.push(attestation)
  }

  /** An attestation waits until its slot is over and its head is known. */
  private countQueuedAttestations(): void {
    const waiting: Attestation[] = []
    for (const attestation of this.queuedAttestations) {
      if (attestation.slot < this.slot && this.blocks.has(attestation.head))
        this.count(attestation, false)
      else waiting.push(attestation)
    }
    this.queuedAttestations = waiting
  }

  /** Compares an attestation with each signer's latest one for evidence, and hands it to the fork choice. */
  private count(attestation: Attestation, isFromBlock: boolean): void {
    for (const index of attestation.validators) {
      const latest = this.latestMessages[index]
      if (latest === undefined || latest === attestation) continue
      const isOuter = attestation.target.epoch > latest.target.epoch
      const [first, second] = isOuter ? [attestation, latest] : [latest, attestation]
      if (!isSlashableAttestationData(first, second) || this.equivocatingIndices.has(index))
        continue
      const slashing = AttesterSlashing({ first, second })
      this.onAttesterSlashing(slashing)
      this.attesterSlashings.push(slashing)
    }
    this.onAttestation(attestation, isFromBlock)
  }

  /** Asks each node for the latest head that it voted for and this node lacks. */
  private fetchUnknownHeads(): void {
    const asked = [this.host.self]
    for (const { slot, head, validators } of this.queuedAttestations.toReversed()) {
      const signer = this.ownerOf(validators[0] as number)
      if (slot >= this.slot || asked.includes(signer)) continue
      asked.push(signer)
      fetchBlock(this, signer, head)
    }
  }

  private forgetOldAttestations(): void {
    const oldest = this.startSlotOf(this.epoch - 1)
    for (const slot of this.attestationPool.keys())
      if (slot < oldest) this.attestationPool.delete(slot)
    this.queuedAttestations = this.queuedAttestations.filter(({ slot }) => slot >= oldest)
  }
}

function unpunishedAttesters(
  { attesterSlashings }: Gasper,
  { validators }: BeaconState,
): AttesterSlashing[] {
  return attesterSlashings.filter((one) =>
    attesterOffenders(one).some((index) => !validators[index]?.slashed),
  )
}

function unpunishedProposers(
  { proposerSlashings }: Gasper,
  { validators }: BeaconState,
): ProposerSlashing[] {
  return proposerSlashings.filter(({ first }) => !validators[first.proposer]?.slashed)
}
