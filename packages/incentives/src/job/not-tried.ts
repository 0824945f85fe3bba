import { percentText } from '@quorate/primitives/quantity'
import { isAuthors } from '@quorate/user-chains/strategy'
import type { Calibration } from '../attacks/calibration.ts'
import { maxAttackShare } from '../attacks/pace-attacks.ts'
import type { Found } from './found.ts'
import type { Asked } from './shown-attack.ts'

/** What the search leaves out, as far as it could matter under these rules. */
export function notTried(
  { gamma, policy, nodes }: Asked,
  rules: Calibration,
  { paceAttacks, cheating, payments }: Found,
): string[] {
  const canSplit = payments?.attackers.some(({ split }) => split.value !== null) ?? false
  const overBudget = [...(paceAttacks?.overBudget ?? []), ...(cheating?.overBudget ?? [])]
  const policies = [...new Set(overBudget.filter(isAuthors).map(({ attack }) => attack))]
  const all = [
    ...policies.map(
      (name) => `your policy ${name} with every share of the hash power: raise --budget-factor`,
    ),
    policy !== undefined &&
      `any way to cheat other than the policy ${policy}, such as a time warp: leave out --policy to try those`,
    rules.dependsOnDelays &&
      'network delays: honest miners never fork by themselves here, so the rules for stale and late blocks matter only under attack',
    canSplit &&
      (gamma === 0 || gamma === 1) &&
      'splitting the honest miners in a tie: add --gamma 0.5 to try that',
    rules.readsTimestamps &&
      policy === undefined &&
      `other patterns of false timestamps, and time warps with more than ${percentText(maxAttackShare)} of the hash power`,
    rules.rewardsVary &&
      'choosing by its reward which block to withhold or to fork, as in fee sniping: write that as a policy',
    rules.readsMaker &&
      `an attacker that mines under several names, and other sizes of honest miners: here there are ${nodes - 1}, with equal hash power`,
    gamma > 0 && 'double spending by an attacker that wins ties, whose chances are higher',
    'double spending with more than one block mined in advance',
    'several attackers at once',
  ]
  return all.filter((one) => one !== false)
}
