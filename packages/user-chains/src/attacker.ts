import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'
import { type Block, type LinkedBlock, noBlocks } from './block.ts'
import type { ChainView, MiningPolicy, MiningRace } from './declaration.ts'
import { stampHonestly } from './own-block.ts'
import { ViewOfMaker } from './rule-arguments.ts'
import { checkedUncles, RuleError, type Rules, ruleFailure, wrongResult } from './rules.ts'
import type { TimestampLimits } from './timestamp-limit.ts'

// One attacker for all mined chains, in the simulator and in the lottery of `quorate incentives`. It knows no
// fork choice: it learns what would win by asking the author's `head` and `valid`.

/** A mistake in the author's policy, as opposed to a rule that an attack has made fail. */
export class PolicyError extends RuleError {}

/** The attacker's branch. Its last blocks may be secret. */
export interface Branch<Data> {
  tip: LinkedBlock<Data>
  readonly secret: LinkedBlock<Data>[]
}

/** The state of a race, with the questions that the built-in policies ask. */
export class Race<Data = unknown> implements MiningRace {
  readonly own: number
  readonly others: number
  readonly secret: number
  readonly foundByAttacker: boolean
  readonly tip: LinkedBlock<Data>
  readonly head: LinkedBlock<Data>
  readonly view: ChainView
  #needed: number | undefined = undefined
  readonly #rules: Rules
  readonly #blocks: readonly LinkedBlock<Data>[]

  constructor(
    rules: Rules,
    { tip, secret }: Branch<Data>,
    head: LinkedBlock<Data>,
    view: ChainView,
    foundByAttacker: boolean,
  ) {
    const forkHeight = tip.commonAncestor(head).height
    this.own = tip.height - forkHeight
    this.others = head.height - forkHeight
    this.secret = secret.length
    this.foundByAttacker = foundByAttacker
    this.tip = tip
    this.head = head
    this.view = view
    this.#rules = rules
    this.#blocks = secret
  }

  /** How many secret blocks make the honest miners switch; 0 if even all of them are not enough. */
  get needed(): number {
    this.#needed ??= this.#neededAgainst(undefined)
    return this.#needed
  }

  /** Whether the oldest secret block is no longer valid, as happens if a timestamp must be recent. */
  get hasExpired(): boolean {
    return this.secret > 0 && !this.#rules.valid(this.#blocks[0] as LinkedBlock, this.view)
  }

  get canOverride(): boolean {
    return this.needed > 0
  }

  /** Whether the branch would still win after one more honest block with this hash. */
  survives(hash: number): boolean {
    const { head, view } = this
    const timeMs = Math.max(view.nowMs, head.timeMs + 1)
    return this.#neededAgainst(this.#rules.newBlock(head, head.maker, timeMs, hash)) > 0
  }

  /** Whether a miner that had the whole branch first would stay on it. */
  get isTied(): boolean {
    const view = this.#viewWith(undefined, () => this.secret)
    return this.own > 0 && this.#rules.head(this.tip, this.head, view) === this.tip
  }

  #neededAgainst(next: LinkedBlock<Data> | undefined): number {
    if (this.secret === 0) return 0
    let head = next ?? this.head
    let shown = 0
    const view = this.#viewWith(next, () => shown)
    for (const block of this.#blocks) {
      shown += 1
      head = this.#rules.head(head, block, view)
      if (head === block) return shown
    }
    return 0
  }

  /** The honest miners' view, if they also had the block `next` and the first secret blocks. */
  #viewWith(next: LinkedBlock<Data> | undefined, shown: () => number): ChainView {
    const { nowMs, children, receivedAtMs } = this.view
    const firstHeight = this.tip.height - this.secret
    const moreChildren = (block: Block) => {
      const known = block === next?.parent ? [...children(block), next] : children(block)
      const index = block.height - firstHeight
      const child = index >= 0 && index < shown() ? this.#blocks[index] : undefined
      return child?.parent === block ? [...known, child] : known
    }
    return this.#rules.viewAt(nowMs, { children: moreChildren, receivedAtMs })
  }
}

const raceMembers: readonly (keyof MiningRace)[] = [
  'own',
  'others',
  'secret',
  'foundByAttacker',
  'canOverride',
  'tip',
  'head',
  'view',
]

// A policy that reads a misspelt member would silently never attack.
Object.setPrototypeOf(
  Race.prototype,
  prototypeThatRefuses(
    (name, known) => `a race has no ${name}: its members are ${known}`,
    () => [...raceMembers],
  ),
)

// A policy that never ends its race would make each round slower than the last. If it has lowered the difficulty of
// its own branch, it would also find blocks without end, which nobody adopts.
const maxBehindBlocks = 100
const maxAheadBlocks = 1_000
const minRelativeDifficulty = 1e-3

