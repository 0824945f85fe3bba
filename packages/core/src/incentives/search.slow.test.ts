import { expect, test } from 'vitest'
import { optimalSelfishMining } from '../protocols/nakamoto/checks/attacks/selfish-mining-policy.ts'
import { eyalSirerThreshold } from '../reproduction/nakamoto/selfish-mining.ts'
import type { ChainRules } from '../user-chains/declaration.ts'
import { hashShareGrid, StrategySearch, thresholdOf } from './search.ts'
import { strategyText } from './strategy-text.ts'
import { Study, selfishMining, withChoice } from './study.ts'

const parameters = { intervalMs: 10_000 }
const calibration = { settlingBlocks: 0, honestRate: { value: 1 / 10_000, margin: 0 } }
const studyOf = (rules: ChainRules, gamma: number, seed = 1) =>
  new Study({ name: 'test', ...rules }, { parameters, gamma, seed }, calibration)

test.each([0, 0.5])("the threshold of selfish mining at γ = %f is Eyal and Sirer's", (gamma) => {
  const study = studyOf({}, gamma)
  const curve = hashShareGrid.map((share) =>
    new StrategySearch(study, share).best('share', selfishMining),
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
    const { value, margin } = new StrategySearch(studyOf({}, gamma), hashShare).best(
      'share',
    ).revenue
    expect(value).toBeGreaterThan(optimum - 0.015)
    expect(value).toBeLessThan(optimum + 2 * margin)
  },
)

test('just below the threshold, none of 20 seeds claims a profit', () => {
  const seeds = Array.from({ length: 20 }, (_, i) => i + 1)
  const claims = seeds.filter(
    (seed) => new StrategySearch(studyOf({}, 0.5, seed), 0.245).best('share').pays,
  )
  expect(claims).toEqual([])
})

test('at a constant difficulty, no strategy raises the income', () => {
  const search = new StrategySearch(studyOf({}, 0.5), 0.35)
  expect([search.best('share').pays, search.best('income').pays]).toEqual([true, false])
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
  const { pays, strategy } = new StrategySearch(studyOf(rules, 0), 0.1).best('share')
  expect(pays).toBe(true)
  expect(strategyText(strategy)).toContain(explanation)
})

test('a strategy that neither gains nor loses is not said to pay', () => {
  // It wins every tie, so it keeps exactly the blocks that it finds.
  const rules = tieBreak((current, added) => added.timeMs > current.timeMs)
  const strategy = withChoice(selfishMining, 'attackTimestamps', 2)
  const paysAt = (share: number) =>
    new StrategySearch(studyOf(rules, 0), share).best('income', strategy).pays
  expect(hashShareGrid.filter(paysAt)).toEqual([])
})
