import { eyalSirerRevenue } from '@quorate/comparison/published-results/nakamoto/selfish-mining'
import { Budget, budgets } from '@quorate/user-chains/budget'
import type { ChainRules, MiningPolicy } from '@quorate/user-chains/declaration'
import type { Measured } from '@quorate/user-chains/measured'
import { settlingOf } from '@quorate/user-chains/pace/settling'
import { Rules } from '@quorate/user-chains/rules'
import { honestMining, selfishMining } from '@quorate/user-chains/strategy'
import { retargeting } from '@quorate/user-chains/testing/retargeting'
import { describe, expect, test } from 'vitest'
import { fingerprintOf } from './calibrate.ts'
import type { Batch } from './lottery.ts'
import type { Study } from './study.ts'
import { parameters, quickStudyOf, shareOf, studyOf } from './testing/study.ts'

const runOf = (study: Study, strategy: typeof honestMining, hashShare: number, blocks: number) => {
  const shape = { warmUpBlocks: 100, blocks, batches: 1 }
  return study.mine(strategy, hashShare, shape, 'test', study.budget)[0] as Batch
}

test.each([
  [0.35, 0],
  [0.4, 0.5],
  [0.2, 1],
])("selfish mining with %f at γ = %f earns what Eyal and Sirer's formula says", (share, gamma) => {
  const study = quickStudyOf({}, gamma)
  const { value, margin } = shareOf(study, selfishMining, share, 4).revenue
  expect(margin).toBeLessThan(0.005)
  expect(Math.abs(value - eyalSirerRevenue(share, gamma))).toBeLessThan(2 * margin + 1e-4)
})

test("an author's version of selfish mining has the same runs as ours", () => {
  const act: MiningPolicy['act'] = ({ own, others }) =>
    others > own ? 'adopt' : others === 0 ? 'wait' : own === others + 1 ? 'override' : 'match'
  const study = quickStudyOf({ policies: { mine: { act } } }, 0.5)
  expect(fingerprintOf(study, { attack: 'mine', parameters: {} })).toBe(
    fingerprintOf(study, selfishMining),
  )
})

describe('a gain is measured against honest mining', () => {
  test('also if the rewards favour a node', () => {
    const study = studyOf({
      reward: ({ maker }) => [
        [maker, 3],
        [0, 1],
      ],
    })
    expect(study.honestShare(0.2)?.value).toBeCloseTo(0.4, 6)
    expect(shareOf(study, selfishMining, 0.2, 1).gain.value).toBeLessThan(0)
  })

  test('which earns exactly the hash share if fees vary, so that a small gain is seen', () => {
    const act: MiningPolicy['act'] = ({ own, others, tip }) => {
      if (others > own) return 'adopt'
      if (others > 0) return own === others + 1 ? 'override' : 'match'
      return own === 1 && tip.timeMs - tip.parent.timeMs > 1_000 ? 'override' : 'wait'
    }
    const study = studyOf({
      reward: ({ maker, timeMs, parent }) => [[maker, timeMs - parent.timeMs]],
      policies: { cheap: { act } },
    })
    expect(study.honestShare(0.15)).toEqual({ value: 0.15, margin: 0 })
    // A separate model of 20 million blocks gives this policy 15.16%.
    const { value, margin } = shareOf(study, { attack: 'cheap', parameters: {} }, 0.15, 8).gain
    expect(value).toBeGreaterThan(2 * margin)
    expect(Math.abs(value - 0.0016)).toBeLessThan(2 * margin)
  })

  test('among as many miners as the chain has nodes', () => {
    const study = studyOf({
      defaultNodes: 10,
      difficulty: (parent, { maker }) => (parent.maker === maker ? 4 : 1),
    })
    // Each miner's share of the blocks is that of a Markov chain, whose states are the latest maker.
    const weightOf = (share: number) => share * (1 - (3 / 4) * share)
    const expected = weightOf(0.2) / (weightOf(0.2) + 9 * weightOf(0.8 / 9))
    const { value, margin } = study.honestShare(0.2, 4) as Measured
    expect(Math.abs(value - expected)).toBeLessThan(2 * margin)
    expect(margin).toBeLessThan(0.002)
  })
})

