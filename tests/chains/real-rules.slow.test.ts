// What the rules of real chains are known to do. The attacks on the pace have their default budget.

import { calibrate } from '@quorate/incentives/attacks/calibrate'
import { attackPace } from '@quorate/incentives/attacks/pace-attacks'
import { rulesOf, Study } from '@quorate/incentives/attacks/study'
import { paceAnswer } from '@quorate/incentives/job/pace-report'
import { Budget, budgets } from '@quorate/user-chains/budget'
import { studyPace } from '@quorate/user-chains/pace/study-pace'
import { expect, test } from 'vitest'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { loadSubject } from './testing/subject.ts'
import { subjects } from './testing/subjects.ts'

async function paceOf(name: keyof typeof subjects, seed = 1) {
  const { rules: chain, parameterValues } = await loadSubject(subjects[name])
  const settings = { parameters: parameterValues, gamma: 0, seed, budgetFactor: 1 }
  return { chain, settings, ...studyPace(rulesOf(chain, settings), seed) }
}

for (const [name, failures] of [
  ['lwma-2018', ['fast', 'slow']],
  ['lwma', []],
] as const)
  test(
    `the attacks on the pace of ${name} cause the failures ${JSON.stringify(failures)}`,
    longUnless(name === 'lwma-2018'),
    async () => {
      const { chain, settings, settling } = await paceOf(name)
      const calibration = settling && calibrate(chain, settings, settling)
      if (!calibration) throw new Error('honest mining was not measured')
      const study = new Study(chain, settings, calibration, new Budget(budgets.paceAttacks))
      expect(attackPace(study).isCutShort).toBe(false)
      expect([...new Set(study.violations.map(({ failure }) => failure))]).toEqual(failures)
    },
  )

test('a window that grows with a young chain recovers within its full length', async () => {
  const { pace } = await paceOf('growing')
  for (const { recovery } of pace.steps) {
    expect(recovery?.blocks).toBeGreaterThan(500)
    expect(recovery?.blocks).toBeLessThanOrEqual(720)
  }
  expect(paceAnswer(pace)).toMatch(/^With honest miners, blocks come every 120 s/)
})

for (const seed of [1, 2])
  test(
    `the emergency adjustment swings widely at seed ${seed}`,
    longUnless(seed === 2),
    async () => {
      const { pace } = await paceOf('eda', seed)
      const { swing, steadyLoss } = pace.hopping ?? {}
      expect((swing?.max ?? 0) / (swing?.min ?? 1)).toBeGreaterThan(4)
      expect(steadyLoss?.value).toBeCloseTo(0.32, 1)
      expect(paceAnswer(pace)).toMatch(/swings the difficulty .* costs the steady miners \d\d%\.$/)
    },
  )
