import { percentText } from '@quorate/core/base/quantity'
import { majorityShare } from '@quorate/core/user-chains/incentives/pace-attacks'
import type { Calibration } from '@quorate/core/user-chains/incentives/study'
import type { Asked } from './shown-attack.ts'

/**
 * What the search leaves out, as far as it could matter under these rules.
 * @param canSplit whether the fork choice can refuse a branch for good
 */
export function notTried(
  { gamma, policy, nodes }: Asked,
  rules: Calibration,
  canSplit: boolean,
): string[] {
  const all = [
    policy !== undefined &&
      `any way to cheat other than the policy ${policy}, such as a time warp: leave out --policy to try those`,
    rules.dependsOnDelays &&
      'network delays: honest miners never fork by themselves here, so the rules for stale and late blocks matter only under attack',
    canSplit &&
      (gamma === 0 || gamma === 1) &&
      'splitting the honest miners in a tie: add --gamma 0.5 to try that',
    rules.readsTimestamps &&
      policy === undefined &&
      `other patterns of false timestamps, and time warps with more than ${percentText(majorityShare)} of the hash power`,
    rules.rewardsVary &&
      'choosing by its reward which block to withhold or to fork, as in fee sniping: write that as a policy',
    rules.readsMaker &&
      `an attacker that mines under several names, and other sizes of honest miners: here there are ${nodes - 1}, with equal hash power`,
    'double spending with more than one block mined in advance, or with a branch that is published before it wins',
    'several attackers at once',
  ]
  return all.filter((one) => one !== false)
}
