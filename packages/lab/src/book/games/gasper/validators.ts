import type { CheckerContext, NodeId } from '@quorate/protocol-api'
import {
  FinalisedCheckpointsAgree,
  NoCorrectValidatorIsSlashable,
} from '@quorate/protocols/gasper/checks/casper-checkers'
import { gasperMutants } from '@quorate/protocols/gasper/checks/gasper.mutants'
import { VoteLedger } from '@quorate/protocols/gasper/checks/vote-ledger'
import { Duties } from '@quorate/protocols/gasper/duties'
import { Gasper } from '@quorate/protocols/gasper/gasper'
import {
  Attestation,
  AttesterSlashing,
  Checkpoint,
  type GasperMessage,
} from '@quorate/protocols/gasper/gasper.messages'
import { signAttestation, signBlock } from '@quorate/protocols/gasper/signatures'
import { Cluster } from '../../kit/cluster.ts'
import { withPlantedBugs } from '../../kit/planted-bugs.ts'
import type { Value } from '../../kit/values.ts'

/** The reader's node. It proposes in the first slot of each epoch, and the two others in the next two. */
export const you = 0
/** The correct validator that builds each branch. */
export const builderOf = { A: 1, B: 2 } as const
export const branches: readonly Value[] = ['A', 'B']
export const lastEpoch = 4

const parameters = { validators: 50, slotsPerEpoch: 3, shuffleSeed: 0 }
/** Gasper justifies nothing before this epoch, so the figures count their epochs from here. */
const startEpoch = 2

/** A signed vote, with its epochs as the figures count them. */
export interface Vote {
  readonly attestation: Attestation
  readonly branch: Value
  readonly voter: NodeId
  readonly source: number
  readonly target: number
  readonly isForged: boolean
}

/** Everybody votes in the first slot of an epoch, so that a node's stake is behind a single vote. */
class FirstSlotDuties extends Duties {
  override committeeAt(slot: number, node: NodeId): number[] {
    const [first = 0, end = 0] = this.firstValidators.slice(node)
    const all = Array.from({ length: end - first }, (_, index) => first + index)
    return all.filter((index) => this.isInCommittee(index, slot))
  }

  override isInCommittee(_index: number, slot: number): boolean {
    return slot % parameters.slotsPerEpoch === 0
  }
}

function gasperWithStakes(stakes: readonly number[]) {
  let duties: Duties | undefined
  return class extends Gasper {
    override get duties(): Duties {
      duties ??= new FirstSlotDuties(this.parameters, stakes)
      return duties
    }
  }
}

/**
 * Two correct Gasper nodes on the two sides of a partition, and the reader, who reaches both. No message
 * crosses the partition, so each side can run on its own clock. Between moves, a side stands in the first
 * slot of an epoch, and its validator has just voted.
 */
export class Validators {
  /** By node, in per cent. */
  readonly stakes: readonly number[]
  readonly votes: Vote[] = []
  /** By branch and epoch, up to the current one. */
  readonly checkpoints = { A: [] as Checkpoint[], B: [] as Checkpoint[] }
  /** The epochs whose checkpoint each side has held to be justified. */
  readonly justified = { A: new Set<number>(), B: new Set<number>() }
  readonly cluster: Cluster<Gasper, GasperMessage>
  readonly #ledger = new VoteLedger()
  readonly #signer: Gasper