test('a policy is asked after an honest block too, and may fork the head', () => {
  // Its sibling wins the tie, so this attacker takes the place of an honest block whenever it finds the next one.
  const study = quickStudyOf({
    head: (current, added) => (added.work >= current.work ? added : current),
    policies: {
      fork: {
        act: ({ own, others }) => (own > 0 ? 'override' : others === 1 ? 'wait' : 'adopt'),
      },
    },
  })
  expect(shareOf(study, { attack: 'fork', parameters: {} }, 0.2, 1).gain.value).toBeGreaterThan(
    0.015,
  )
})

test('a fork choice learns when each block was received', () => {
  const delays = new Set<boolean>()
  const study = quickStudyOf({
    head(current, added, { receivedAtMs, nowMs }) {
      expect(receivedAtMs(added)).toBe(nowMs)
      if (current.maker > 0) expect(current.timeMs - receivedAtMs(current)).toBeLessThanOrEqual(1)
      expect(receivedAtMs(current)).toBeLessThanOrEqual(nowMs)
      if (current.maker === 0) delays.add(receivedAtMs(current) > current.timeMs)
      return added.work > current.work ? added : current
    },
  })
  runOf(study, selfishMining, 0.3, 1_000)
  expect(delays).toEqual(new Set([true, false]))
})

test('a difficulty that falls while the miners wait shortens the interval', () => {
  // After two intervals, a block comes at once. The rule may fail for a timestamp that `valid` rejects.
  const study = quickStudyOf({
    difficulty(parent, { timeMs }) {
      if (timeMs === parent.timeMs) return Number.NaN
      return timeMs - parent.timeMs > 20_000 ? 0.001 : 1
    },
    valid: ({ timeMs, parent }) => timeMs > parent.timeMs,
  })
  expect(runOf(study, honestMining, 0.3, 10_000).elapsedMs / 10_000 / 10_000).toBeCloseTo(
    1 - Math.exp(-2),
    1,
  )
})

describe('the difficulty settles', () => {
  const settlingBlocksOf = (difficulty?: ChainRules['difficulty']) =>
    settlingOf(
      new Rules(difficulty ? { difficulty } : {}, 2, parameters),
      new Budget(budgets.settling),
    ).settlingBlocks

  test('at once if it is constant, and after one period if it is set anew each period', () => {
    expect(settlingBlocksOf()).toBe(0)
    expect(
      settlingBlocksOf((parent) =>
        parent.height === 0 || parent.height % 500 > 0
          ? parent.difficulty
          : (parent.difficulty * 500 * 10_000) / (parent.timeMs - parent.ancestor(500).timeMs),
      ),
    ).toBe(500)
  })

  test('after about five time constants of a moving average', () => {
    const blocks = settlingBlocksOf(
      ({ difficulty, timeMs, parent }) =>
        difficulty / (1 + ((timeMs - parent.timeMs) / 10_000 - 1) / 200),
    )
    expect(blocks).toBeGreaterThan(800)
    expect(blocks).toBeLessThan(1_200)
  })

  test.each<[string, (speed: number) => number]>([
    ['ignores small changes', (speed) => (speed > 2 ? 2 : speed < 0.5 ? 0.5 : 1)],
    ['only rises', (speed) => (speed > 1.5 ? speed : 1)],
  ])('after whole periods if the rule %s', (_, factorOf) => {
    const rules = new Rules(retargeting(factorOf), 2, parameters)
    const { settlingBlocks, retargets } = settlingOf(rules, new Budget(budgets.settling))
    expect(settlingBlocks).toBeGreaterThan(0)
    expect(retargets?.periodBlocks ?? settlingBlocks).toBeLessThanOrEqual(200)
  })

  test('never if it keeps rising', () => {
    expect(settlingBlocksOf(({ height }) => 1 + height / 1_000)).toBeNull()
  })

  test('after one whole window, although a young chain has a shorter one', () => {
    const blocks = settlingBlocksOf((parent) => {
      const first = parent.ancestor(720)
      return parent.height < 30
        ? 1
        : ((parent.work - first.work) * 10_000) / (parent.timeMs - first.timeMs)
    })
    expect(blocks).toBeGreaterThan(700)
    expect(blocks).toBeLessThanOrEqual(720)
  })
})

