import type { ParameterValues } from '@quorate/protocol-api'
import {
  optimalSelfishMining,
  type SelfishMiningPolicy,
} from '@quorate/protocols/nakamoto/checks/attacks/selfish-mining-policy'
import { completeBlock, Race } from './attacker.ts'
import { chosenUncles } from './chosen-uncles.ts'
import type { MiningPolicy, MiningRace } from './declaration.ts'
import { falseTimestamps } from './false-timestamps.ts'
import type { Rules } from './rules.ts'

const choice = (what: string, initial: number, maximum: number, unit = 'choice') => ({
  what: `cheating: ${what}`,
  unit,
  initial,
  minimum: 0,
  maximum,
  valuesToTry: [],
})

/**
 * The choices of the attack `cheating`. Their defaults are selfish mining (Eyal and Sirer 2014). The three kinds
 * of stubbornness are from Nayak, Kumar, Miller and Shi, "Stubborn Mining" (2016).
 */
export const policyParameters = {
  attackWithholds: choice('1 to keep blocks secret, 0 to publish them at once', 1, 1),
  attackLeadStubborn: choice('1 to answer an honest block with a tie, never with a win', 0, 1),
  attackEqualFork: choice(
    'with a branch this long, hide the block that wins; 0: never',
    0,
    99,
    'blocks',
  ),
  attackTrail: choice(
    'with a branch this long, keep mining when behind; 0: never',
    0,
    99,
    'blocks',
  ),
  attackTieOdds: choice('withhold a block only if it wins a tie this often', 0, 1, 'probability'),
  attackOptimalFor: choice(
    'withhold as is optimal in Bitcoin with this hash share',
    0,
    0.49,
    'probability',
  ),
  attackExcludes: choice('1 never to mine on an honest block, which takes a majority', 0, 1),
  attackReplaces: choice(
    '1 to mine a sibling of the latest honest block, if the sibling would replace it',
    0,
    1,
  ),
  attackConfirmations: choice(
    'double spend: win no race before the honest branch is this long; 0: no double spend',
    0,
    1e6,
    'blocks',
  ),
  attackPublishesAt: choice(
    'double spend: once the honest branch is this long, publish all blocks that do not win yet; 0: never',
    0,
    1e6,
    'blocks',
  ),
  attackTimestamps: choice(
    '0 for true timestamps, 1 for the earliest, 2 for the latest, 3 for a time warp, 4 for both in turn, 5 for one late timestamp, 6 for attackPattern, 7 for a time warp over attackWarpPeriods',
    0,
    7,
  ),
  attackMaxLie: choice('the most that a timestamp is shifted', 32, 1e11, 'intervals'),
  attackPattern: choice(
    'a cycle of timestamps, as digits: 1 the earliest, 2 just after the parent, 3 the clock, 4 a step after the parent, 5 a step before it, 6 the latest',
    3,
    666_666_666_666_666,
  ),
  attackStep: choice('the step in attackPattern', 6, 1e6, 'intervals'),
  attackRepeat: {
    ...choice('how long each digit of attackPattern lasts', 1, 1e6, 'blocks'),
    minimum: 1,
  },
  attackPeriod: choice(
    'the length of the cycle, which the last digit of attackPattern fills; 0: as long as the digits',
    0,
    1e6,
    'blocks',
  ),
  attackPhase: choice('a height at which the cycle of attackPeriod begins', 0, 1e6, 'blocks'),
  attackWarpPeriods: {
    ...choice(
      'how many periods of attackPeriod a long time warp takes to reach the true time; it dates attackRepeat blocks of each late, from attackPhase on',
      3,
      100,
      'periods',
    ),
    minimum: 2,
  },
  attackUncles: choice(
    '0 to cite all uncles, 1 for only its own, 2 for none, 3 for any of its blocks that valid accepts',
    0,
    3,
  ),
} as const

export type PolicyChoices = ParameterValues<typeof policyParameters>

/** Longer races gain next to nothing, and a fork choice such as GHOST takes quadratic time for them. */
const maxBranchBlocks = 60

