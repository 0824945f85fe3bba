import { Experiment, planOf, shrink } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import type { ChainState, StateRules } from '../declaration.ts'
import { defineChain } from '../define-chain.ts'

type Rules = StateRules<never, number>

const scenarioOf = (rules: Rules) => ({
  protocol: defineChain({ name: 'purity-under-test', apply: () => {}, ...rules }).name,
  until: 10,
})
const reportOf = (rules: Rules) => new Experiment(planOf(scenarioOf(rules))).complete().report(0)
const pay = (state: ChainState<number>) => state.set('paid', (state.get('paid') ?? 0) + 1)
/** The calls are in other functions than the rules. */
const { now, day, chance, elapsed } = {
  now: () => Date.now(),
  day: () => new Date().getUTCDay(),
  chance: () => Math.random(),
  elapsed: () => performance.now(),
}

test.each<[string, () => boolean]>([
  ['Date.now()', () => now() < Date.UTC(2090, 0)],
  ['new Date()', () => day() !== 3],
  ['Math.random()', () => chance() > 1e-9],
  ['performance.now()', () => elapsed() < 1e11],
])('a rule whose result depends on %s is blamed, although it rarely differs', (call, isPaid) => {
  const rule = (state: ChainState<number>) => void (isPaid() && pay(state))
  expect(reportOf({ applyReward: rule }).because).toMatch(/^purity: .*paid is/)
  for (const rules of [{ applyReward: rule }, { apply: rule }])
    expect(reportOf(rules).because).toContain(`it calls ${call}`)
})

test.each([5, 100, 9_000])('a cap of %i that a variable counts violates purity', (cap) => {
  let minted = 0
  const { because } = reportOf({ applyReward: (state) => void (++minted <= cap && pay(state)) })
  expect(because).toMatch(
    /^purity: when (block \w{8}|an empty block) at height \d+ is replayed.*a variable/,
  )
})

test('a cap that a variable counts for transactions violates purity', () => {
  let sold = 0
  const { because } = reportOf({ apply: () => (++sold > 4_000 ? 'sold out' : undefined) })
  expect(because).toMatch(/^purity: .*is refused \(sold out\), unlike the first time/)
})

test('a rule that keeps the texts that it has seen is blamed, although only its first call differs', () => {
  const seen = new Set<string>()
  const { because } = reportOf({
    apply: (_, text) => (seen.has(text) ? 'seen before' : void seen.add(text)),
    transactions: ['withdraw'],
  })
  expect(because).toMatch(/^assertion: .*two calls with the same state had different results/)
})

test('a counter that the first replay has used up violates purity in later runs too', () => {
  let minted = 0
  const scenario = scenarioOf({ applyReward: (state) => void (++minted <= 50 && pay(state)) })
  const [first, again, other] = [1, 1, 2].map(
    (seed) => new Experiment(planOf({ ...scenario, seed })).complete().report(0).because,
  )
  expect(again).toBe(first)
  expect(other).toMatch(/^purity: in an earlier run, when block/)
  expect(shrink(scenario)).toMatchObject({ property: 'purity', scenario })
})

test('a reward that is random only at a height beyond the run violates purity', () => {
  const { because } = reportOf({
    applyReward: (state, _node, _amount, { height }) =>
      void (height === 1_000 && chance() < 0.5 && pay(state)),
  })
  expect(because).toMatch(/^purity: when an empty block at height 1000 .*Math\.random/)
})

test('the replays call a costly rule only a few thousand times', () => {
  let calls = 0
  expect(reportOf({ apply: () => void ++calls, applyReward: pay }).verdict).toBe('held')
  expect(calls).toBeLessThan(6_000)
})

test('a rule that logs the time, parses dates or keeps a cache is pure', () => {
  const [log, cache] = [[] as string[], new Map<string, number>()]
  const originals = [Date, Date.now, Math.random, performance.now, console]
  const report = reportOf({
    apply(state, text) {
      log.push(`${new Date().toISOString()} ${Math.random()}`)
      cache.set(text, cache.get(text) ?? new Date('2030-01-01').getTime() + Date.UTC(1970, 0))
      state.set(text, new Date(0).constructor === Date ? (cache.get(text) as number) : 0)
    },
  })
  expect(report.verdict).toBe('held')
  expect(report.chain?.state?.entries?.[0]?.[1]).toBe('1893456000000')
  expect([Date, Date.now, Math.random, performance.now, console]).toEqual(originals)
})

test('the repeated replays are made once, and not for every run', () => {
  let calls = 0
  const scenario = scenarioOf({ applyReward: () => void ++calls })
  new Experiment(planOf(scenario)).complete()
  const afterFirst = calls
  new Experiment(planOf(scenario)).complete()
  expect(afterFirst).toBeGreaterThan(10_000)
  expect(calls - afterFirst).toBeLessThan(30)
})