describe('an attack that breaks the chain is a violation', () => {
  const violationOf = (study: Study, strategy = selfishMining) => {
    expect(study.sample(strategy, 0.45, 'confirm', 4)).toBe('breaks the chain')
    return study.violations[0]?.failure
  }

  test('a limit on reorgs splits the honest miners', () => {
    const head: ChainRules['head'] = (current, added) =>
      added.work > current.work && current.height - current.commonAncestor(added).height <= 3
        ? added
        : current
    const stubborn = { attack: 'cheating', parameters: { attackLeadStubborn: 1 } }
    expect(violationOf(quickStudyOf({ head }, 0.5), stubborn)).toBe('split')
  })

  test('an attacker that ties every block does not split them', () => {
    const act: MiningPolicy['act'] = ({ own, others }) => (others > own ? 'adopt' : 'match')
    const study = quickStudyOf({ policies: { mine: { act } } }, 0.5)
    study.sample({ attack: 'mine', parameters: {} }, 0.49, 'confirm', 3)
    expect(study.violations).toEqual([])
  })

  test('late timestamps drive the difficulty to nothing, if early ones cannot raise it', () => {
    const difficulty: ChainRules['difficulty'] = ({ difficulty: last, timeMs, parent }) =>
      last / (1 + (Math.max(0, timeMs - parent.timeMs) / 10_000 - 1) / 100)
    const lying = { attack: 'cheating', parameters: { attackWithholds: 0, attackTimestamps: 2 } }
    expect(violationOf(quickStudyOf({ difficulty }), lying)).toBe('fast')
  })
})

test('a time warp on a branch that nobody adopts is no violation', () => {
  const difficulty: ChainRules['difficulty'] = (last) =>
    last.difficulty / (last.timeMs === 1 ? 4 : 1)
  const head: ChainRules['head'] = (current, added) => (added.maker === 0 ? current : added)
  const study = quickStudyOf({
    difficulty,
    head,
    policies: { mine: { act: () => 'wait', timeMs: () => 1 } },
  })
  expect(runOf(study, { attack: 'mine', parameters: {} }, 0.05, 1_000).allRewards).toBe(1_000)
})

describe('a mistake in the file is no finding', () => {
  const calibrated = (rules: ChainRules) => () => studyOf(rules)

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

  test('a rule that reads what it is not given', () => {
    const read = (object: object, name: string) => Reflect.get(object, name)
    expect(
      calibrated({ difficulty: (_, context) => (read(context, 'nowMs') > 0 ? 2 : 1) }),
    ).toThrow('it reads nowMs, but its last argument has only nodes, parameters, maker, timeMs')
    expect(calibrated({ valid: (_, view) => read(view, 'maker') !== 0 })).toThrow('it reads maker')
    expect(calibrated({ valid: (block) => !(read(block, 'timems') < 0) })).toThrow(
      /a block has no timems: .*Did you mean timeMs\?/,
    )
  })

  test('a policy that returns no action', () => {
    const study = quickStudyOf({ policies: { mine: { act: () => 'publish' as never } } })
    expect(() => fingerprintOf(study, { attack: 'mine', parameters: {} })).toThrow(
      `the policy's act failed at height`,
    )
    expect(fingerprintOf(study, honestMining)).toContain('allRewards')
  })

  test('a policy that reads what a race does not have', () => {
    const act: MiningPolicy['act'] = (race) => (Reflect.get(race, 'lead') > 1 ? 'wait' : 'adopt')
    const study = quickStudyOf({ policies: { mine: { act } } })
    expect(() => fingerprintOf(study, { attack: 'mine', parameters: {} })).toThrow(
      'a race has no lead',
    )
  })
})
