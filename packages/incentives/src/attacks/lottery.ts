import type { Random } from '@quorate/protocol-api'
import { type Branch, PolicyError, Race, respond } from '@quorate/user-chains/attacker'
import { type Block, LinkedBlock } from '@quorate/user-chains/block'
import type { Budget } from '@quorate/user-chains/budget'
import type { ChainView, MiningPolicy } from '@quorate/user-chains/declaration'
import {
  attackerNode,
  equalMiners,
  firstHonestNode,
  MinerGroup,
  nextFindMs,
  steadyMiners,
} from '@quorate/user-chains/miner-group'
import { ownBlockRejected } from '@quorate/user-chains/own-block'
import { lostPace, maxPaceFactor } from '@quorate/user-chains/pace/pace-limit'
import { RuleError, type Rules } from '@quorate/user-chains/rules'
import { BrokenChain } from './broken-chain.ts'
import { type FoundBlock, HonestNodes, roundOf } from './honest-nodes.ts'

// The model of Eyal and Sirer, without messages, disks or hashing: each round draws who finds the next block and
// when, and every published block reaches all miners at once. It is a few hundred times faster than the simulator.

export interface LotterySettings {
  /** α: the attacker's share of all hash power. */
  readonly hashShare: number
  /** γ: the share of the honest hash power that hears the attacker's answer before the block that provoked it. */
  readonly gamma: number
  /** The blocks of the chain that are not measured. */
  readonly warmUpBlocks: number
  /** The blocks in which the chain may still be far from its target, so that its pace is not judged. */
  readonly startUpBlocks: number
  /** The blocks that are measured, unless the budget ends first. */
  readonly blocks: number
  readonly batches: number
  /** After so many operations, the run ends as soon as it has measured about as many blocks as its warm-up has. */
  readonly shortenedAtOperations?: number
}

/** What consecutive blocks of the final chain have paid. */
export interface Batch {
  readonly blocks: number
  readonly attackerRewards: number
  readonly allRewards: number
  readonly elapsedMs: number
  /** How many more rounds the attacker won than its odds predict. The mean is 0, so this is a control variate. */
  readonly excessWins: number
  /** Likewise, how much longer the rounds took than expected, in units of each round's mean. */
  readonly excessTime: number
  /** Likewise, the product of the two in each round. It explains the noise of fees that build up over time. */
  readonly excessLongWins: number
}

export function blocksOf(batches: readonly Batch[]): number {
  return batches.reduce((sum, { blocks }) => sum + blocks, 0)
}

/** Far more than a tie lasts, even if the attacker prolongs it. */
const maxSplitRounds = 1_000
const maxStalledRounds = 2_000
/** Judging the pace takes about as long as a round. */
const paceCheckRounds = 16
/** A rule may start far from its target, but not this far. */
const maxStartingError = 1e6
/**
 * Under any rules, a majority can make the chain slow for a while, and then make up for the lost blocks in a burst. So a
 * majority has broken the pace only if the chain also has this many times the blocks that its age allows.
 */
const minScheduleFactor = 2
/** About 35,000 years. Beyond that, the search for a valid timestamp would lose its milliseconds in rounding. */
const maxTimeMs = 2 ** 50
/** Shorter batches would not be nearly independent. */
const minBatchBlocks = 20

class Lottery {
  readonly #rules: Rules
  readonly #policy: MiningPolicy
  readonly #settings: LotterySettings
  readonly #random: Random
  /** `far` hears an honest block before the attacker's answer to it, and `near` after. */
  readonly far: HonestNodes
  readonly #near: HonestNodes
  readonly #attacker: MinerGroup<number>
  readonly #groups: readonly MinerGroup<number>[]
  readonly #branch: Branch<number>
  /** By round: the true time, and the sums of the control variates. */
  readonly #atMs = [0]
  readonly #excessWins = [0]
  readonly #excessTime = [0]
  readonly #excessLongWins = [0]
  /** The last block that the two groups shared when they last disagreed, and the round since which it has been that. */
  #fork: FoundBlock | undefined = undefined
  #forkRound = 0
  /** The greatest height so far, and the honest blocks that were found since it was reached. */
  #maxHeight = 0
  #stalledRounds = 0

