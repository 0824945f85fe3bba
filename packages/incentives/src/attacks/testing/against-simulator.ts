import { mean } from '@quorate/primitives/intervals'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import type { PolicyChoices } from '@quorate/user-chains/built-in-policies'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { defineChain } from '@quorate/user-chains/define-chain'
import { difference } from '@quorate/user-chains/measured'
import { expect, test } from 'vitest'
import { shareOf, studyOf } from './study.ts'

const fastAttacker = {
  regions: ['attacker', 'honest'],
  roundTripMs: [
    [0.01, 0.01],
    [0.01, 1],
  ],
}

/** Tests that the lottery loop and the simulator give an attacker the same share of the rewards. */
export function testAgainstSimulator(
  cases: readonly [
    name: string,
    rules: ChainRules,
    attack: Partial<PolicyChoices>,
    gamma: number,
  ][],
): void {
  test.each(cases)('the loop and the simulator agree on %s', (_, rules, parameters, gamma) => {
    const chain = { name: 'agreement-of-engines', ...rules }
    const { name: protocol } = defineChain(chain)
    const scenario: Scenario = {
      protocol,
      ...(gamma > 0
        ? { network: fastAttacker, regions: 'attacker=1,honest=2' }
        : { network: 'lan', nodes: 3 }),
      hashPower: [35, 32.5, 32.5],
      byzantine: ['0=cheating'],
      parameters: { ...parameters, attackGamma: gamma },
      workload: 'none',
      until: 2_000,
      properties: ['chain growth'],
    }
    const shares = Array.from({ length: 12 }, (_, seed) => {
      const { chain: report } = new Experiment(planOf({ ...scenario, seed })).complete().report(0)
      return report?.rewardShares?.[0] as number
    })
    const { value, high } = mean(shares)
    const strategy = { attack: 'cheating', parameters }
    const inLoop = shareOf(studyOf(rules, gamma), strategy, 0.35, 4).revenue
    const gap = difference({ value, margin: (high as number) - value }, inLoop)
    expect(gap.margin).toBeLessThan(0.02)
    expect(Math.abs(gap.value)).toBeLessThan(1.5 * gap.margin)
  })
}
