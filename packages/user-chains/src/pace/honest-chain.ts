import type { Random } from '@quorate/protocol-api'
import { LinkedBlock, noBlocks } from '../block.ts'
import { type GroupMember, MinerGroup, nextFindMs } from '../miner-group.ts'
import type { KnownBlocks } from '../rule-arguments.ts'
import type { Rules } from '../rules.ts'
import { paceWindowBlocks } from './pace-limit.ts'

/** A chain that is this much faster or slower than its target has run away, and times would soon be lost in rounding. */
const runawayFactor = 1e9

/** The chain of honest miners that hear each block at once. It has no forks. */
export class HonestChain {
  /** By height: the true time at which each block was found. */
  readonly foundMs = [0]
  /** Its rates are those of the moment at which the head was found. */
  readonly miners: MinerGroup
  readonly #rules: Rules
  readonly #random: Random
  readonly #groups: readonly MinerGroup[]

  constructor(rules: Rules, random: Random) {
    this.#rules = rules
    this.#random = random
    const viewAt = (nowMs: number) => {
      clockMs = nowMs
      return rules.viewAt(nowMs, known)
    }
    let clockMs = 0
    const known: KnownBlocks = {
      children: (block) => {
        const steps = this.head.height - block.height - 1
        return steps < 0 ? noBlocks : [this.head.ancestor(steps)]
      },
      receivedAtMs: (block) => Math.floor(this.foundMs[block.height] ?? clockMs),
    }
    this.miners = new MinerGroup(rules, [], LinkedBlock.genesis(undefined), { viewAt })
    this.#groups = [this.miners]
  }

  get head(): LinkedBlock {
    return this.miners.tip
  }

  get nowMs(): number {
    return this.foundMs[this.foundMs.length - 1] as number
  }

  get hasRunAway(): boolean {
    const startMs = this.foundMs[this.head.height - paceWindowBlocks]
    if (startMs === undefined) return false
    const factor = (this.nowMs - startMs) / (paceWindowBlocks * this.#rules.intervalMs)
    return factor > runawayFactor || factor * runawayFactor < 1
  }

  /**
   * Adds a block.
   * @param effort the block's hashes, as a multiple of their expected number
   * @throws RuleError
   */
  mine(members: readonly GroupMember[], effort = this.#random.exponential(1)): void {
    const { miners } = this
    miners.members = members
    const atMs = nextFindMs(this.#rules, this.#groups, this.nowMs, effort)
    miners.tip = miners.blockAt(atMs, this.#random.next(), this.#random.next())
    this.foundMs.push(atMs)
  }
}
