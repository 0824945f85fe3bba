import { percentText, pluralize } from '@quorate/primitives/quantity'
import { policyParameters } from './built-in-policies.ts'
import { uncleChoices } from './chosen-uncles.ts'
import { patternDigits, timestampLies } from './false-timestamps.ts'
import type { Strategy } from './strategy.ts'

const timestampTexts: { readonly [lie: number]: string } = {
  [timestampLies.earliest]: 'gives its blocks the earliest valid timestamp',
  [timestampLies.latest]: 'gives its blocks the latest valid timestamp',
  [timestampLies.timeWarp]:
    'holds its timestamps back, except where a late one lowers the difficulty (a time warp)',
  [timestampLies.inTurn]:
    'holds its timestamps back, except in every third block (a kind of time warp)',
  [timestampLies.once]: 'dates a block as far ahead as the rule valid allows',
}

const uncleTexts: { readonly [choice: number]: string } = {
  [uncleChoices.onlyOwn]: 'cites only its own blocks as uncles',
  [uncleChoices.none]: 'cites no uncles',
  [uncleChoices.anyOwn]:
    'cites its own blocks as uncles where no honest miner would, which the rule valid allows',
}

/** What the attacker does, in one sentence. */
export function strategyText({ attack, parameters }: Strategy): string {
  if (attack !== 'cheating') return `The attacker follows your policy ${attack}.`
  const { attackEqualFork, attackTrail, attackUncles = 0 } = parameters
  const from = (blocks: number) => (blocks > 1 ? ` with ${blocks} or more blocks at stake` : '')
  const parts = [
    withholdingText(parameters),
    parameters.attackLeadStubborn && 'only ties when it could win (lead-stubborn)',
    attackEqualFork &&
      `hides the block that would win a race${from(attackEqualFork)} (equal-fork stubborn)`,
    attackTrail &&
      `keeps mining when it has fallen slightly behind${from(attackTrail)} (trail-stubborn)`,
    timestampsText(parameters),
    uncleTexts[attackUncles],
  ].filter(Boolean)
  const last = parts.pop()
  return `The attacker ${parts.length > 0 ? `${parts.join(', ')}, and ` : ''}${last}.`
}

function timestampsText(parameters: Strategy['parameters']): string | undefined {
  const { attackTimestamps = 0, attackWarpPeriods = policyParameters.attackWarpPeriods.initial } =
    parameters
  if (attackTimestamps === timestampLies.pattern) return patternText(parameters)
  if (attackTimestamps !== timestampLies.longTimeWarp) return timestampTexts[attackTimestamps]
  return `holds its timestamps back, except at the ends of periods, which move to the true time in ${pluralize(attackWarpPeriods - 1, 'step')} and then jump back (a time warp over ${attackWarpPeriods} periods)`
}

function withholdingText(parameters: Strategy['parameters']): string {
  const { attackExcludes, attackOptimalFor, attackWithholds = 1, attackTieOdds } = parameters
  if (parameters.attackConfirmations) return doubleSpendText(parameters.attackPublishesAt)
  if (parameters.attackReplaces)
    return 'mines a sibling of the latest honest block whenever the sibling would replace it'
  if (attackExcludes) return 'mines only on its own blocks'
  if (attackOptimalFor)
    return 'mines selfishly, with the policy that is optimal under Bitcoin’s rules'
  if (!attackWithholds) return 'publishes its blocks at once'
  if (attackTieOdds)
    return `keeps a block secret only if its hash would win ${percentText(attackTieOdds, { maxDecimals: 0 })} of ties, and then mines selfishly`
  return 'keeps its blocks secret and publishes just enough of them to make honest blocks stale (selfish mining)'
}

function doubleSpendText(publishesAt = 0): string {
  if (publishesAt === 0) return 'mines a secret branch that it publishes once the branch would win'
  const when = publishesAt === 1 ? 'at once' : `when the payment has ${publishesAt} confirmations`
  return `publishes its branch ${when} although it loses, and goes on mining it in public`
}

/** `dates its blocks in a cycle (1 block as late as is valid, then 4 blocks as early as is valid)`. */
function patternText(parameters: Strategy['parameters']): string {
  const {
    attackPattern = policyParameters.attackPattern.initial,
    attackStep = policyParameters.attackStep.initial,
    attackRepeat = 1,
    attackPeriod = 0,
  } = parameters
  const step = pluralize(attackStep, 'interval')
  const texts: { readonly [digit: string]: string } = {
    [patternDigits.earliest]: 'as early as is valid',
    [patternDigits.afterParent]: 'just after the parent',
    [patternDigits.clock]: 'at the true time',
    [patternDigits.stepAhead]: `at ${step} after the parent`,
    [patternDigits.stepBack]: `at ${step} before the parent`,
    [patternDigits.latest]: 'as late as is valid',
  }
  const runs = String(attackPattern).match(/(\d)\1*/g) ?? []
  const lengths = runs.map((run) => run.length * attackRepeat)
  const filling = Math.max(0, attackPeriod - lengths.reduce((sum, length) => sum + length))
  const parts = runs.map((run, i) => {
    const blocks = (lengths[i] as number) + (i === runs.length - 1 ? filling : 0)
    return `${pluralize(blocks, 'block')} ${texts[run.charAt(0)]}`
  })
  return `dates its blocks in a cycle (${parts.join(', then ')})`
}
