/**
 * The state transition: Casper FFG, the inactivity leak and slashing. It follows beacon-chain.md of
 * Ethereum's consensus specification (Fulu), under the same names. A block's state is a pure function of
 * its chain, and is never modified. Rewards, deposits and the correlation penalty are left out.
 */
import { bool, type Infer, int, list, natural, option, shared, text } from '@quorate/protocol-api'
import {
  type Attestation,
  type AttesterSlashing,
  type Block,
  Checkpoint,
  type ProposerSlashing,
  type Root,
  type ValidatorIndex,
} from './gasper.messages.ts'
import type { GasperParameters } from './gasper.parameters.ts'

export const gweiPerEth = 1_000_000_000
export const maxEffectiveBalance = 32 * gweiPerEth
const ejectionBalance = 16 * gweiPerEth
const hysteresis = gweiPerEth / 4
const minEpochsToInactivityPenalty = 4
const inactivityScoreBias = 4
const inactivityScoreRecoveryRate = 16
const minSlashingPenaltyQuotient = 4_096
const maxSeedLookahead = 4

/** Balances are in Gwei. The effective balance is the validator's voting weight. */
export const Validator = shared('Validator', {
  balance: natural,
  effectiveBalance: natural,
  inactivityScore: natural,
  slashed: bool,
  exitEpoch: option(natural),
})
export type Validator = Infer<typeof Validator>

/** One bit per validator: it attested to the right target. */
const Participation = list(int)
type Participation = readonly number[]

export const BeaconState = shared('BeaconState', {
  slot: natural,
  /** The latest block. */
  root: text,
  /** The roots of this chain's checkpoints in the previous and the current epoch. */
  previousTarget: text,
  currentTarget: text,
  previousParticipation: Participation,
  currentParticipation: Participation,
  /** Which of the last four epochs are justified. The lowest bit is for the previous epoch. */
  justificationBits: natural,
  previousJustified: Checkpoint,
  currentJustified: Checkpoint,
  finalized: Checkpoint,
  validators: list(Validator),
  earliestExitEpoch: natural,
  exitBalanceToConsume: natural,
})
export type BeaconState = Infer<typeof BeaconState>

/** A state under construction. Its lists belong to other states too, so they are replaced, never modified. */
type Draft = { -readonly [field in keyof BeaconState]: BeaconState[field] }

export function genesisState(root: Root, validators: number): BeaconState {
  // As in the specification, a state's checkpoint of epoch 0 has no root.
  const none = Checkpoint({ epoch: 0, root: '' })
  const validator = Validator({
    balance: maxEffectiveBalance,
    effectiveBalance: maxEffectiveBalance,
    inactivityScore: 0,
    slashed: false,
    exitEpoch: undefined,
  })
  return BeaconState({
    slot: 0,
    root,
    previousTarget: root,
    currentTarget: root,
    previousParticipation: nobody(validators),
    currentParticipation: nobody(validators),
    justificationBits: 0,
    previousJustified: none,
    currentJustified: none,
    finalized: none,
    validators: new Array<Validator>(validators).fill(validator),
    earliestExitEpoch: 0,
    exitBalanceToConsume: 0,
  })
}

// ── Accessors. ──

export function epochAt(slot: number, { slotsPerEpoch }: GasperParameters): number {
  return Math.floor(slot / slotsPerEpoch)
}

export function isActive({ exitEpoch }: Validator, epoch: number): boolean {
  return exitEpoch === undefined || epoch < exitEpoch
}

export function totalActiveBalance(validators: readonly Validator[], epoch: number): number {
  let total = 0
  for (const validator of validators)
    if (isActive(validator, epoch)) total += validator.effectiveBalance
  return Math.max(gweiPerEth, total)
}

function nobody(validators: number): Participation {
  return new Array<number>(Math.ceil(validators / 32)).fill(0)
}

function hasFlag(participation: Participation, index: ValidatorIndex): boolean {
  return ((participation[index >> 5] as number) & (1 << (index & 31))) !== 0
}

