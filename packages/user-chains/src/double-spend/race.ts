import { pow } from '@quorate/primitives/exact-math'
import type { Random } from '@quorate/protocol-api'
import { actionOf, Race } from '../attacker.ts'
import type { Budget } from '../budget.ts'
import type { MiningPolicy } from '../declaration.ts'
import {
  attackerNode,
  equalMiners,
  firstHonestNode,
  nextFindMs,
  steadyMiners,
} from '../miner-group.ts'
import { ViewOfMaker } from '../rule-arguments.ts'
import { BranchMiners } from './branch-miners.ts'
import { drawBase, type History } from './history.ts'
import { allOf, type Fork, type FoundBlock, Observer } from './observer.ts'
import { Draws, type Ratios, type Sampler } from './sampling.ts'
import { blocksUntilRejoined, isSplitByValidity, splitBlocks } from './split.ts'

// One attempt to double spend, as in Rosenfeld, "Analysis of Hashrate-Based Double Spending" (2012). The attacker has
// mined one block in advance, and the payment is in the first honest block beside it. The attacker's policy may publish
// blocks early, but never one that would make the honest nodes switch. A race just asks whether the whole branch would
// make them switch, and then goes on, so that one race answers for every number of confirmations.

export interface RaceSettings {
  readonly history: History
  readonly hashShare: number
  readonly policy: MiningPolicy
  /** The numbers of confirmations, in ascending order. */
  readonly depths: readonly number[]
  /** Neither branch gets longer than this. */
  readonly maxBlocks: number
}

/** Each event has the likelihood ratios of the moment at which it happened. */
export interface RaceOutcome {
  /** For the first of the depths: as many as the attacker could undo. */
  readonly undone: Ratios[]
  finalUndone: Ratios | undefined
  split: Ratios | undefined
  end: Ratios
  /** The confirmations with which the payment became final. */
  finalDepth: number | undefined
  /** Whether the honest nodes have refused a branch with more work. */
  wasRefused: boolean
  /** Whether they would have switched to a branch without more work. */
  wonWithoutWork: boolean
  /** Whether the race was ended because it had become too unlikely to matter. */
  isNegligible: boolean
  /** Whether the budget ended the race. */
  isUnfinished: boolean
  /** Whether a rule has asked which blocks the honest nodes have, or when they arrived. */
  hasReadView: boolean
  /** On both branches. */
  blocks: number
  /** The chance that the attacker would have got the most work after the end. */
  catchUpChance: number
}

/** A race that a sampler has made this much more likely adds at most the inverse to any chance. */
const maxRatio = 1e10
/** A difference in work below this share of a block is a rounding error. */
const workTolerance = 1e-6
/** After a search for a split that took more blocks than this, the next one waits as long. */
const maxCheapSearchBlocks = 8
/** This far behind in both work and height, the attacker asks `head` only once in as many blocks, to save time. */
const farBehindBlocks = 16
const stopped = steadyMiners([0], attackerNode)

