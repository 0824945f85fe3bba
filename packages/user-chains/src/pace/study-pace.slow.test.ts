import { Random } from '@quorate/protocol-api'
import { describe, expect, test } from 'vitest'
import type { Block } from '../block.ts'
import { Budget } from '../budget.ts'
import type { ChainRules } from '../declaration.ts'
import { RuleError, Rules } from '../rules.ts'
import { retargeting } from '../testing/retargeting.ts'
import {
  byzantiumMeanMs,
  byzantiumRules,
  testnetMeanIntervals,
  testnetRules,
} from '../testing/timestamp-rules.ts'
import { oscillationOf } from './oscillation.ts'
import { settlingOf } from './settling.ts'
import { steadyPaceOf } from './steady-pace.ts'
import { studyPace } from './study-pace.ts'

const intervalMs = 10_000
const study = (rules: ChainRules, nodes = 2) =>
  studyPace(new Rules(rules, nodes, { intervalMs }), 1).pace

describe('a retarget every 100 blocks', () => {
  const { steady, steps, hopping } = study(retargeting())

  test('keeps the pace, and recovers from a step with the next retarget', () => {
    expect(steady).toMatchObject({ outcome: 'kept', lost: null, startUp: null })
    // The retarget divides by a sum of 100 waits, which makes the mean interval 100 / 99 of its target.
    expect(steady.meanIntervalMs / intervalMs).toBeCloseTo(100 / 99, 2)
    for (const { hashPower, recovery, series } of steps) {
      expect(recovery?.blocks).toBe(100)
      expect((recovery?.afterMs ?? 0) / ((100 * intervalMs) / hashPower)).toBeCloseTo(1, 1)
      expect((series.at(-1)?.difficulty ?? 0) / hashPower).toBeCloseTo(1, 1)
    }
    expect(steps.map(({ hashPower }) => hashPower)).toEqual([2, 0.5])
  })

  test('lets a hopping miner take every other period', () => {
    expect(hopping?.oscillation.periodBlocks).toBe(200)
    expect((hopping?.swing.max ?? 0) / (hopping?.swing.min ?? 1)).toBeCloseTo(4, 0)
    // Both retargets reach the limit of 4. The steady miners mine the hard period alone, and 0.3 / 2.3 of the easy one.
    const share = 0.3 / 2.3
    const blocksPerHash = (1 + share) / (4 + share)
    expect(hopping?.steadyLoss.value).toBeCloseTo(1 - blocksPerHash / (2 / 5), 2)
    expect(hopping?.hopperGain.value).toBeCloseTo(5 / 2 - 1, 1)
  })
})

test('a constant difficulty never recovers from a step, and gives a hopping miner nothing', () => {
  const result = study({})
  expect(
    result.steps.map(({ recovery, finalIntervalMs }) => [recovery, Math.round(finalIntervalMs)]),
  ).toEqual([
    [null, 5_000],
    [null, 20_000],
  ])
  expect(result.hopping?.steadyLoss.value).toBeCloseTo(0, 9)
  expect(result.hopping?.oscillation.periodBlocks).toBeNull()
  expect(JSON.parse(JSON.stringify(result))).toEqual(result)
})

test('a difficulty may depend on the maker', () => {
  const { steady } = study({ difficulty: (parent, { maker }) => (parent.maker === maker ? 4 : 1) })
  // One of the two miners always works at a quarter of its rate.
  expect(steady.outcome).toBe('off')
  expect(steady.meanIntervalMs / intervalMs).toBeCloseTo(1 / (1 / 2 + 1 / 8), 1)
})

test("a difficulty may depend on the block's timestamp", () => {
  const meanMsOf = (rules: ChainRules) =>
    steadyPaceOf(new Rules(rules, 1, { intervalMs }), [1], new Random(1)).meanIntervalMs
  // The standard error is 0.007 intervals.
  expect(Math.abs(meanMsOf(testnetRules) / intervalMs - testnetMeanIntervals)).toBeLessThan(0.02)
  expect(Math.abs(meanMsOf(byzantiumRules(512)) / byzantiumMeanMs - 1)).toBeLessThan(0.01)
  const settling = settlingOf(new Rules(byzantiumRules(512), 1, { intervalMs }), new Budget())
  expect(settling.settlingBlocks).toBeGreaterThan(512)
})

test.each([
  ['fast', 1 / 1_000],
  ['slow', 1_000],
])(
  'a rule that makes the chain too %s has lost the pace by its third period',
  (direction, factor) => {
    const { steady, steps, hopping } = study(retargeting((speed) => speed * factor))
    expect([steady.outcome, steady.lost?.direction, steps, hopping]).toEqual([
      'lost',
      direction,
      [],
      null,
    ])
    expect(Math.ceil((steady.lost?.height ?? 0) / 100)).toBe(3)
  },
)

test("an inverted retarget is found even with Bitcoin's period", () => {
  const difficulty: ChainRules['difficulty'] = (parent) => {
    if (parent.height === 0 || parent.height % 2_016 !== 0) return parent.difficulty
    const factor = (parent.timeMs - parent.ancestor(2_016).timeMs) / (2_016 * intervalMs)
    return parent.difficulty * Math.min(4, Math.max(1 / 4, factor))
  }
  const paces = [1, 2].map((seed) =>
    steadyPaceOf(
      new Rules({ difficulty }, 1, { intervalMs }),
      [1],
      new Random(seed).split('steady'),
    ),
  )
  expect(paces.map(({ outcome }) => outcome)).toEqual(['lost', 'lost'])
})

test('a rule that fails is a mistake in the file', () => {
  expect(() => study({ difficulty: ({ height }) => (height < 500 ? 1 : -1) })).toThrow(RuleError)
})

test.each([6, 144, 4_032])('a period of %d blocks is found', (period) => {
  const values = Array.from({ length: 60_000 }, (_, i) => (i % period < period / 2 ? 1 : 0))
  expect(oscillationOf(values).periodBlocks).toBe(period)
})

test.each<[string, (parent: Block) => number]>([
  ['latest', (parent) => parent.latest(parent.height).length],
  [
    'parent',
    (parent) => {
      let count = 0
      for (let block: Block = { ...parent }; block.height > 0; block = block.parent) count += 1
      return count
    },
  ],
])('the budget ends the trial of a rule that reads the whole chain through %s', (_, countOf) => {
  const difficulty = (parent: Block) => 1 + countOf(parent) - parent.height
  const budget = new Budget(2e6)
  const pace = steadyPaceOf(
    new Rules({ difficulty }, 1, { intervalMs }),
    [1],
    new Random(1),
    budget,
  )
  expect(pace.outcome).toBe('kept')
  // The first 2,000 blocks read two million.
  expect(pace.blocks).toBeGreaterThan(1_950)
  expect(pace.blocks).toBeLessThan(2_000)
})