export function participatingBalance(
  { validators }: Draft,
  participation: Participation,
  epoch: number,
): number {
  let total = 0
  for (let index = 0; index < validators.length; index += 1) {
    const validator = validators[index] as Validator
    if (hasFlag(participation, index) && !validator.slashed && isActive(validator, epoch)) {
      total += validator.effectiveBalance
    }
  }
  return Math.max(gweiPerEth, total)
}

export function isInInactivityLeak(state: Draft, parameters: GasperParameters): boolean {
  return epochAt(state.slot, parameters) - 1 - state.finalized.epoch > minEpochsToInactivityPenalty
}

/** Casper FFG's two slashing conditions: a double vote, or `first` surrounds `second`. */
export function isSlashableAttestationData(first: Attestation, second: Attestation): boolean {
  if (first.target.epoch === second.target.epoch) return !hasSameData(first, second)
  return first.source.epoch < second.source.epoch && second.target.epoch < first.target.epoch
}

function hasSameData(first: Attestation, second: Attestation): boolean {
  return (
    first.slot === second.slot &&
    first.head === second.head &&
    isSameCheckpoint(first.source, second.source) &&
    isSameCheckpoint(first.target, second.target)
  )
}

function isSameCheckpoint(first: Checkpoint, second: Checkpoint): boolean {
  return first.epoch === second.epoch && first.root === second.root
}

/** The validators against which this is evidence, in ascending order. */
export function attesterOffenders({ first, second }: AttesterSlashing): ValidatorIndex[] {
  if (!isSlashableAttestationData(first, second)) return []
  const signers = new Set(second.validators)
  return first.validators.filter((index) => signers.has(index))
}

// ── The transition. ──

/** The state after a block, or undefined if the block is invalid. Signatures and duties are checked elsewhere. */
export function stateTransition(
  parent: BeaconState,
  block: Block,
  parameters: GasperParameters,
): BeaconState | undefined {
  if (block.slot <= parent.slot) return undefined
  const state: Draft = { ...parent }
  advance(state, block.slot, parameters)
  return processBlock(state, block, parameters) ? BeaconState(state) : undefined
}

/** The state at a later slot, if no block comes until then. */
export function processSlots(
  state: BeaconState,
  slot: number,
  parameters: GasperParameters,
): BeaconState {
  if (slot <= state.slot) return state
  const draft: Draft = { ...state }
  advance(draft, slot, parameters)
  return BeaconState(draft)
}

/** The checkpoints that the state would have if its epoch ended now. */
export function unrealizedCheckpoints(
  state: BeaconState,
  parameters: GasperParameters,
): Pick<BeaconState, 'currentJustified' | 'finalized'> {
  const draft: Draft = { ...state }
  processJustificationAndFinalization(draft, epochAt(state.slot, parameters))
  return draft
}

function advance(state: Draft, slot: number, parameters: GasperParameters): void {
  for (let epoch = epochAt(state.slot, parameters); epoch < epochAt(slot, parameters); epoch += 1) {
    processEpoch(state, epoch, parameters)
    state.slot = (epoch + 1) * parameters.slotsPerEpoch
  }
  state.slot = slot
}

// ── Epoch processing. ──

function processEpoch(state: Draft, epoch: number, parameters: GasperParameters): void {
  processJustificationAndFinalization(state, epoch)
  if (epoch > 0) processInactivity(state, epoch, parameters)
  processEjections(state, epoch, parameters)
  processEffectiveBalanceUpdates(state)
  state.previousParticipation = state.currentParticipation
  state.currentParticipation = nobody(state.validators.length)
  state.previousTarget = state.currentTarget
  state.currentTarget = state.root
}

