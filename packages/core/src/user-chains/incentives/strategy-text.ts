import { percentText } from '../../base/quantity.ts'
import { uncleChoices } from '../chosen-uncles.ts'
import { timestampLies } from '../false-timestamps.ts'
import type { Strategy } from './study.ts'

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
  const { attackEqualFork, attackTrail, attackTimestamps = 0, attackUncles = 0 } = parameters
  const from = (blocks: number) => (blocks > 1 ? ` with ${blocks} or more blocks at stake` : '')
  const parts = [
    withholdingText(parameters),
    parameters.attackLeadStubborn && 'only ties when it could win (lead-stubborn)',
    attackEqualFork &&
      `hides the block that would win a race${from(attackEqualFork)} (equal-fork stubborn)`,
    attackTrail &&
      `keeps mining when it has fallen slightly behind${from(attackTrail)} (trail-stubborn)`,
    timestampTexts[attackTimestamps],
    uncleTexts[attackUncles],
  ].filter(Boolean)
  const last = parts.pop()
  return `The attacker ${parts.length > 0 ? `${parts.join(', ')}, and ` : ''}${last}.`
}

function withholdingText(parameters: Strategy['parameters']): string {
  const { attackExcludes, attackOptimalFor, attackWithholds = 1, attackTieOdds } = parameters
  if (attackExcludes) return 'mines only on its own blocks'
  if (attackOptimalFor)
    return 'mines selfishly, with the policy that is optimal under Bitcoin’s rules'
  if (!attackWithholds) return 'publishes its blocks at once'
  if (attackTieOdds)
    return `keeps a block secret only if its hash would win ${percentText(attackTieOdds, { maxDecimals: 0 })} of ties, and then mines selfishly`
  return 'keeps its blocks secret and publishes just enough of them to make honest blocks stale (selfish mining)'
}
