/**
 * Who attests and who proposes in each slot. Ethereum draws both from randomness on the chain (RANDAO); here
 * they follow from a public seed, so an attacker can look ahead but cannot influence them.
 */
import { finish, mix, type NodeId, Random } from '@quorate/protocol-api'
import { epochAt, isActive, maxEffectiveBalance, type Validator } from './beacon-state.ts'
import type { ValidatorIndex } from './gasper.messages.ts'
import type { GasperParameters } from './gasper.parameters.ts'

const maxCachedEpochs = 8

/** The duties of one run. They are the same for all nodes, which share this object through the arena. */
export class Duties {
  /** Node i has the validators from `firstValidators[i]` up to, but excluding, `firstValidators[i + 1]`. */
  readonly firstValidators: readonly number[]
  private readonly parameters: GasperParameters
  /** By epoch and validator: the slot in which it attests. */
  private readonly shufflings = new Map<number, readonly number[]>()

  constructor(parameters: GasperParameters, stakes: readonly number[]) {
    this.parameters = parameters
    const total = stakes.reduce((sum, stake) => sum + stake, 0)
    let below = 0
    this.firstValidators = [0, ...stakes].map((stake) => {
      below += stake
      return Math.round((parameters.validators * below) / total)
    })
  }

  /** The node that has a validator; -1 if there is no such validator. */
  ownerOf(index: ValidatorIndex): NodeId {
    const { firstValidators } = this
    for (let node = 0; node + 1 < firstValidators.length; node += 1) {
      if (index < (firstValidators[node + 1] as number)) return node
    }
    return -1
  }

  /** A node's validators in a slot's committee, in ascending order. */
  committeeAt(slot: number, node: NodeId): ValidatorIndex[] {
    const slots = this.shufflingAt(slot)
    const committee: ValidatorIndex[] = []
    const end = this.firstValidators[node + 1] as number
    for (let index = this.firstValidators[node] as number; index < end; index += 1) {
      if (slots[index] === slot) committee.push(index)
    }
    return committee
  }

  isInCommittee(index: ValidatorIndex, slot: number): boolean {
    return this.shufflingAt(slot)[index] === slot
  }

  private shufflingAt(slot: number): readonly number[] {
    const { validators, slotsPerEpoch, shuffleSeed } = this.parameters
    const epoch = epochAt(slot, this.parameters)
    const known = this.shufflings.get(epoch)
    if (known) return known
    const slots: number[] = []
    for (let index = 0; index < validators; index += 1)
      slots.push(epoch * slotsPerEpoch + (index % slotsPerEpoch))
    if (shuffleSeed !== 0) new Random(shuffleSeed).split(epoch).shuffle(slots)
    if (this.shufflings.size === maxCachedEpochs) this.shufflings.clear()
    this.shufflings.set(epoch, slots)
    return slots
  }

  /**
   * `compute_proposer_index`: an active validator, with a probability in proportion to its effective balance.
   * Undefined if all have exited.
   * @param validators those of a state in the slot's epoch
   */
  proposerAt(slot: number, validators: readonly Validator[]): ValidatorIndex | undefined {
    const { shuffleSeed } = this.parameters
    if (shuffleSeed === 0) return this.firstValidators[slot % (this.firstValidators.length - 1)]
    const epoch = epochAt(slot, this.parameters)
    if (!validators.some((one) => isActive(one, epoch) && one.effectiveBalance > 0))
      return undefined
    for (let round = 0; ; round += 2) {
      const index = Math.floor(draw(shuffleSeed, slot, round) * validators.length)
      const candidate = validators[index] as Validator
      const threshold = draw(shuffleSeed, slot, round + 1) * maxEffectiveBalance
      if (isActive(candidate, epoch) && candidate.effectiveBalance > threshold) return index
    }
  }
}

/** A pseudorandom number in [0, 1). */
function draw(seed: number, slot: number, round: number): number {
  return (finish(mix(mix(seed | 0, slot), round)) >>> 0) / 2 ** 32
}
