import type { Random } from '../../model/index.ts'
import { type Branch, completeBlock, PolicyError, Race, respond } from '../attacker.ts'
import { type Block, LinkedBlock } from '../block.ts'
import type { ChainView, MiningPolicy } from '../declaration.ts'
import { nextBlockTimeMs } from '../next-block-time.ts'
import { ownBlockRejected } from '../own-block.ts'
import { lostPace, maxPaceFactor } from '../pace/pace-limit.ts'
import { RuleError, type Rules } from '../rules.ts'
import { BrokenChain } from './broken-chain.ts'
import { type FoundBlock, HonestMiners, roundOf } from './honest-miners.ts'

// The model of Eyal and Sirer, without messages, disks or hashing: each round draws who finds the next block and
// when, and every published block reaches all miners at once. It is a few hundred times faster than the simulator.

export interface LotterySettings {
  /** α: the attacker's share of all hash power. */
  readonly hashShare: number
  /** γ: the share of the honest hash power that hears the attacker's answer before the block that provoked it. */
  readonly gamma: number
  /** The blocks of the chain that are not measured. */
  readonly warmUpBlocks: number
  readonly batchBlocks: number
  readonly batches: number
}

/** What consecutive blocks of the final chain have paid. */
export interface Batch {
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

const attacker = 0
/** Far more than a tie lasts, even if the attacker prolongs it. */
const maxSplitRounds = 1_000
const maxStalledRounds = 2_000
/** Judging the pace takes about as long as a round. */
const paceCheckRounds = 16
/** A rule may start far from its target, but not this far. */
const maxStartingError = 1e6

class Lottery {
  readonly #rules: Rules
  readonly #policy: MiningPolicy
  readonly #settings: LotterySettings
  readonly #random: Random
  /** `far` hears an honest block before the attacker's answer to it, and `near` after. */
  readonly far: HonestMiners
  readonly #near: HonestMiners
  readonly #branch: Branch<number>
  /** Of the attacker's next block. */
  #ownDifficulty = 1
  /** The time for which the difficulties were computed, if they depend on it. */
  #ratedAtMs = 0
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
    this.far = new HonestMiners(rules, genesis)
    this.#near = settings.gamma > 0 ? new HonestMiners(rules, genesis) : this.far
    this.#branch = { tip: genesis, secret: [] }
  }

  /** Whether no race can undo the block at this height any more. An author's policy may never end its race. */
  hasSettled(height: number): boolean {
    const { head } = this.far
    if (head.height < height) return false
    return head.height > 2 * height || this.#branch.tip.commonAncestor(head).height >= height
  }

