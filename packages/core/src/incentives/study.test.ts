import { describe, expect, test } from 'vitest'
import { eyalSirerRevenue } from '../reproduction/nakamoto/selfish-mining.ts'
import type { ChainRules, MiningPolicy } from '../user-chains/declaration.ts'
import { Rules } from '../user-chains/rules.ts'
import { settlingBlocksOf } from './settling.ts'
import { honestMining, Study, selfishMining, unlessBroken } from './study.ts'

const parameters = { intervalMs: 10_000 }
const calibration = { settlingBlocks: 0, honestRate: { value: 1 / 10_000, margin: 0 } }
const studyOf = (rules: ChainRules & { policies?: { mine: MiningPolicy } }, gamma = 0) =>
  new Study({ name: 'test', ...rules }, { parameters, gamma, seed: 1 }, calibration)

test.each([
  [0.35, 0],
  [0.4, 0.5],
  [0.2, 1],
])("selfish mining with %f at γ = %f earns what Eyal and Sirer's formula says", (share, gamma) => {
  const study = studyOf({}, gamma)
  const { value, margin } = study.revenue(study.runs(selfishMining, share, 'test', 24), 'share')
  expect(margin).toBeLessThan(0.005)
  expect(Math.abs(value - eyalSirerRevenue(share, gamma))).toBeLessThan(2 * margin + 1e-4)
})

test("an author's version of selfish mining has the same runs as ours", () => {
  const act: MiningPolicy['act'] = ({ own, others }) =>
    others > own ? 'adopt' : others === 0 ? 'wait' : own === others + 1 ? 'override' : 'match'
  const study = studyOf({ policies: { mine: { act } } }, 0.5)
  expect(study.fingerprint({ attack: 'mine', parameters: {} })).toBe(
    study.fingerprint(selfishMining),
  )
})

test('a gain is measured against honest mining, also if the rewards favour a node', () => {
  const study = studyOf({
    reward: ({ maker }) => [
      [maker, 3],
      [0, 1],
    ],
  })
  expect(study.honestShare(0.2).value).toBeCloseTo(0.4, 6)
  expect(study.gain(study.runs(selfishMining, 0.2, 'test', 8), 'share', 0.2).value).toBeLessThan(0)
})

describe('the difficulty settles', () => {
  const settlingOf = (difficulty?: ChainRules['difficulty']) =>
    settlingBlocksOf(new Rules(difficulty ? { difficulty } : {}, 2, parameters))

  test('at once if it is constant, and after one period if it is set anew each period', () => {
    expect(settlingOf()).toBe(0)
    expect(
      settlingOf((parent) =>
        parent.height === 0 || parent.height % 500 > 0
          ? parent.difficulty
          : (parent.difficulty * 500 * 10_000) / (parent.timeMs - parent.ancestor(500).timeMs),
      ),
    ).toBe(500)
  })

  test('after about five time constants of a moving average', () => {
    const blocks = settlingOf(
      ({ difficulty, timeMs, parent }) =>
        difficulty / (1 + ((timeMs - parent.timeMs) / 10_000 - 1) / 200),
    )
    expect(blocks).toBeGreaterThan(800)
    expect(blocks).toBeLessThan(1_200)
  })

  test('never if it keeps rising', () => {
    expect(settlingOf(({ height }) => 1 + height / 1_000)).toBeUndefined()
  })
})

describe('an attack that breaks the chain is a violation', () => {
  const violationOf = (study: Study, strategy = selfishMining) => {
    expect(unlessBroken(() => study.runs(strategy, 0.45, 'test', 20))).toBeUndefined()
    return study.violations[0]?.property
  }

  test('a limit on reorgs splits the honest miners', () => {
    const head: ChainRules['head'] = (current, added) =>
      added.work > current.work && current.height - current.commonAncestor(added).height <= 3
        ? added
        : current
    const stubborn = { attack: 'cheating', parameters: { attackLeadStubborn: 1 } }
    expect(violationOf(studyOf({ head }, 0.5), stubborn)).toBe('convergence')
  })

  test('late timestamps drive the difficulty to nothing, if early ones cannot raise it', () => {
    const difficulty: ChainRules['difficulty'] = ({ difficulty: last, timeMs, parent }) =>
      last / (1 + (Math.max(0, timeMs - parent.timeMs) / 10_000 - 1) / 100)
    const lying = { attack: 'cheating', parameters: { attackWithholds: 0, attackTimestamps: 2 } }
    expect(violationOf(studyOf({ difficulty }), lying)).toBe('bounded difficulty')
  })
})

test('a time warp on a branch that nobody adopts is no violation', () => {
  const difficulty: ChainRules['difficulty'] = (last) =>
    last.difficulty / (last.timeMs === 1 ? 4 : 1)
  const head: ChainRules['head'] = (current, added) => (added.maker === 0 ? current : added)
  const study = studyOf({
    difficulty,
    head,
    policies: { mine: { act: () => 'wait', timeMs: () => 1 } },
  })
  const batches = study.sample({ attack: 'mine', parameters: {} }, 0.05, 0, 1)
  expect(batches[0]?.allRewards).toBe(1_000)
})

describe('a mistake in the file is no finding', () => {
  const calibrated = (rules: ChainRules) => () =>
    new Study({ name: 'test', ...rules }, { parameters, gamma: 0, seed: 1 })

  test('a rule that rejects honest blocks, pays nothing or keeps state', () => {
    let calls = 0
    const head: ChainRules['head'] = (current, added) =>
      added.work > current.work || (added.work === current.work && ++calls % 1_009 < 500)
        ? added
        : current
    expect(calibrated({ valid: ({ height }) => height < 50 })).toThrow(
      'the rule valid rejects an honest',
    )
    expect(calibrated({ reward: () => [] })).toThrow('the rule reward pays nothing')
    expect(calibrated({ head: (a, b) => (b.work > a.work ? b : (undefined as never)) })).toThrow(
      'it returned undefined',
    )
    expect(calibrated({ head })).toThrow('two runs with one seed differ')
  })

  test('a policy that returns no action', () => {
    const study = studyOf({ policies: { mine: { act: () => 'publish' as never } } })
    expect(() => study.fingerprint({ attack: 'mine', parameters: {} })).toThrow(
      `the policy's act failed at height`,
    )
    expect(study.fingerprint(honestMining)).toBeDefined()
  })
})
