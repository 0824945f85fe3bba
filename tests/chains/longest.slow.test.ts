// If the most blocks win, a small attacker wins a race of many retarget periods.

import { rulesOf } from '@quorate/incentives/attacks/study'
import { paymentsAnswer } from '@quorate/incentives/job/payments-report'
import { studyPayments } from '@quorate/user-chains/double-spend/payment-study'
import { expect, test } from 'vitest'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { longestChainRaces } from './testing/longest-race.ts'
import { loadSubject } from './testing/subject.ts'
import { subjects } from './testing/subjects.ts'

async function paymentsOf(period: number, budgetFactor: number) {
  const subject = await loadSubject({ ...subjects.longest, parameters: { period } })
  const settings = { parameters: subject.parameterValues, gamma: 0, seed: 1, budgetFactor }
  const scope = { hashShares: [0.1], blocks: 0, budgetFactor }
  return studyPayments(rulesOf(subject.rules, settings), 1, scope)
}

for (const period of [100, 2_016])
  test(
    `the long races agree with the judge at a period of ${period}`,
    longUnless(period === 100),
    async () => {
      const judged = longestChainRaces(period).filter((blocks) => blocks !== undefined)
      expect(judged).toHaveLength(100)
      const payments = await paymentsOf(period, period / 10_000)
      const { races = 0, wins, undoneBlocks = 0 } = payments.longRaces?.win ?? {}
      expect(races).toBeGreaterThan(2)
      expect(wins).toBe(races)
      expect(undoneBlocks / Math.max(...judged)).toBeGreaterThan(0.6)
      expect(undoneBlocks / Math.max(...judged)).toBeLessThan(1.2)
      expect(paymentsAnswer(payments)).toMatch(/^Yes, at every depth .* 10% of the hash power won /)
    },
  )
