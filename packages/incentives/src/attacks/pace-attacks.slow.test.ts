import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { Block } from '@quorate/user-chains/block'
import { budgets } from '@quorate/user-chains/budget'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { strategyText } from '@quorate/user-chains/strategy-text'
import { expect, test } from 'vitest'
import { attackPace } from './pace-attacks.ts'
import { studyOf } from './testing/study.ts'

const period = 50
const aheadMs = 120_000

function medianTimeMs(block: Block): number {
  const times = block.latest(5).map(({ timeMs }) => timeMs)
  return times.sort((a, b) => a - b)[times.length >> 1] ?? 0
}

/** @param gaps how many intervals of each period are not measured */
const retarget =
  (gaps: number, blocks = period): NonNullable<ChainRules['difficulty']> =>
  (parent) => {
    if ((parent.height + 1) % blocks !== 0) return parent.difficulty
    const tookMs = Math.max(1, parent.timeMs - parent.ancestor(blocks - gaps).timeMs)
    return parent.difficulty * Math.min(4, Math.max(1 / 4, (blocks * 10_000) / tookMs))
  }

const afterMedian: NonNullable<ChainRules['valid']> = ({ timeMs, parent }, { nowMs }) =>
  timeMs > medianTimeMs(parent) && timeMs <= nowMs + aheadMs

function violationsOf(rules: ChainRules, operations: number = budgets.paceAttacks) {
  const study = studyOf(rules, 0, operations)
  attackPace(study)
  return study.violations.map(({ failure, hashShare, strategy }) => ({
    failure,
    hashShare,
    explanation: strategyText(strategy),
  }))
}

test('a majority warps time if one period does not begin where the last one ended', {
  tags: 'long',
}, () => {
  expect(violationsOf({ difficulty: retarget(1), valid: afterMedian })).toContainEqual({
    failure: 'fast',
    hashShare: 0.6,
    explanation: expect.stringContaining('(a time warp)'),
  })
})

test('timestamps matter even if a retarget reads none of the attacker’s in a short run', () => {
  const difficulty: ChainRules['difficulty'] = (parent) =>
    parent.height === 100 && parent.maker !== 0 ? 1_000_000 / parent.timeMs : parent.difficulty
  expect(studyOf({ difficulty }).calibration.readsTimestamps).toBe(true)
})

const afterLastPeriod: typeof afterMedian = (block, view) =>
  afterMedian(block, view) &&
  (block.height % period !== 0 || block.timeMs >= block.parent.timeMs - aheadMs)

/** With so short a period, a selfish miner can slow the chain down. That is no time warp. */
const timeWarpsOf = (rules: ChainRules, operations: number) =>
  violationsOf(rules, operations).filter(({ failure }) => failure !== 'slow')

const guardedChains: [string, ChainRules][] = [
  ['periods that touch', { difficulty: retarget(0), valid: afterMedian }],
  ['the first rule of BIP 54', { difficulty: retarget(1), valid: afterLastPeriod }],
]

for (const [what, rules] of guardedChains)
  test(
    `only a time warp over several periods works against ${what}`,
    longUnless(what === 'periods that touch'),
    () => {
      const explanation = expect.stringContaining('(a time warp over 3 periods)')
      expect(timeWarpsOf(rules, 5e6)).toEqual(
        [0.9, 0.6].map((hashShare) => ({ failure: 'fast', hashShare, explanation })),
      )
    },
  )

test('no time warp works against both rules of BIP 54', { tags: 'long' }, () => {
  const valid: typeof afterMedian = (block, view) =>
    afterLastPeriod(block, view) &&
    ((block.height + 1) % period !== 0 || block.timeMs >= block.ancestor(period - 1).timeMs)
  expect(timeWarpsOf({ difficulty: retarget(1), valid }, 10e6)).toEqual([])
})

test('there is no answer if the budget covers too few periods', () => {
  const valid: typeof afterMedian = ({ timeMs, parent }, { nowMs }) =>
    timeMs > parent.timeMs && timeMs <= nowMs + aheadMs
  const attacksWith = (operations: number) =>
    attackPace(studyOf({ difficulty: retarget(0, 1_000), valid }, 0, operations))
  const [small, large] = [attacksWith(3e6), attacksWith(16e6)]
  expect(small).toMatchObject({ isUnanswered: true, horizon: { periodBlocks: 1_000 } })
  expect(large).toMatchObject({ isUnanswered: false, horizon: { periods: 32 } })
})

test('without a limit on timestamps, one date from a small miner slows the chain', () => {
  const valid: ChainRules['valid'] = ({ timeMs, parent }) => timeMs > parent.timeMs
  expect(violationsOf({ difficulty: retarget(0), valid })).toContainEqual({
    failure: 'slow',
    hashShare: 0.05,
    explanation: expect.stringContaining('as far ahead as the rule valid allows'),
  })
})

test('a rule that reacts only to a long gap between timestamps is attacked too', () => {
  const difficulty: ChainRules['difficulty'] = ({ difficulty: last, timeMs, parent }) =>
    timeMs - parent.timeMs > 1_000_000 ? last / 2 : last
  expect(studyOf({ difficulty, valid: afterMedian }).calibration.settlingBlocks).toBe(0)
  expect(violationsOf({ difficulty, valid: afterMedian })).toContainEqual(
    expect.objectContaining({ failure: 'fast' }),
  )
})

test.each<[string, (last: Block) => number]>([
  ['lags by seven blocks', (last) => last.ancestor(7).timeMs],
  [
    'takes the median of three',
    (last) =>
      last
        .latest(3)
        .map(({ timeMs }) => timeMs)
        .sort((a, b) => a - b)[1] ?? 0,
  ],
])('the time warp finds the end of a period that %s', (_, endMsOf) => {
  const difficulty: ChainRules['difficulty'] = (parent) => {
    if ((parent.height + 1) % 200 !== 0) return parent.difficulty
    const tookMs = Math.max(1, endMsOf(parent) - endMsOf(parent.ancestor(197)))
    return parent.difficulty * Math.min(4, Math.max(1 / 4, 1_970_000 / tookMs))
  }
  // This budget ends the search after the time warp.
  const study = studyOf({ difficulty, valid: afterMedian }, 0, 3e6)
  attackPace(study)
  expect(study.violations[0]).toMatchObject({
    failure: 'fast',
    strategy: { parameters: { attackPeriod: 200 } },
  })
})

test('there is no answer if the budget ends the run of the time warp', () => {
  const study = studyOf({ difficulty: retarget(1), valid: afterMedian }, 0, 10_000)
  expect(attackPace(study)).toMatchObject({ tried: 0, isUnanswered: true })
})