  constructor(rules: Rules, policy: MiningPolicy, settings: LotterySettings, random: Random) {
    this.#rules = rules
    this.#policy = policy
    this.#settings = settings
    this.#random = random
    const genesis = LinkedBlock.genesis(0)
    const { hashShare, gamma } = settings
    const nodesWith = (share: number) =>
      new HonestNodes(rules, genesis, equalMiners(rules, share * (1 - hashShare), firstHonestNode))
    this.far = nodesWith(1 - gamma)
    this.#near = gamma > 0 ? nodesWith(gamma) : this.far
    const own = steadyMiners([hashShare], attackerNode)
    this.#attacker = new MinerGroup(rules, own, genesis, this.far, policy)
    this.#groups = [...new Set([this.#attacker, this.#near.miners, this.far.miners])]
    this.#branch = { tip: genesis, secret: [] }
  }

  /** The height up to which no race can undo the chain any more. An author's policy may never end its race. */
  get settledHeight(): number {
    const { head } = this.far
    return Math.max(head.height >> 1, this.#branch.tip.commonAncestor(head).height)
  }

  /** @throws BrokenChain, or RuleError */
  round(): void {
    const { far } = this
    const [near, random] = [this.#near, this.#random]
    const effort = random.exponential(1)
    const fromMs = lastOf(this.#atMs)
    const atMs = nextFindMs(this.#rules, this.#groups, fromMs, effort)
    if (!(atMs < maxTimeMs)) throw this.#lostPace('slow')
    const ownRate = this.#attacker.rateAt(atMs)
    const nearRate = near === far ? 0 : near.miners.rateAt(atMs)
    const farRate = far.miners.rateAt(atMs)
    const rate = ownRate + nearRate + farRate
    const ticket = random.next() * rate
    const isOwn = ticket < ownRate
    const excessWin = (isOwn ? 1 : 0) - ownRate / rate
    this.#atMs.push(atMs)
    this.#excessTime.push(lastOf(this.#excessTime) + effort - 1)
    this.#excessWins.push(lastOf(this.#excessWins) + excessWin)
    this.#excessLongWins.push(lastOf(this.#excessLongWins) + excessWin * (effort - 1))
    const hash = random.next()
    const honestTicket = ticket - ownRate
    let block: FoundBlock
    if (isOwn) block = this.#attacker.blockAt(atMs, 0, hash)
    else if (honestTicket < nearRate)
      block = near.miners.blockAt(atMs, honestTicket / nearRate, hash)
    else block = far.miners.blockAt(atMs, (honestTicket - nearRate) / farRate, hash)
    block.data = this.#atMs.length - 1
    const nowMs = Math.floor(atMs)
    this.#spread(block, far.viewAt(nowMs), near.viewAt(nowMs))
    this.#checkAgreement(block.data)
    this.#checkGrowth(isOwn)
    if (block.data % paceCheckRounds === 0) this.#checkPace(atMs)
  }

  /** What the blocks that end in `last` have paid. */
  batchOf(last: FoundBlock, blocks: number): Batch {
    let attackerRewards = 0
    let allRewards = 0
    let before = last
    for (let i = 0; i < blocks; i += 1, before = before.ancestor(1)) {
      for (const payment of this.#rules.reward(before)) {
        allRewards += payment[1]
        if (payment[0] === attackerNode) attackerRewards += payment[1]
      }
    }
    const growthOf = (sums: number[]) =>
      (sums[roundOf(last)] as number) - (sums[roundOf(before)] as number)
    return {
      blocks,
      attackerRewards,
      allRewards,
      elapsedMs: growthOf(this.#atMs),
      excessWins: growthOf(this.#excessWins),
      excessTime: growthOf(this.#excessTime),
      excessLongWins: growthOf(this.#excessLongWins),
    }
  }

  /** Lets the attacker answer a new block, and gives each group the public blocks in its order. */
  #spread(block: FoundBlock, view: ChainView, nearView: ChainView): void {
    const { far } = this
    const [rules, near, branch] = [this.#rules, this.#near, this.#branch]
    const isOwn = block.maker === attackerNode
    if (isOwn) {
      branch.secret.push(block)
      branch.tip = block
    } else {
      far.hear(block, view)
      if (far.head === block.parent) throw ownBlockRejected('head', block)
    }
    const race = new Race(rules, branch, far.head, view, isOwn)
    for (const published of respond(this.#policy, race, branch)) {
      if (!far.has(published.parent) || !rules.valid(published, view)) break
      far.hear(published, view)
      if (near !== far) near.hear(published, nearView)
    }
    if (!isOwn && near !== far) near.hear(block, nearView)
    this.#attacker.tip = branch.tip
  }

  /** An attacker with a long lead can tie every block. That is no split, since the fork moves on with the chain. */
  #checkAgreement(round: number): void {
    const { head } = this.far
    const fork = head === this.#near.head ? undefined : head.commonAncestor(this.#near.head)
    if (fork !== this.#fork) [this.#fork, this.#forkRound] = [fork, round]
    if (!fork || round - this.#forkRound < maxSplitRounds) return
    const message = `the honest miners split after block ${fork.height}, and still followed two branches 1,000 blocks later`
    throw new BrokenChain('split', fork.height, message)
  }

  #checkGrowth(isOwn: boolean): void {
    const { height } = this.far.head
    if (!isOwn) this.#stalledRounds += 1
    if (height > this.#maxHeight) [this.#maxHeight, this.#stalledRounds] = [height, 0]
    if (this.#stalledRounds < maxStalledRounds) return
    const message = `the honest miners found 2,000 blocks, but the chain stayed at height ${this.#maxHeight}`
    throw new BrokenChain('stopped', this.#maxHeight, message)
  }

  #checkPace(nowMs: number): void {
    const { head } = this.far
    const { hashShare, startUpBlocks } = this.#settings
    const isStarting =
      head.height < startUpBlocks &&
      Math.max(head.difficulty, 1 / head.difficulty) < maxStartingError
    if (isStarting) return
    const paceBy = (timeMsOf: (block: Block) => number) =>
      lostPace(
        head.height,
        (steps) => timeMsOf(head.ancestor(steps)),
        nowMs,
        this.#rules.intervalMs,
      )
    // An attacker with a long lead publishes old blocks, and sometimes many at once. Neither changes the pace.
    const isSlow = paceBy(this.far.receivedAtMs) === 'slow'
    const isFast = paceBy((block) => this.#atMs[roundOf(block)] as number) === 'fast'
    const isAhead = head.height * this.#rules.intervalMs > minScheduleFactor * nowMs
    const failure = isSlow ? 'slow' : isFast && (hashShare < 0.5 || isAhead) && 'fast'
    if (failure) throw this.#lostPace(failure)
  }

  #lostPace(failure: 'slow' | 'fast'): BrokenChain {
    const { height } = this.far.head
    const message = `at height ${height}, the chain was more than ${maxPaceFactor} times too ${failure}`
    return new BrokenChain(failure, height, message)
  }
}

/**
 * @returns the batches, latest first. They are shorter if the budget has ended the run, and missing if they would be too short
 * @throws BrokenChain, also if a rule fails; PolicyError
 */
export function mineBatches(
  rules: Rules,
  policy: MiningPolicy,
  settings: LotterySettings,
  random: Random,
  budget: Budget,
): Batch[] {
  const { warmUpBlocks, blocks, batches, shortenedAtOperations = budget.operations } = settings
  const minBlocks = Math.min(blocks, Math.max(warmUpBlocks, 2 * minBatchBlocks * batches))
  const lottery = new Lottery(rules, policy, settings, random)
  const { far } = lottery
  try {
    while (!budget.isSpent) {
      const endHeight = warmUpBlocks + (budget.used < shortenedAtOperations ? blocks : minBlocks)
      if (far.head.height >= endHeight && lottery.settledHeight >= endHeight) break
      lottery.round()
    }
    const measured = Math.min(blocks, lottery.settledHeight - warmUpBlocks)
    const batchBlocks = Math.floor(measured / batches)
    if (batchBlocks < minBatchBlocks) return []
    const last = far.head.ancestor(far.head.height - warmUpBlocks - measured)
    return Array.from({ length: batches }, (_, i) =>
      lottery.batchOf(last.ancestor(i * batchBlocks), batchBlocks),
    )
  } catch (error) {
    if (!(error instanceof RuleError) || error instanceof PolicyError) throw error
    throw new BrokenChain('failed rule', far.head.height, error.message, { cause: error })
  }
}

const lastOf = (values: readonly number[]) => values[values.length - 1] as number
