import { eyalSirerThreshold } from '@quorate/comparison/published-results/nakamoto/selfish-mining'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { optimalSelfishMining } from '@quorate/protocols/nakamoto/checks/attacks/selfish-mining-policy'
import type { ChainRules } from '@quorate/user-chains/declaration'
import { type Strategy, selfishMining, withChoices } from '@quorate/user-chains/strategy'
import { strategyText } from '@quorate/user-chains/strategy-text'
import { expect, test } from 'vitest'
import type { Metric } from './revenue.ts'
import { StrategySearch } from './search.ts'
import type { Study } from './study.ts'
import { studyCheating } from './study-cheating.ts'
import { quickStudyOf, studyOf } from './testing/study.ts'
import { hashShareGrid, type Measurement, measure, thresholdOf } from './thresholds.ts'

/** The best of the search's finalists, or of the given strategies, on fresh seeds. */
function bestOf(study: Study, hashShare: number, metric: Metric, given?: Strategy[]) {
  const strategies = given ?? new StrategySearch(study, hashShare, study.budget).finalists([metric])
  return strategies
    .map((strategy) => measure(study, strategy, hashShare, metric, study.budget))
    .filter((one) => typeof one === 'object')
    .sort(
      (a, b) => Number(b.pays) - Number(a.pays) || b.gain.value - a.gain.value,
    )[0] as Measurement
}

test.each([0, 0.5])(
  "Eyal and Sirer's threshold at γ = %f lies between a loss and a gain",
  (gamma) => {
    const study = quickStudyOf({}, gamma)
    const { hashShare = 1, losesAt = 0 } =
      thresholdOf(study, [selfishMining], 'share', study.budget) ?? {}
    expect(hashShare).toBeGreaterThan(eyalSirerThreshold(gamma))
    expect(hashShare).toBeLessThan(eyalSirerThreshold(gamma) + 0.015)
    expect(losesAt).toBeLessThan(eyalSirerThreshold(gamma))
    expect(losesAt).toBeGreaterThan(eyalSirerThreshold(gamma) - 0.03)
  },
)

for (const [hashShare, gamma] of [
  [0.35, 0],
  [0.35, 0.5],
  [0.4, 0.25],
  [0.4, 0.75],
] as const)
  test(
    `the best revenue with ${hashShare} at γ = ${gamma} is close to the optimum, and not above it`,
    longUnless(gamma === 0.5),
    () => {
      const optimum = optimalSelfishMining({
        hashShare,
        gamma,
        truncation: 60,
        ties: 'first seen',
      }).revenue
      const { value, margin } = bestOf(quickStudyOf({}, gamma), hashShare, 'share').revenue
      expect(value).toBeGreaterThan(optimum - 0.015)
      expect(value).toBeLessThan(optimum + 2 * margin)
    },
  )

test('just below the threshold, none of 20 seeds claims a profit', { tags: 'long' }, () => {
  const seeds = Array.from({ length: 20 }, (_, i) => i + 1)
  const claims = seeds.filter((seed) => bestOf(quickStudyOf({}, 0.5, seed), 0.245, 'share').pays)
  expect(claims).toEqual([])
})

test('just below the threshold, the best strategy is not said to pay', () => {
  expect(bestOf(quickStudyOf({}, 0.5), 0.245, 'share').pays).toBe(false)
})

test('at a constant difficulty, no strategy raises the income', () => {
  const study = quickStudyOf({}, 0.5)
  expect([bestOf(study, 0.35, 'share').pays, bestOf(study, 0.35, 'income').pays]).toEqual([
    true,
    false,
  ])
})

const tieBreak = (
  wins: (
    current: { hash: number; timeMs: number },
    added: { hash: number; timeMs: number },
  ) => boolean,
): ChainRules => ({
  head: (current, added) =>
    added.work > current.work || (added.work === current.work && wins(current, added))
      ? added
      : current,
})

test.each([
  [
    'lowest hash',
    tieBreak((current, added) => added.hash < current.hash),
    'only if its hash would win',
  ],
  [
    'newest timestamp',
    tieBreak((current, added) => added.timeMs > current.timeMs),
    'the latest valid timestamp',
  ],
])('if the %s wins a tie, a tenth of the hash power is enough', (_, rules, explanation) => {
  const { pays, strategy } = bestOf(studyOf(rules, 0), 0.1, 'share')
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toContain(explanation)
})

test('a strategy that neither gains nor loses is not said to pay', { tags: 'long' }, () => {
  // It wins every tie, so it keeps exactly the blocks that it finds.
  const rules = tieBreak((current, added) => added.timeMs > current.timeMs)
  const strategy = withChoices(selfishMining, { attackTimestamps: 2 })
  const paysAt = (share: number) => bestOf(quickStudyOf(rules), share, 'income', [strategy]).pays
  expect(hashShareGrid.filter(paysAt)).toEqual([])
})

test('a strategy that breaks the chain is left out, and the others still count', () => {
  const head: ChainRules['head'] = (current, added) =>
    added.work > current.work && current.height - current.commonAncestor(added).height < 10
      ? added
      : current
  const study = quickStudyOf({ head }, 0.5)
  expect(bestOf(study, 0.4, 'share').pays).toBe(true)
  expect(study.violations[0]?.failure).toBe('split')
})

test('the attacker cites the uncles that valid fails to reject', () => {
  const study = studyOf({
    uncles: (parent, { children }) =>
      children(parent.parent)
        .filter((one) => parent.height > 0 && one !== parent)
        .slice(0, 1),
    valid: ({ uncles }) => uncles.length <= 1,
    reward: (block) => [block, ...block.uncles].map(({ maker }) => [maker, 1]),
  })
  const { pays, strategy } = bestOf(study, 0.05, 'share')
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toContain('where no honest miner would')
})

test('an author’s policy that pays only for a small miner sets the threshold', () => {
  // The rules pay a bonus for a timestamp that is a multiple of 1,000, unless the same miner made one of the last blocks.
  const study = studyOf(
    {
      reward({ maker, timeMs, parent }) {
        const isFrequent = parent.latest(8).some((one) => one.maker === maker)
        return [[maker, timeMs % 1_000 !== 0 ? 1 : isFrequent ? 0.5 : 2]]
      },
      policies: { round: { timeMs: (_, { nowMs }) => 1_000 * Math.ceil(nowMs / 1_000) } },
    },
    0,
    60e6,
  )
  const { thresholds, points } = studyCheating(study, [])
  expect(thresholds.share).toMatchObject({ strategy: { attack: 'round' } })
  expect(thresholds.share?.hashShare).toBeLessThan(0.05)
  expect(points.find(({ hashShare }) => hashShare === 0.25)?.best.share?.pays).toBe(false)
})

test('a small budget gives a wider bracket around the same threshold, and says so', () => {
  const study = studyOf({}, 0, 3e6)
  const { share } = studyCheating(study, []).thresholds
  expect(study.budget.used).toBeLessThan(3.01e6)
  expect(share?.isCutShort).toBe(true)
  expect(share?.losesAt).toBeLessThan(1 / 3)
  expect(share?.hashShare).toBeGreaterThan(0.33)
  expect(share?.hashShare).toBeLessThan(0.38)
})

test('if an earlier timestamp gives a block more work, the attacker replaces honest blocks', () => {
  const study = studyOf({
    difficulty: (parent, { timeMs }) => (timeMs - parent.timeMs < 9_000 ? 1.001 : 1),
    valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 15_000,
  })
  const { pays, strategy } = bestOf(study, 0.1, 'share')
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toMatch(/mines a sibling .* the earliest valid timestamp/)
})