class PaymentRace {
  readonly outcome: RaceOutcome
  readonly #settings: RaceSettings
  readonly #random: Random
  readonly #draws: Draws
  readonly #fork: Fork
  readonly #honest: BranchMiners
  readonly #attacker: BranchMiners
  /** What the honest nodes have of the attacker's branch. */
  readonly #published: {
    blocks: FoundBlock[]
    count: number
    receivedMs: number[]
    sinceMs: number
  }
  #atMs: number
  #nextSplitSearch = 0

  constructor(settings: RaceSettings, sampler: Sampler, random: Random) {
    const { history, hashShare, policy } = settings
    const { rules } = history
    const base = drawBase(history, random)
    const fork: Fork = { rules, history: history.blocks, base, honest: [], secret: [] }
    this.#settings = settings
    this.#random = random
    this.#draws = new Draws(sampler)
    this.#fork = fork
    this.#published = { blocks: fork.secret, count: 0, receivedMs: [], sinceMs: 0 }
    const others = equalMiners(rules, 1 - hashShare, firstHonestNode)
    this.#honest = new BranchMiners(fork, fork.honest, others, { other: this.#published })
    const own = steadyMiners([hashShare], attackerNode)
    this.#attacker = new BranchMiners(fork, fork.secret, own, {
      policy: citingBothBranches(fork, policy),
    })
    this.#atMs = base.data as number
    this.outcome = {
      undone: [],
      finalUndone: undefined,
      split: undefined,
      end: this.#draws,
      finalDepth: undefined,
      wasRefused: false,
      wonWithoutWork: false,
      isNegligible: false,
      isUnfinished: false,
      hasReadView: false,
      blocks: 0,
      catchUpChance: 0,
    }
  }

  run(budget: Budget): void {
    const { outcome } = this
    const { depths, history, maxBlocks } = this.#settings
    const { honest, secret } = this.#fork
    const [draws, random] = [this.#draws, this.#random]
    const groups = [this.#attacker.group, this.#honest.group] as const
    const nextMs = () => nextFindMs(history.rules, groups, this.#atMs, random.exponential(1))
    this.#atMs = nextMs()
    this.#attacker.find(this.#atMs, random)
    const hasFinal = history.finalDepth !== undefined
    while (outcome.undone.length < depths.length || (hasFinal && !outcome.finalUndone)) {
      const isConfirmed = honest.length >= (depths.at(-1) as number)
      outcome.isNegligible = Math.max(draws.even, draws.lucky) > maxRatio
      if (outcome.isNegligible) return
      if (secret.length >= maxBlocks) this.#attacker.group.members = stopped
      const isAllDue = isConfirmed && (!hasFinal || outcome.finalDepth !== undefined)
      const isAtLimit = honest.length >= maxBlocks || (secret.length >= maxBlocks && isAllDue)
      if (isAtLimit || budget.isSpent) {
        outcome.isUnfinished = !isAtLimit
        outcome.catchUpChance = this.#catchUpChance()
        return
      }
      const atMs = nextMs()
      this.#atMs = atMs
      const ownRate = groups[0].rateAt(atMs)
      const odds = ownRate / (ownRate + groups[1].rateAt(atMs))
      const isOwn = draws.isAttackers(odds, isConfirmed, random.next())
      const miners = isOwn ? this.#attacker : this.#honest
      miners.find(atMs, random)
      outcome.blocks += 1
      if (honest.length === 0) continue
      this.#judge(isOwn)
      this.#publish(isOwn)
      outcome.hasReadView ||= this.#honest.observer.hasBeenRead
    }
  }

  /** Unless the policy waits, it publishes every block that does not make the honest nodes switch. */
  #publish(foundByAttacker: boolean): void {
    const { policy } = this.#settings
    const { rules, secret } = this.#fork
    const published = this.#published
    if (!policy.act || published.count === secret.length) return
    const { tip: head, observer } = this.#honest
    const view = observer.viewAt(Math.floor(this.#atMs))
    const branch = { tip: this.#attacker.tip, secret: secret.slice(published.count) }
    if (actionOf(policy, new Race(rules, branch, head, view, foundByAttacker)) === 'wait') return
    for (const block of branch.secret) {
      if (!rules.valid(block, view)) return
      published.count = published.receivedMs.push(view.nowMs)
      if (rules.head(head, block, view) === head) continue
      published.receivedMs.pop()
      published.count -= 1
      return
    }
  }

  /** Records what the attacker would achieve if it published its branch now. */
  #judge(isOwn: boolean): void {
    const { outcome } = this
    const { depths, policy } = this.#settings
    const confirmations = this.#fork.honest.length
    if (!isOwn) this.#askFinal()
    const isFinalDue = outcome.finalDepth !== undefined && !outcome.finalUndone
    const isDepthDue = () => confirmations >= (depths[outcome.undone.length] ?? Number.NaN)
    // An honest block cannot make the secret branch win, so it matters only if the payment has become due with it.
    const isNew = isOwn || outcome.finalDepth === confirmations || depths.includes(confirmations)
    const isDue = isNew && (isFinalDue || isDepthDue())
    const [{ tip }, { tip: head }] = [this.#attacker, this.#honest]
    // An offline node gets the same branch whenever it is published, so the races of a secret branch find all splits.
    const maySplit = !policy.act && !outcome.split && tip.work > head.parent.work
    if (!isDue && !maySplit) return
    const lead = (tip.work - head.work) / head.difficulty
    const behind = Math.min(-lead, head.height - tip.height)
    if (behind > farBehindBlocks && tip.height % farBehindBlocks !== 0) return
    const prefers = this.#prefersTip()
    if (!prefers && maySplit) this.#searchSplit('head')
    if (prefers && !isDue) return
    if (!prefers || !this.#switches()) {
      if (prefers && maySplit) this.#searchSplit('valid')
      outcome.wasRefused ||= lead > workTolerance
      return
    }
    outcome.wonWithoutWork ||= lead <= 0
    const { ratios } = this.#draws
    while (isDepthDue()) outcome.undone.push(ratios)
    if (isFinalDue) outcome.finalUndone = ratios
  }

  #askFinal(): void {
    if (this.outcome.finalDepth !== undefined) return
    const { rules, base, honest } = this.#fork
    const { tip, observer } = this.#honest
    const final = rules.final(tip, observer.viewAt(Math.floor(this.#atMs)))
    if (final && final.height > base.height) this.outcome.finalDepth = honest.length
  }

  /** Whether `head` prefers the end of the secret branch. This costs one call, whereas `#switches` costs one per block. */
  #prefersTip(): boolean {
    const { rules, honest, secret } = this.#fork
    const nowMs = Math.floor(this.#atMs)
    const published = { ...this.#published, count: secret.length, sinceMs: nowMs }
    const node = new Observer(this.#fork, [allOf(honest), published])
    const head = rules.head(this.#honest.tip, this.#attacker.tip, node.viewAt(nowMs))
    this.outcome.hasReadView ||= node.hasBeenRead
    return head !== this.#honest.tip
  }

  /** Whether an honest node that receives the secret branch, block by block, ends on it. */
  #switches(): boolean {
    const { base, honest, secret } = this.#fork
    const nowMs = Math.floor(this.#atMs)
    const published = { ...this.#published, sinceMs: nowMs }
    const node = new Observer(this.#fork, [allOf(honest), published])
    const head = node.receive(published, this.#honest.tip, nowMs)
    return head === secret[head.height - base.height - 1]
  }

  /** @param refusedBy the rule by which the honest nodes refuse the secret branch */
  #searchSplit(refusedBy: 'head' | 'valid'): void {
    const fork = this.#fork
    const found = fork.honest.length + fork.secret.length
    if (found < this.#nextSplitSearch) return
    const search = [fork, this.#atMs, this.#random] as const
    const blocks = refusedBy === 'head' ? blocksUntilRejoined(...search) : splitBlocks
    const isSplit = refusedBy === 'head' ? blocks === splitBlocks : isSplitByValidity(...search)
    if (isSplit) this.outcome.split = this.#draws.ratios
    if (blocks > maxCheapSearchBlocks) this.#nextSplitSearch = found + blocks
  }

  /** The gambler's ruin, as in Nakamoto's paper. */
  #catchUpChance(): number {
    const { hashShare } = this.#settings
    const [{ tip }, { tip: head }] = [this.#attacker, this.#honest]
    const behind = (head.work - tip.work) / Math.max(tip.difficulty, head.difficulty)
    if (hashShare >= 0.5 || behind < 0) return 1
    const chance = pow(hashShare / (1 - hashShare), Math.floor(behind + workTolerance) + 1)
    return chance * maxRatio > 1 ? chance : 0
  }
}

/**
 * The attacker may cite honest blocks as uncles, which matters if uncles add weight. Its other rules see only its own
 * branch, since a checkpoint in the rule `valid` would keep it from mining at all.
 */
function citingBothBranches(fork: Fork, policy: MiningPolicy): MiningPolicy {
  const { rules } = fork
  if (!rules.declared.uncles) return policy
  const observer = new Observer(fork, [allOf(fork.secret), allOf(fork.honest)])
  const uncles: MiningPolicy['uncles'] = (parent, { nowMs, maker }) => {
    const view = new ViewOfMaker(observer.viewAt(nowMs), maker)
    return policy.uncles ? policy.uncles(parent, view) : rules.uncles(parent as FoundBlock, view)
  }
  return { ...policy, uncles }
}

/** @throws RuleError */
export function runRace(
  settings: RaceSettings,
  sampler: Sampler,
  random: Random,
  budget: Budget,
): RaceOutcome {
  const race = new PaymentRace(settings, sampler, random)
  race.run(budget)
  return race.outcome
}
