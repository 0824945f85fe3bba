import { rosenfeldProbability } from '@quorate/protocols/nakamoto'
import { expect, test } from 'vitest'
import { reportOf } from '../../worker/whole-run.ts'
import { played } from '../testing/played.ts'
import { confirmationsNeeded, doubleSpendRace, nakamotoBreakIt, oddsText } from './double-spend.tsx'

test('a payment with two confirmations is undone by a longer branch, and by no other', () => {
  const after = (blocks: number) =>
    played(doubleSpendRace, `wait2 ${'draw '.repeat(blocks)}publish`)
  expect([after(3).state.race.isAdopted, after(3).violations]).toEqual([false, []])
  expect([after(4).state.race.isAdopted, after(4).violations.length]).toEqual([true, 1])
})

test('a branch that is published before Ann has handed over the goods harms nobody', () => {
  const { state, violations } = played(doubleSpendRace, 'publish')
  expect([state.race.isAdopted, violations]).toEqual([true, []])
})

test('the races succeed about as often as the bars say', () => {
  const { tally } = played(doubleSpendRace, 'race '.repeat(100)).state
  expect(Math.abs(tally.wins / tally.attempts - rosenfeldProbability(0.3, 2))).toBeLessThan(0.1)
})

test('honest nodes reject a longer branch without work, and one attempt in 1,700 succeeds', () => {
  expect(played(nakamotoBreakIt, `${'forge '.repeat(6)}race`).narration).toContain(
    'everybody rejects it',
  )
  expect(Math.round(0.01 / rosenfeldProbability(0.1, 6))).toBe(17)
})

test('the odds that the text gives', () => {
  expect(rosenfeldProbability(0.3, 2)).toBeCloseTo(0.43, 2)
  expect([confirmationsNeeded(0.1), confirmationsNeeded(0.3)]).toEqual([6, 32])
  expect(oddsText(10)).toContain('0.059%')
  expect(rosenfeldProbability(0.5, 1_000)).toBe(1)
})

test.for([1, 2, 3])('a majority undoes six confirmations with seed %d', (seed) => {
  const { properties } = reportOf(
    `protocol=nakamoto&nodes=4&network=lan&seed=${seed}&byzantine=0=double-spend&hash-power=60,20,10,10&until=60`,
  )
  expect(properties.find(({ name }) => name === 'common prefix')?.witness).toBeDefined()
})
