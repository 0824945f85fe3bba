import type { ChainDeclaration } from '@quorate/user-chains/declaration'
import { defineChain } from '@quorate/user-chains/define-chain'
import { retargeting } from '@quorate/user-chains/testing/retargeting'
import { describe, expect, test } from 'vitest'
import { Experiment, planOf, type Scenario } from '../index.ts'

type Settings = Omit<Scenario, 'protocol'>

function run(rules: Omit<ChainDeclaration, 'name'>, settings: Settings = {}) {
  const { name } = defineChain({ name: 'paced-chain', ...rules })
  const defaults = { nodes: 2, network: 'lan', workload: 'none', properties: ['pace'] } as const
  const experiment = new Experiment(planOf({ protocol: name, ...defaults, ...settings })).complete()
  const report = experiment.report(0)
  return { experiment, ...report, pace: report.properties.find((one) => one.name === 'pace') }
}

const inSeconds = retargeting((speed) => speed / 1_000)

describe('with honest miners', () => {
  test('the report has the interval, its target and the range of the difficulty', () => {
    const { verdict, chain, virtualSeconds } = run(retargeting(), { until: 250 })
    expect(verdict).toBe('held')
    expect(chain?.intervalSeconds).toEqual({
      mean: expect.closeTo(virtualSeconds / 250),
      target: 10,
    })
    expect(chain?.difficulty?.min).toBeLessThan(chain?.difficulty?.max as number)
    expect(chain?.paceRemark).toBeUndefined()
  })

  test('a built-in chain has the interval only', () => {
    const { chain } = new Experiment(planOf({ protocol: 'nakamoto', until: 5 }))
      .complete()
      .report(0)
    expect([chain?.intervalSeconds?.target, chain?.difficulty]).toEqual([600, undefined])
  })

  test('a chain that is too fast ends its run, and the message names the rule', () => {
    const { because, chain } = run(inSeconds, { for: '100000s' })
    expect(because).toMatch(/^pace: .* too fast.*the rule difficulty/)
    expect(chain?.height).toBeLessThan(400)
  })

  test('a chain that never begins ends its run', () => {
    const { because, virtualSeconds } = run({ difficulty: () => 1e12 }, { for: '1000000s' })
    expect(because).toMatch(/too slow: it has no block.*the rule difficulty/)
    expect(virtualSeconds).toBeLessThan(10_500)
  })

  test.each([
    ['seconds for milliseconds', inSeconds],
    ['an inverted retarget', retargeting((speed) => 1 / speed)],
  ])('a run that is too short for %s gives one that is long enough', (_, rules) => {
    const { verdict, because, experiment } = run(rules)
    expect([verdict, because]).toEqual([
      'inconclusive',
      expect.stringMatching(/rule difficulty.*quorate run paced-chain .*--for/),
    ])
    const longer = new Experiment(planOf(experiment.pace?.decidingScenario as Scenario))
    expect(longer.complete().report(0).verdict).toBe('violated')
  })

  test('a chain that is off by less than tenfold gets a remark', () => {
    const { verdict, chain } = run({ difficulty: () => 3 })
    expect(verdict).toBe('held')
    expect(chain?.paceRemark).toMatch(/the rule difficulty gives a block every (29|30)\S* s/)
  })

  test('a chain that starts on target has no time of grace, even if it recovers', () => {
    const difficulty: ChainDeclaration['difficulty'] = ({ height }) =>
      height >= 150 && height < 300 ? 0.01 : 1
    expect(run({ difficulty }, { until: 400 }).pace?.witness?.message).toMatch(
      /too fast.*rule difficulty/,
    )
  })

  test.each([0.01, 15])('a difficulty that starts at %d and then settles is sound', (first) => {
    expect(run(retargeting(undefined, first), { until: 1_000, for: '100000s' }).verdict).toBe(
      'held',
    )
  })
})

test('a slow network is not blamed on the rules', () => {
  const network = { regions: ['far'], roundTripMs: [[16_000]] }
  const { pace } = run({ intervalMs: 10 }, { nodes: 14, network, for: '11s' })
  expect(pace).toMatchObject({
    held: true,
    examined: { count: 0, text: expect.stringContaining('delays') },
  })
})

describe('lost hash power', () => {
  const hashPower = [97, 3]
  test.each<Settings>([
    { faults: ['crash:0@100s'] },
    { faults: ['crash:all@100s+11000s'] },
    { byzantine: ['0=silent'], allowExcessFaults: true },
  ])('does not make a chain too slow: %o', (settings) => {
    const { pace } = run({}, { hashPower, for: '12000s', ...settings })
    expect(pace).toMatchObject({
      held: true,
      examined: { text: expect.stringContaining('faults may explain') },
    })
    expect(pace?.examined?.count).toBe(0)
  })

  test('does not make a chain too fast when it returns', () => {
    const settings = { hashPower: [92, 8], faults: ['crash:0@0s+18000s'], for: '18100s' }
    const { pace, chain } = run(retargeting(), settings)
    expect(chain?.difficulty?.min).toBeLessThan(0.1)
    expect(pace?.witness).toBeUndefined()
  })

  test('does not excuse a rule that fails without it', () => {
    const { because } = run(inSeconds, { faults: ['crash:1@10s+10s'], for: '100000s' })
    expect(because).toMatch(/too fast.*the rule difficulty/)
  })
})

describe('an attacker with a majority', () => {
  const attack = { byzantine: ['0=attack'], hashPower: [70, 30], allowExcessFaults: true }

  test('violates the pace if it stops the chain with a date', () => {
    const policies = { attack: { timeMs: () => 365 * 86_400_000 } }
    const { verdict, pace } = run({ ...retargeting(), policies }, { ...attack, for: '1000000s' })
    expect([verdict, pace?.witness?.message]).toEqual([
      'violated',
      expect.stringContaining('too slow'),
    ])
  })

  test('does not if it only publishes its blocks late', () => {
    const act = ({ others }: { others: number }) => (others > 0 ? 'override' : 'wait')
    const settings = { ...attack, hashPower: [85, 15], until: 800 }
    expect(run({ policies: { attack: { act } } }, settings).verdict).toBe('held')
  })
})
