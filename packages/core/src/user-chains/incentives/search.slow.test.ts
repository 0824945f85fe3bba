import { expect, test } from 'vitest'
import { optimalSelfishMining } from '../../protocols/nakamoto/checks/attacks/selfish-mining-policy.ts'
import { eyalSirerThreshold } from '../../reproduction/nakamoto/selfish-mining.ts'
import type { ChainRules } from '../declaration.ts'
import { type Best, hashShareGrid, StrategySearch, thresholdOf } from './search.ts'
import { strategyText } from './strategy-text.ts'
import { selfishMining, withChoices } from './study.ts'
import { quickStudyOf, studyOf } from './testing/study.ts'

test.each([0, 0.5])("the threshold of selfish mining at γ = %f is Eyal and Sirer's", (gamma) => {
  const study = quickStudyOf({}, gamma)
  const curve = hashShareGrid.flatMap(
    (share) => new StrategySearch(study, share).best('share', selfishMining) ?? [],
  )
  const found = thresholdOf(study, curve, 'share')?.hashShare as number
  expect(found).toBeGreaterThan(eyalSirerThreshold(gamma))
  expect(found).toBeLessThan(eyalSirerThreshold(gamma) + 0.015)
})

test.each([
  [0.35, 0],
  [0.35, 0.5],
  [0.4, 0.25],
  [0.4, 0.75],
])(
  'the best revenue with %f at γ = %f is close to the optimum, and not above it',
  (hashShare, gamma) => {
    const optimum = optimalSelfishMining({
      hashShare,
      gamma,
      truncation: 60,
      ties: 'first seen',
    }).revenue
    const { value, margin } = (
      new StrategySearch(quickStudyOf({}, gamma), hashShare).best('share') as Best
    ).revenue
    expect(value).toBeGreaterThan(optimum - 0.015)
    expect(value).toBeLessThan(optimum + 2 * margin)
  },
)

test('just below the threshold, none of 20 seeds claims a profit', () => {
  const seeds = Array.from({ length: 20 }, (_, i) => i + 1)
  const claims = seeds.filter(
    (seed) => new StrategySearch(quickStudyOf({}, 0.5, seed), 0.245).best('share')?.pays,
  )
  expect(claims).toEqual([])
})

test('at a constant difficulty, no strategy raises the income', () => {
  const search = new StrategySearch(quickStudyOf({}, 0.5), 0.35)
  expect([search.best('share')?.pays, search.best('income')?.pays]).toEqual([true, false])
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
  const { pays, strategy } = new StrategySearch(studyOf(rules, 0), 0.1).best('share') as Best
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toContain(explanation)
})

test('a strategy that neither gains nor loses is not said to pay', () => {
  // It wins every tie, so it keeps exactly the blocks that it finds.
  const rules = tieBreak((current, added) => added.timeMs > current.timeMs)
  const strategy = withChoices(selfishMining, { attackTimestamps: 2 })
  const paysAt = (share: number) =>
    new StrategySearch(quickStudyOf(rules), share).best('income', strategy)?.pays
  expect(hashShareGrid.filter(paysAt)).toEqual([])
})

test('a strategy that breaks the chain is left out, and the others still count', () => {
  const head: ChainRules['head'] = (current, added) =>
    added.work > current.work && current.height - current.commonAncestor(added).height < 10
      ? added
      : current
  const study = quickStudyOf({ head }, 0.5)
  expect(new StrategySearch(study, 0.4).best('share')?.pays).toBe(true)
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
  const { pays, strategy } = new StrategySearch(study, 0.05).best('share') as Best
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toContain('where no honest miner would')
})