  /** @throws BrokenChain, or RuleError */
  round(): void {
    const { far } = this
    const [near, random] = [this.#near, this.#random]
    const effort = random.exponential(1)
    const atMs = this.#nextTimeMs(effort)
    const { hashShare, gamma } = this.#settings
    const ownRate = hashShare / this.#ownDifficulty
    const nearRate = ((1 - hashShare) * gamma) / near.difficulty
    const rate = this.#rate()
    const ticket = random.next() * rate
    const isOwn = ticket < ownRate
    const excessWin = (isOwn ? 1 : 0) - ownRate / rate
    this.#atMs.push(atMs)
    addTo(this.#excessTime, effort - 1)
    addTo(this.#excessWins, excessWin)
    addTo(this.#excessLongWins, excessWin * (effort - 1))
    const view = far.viewAt(Math.floor(atMs))
    const nearView = near === far ? view : near.viewAt(view.nowMs)
    const hash = random.next()
    const honestTicket = ticket - ownRate
    let block: FoundBlock
    if (isOwn) block = this.#ownBlock(view, hash)
    else if (honestTicket < nearRate) block = near.newBlock(nearView, honestTicket / nearRate, hash)
    else block = far.newBlock(view, (honestTicket - nearRate) / (rate - ownRate - nearRate), hash)
    block.data = this.#atMs.length - 1
    this.#spread(block, view, nearView)
    this.#checkAgreement(block.data)
    this.#checkGrowth(isOwn)
    if (block.data % paceCheckRounds === 0) this.#checkPace(atMs)
  }

  /** What the blocks that end in `last` have paid. */
  batchOf(last: FoundBlock, blocks: number): Batch {
    let attackerRewards = 0
    let allRewards = 0
    let before = last
    for (let i = 0; i < blocks; i += 1, before = before.parent) {
      for (const payment of this.#rules.reward(before)) {
        allRewards += payment[1]
        if (payment[0] === attacker) attackerRewards += payment[1]
      }
    }
    const growthOf = (sums: number[]) =>
      (sums[roundOf(last)] as number) - (sums[roundOf(before)] as number)
    return {
      attackerRewards,
      allRewards,
      elapsedMs: growthOf(this.#atMs),
      excessWins: growthOf(this.#excessWins),
      excessTime: growthOf(this.#excessTime),
      excessLongWins: growthOf(this.#excessLongWins),
    }
  }

  /** Whether the attacker faces the same difficulty as the honest miners, if its timestamps are true. */
  get #isOnHead(): boolean {
    return this.#branch.tip === this.far.head && !this.#rules.hasReadMaker
  }

  /** The expected blocks of all miners per interval. */
  #rate(): number {
    const { hashShare, gamma } = this.#settings
    const honestRate = gamma / this.#near.difficulty + (1 - gamma) / this.far.difficulty
    return hashShare / this.#ownDifficulty + (1 - hashShare) * honestRate
  }

  /** When the next block is found. Afterwards, all difficulties are those of that time. */
  #nextTimeMs(effort: number): number {
    const rules = this.#rules
    const { tip } = this.#branch
    const fromMs = this.#atMs[this.#atMs.length - 1] as number
    this.#ownDifficulty = this.#isOnHead
      ? this.far.difficulty
      : rules.uncheckedDifficulty(tip, attacker, Math.floor(fromMs))
    if (!rules.hasReadTimestamp) return fromMs + (effort * rules.intervalMs) / this.#rate()
    const atMs = nextBlockTimeMs(this.#rateAt, fromMs, effort, rules.intervalMs)
    if (atMs !== this.#ratedAtMs) this.#rateAt(atMs)
    return atMs
  }

  readonly #rateAt = (atMs: number): number => {
    const { far } = this
    this.#ratedAtMs = atMs
    const view = far.viewAt(Math.floor(atMs))
    far.updateDifficulty(view)
    if (this.#near !== far) this.#near.updateDifficulty(this.#near.viewAt(view.nowMs))
    const isLikeHonest = this.#isOnHead && !this.#policy.timeMs
    this.#ownDifficulty = isLikeHonest ? far.difficulty : this.#ownBlock(view, 0.5).difficulty
    return this.#rate()
  }

  #ownBlock(view: ChainView, hash: number): FoundBlock {
    const block = new LinkedBlock(this.#branch.tip, attacker, view.nowMs, this.#ownDifficulty, hash)
    this.#rules.stamp(block, view.nowMs)
    completeBlock(this.#rules, this.#policy, block, view)
    return block
  }

  /** Lets the attacker answer a new block, and gives each group the public blocks in its order. */
  #spread(block: FoundBlock, view: ChainView, nearView: ChainView): void {
    const { far } = this
    const [rules, near, branch] = [this.#rules, this.#near, this.#branch]
    const isOwn = block.maker === attacker
    if (isOwn) {
      branch.secret.push(block)
      branch.tip = block
    } else {
      far.hear(block, view, near)
      if (far.head === block.parent) throw ownBlockRejected('head', block)
    }
    const race = new Race(rules, branch, far.head, view, isOwn)
    for (const published of respond(this.#policy, race, branch)) {
      if (!far.has(published.parent) || !rules.valid(published, view)) break
      far.hear(published, view, near)
      if (near !== far) near.hear(published, nearView, far)
    }
    if (!isOwn && near !== far) near.hear(block, nearView, far)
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
    const { head, difficulty } = this.far
    const isStarting =
      head.height < this.#settings.warmUpBlocks &&
      Math.max(difficulty, 1 / difficulty) < maxStartingError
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
    const failure = isSlow ? 'slow' : isFast && 'fast'
    if (!failure) return
    const message = `at height ${head.height}, the chain was more than ${maxPaceFactor} times too ${failure}`
    throw new BrokenChain(failure, head.height, message)
  }
}

/** @throws BrokenChain, also if a rule fails; PolicyError */
export function mineBatches(
  rules: Rules,
  policy: MiningPolicy,
  settings: LotterySettings,
  random: Random,
): Batch[] {
  const { warmUpBlocks, batchBlocks, batches } = settings
  const endHeight = warmUpBlocks + batchBlocks * batches
  const lottery = new Lottery(rules, policy, settings, random)
  const { far } = lottery
  try {
    while (!lottery.hasSettled(endHeight)) lottery.round()
    const last = far.head.ancestor(far.head.height - endHeight)
    return Array.from({ length: batches }, (_, i) =>
      lottery.batchOf(last.ancestor(i * batchBlocks), batchBlocks),
    )
  } catch (error) {
    if (!(error instanceof RuleError) || error instanceof PolicyError) throw error
    throw new BrokenChain('failed rule', far.head.height, error.message)
  }
}

function addTo(sums: number[], value: number): void {
  sums.push((sums[sums.length - 1] as number) + value)
}
