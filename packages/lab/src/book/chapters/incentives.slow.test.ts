import { mainnet, satoshisPerCoin, subsidyAt } from '@quorate/bitcoin-rules'
import { maxSupplyAt } from '@quorate/bitcoin-rules/testing/max-supply'
import { eyalSirerRevenue } from '@quorate/comparison/published-results/nakamoto/selfish-mining'
import { expect, test } from 'vitest'
import { reportOf } from '../../worker/whole-run.ts'
import { momentsOf } from '../testing/moment.ts'
import {
  blockCounts,
  codeOf,
  hashPercents,
  honestRun,
  selfishMining,
  selfishRun,
} from './incentives.tsx'
import { measure, type TieRule, tieRules } from './pictures/tie-rules.ts'

test('the reward halves from 50 coins, and the supply stays under 21 million', () => {
  expect(
    [209_999, 210_000, 840_000].map((height) => subsidyAt(height, mainnet) / satoshisPerCoin),
  ).toEqual([50, 25, 3.125])
  expect(Math.ceil(maxSupplyAt(10_000_000, mainnet) / satoshisPerCoin / 1_000)).toBe(21_000)
})

test('the shares of the rewards approach the shares of the hash power', () => {
  const gaps = blockCounts.map((blocks) => {
    const shares = reportOf(honestRun(blocks)).chain?.minerShares ?? []
    return Math.max(
      ...shares.map((share, node) => Math.abs(100 * share - (hashPercents[node] ?? 0))),
    )
  })
  expect(gaps).toEqual(gaps.toSorted((one, other) => other - one))
  expect([(gaps[0] ?? 0) > 9, (gaps[2] ?? 100) < 2]).toEqual([true, true])
})

test('a miner of invalid blocks earns less than its share, and harms nobody', () => {
  const { verdict, chain } = reportOf(`${honestRun(200)}&byzantine=0=invalid-blocks`)
  expect(verdict).toBe('held')
  expect(chain?.minerShares[0]).toBeLessThan(0.3)
})

test('the selfish miner hides two blocks, and makes an honest one stale', () => {
  const run = momentsOf(selfishMining)
  expect(run('tells nobody').blocks(4)).toEqual(['1 by 0: hidden'])
  expect(run('two ahead').blocks(4)).toEqual(['1 by 0: hidden', '2 by 0: hidden'])
  expect(run('publishes both').blocks(4)).toEqual([
    '1 by 0: chain',
    '2 by 0: chain',
    '1 by 2: stale',
  ])
  expect(run('Everybody builds').blocks(2)).toEqual(['2 by 0: chain', '3 by 3: chain'])
})

test('selfish mining pays from a third on, or from a quarter with half of the ties', () => {
  expect(eyalSirerRevenue(1 / 3, 0)).toBeCloseTo(1 / 3, 9)
  expect(eyalSirerRevenue(1 / 4, 0.5)).toBeCloseTo(1 / 4, 9)
})

test.for([20, 30, 35, 40])(
  'a run with %d per cent lies near the curve, and on its side of the honest line',
  (percent) => {
    const share = reportOf(selfishRun(percent)).chain?.minerShares[0] ?? 0
    expect(Math.abs(share - eyalSirerRevenue(percent / 100, 0))).toBeLessThan(0.03)
    expect(100 * share > percent).toBe(percent > 33)
  },
)

test.for(Object.keys(tieRules) as TieRule[])(
  'the code shown for %s is the code that runs',
  (rule) => {
    const tokens = (code: unknown) => String(code).replace(/[\s()]/g, '')
    expect(tokens(codeOf(rule))).toBe(tokens(tieRules[rule]))
  },
)

/** The figure's final result. Before it, the points must have arrived one by one. */
function measured(rule: TieRule) {
  const steps = [...measure(rule)]
  expect(steps.map(({ points }) => points.length)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 8])
  const { points = [], threshold } = steps.at(-1) ?? {}
  return { points, threshold: threshold?.hashShare }
}

test('if the block seen first wins, the runs follow Eyal and Sirer’s curve, and the threshold is a third', () => {
  const { points, threshold } = measured('First seen')
  expect(threshold).toBeCloseTo(1 / 3, 2)
  for (const [share, revenue] of points)
    expect(Math.abs(revenue - eyalSirerRevenue(share, 0))).toBeLessThan(0.015)
})

test('if the lowest hash wins, a small miner gains a little by choosing which blocks to hide', () => {
  const { points, threshold } = measured('Lowest hash')
  expect(threshold).toBeLessThan(0.1)
  for (const [share, revenue] of points) {
    if (share <= 0.2) expect(revenue).toBeCloseTo(share, 2)
    else expect(revenue).toBeGreaterThan(Math.max(share, eyalSirerRevenue(share, 0)))
  }
})

test('if the newest timestamp wins, almost any miner gains, and hardly loses a block', () => {
  const { points, threshold } = measured('Newest timestamp')
  expect(threshold).toBeLessThan(0.02)
  // The revenue if each of its blocks stays on the chain and makes an honest one stale.
  for (const [share, revenue] of points)
    expect(revenue).toBeGreaterThan((0.95 * share) / (1 - share))
})
