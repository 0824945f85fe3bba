import type { NodeId } from '@quorate/protocol-api'
import { completeBlock } from './attacker.ts'
import { LinkedBlock } from './block.ts'
import { countOperations, operationsPerCall } from './budget.ts'
import type { ChainView, MiningPolicy } from './declaration.ts'
import { nextBlockTimeMs } from './next-block-time.ts'
import { stampHonestly } from './own-block.ts'
import type { Rules } from './rules.ts'

// Mining without messages, disks or hashing, for all analyses of a chain's rules. An analysis decides which group
// finds the next block, and who learns of that block.

export const attackerNode = 0
export const firstHonestNode = 1

/** A miner's hash power, which may depend on the difficulty that it faces. All miners together normally have 1. */
type HashPower = (difficulty: number) => number

export interface GroupMember {
  readonly maker: NodeId
  readonly hashPower: HashPower
}

/** Miners that mine whatever the difficulty is, with the given powers. They are the nodes from `firstMaker` on. */
export function steadyMiners(powers: readonly number[], firstMaker = 0): GroupMember[] {
  return powers.map((power, i) => ({ maker: firstMaker + i, hashPower: () => power }))
}

/** The nodes from `firstMaker` on, with equal parts of a hash power. */
export function equalMiners({ nodes }: Rules, power: number, firstMaker = 0): GroupMember[] {
  const count = Math.max(1, nodes - firstMaker)
  return steadyMiners(new Array<number>(count).fill(power / count), firstMaker)
}

/** Miners that know the same blocks, and extend the same tip. */
export class MinerGroup<Data = unknown> {
  /** By member: its difficulty and its blocks per interval, as of the last call of `rateAt`. */
  readonly difficulties: number[] = []
  readonly rates: number[] = []
  readonly #rules: Rules
  readonly #known: { viewAt(nowMs: number): ChainView }
  readonly #policy: MiningPolicy | undefined
  #members: readonly GroupMember[]
  #tip: LinkedBlock<Data>
  /** The sum of the rates, and the time for which it was computed. The time is undefined if the sum is out of date. */
  #rate = 0
  #ratedAtMs: number | undefined = undefined

  /** @param policy chooses the timestamps and the uncles, if the miners cheat */
  constructor(
    rules: Rules,
    members: readonly GroupMember[],
    tip: LinkedBlock<Data>,
    known: { viewAt(nowMs: number): ChainView },
    policy?: MiningPolicy,
  ) {
    this.#rules = rules
    this.#members = members
    this.#tip = tip
    this.#known = known
    this.#policy = policy?.timeMs || policy?.uncles ? policy : undefined
  }

  get tip(): LinkedBlock<Data> {
    return this.#tip
  }

  set tip(block: LinkedBlock<Data>) {
    if (block !== this.#tip) this.#ratedAtMs = undefined
    this.#tip = block
  }

  set members(members: readonly GroupMember[]) {
    if (members !== this.#members) this.#ratedAtMs = undefined
    this.#members = members
  }

  /**
   * The expected blocks per interval.
   * @throws RuleError
   */
  rateAt(atMs: number): number {
    const rules = this.#rules
    const nowMs = Math.floor(atMs)
    if (this.#ratedAtMs !== undefined && (!rules.hasReadTimestamp || this.#ratedAtMs === nowMs))
      return this.#rate
    const members = this.#members
    let rate = 0
    let difficulty = 0
    for (let i = 0; i < members.length; i += 1) {
      const { maker, hashPower } = members[i] as GroupMember
      if (i === 0 || rules.hasReadMaker) difficulty = this.#difficultyOf(maker, nowMs)
      this.difficulties[i] = difficulty
      this.rates[i] = hashPower(difficulty) / difficulty
      rate += this.rates[i] as number
    }
    this.#rate = rate
    this.#ratedAtMs = nowMs
    return rate
  }

  /**
   * The block that the group finds at this time. The tip stays as it is.
   * @param ticket a uniform number in [0, 1), which chooses the miner
   * @throws RuleError
   */
  blockAt(atMs: number, ticket: number, hash: number): LinkedBlock<Data> {
    const members = this.#members
    let winner = 0
    let left = ticket * this.rateAt(atMs) - (this.rates[0] as number)
    while (left >= 0 && winner < members.length - 1) left -= this.rates[++winner] as number
    const { maker } = members[winner] as GroupMember
    return this.#blockOf(maker, Math.floor(atMs), this.difficulties[winner] as number, hash)
  }

  #difficultyOf(maker: NodeId, nowMs: number): number {
    const rules = this.#rules
    if (!rules.hasReadTimestamp) {
      const difficulty = rules.uncheckedDifficulty(this.#tip, maker, nowMs)
      if (!rules.hasReadTimestamp) return difficulty
    }
    // The block's timestamp may not be the miner's clock.
    return this.#blockOf(maker, nowMs, 1, 0.5).difficulty
  }

  #blockOf(maker: NodeId, nowMs: number, difficulty: number, hash: number): LinkedBlock<Data> {
    const rules = this.#rules
    countOperations(operationsPerCall)
    const block = new LinkedBlock(this.#tip, maker, nowMs, difficulty, hash)
    const view = this.#known.viewAt(nowMs)
    rules.stamp(block, nowMs)
    if (this.#policy) completeBlock(rules, this.#policy, block, view, rules.timestampLimits)
    else {
      block.uncles = rules.uncles(this.#tip, view)
      stampHonestly(rules, block, view, rules.timestampLimits)
    }
    return block
  }
}

/**
 * When one of the groups finds the next block.
 * @param effort the block's hashes, as a multiple of their expected number
 * @throws RuleError
 */
export function nextFindMs(
  rules: Rules,
  groups: readonly Pick<MinerGroup, 'rateAt'>[],
  fromMs: number,
  effort: number,
): number {
  const rate = totalRate(groups, fromMs)
  if (!rules.hasReadTimestamp) return fromMs + (effort * rules.intervalMs) / rate
  return nextBlockTimeMs((atMs) => totalRate(groups, atMs), fromMs, effort, rules.intervalMs)
}

function totalRate(groups: readonly Pick<MinerGroup, 'rateAt'>[], atMs: number): number {
  let rate = 0
  for (let i = 0; i < groups.length; i += 1) rate += (groups[i] as MinerGroup).rateAt(atMs)
  return rate
}