  constructor(yourStake: number, bugs: ReadonlySet<string>) {
    this.stakes = [yourStake, 50 - yourStake / 2, 50 - yourStake / 2]
    const context = { byzantine: new Set([you]) } as unknown as CheckerContext
    this.cluster = new Cluster({
      nodeClass: withPlantedBugs<Gasper>(gasperWithStakes(this.stakes), gasperMutants, bugs),
      nodes: 3,
      byzantine: [you],
      parameters,
      checkers: [
        new NoCorrectValidatorIsSlashable(context, this.#ledger),
        new FinalisedCheckpointsAgree(context, this.#ledger),
      ],
    })
    this.#signer = this.cluster.stateOf(you)
    this.#justifyStart()
  }

  // ── What the nodes hold. ──

  node(branch: Value): Gasper {
    return this.cluster.node(builderOf[branch])
  }

  epochOf(branch: Value): number {
    return this.node(branch).epoch - startEpoch
  }

  latestJustified(branch: Value): number {
    return this.node(branch).justified.epoch - startEpoch
  }

  latestFinalised(branch: Value): number {
    return this.node(branch).finalized.epoch - startEpoch
  }

  get haveConflict(): boolean {
    return this.cluster.violation('finalised checkpoints agree') !== undefined
  }

  /** The first two votes in a node's name that break a slashing condition. */
  offenceOf(id: NodeId) {
    const offence = this.#ledger.offences.get(this.#firstValidatorOf(id))
    if (offence === undefined) return undefined
    const votes = [offence.first, offence.second].map((signed) => this.#voteWith(signed))
    return { kind: offence.kind, votes: votes as [Vote, Vote] }
  }

  isSlashed(id: NodeId, on: readonly Value[] = branches): boolean {
    const index = this.#firstValidatorOf(id)
    return on.some((branch) => this.node(branch).headState.validators[index]?.slashed)
  }

  /** Whether a late block has replaced the checkpoint that the vote is for. */
  isOutdated({ branch, target, attestation }: Vote): boolean {
    return attestation.target.root !== this.checkpoints[branch][target]?.root
  }

  hasLateBlock(branch: Value, epoch: number): boolean {
    const node = this.node(branch)
    const root = this.checkpoints[branch][epoch]?.root ?? ''
    return node.blockOf(root)?.slot === node.startSlotOf(startEpoch + epoch)
  }

  // ── What the reader can do. ──

  /** Waits for the target's epoch, votes in the name of `voter`, and lets that epoch end. */
  vote(branch: Value, source: number, target: number, voter: NodeId = you): void {
    while (this.epochOf(branch) < target) this.#endEpoch(branch)
    const attestation = this.#sign(branch, voter, this.checkpoints[branch][source])
    this.#send(branch, { kind: 'attestation', attestation })
    if (this.node(branch).queuedAttestations.includes(attestation))
      this.#note(branch, attestation, voter !== you)
    this.#endEpoch(branch)
  }

  /** Proposes the block of the current slot, after the validator has given up waiting for it. */
  sendLateBlock(branch: Value): void {
    const node = this.node(branch)
    const block = signBlock(this.#signer, node.buildBlock(node.slot, this.#firstValidatorOf(you)))
    this.#send(branch, { kind: 'block', block })
    this.#observe(branch)
  }

  restart(branch: Value): void {
    const { timeMicros, queuedAttestations } = this.node(branch)
    this.cluster.now = timeMicros
    this.cluster.crash(builderOf[branch])
    this.cluster.restart(builderOf[branch])
    // Its vote is not on its disk, but it has been published, so gossip brings it back.
    for (const attestation of queuedAttestations)
      this.#send(branch, { kind: 'attestation', attestation })
    this.#attest(branch)
  }

  /** Hands the evidence against the reader to both sides, which put it into their next blocks. */
  submitProof(): void {
    const [first, second] = this.offenceOf(you)?.votes ?? []
    if (!first || !second) return
    const proof = AttesterSlashing({ first: first.attestation, second: second.attestation })
    for (const branch of branches) {
      this.node(branch).attesterSlashings.push(proof)
      this.#endEpoch(branch)
    }
  }

  // ── Running a side. ──

  /** All three vote for the start, and then the partition begins. */
  #justifyStart(): void {
    for (const branch of branches) {
      this.#beginSlot(branch, this.node(branch).startSlotOf(startEpoch))
      this.cluster.timeout(builderOf[branch], 'attestation')
    }
    this.cluster.deliverAll()
    for (const branch of branches) {
      this.#observe(branch)
      this.#send(branch, { kind: 'attestation', attestation: this.#sign(branch, you) })
      this.#endEpoch(branch)
    }
  }

  #endEpoch(branch: Value): void {
    for (let count = 0; count < parameters.slotsPerEpoch; count += 1)
      this.#beginSlot(branch, this.node(branch).slot + 1)
    this.#attest(branch)
  }

  #beginSlot(branch: Value, slot: number): void {
    this.cluster.now = slot * this.node(branch).slotMicros
    this.cluster.timeout(builderOf[branch], 'slot')
  }

  #attest(branch: Value): void {
    const node = this.node(branch)
    this.cluster.now = node.slot * node.slotMicros + node.attestationDueMicros
    this.cluster.timeout(builderOf[branch], 'attestation')
    this.#observe(branch)
  }

  #send(branch: Value, message: GasperMessage): void {
    this.cluster.now = this.node(branch).timeMicros
    this.cluster.hand({ from: you, to: builderOf[branch], message })
  }

  #sign(branch: Value, voter: NodeId, source?: Checkpoint): Attestation {
    const node = this.node(branch)
    const data = node.attestationData(node.slot, node.headState)
    const committee = node.duties.committeeAt(node.slot, voter)
    return signAttestation(this.#signer, { ...data, source: source ?? data.source }, committee)
  }

  #observe(branch: Value): void {
    const { epoch, headState } = this.node(branch)
    const root = headState.currentTarget
    this.checkpoints[branch][this.epochOf(branch)] = Checkpoint({ epoch, root })
    this.justified[branch].add(this.latestJustified(branch))
    for (const { to, message } of this.cluster.drop())
      if (to === you && message.kind === 'attestation')
        this.#note(branch, message.attestation, false)
  }

  #note(branch: Value, attestation: Attestation, isForged: boolean): void {
    if (this.#voteWith(attestation)) return
    const source = attestation.source.epoch - startEpoch
    const target = attestation.target.epoch - startEpoch
    const voter = this.#signer.ownerOf(attestation.validators[0] as number)
    this.votes.push({ attestation, branch, voter, source, target, isForged })
    this.#ledger.addVote(attestation)
  }

  #voteWith(signed: Attestation): Vote | undefined {
    return this.votes.find(({ attestation }) => Attestation.equal(attestation, signed))
  }

  #firstValidatorOf(id: NodeId): number {
    return this.#signer.duties.firstValidators[id] as number
  }
}