function processJustificationAndFinalization(state: Draft, epoch: number): void {
  if (epoch <= 1) return
  const total = totalActiveBalance(state.validators, epoch)
  const { previousJustified: oldPrevious, currentJustified: oldCurrent } = state

  state.previousJustified = oldCurrent
  let bits = (state.justificationBits << 1) & 0b1111
  if (3 * participatingBalance(state, state.previousParticipation, epoch - 1) >= 2 * total) {
    state.currentJustified = Checkpoint({ epoch: epoch - 1, root: state.previousTarget })
    bits |= 0b0010
  }
  if (3 * participatingBalance(state, state.currentParticipation, epoch) >= 2 * total) {
    state.currentJustified = Checkpoint({ epoch, root: state.currentTarget })
    bits |= 0b0001
  }
  state.justificationBits = bits

  // A source is finalised if it and every epoch up to the target of its link are justified.
  const all = (mask: number) => (bits & mask) === mask
  if (all(0b1110) && oldPrevious.epoch + 3 === epoch) state.finalized = oldPrevious
  if (all(0b0110) && oldPrevious.epoch + 2 === epoch) state.finalized = oldPrevious
  if (all(0b0111) && oldCurrent.epoch + 2 === epoch) state.finalized = oldCurrent
  if (all(0b0011) && oldCurrent.epoch + 1 === epoch) state.finalized = oldCurrent
}

/** `process_inactivity_updates`, and the inactivity penalty of `process_rewards_and_penalties`. */
function processInactivity(state: Draft, epoch: number, parameters: GasperParameters): void {
  const recovery = isInInactivityLeak(state, parameters) ? 0 : inactivityScoreRecoveryRate
  const denominator = inactivityScoreBias * parameters.inactivityPenaltyQuotient
  const afterVote = memoised((validator) => {
    const inactivityScore = Math.max(0, validator.inactivityScore - 1 - recovery)
    return validator.inactivityScore === 0
      ? validator
      : Validator({ ...validator, inactivityScore })
  })
  const afterMiss = memoised((validator) => {
    const inactivityScore = Math.max(0, validator.inactivityScore + inactivityScoreBias - recovery)
    if (inactivityScore === 0 && validator.inactivityScore === 0) return validator
    const penalty = Math.floor((validator.effectiveBalance * inactivityScore) / denominator)
    return Validator({
      ...validator,
      inactivityScore,
      balance: Math.max(0, validator.balance - penalty),
    })
  })
  updateValidators(state, (validator, index) => {
    if (validator.slashed) return afterMiss(validator)
    if (!isActive(validator, epoch - 1)) return validator
    return hasFlag(state.previousParticipation, index) ? afterVote(validator) : afterMiss(validator)
  })
}

/** The part of `process_registry_updates` that removes validators. */
function processEjections(state: Draft, epoch: number, parameters: GasperParameters): void {
  updateValidators(state, (validator) =>
    validator.effectiveBalance <= ejectionBalance
      ? initiateExit(state, validator, epoch, parameters)
      : validator,
  )
}

function processEffectiveBalanceUpdates(state: Draft): void {
  const lowered = memoised((validator) =>
    Validator({
      ...validator,
      effectiveBalance: validator.balance - (validator.balance % gweiPerEth),
    }),
  )
  updateValidators(state, (one) =>
    one.balance + hysteresis < one.effectiveBalance ? lowered(one) : one,
  )
}

/** Validators with the same history stay one object, which saves most of the memory of a long leak. */
function memoised(
  update: (validator: Validator) => Validator,
): (validator: Validator) => Validator {
  const results = new Map<Validator, Validator>()
  return (validator) => {
    if (!results.has(validator)) results.set(validator, update(validator))
    return results.get(validator) as Validator
  }
}

/** Keeps the list itself if no validator changes, so that most states share one. */
function updateValidators(
  state: Draft,
  update: (validator: Validator, index: ValidatorIndex) => Validator,
): void {
  const updated = state.validators.map(update)
  if (updated.some((validator, index) => validator !== state.validators[index]))
    state.validators = updated
}