export function builtInPolicy(rules: Rules, choices: PolicyChoices): MiningPolicy {
  const timeMs = falseTimestamps(rules, choices)
  const act = choices.attackReplaces ? replacingActions(rules, timeMs) : actionsOf(rules, choices)
  const uncles = chosenUncles(rules, choices.attackUncles)
  return { ...(act && { act }), ...(timeMs && { timeMs }), ...(uncles && { uncles }) }
}

function actionsOf(rules: Rules, choices: PolicyChoices): MiningPolicy['act'] {
  const { attackExcludes, attackOptimalFor, attackWithholds } = choices
  if (choices.attackConfirmations > 0) return (race) => doubleSpend(race, choices)
  if (attackExcludes) return (race) => (race.canOverride ? 'override' : 'wait')
  if (attackOptimalFor > 0)
    return optimalActions(attackOptimalFor, rules.parameters.attackGamma ?? 0)
  return attackWithholds ? (race) => withhold(race as Race, choices) : undefined
}

/** Withholds nothing. In Ethereum, this was the attack Uncle Maker (Yaish, Stern and Zohar 2023). */
function replacingActions(rules: Rules, timeMs: MiningPolicy['timeMs']): MiningPolicy['act'] {
  return (race) => {
    const { own, others, tip, head, view } = race as Race
    if (own > 0) return race.canOverride ? 'override' : 'adopt'
    if (others > 1) return 'adopt'
    const sibling = rules.newBlock(tip, 0, view.nowMs, 0.5)
    completeBlock(rules, timeMs ? { timeMs } : {}, sibling, view)
    const withSibling = new Race(rules, { tip: sibling, secret: [sibling] }, head, view, true)
    return withSibling.canOverride ? 'wait' : 'adopt'
  }
}

function doubleSpend(race: MiningRace, { attackConfirmations, attackPublishesAt }: PolicyChoices) {
  const { own, others } = race
  if (own === 0) return 'wait'
  if (others >= attackConfirmations && race.canOverride) return 'override'
  return attackPublishesAt > 0 && others >= attackPublishesAt ? 'match' : 'wait'
}

/** Longer branches would gain less than a point at 45%, and take seconds to solve. */
const truncation = 40
const solved = new Map<string, SelfishMiningPolicy>()

/** The policy of Sapirshtein, Sompolinsky and Zohar (2016). It counts blocks, so other rules may make it lose. */
function optimalActions(hashShare: number, gamma: number) {
  const key = `${hashShare} ${gamma}`
  const optimal =
    solved.get(key) ?? optimalSelfishMining({ hashShare, gamma, truncation, ties: 'first seen' })
  solved.set(key, optimal)
  return ({ own, others, secret, foundByAttacker }: MiningRace) => {
    if (own === 0) return 'adopt'
    const isTied = others > 0 && own - secret >= others
    return optimal.action(
      own,
      others,
      isTied ? 'active' : foundByAttacker ? 'irrelevant' : 'relevant',
    )
  }
}

function withhold(race: Race, choices: PolicyChoices) {
  const { own, others, secret, foundByAttacker } = race
  const { attackLeadStubborn, attackEqualFork, attackTrail, attackTieOdds: odds } = choices
  if (own === 0) return 'adopt'
  if (others === 0) {
    // Neither end of the hashes is known to be the better one.
    const isRisky = odds > 0 && own === 1 && !(race.survives(odds) && race.survives(1 - odds))
    return isRisky || own > maxBranchBlocks ? 'override' : 'wait'
  }
  const { needed } = race
  if (needed === 0) {
    // The more blocks it would lose, the further it pays to fall behind.
    const maxBehind = attackTrail > 0 ? 1 + (own - attackTrail) / 3 : 0
    const goesOn = Math.max(1, others - own) <= maxBehind || race.isTied
    return goesOn && own <= maxBranchBlocks ? 'match' : 'adopt'
  }
  // A part of the branch that wins without being longer wastes no lead.
  const isFree = own - secret + needed <= others
  if (isFree || own > maxBranchBlocks) return 'override'
  const isStubborn = foundByAttacker
    ? attackEqualFork > 0 && own >= attackEqualFork
    : attackLeadStubborn
  return isStubborn || (needed < secret && race.survives(0.5)) ? 'match' : 'override'
}
