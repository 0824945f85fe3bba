// No attack that `quorate run` can carry out may contradict the report of `quorate incentives`.
import { run } from 'quorate/engines'
import { expect, test } from 'vitest'
import { carryOutAttacks } from './testing/attacks.ts'
import { contradictions } from './testing/contradictions.ts'
import { reportOn } from './testing/subject.ts'
import { subjects } from './testing/subjects.ts'

/** `random-attacks.long.test.ts` uses the whole budget. */
const budgetFactor = 0.25

test('the report on Horizen’s rules allows for the final blocks that random attackers undo', {
  tags: 'long',
}, async () => {
  const attacks = await carryOutAttacks(subjects.horizen, { pace: 0, payments: 4, rewards: 0 }, 1)
  expect(attacks.doubleSpends.some(({ wins }) => wins >= 10)).toBe(true)
  expect(contradictions(attacks, await reportOn(subjects.horizen, budgetFactor))).toEqual([])
})

test('the report on Horizen’s rules has a double spend that `quorate run` carries out', async () => {
  const report = await reportOn(subjects.horizen, budgetFactor)
  const { scenario, explanation } = report.doubleSpend as NonNullable<typeof report.doubleSpend>
  expect(explanation).toContain('goes on mining it in public')
  expect((await run(scenario)).verdict).toBe('violated')
})

test('the report on Dark Gravity Wave has the time warp that random attackers find', {
  tags: 'long',
}, async () => {
  const attacks = await carryOutAttacks(
    subjects['dgw-24'],
    { pace: 16, payments: 0, rewards: 0 },
    1,
  )
  expect(attacks.failures.map(({ failure }) => failure)).toContain('fast')
  expect(contradictions(attacks, await reportOn(subjects['dgw-24'], budgetFactor))).toEqual([])
})