function forcedAction(race: Race) {
  const { own, others, tip, head } = race
  if (tip === head || others - own > maxBehindBlocks) return 'adopt'
  if (own === 0) return undefined
  if (own - others <= maxAheadBlocks && tip.difficulty >= minRelativeDifficulty * head.difficulty)
    return undefined
  return race.canOverride ? 'override' : 'adopt'
}

/** Lets the policy act after a block was found. Updates the branch, and returns the blocks to publish. */
export function respond<Data>(
  policy: MiningPolicy,
  race: Race<Data>,
  branch: Branch<Data>,
): readonly LinkedBlock<Data>[] {
  const action = forcedAction(race) ?? actionOf(policy, race)
  if (action === 'wait') return noBlocks
  const isLost = action === 'adopt' || race.own === 0 || race.hasExpired
  if (isLost) branch.tip = race.head
  if (race.secret === 0) return noBlocks
  // Blocks that have lost are published too, since they may still be paid as uncles.
  const needed = isLost ? 0 : race.needed
  if (needed === 0) return branch.secret.splice(0)
  return branch.secret.splice(0, action === 'match' ? needed - 1 : needed)
}

/** @throws PolicyError */
export function actionOf(policy: MiningPolicy, race: Race) {
  if (!policy.act) return race.canOverride ? 'override' : 'adopt'
  try {
    const action = policy.act(race)
    if (action === 'wait' || action === 'adopt' || action === 'override' || action === 'match')
      return action
    throw wrongResult(action, "'adopt', 'override', 'match' or 'wait'")
  } catch (error) {
    throw policyFailure('act', race.tip.height, error)
  }
}

/** The honest miners' clocks may differ from the attacker's by this much. */
const clockMarginMs = 100

/**
 * Chooses the uncles and the timestamp of the attacker's next block.
 * @param limits as in `stampHonestly`
 */
export function completeBlock(
  rules: Rules,
  policy: MiningPolicy,
  block: LinkedBlock,
  view: ChainView,
  limits?: TimestampLimits,
): void {
  const { parent, height, maker } = block
  block.uncles = rules.uncles(parent, view)
  stampHonestly(rules, block, view, limits)
  const honestMs = block.timeMs
  let method = 'uncles'
  try {
    if (policy.uncles)
      block.uncles = checkedUncles(policy.uncles(parent, new ViewOfMaker(view, maker)))
    if (policy.uncles && !rules.valid(block, rules.viewAt(honestMs, view)))
      throw new RangeError('the rule valid rejects a block with those uncles')
    method = 'timeMs'
    if (!policy.timeMs) return
    const wantedMs = policy.timeMs(parent, new ViewOfMaker(view, maker))
    if (!Number.isFinite(wantedMs)) throw wrongResult(wantedMs, 'a number')
    rules.stamp(block, Math.round(wantedMs))
  } catch (error) {
    throw policyFailure(method, height, error)
  }
  if (!rules.valid(block, view)) moveToValidTime(rules, block, view, honestMs, limits)
}

/**
 * The policy has chosen a timestamp that the rules reject. This finds the valid timestamp that is nearest to it, by
 * bisection between it and the honest one.
 */
function moveToValidTime(
  rules: Rules,
  block: LinkedBlock,
  view: ChainView,
  honestMs: number,
  limits: TimestampLimits | undefined,
): void {
  const isValidAt = (timeMs: number) => {
    rules.stamp(block, timeMs)
    return rules.valid(block, view)
  }
  let [validMs, invalidMs] = [honestMs, block.timeMs]
  const limit = invalidMs > validMs ? limits?.latest : limits?.earliest
  const guessMs = limit?.guess(block.parent, view.nowMs, [invalidMs, validMs], isValidAt)
  if (guessMs !== undefined) validMs = guessMs
  else {
    // The next guess needs the exact limit.
    const resolutionMs = limit ? 1 : Math.max(1, rules.intervalMs / 100)
    while (Math.abs(invalidMs - validMs) > resolutionMs) {
      const middleMs = Math.floor((validMs + invalidMs) / 2)
      // A policy may ask for a time so large that no number lies between the two.
      if (middleMs === validMs || middleMs === invalidMs) break
      if (isValidAt(middleMs)) validMs = middleMs
      else invalidMs = middleMs
    }
    limit?.learn(block.parent, view.nowMs, validMs)
  }
  // Stay a little inside the limit, so that miners with slightly different clocks accept the block too.
  const lieMs = validMs - honestMs
  if (!isValidAt(honestMs + Math.sign(lieMs) * Math.max(0, Math.abs(lieMs) - clockMarginMs)))
    rules.stamp(block, validMs)
}

function policyFailure(method: string, height: number, error: unknown): RuleError {
  if (error instanceof RuleError) return error
  return new PolicyError(ruleFailure(`the policy's ${method}`, height, error).message)
}