/** Puts a validator into the exit queue, unless it is there already. */
function initiateExit(
  state: Draft,
  validator: Validator,
  epoch: number,
  parameters: GasperParameters,
): Validator {
  if (validator.exitEpoch !== undefined) return validator
  const churn = parameters.exitChurnEth * gweiPerEth
  if (state.earliestExitEpoch < epoch + 1 + maxSeedLookahead) {
    state.earliestExitEpoch = epoch + 1 + maxSeedLookahead
    state.exitBalanceToConsume = churn
  }
  if (validator.effectiveBalance > state.exitBalanceToConsume) {
    state.earliestExitEpoch += 1
    state.exitBalanceToConsume += churn
  }
  state.exitBalanceToConsume -= validator.effectiveBalance
  return Validator({ ...validator, exitEpoch: state.earliestExitEpoch })
}

// ── Block processing. Each function returns whether its operation is valid. ──

function processBlock(state: Draft, block: Block, parameters: GasperParameters): boolean {
  if (state.validators[block.proposer]?.slashed !== false) return false
  state.root = block.id
  if (block.slot % parameters.slotsPerEpoch === 0) state.currentTarget = block.id
  return (
    block.proposerSlashings.every((one) => slashAny(state, proposerOffenders(one), parameters)) &&
    block.attesterSlashings.every((one) => slashAny(state, attesterOffenders(one), parameters)) &&
    block.attestations.every((one) => processAttestation(state, one, parameters))
  )
}

function proposerOffenders({ first, second }: ProposerSlashing): ValidatorIndex[] {
  const conflict =
    first.slot === second.slot && first.proposer === second.proposer && first.root !== second.root
  return conflict ? [first.proposer] : []
}

/** `slash_validator` for each offender that is not slashed yet. Evidence is invalid if there is none. */
function slashAny(
  state: Draft,
  offenders: readonly ValidatorIndex[],
  parameters: GasperParameters,
): boolean {
  const before = state.validators
  const epoch = epochAt(state.slot, parameters)
  updateValidators(state, (validator, index) => {
    if (validator.slashed || !offenders.includes(index)) return validator
    const penalty = Math.floor(validator.effectiveBalance / minSlashingPenaltyQuotient)
    const balance = Math.max(0, validator.balance - penalty)
    return Validator({
      ...initiateExit(state, validator, epoch, parameters),
      slashed: true,
      balance,
    })
  })
  return state.validators !== before
}

function processAttestation(
  state: Draft,
  attestation: Attestation,
  parameters: GasperParameters,
): boolean {
  if (!mayInclude(state, attestation, parameters)) return false
  const isCurrent = attestation.target.epoch === epochAt(state.slot, parameters)
  if (attestation.target.root !== (isCurrent ? state.currentTarget : state.previousTarget))
    return true
  const field = isCurrent ? 'currentParticipation' : 'previousParticipation'
  const participation = state[field].slice()
  for (const index of attestation.validators) {
    participation[index >> 5] = (participation[index >> 5] as number) | (1 << (index & 31))
  }
  state[field] = participation
  return true
}

/** It is of an earlier slot in this epoch or the previous one, and has that epoch's source. */
function mayInclude(
  state: Draft,
  { slot, source, target }: Attestation,
  parameters: GasperParameters,
): boolean {
  const age = epochAt(state.slot, parameters) - target.epoch
  return (
    slot < state.slot &&
    target.epoch === epochAt(slot, parameters) &&
    age <= 1 &&
    isSameCheckpoint(source, age === 0 ? state.currentJustified : state.previousJustified)
  )
}

/** Whether a block at the state's slot may include the attestation, and would count a new vote by it. */
export function addsVotes(
  state: BeaconState,
  attestation: Attestation,
  parameters: GasperParameters,
): boolean {
  const isCurrent = attestation.target.epoch === epochAt(state.slot, parameters)
  const participation = isCurrent ? state.currentParticipation : state.previousParticipation
  return (
    attestation.validators.some((index) => !hasFlag(participation, index)) &&
    attestation.target.root === (isCurrent ? state.currentTarget : state.previousTarget) &&
    mayInclude(state, attestation, parameters)
  )
}
