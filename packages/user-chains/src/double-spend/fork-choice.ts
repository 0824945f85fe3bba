import { Random } from '@quorate/protocol-api'
import { Budget, budgets } from '../budget.ts'
import { attackerNode, equalMiners, firstHonestNode, steadyMiners } from '../miner-group.ts'
import { RuleError, type Rules } from '../rules.ts'
import { BranchMiners } from './branch-miners.ts'
import { drawBase, type History, mineHistory } from './history.ts'
import type { Fork, FoundBlock } from './observer.ts'
import { switchesTo } from './reorg.ts'

// Whether work decides between two branches. A small miner's branch has a low difficulty once the rule has reacted, so
// it is long and has little work. The probe mines such a branch, and offers it to a node whose branch has more work.
// The blocks have true timestamps, and there are no stale blocks, which GHOST and uncles rightly count as work.

/** A reorg in which a node left its branch for a branch with less work. */
export interface LessWorkWin {
  /** The blocks of the winning branch, since the fork. */
  readonly blocks: number
  /** The blocks of the branch that the node left. */
  readonly undoneBlocks: number
  /** The work of the winning branch, as a share of the work of the branch that the node left. */
  readonly workShare: number
}

export interface ForkChoice {
  /** The deepest such reorg that was seen. */
  readonly lessWork: LessWorkWin | null
  /** Whether the longest branch that was offered has won such a reorg. If not, a checkpoint may limit their depth. */
  readonly isUnlimited: boolean
  /** Whether the budget ended before the difficulty of the small miner's branch could fall. */
  readonly isCutShort: boolean
}

const smallShare = 0.1
/** The fork may be anywhere in a period, so the second retarget is the first that sees only the small miner. */
const probedPeriods = 3
const minProbedBlocks = 1_024
/** A branch that is this many times as long as one with more work has tempted any rule that counts blocks. */
const enoughLengthFactor = 2
/** A branch has clearly less work if it lacks this share of a block. */
const minMissingBlocks = 0.5
const historyBudgetShare = 1 / 4
/** A rule may lower the difficulty only after a long time without a block. So a second branch begins this many intervals late. */
const pauseBlocks = 10_000

const workDecides: ForkChoice = { lessWork: null, isUnlimited: false, isCutShort: false }

/** @param periodBlocks as from `periodOf` */
export function probeForkChoice(
  rules: Rules,
  periodBlocks: number,
  seed: number,
  budgetFactor: number,
): ForkChoice {
  if (!rules.declared.head) return workDecides
  const budget = new Budget(Math.max(1, budgetFactor) * budgets.forkChoice)
  try {
    const random = new Random(seed).split('fork choice')
    const history = mineHistory(rules, random, budget.part(historyBudgetShare))
    const steady = probe(new UnevenFork(history, 0, random, budget), periodBlocks)
    if (steady.lessWork || steady.isCutShort) return steady
    const paused = probe(new UnevenFork(history, pauseBlocks * rules.intervalMs, random, budget), 0)
    return paused.lessWork ? paused : steady
  } catch (error) {
    // The other steps report a rule that fails.
    if (error instanceof RuleError) return workDecides
    throw error
  }
}

function probe(fork: UnevenFork, periodBlocks: number): ForkChoice {
  const found = { ...workDecides }
  try {
    for (let blocks = 1; ; blocks *= 2) {
      const heavierBlocks = fork.grow(blocks)
      if (heavierBlocks === undefined) return { ...found, isCutShort: !found.lessWork }
      const win = fork.offer(Math.max(heavierBlocks, blocks - 1)) ?? fork.offer(heavierBlocks)
      Object.assign(found, { lessWork: win ?? found.lessWork, isUnlimited: win !== undefined })
      const hasFallen = blocks >= enoughLengthFactor * heavierBlocks
      if (blocks >= minProbedBlocks && (hasFallen || blocks >= probedPeriods * periodBlocks))
        return found
    }
  } catch (error) {
    if (error instanceof RuleError) return found
    throw error
  }
}

/** The branch of a small miner, and that of all the hash power. Each grows on its own clock. */
class UnevenFork {
  readonly #fork: Fork
  readonly #small: BranchMiners
  readonly #honest: BranchMiners
  readonly #random: Random
  readonly #budget: Budget

  /** @param pauseMs the time before the small miner begins */
  constructor(history: History, pauseMs: number, random: Random, budget: Budget) {
    const { rules } = history
    const base = drawBase(history, random)
    const fork: Fork = { rules, history: history.blocks, base, honest: [], secret: [] }
    this.#fork = fork
    this.#small = new BranchMiners(fork, fork.secret, steadyMiners([smallShare], attackerNode))
    this.#honest = new BranchMiners(fork, fork.honest, equalMiners(rules, 1, firstHonestNode))
    this.#random = random
    this.#budget = budget
    if (pauseMs > 0) this.#small.findAlone((base.data as number) + pauseMs, random)
  }

  /**
   * Mines the small miner's branch to this length.
   * @returns the fewest honest blocks that have clearly more work; undefined if the budget ends first
   */
  grow(blocks: number): number | undefined {
    const { honest, secret } = this.#fork
    const isHeavier = ({ work, difficulty }: FoundBlock) =>
      work - minMissingBlocks * difficulty > this.#small.tip.work
    while (secret.length < blocks || honest.length < blocks - 1 || !isHeavier(this.#honest.tip)) {
      if (this.#budget.isSpent) return undefined
      const miners = secret.length < blocks ? this.#small : this.#honest
      miners.findAlone(miners.tip.data as number, this.#random)
    }
    return honest.findIndex(isHeavier) + 1
  }

  /** Offers the small miner's branch to a node that has so many honest blocks: all at once, and as they were found. */
  offer(undoneBlocks: number): LessWorkWin | undefined {
    const fork = { ...this.#fork, honest: this.#fork.honest.slice(0, undoneBlocks) }
    const [head, { tip }, { base }] = [fork.honest.at(-1) as FoundBlock, this.#small, fork]
    const nowMs = Math.max(head.data as number, tip.data as number)
    if (!switchesTo(fork, nowMs, nowMs) && !switchesTo(fork, 0, nowMs)) return undefined
    const workShare = (tip.work - base.work) / (head.work - base.work)
    return { blocks: fork.secret.length, undoneBlocks, workShare }
  }
}
