import { campaignScenario, Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { describe, expect, test } from 'vitest'
import { gasper } from '../gasper.declaration.ts'
import type { Gasper } from '../gasper.ts'

test.each(gasper.mutants)(
  'a campaign finds $name, in a run that holds without it',
  ({ name, breaks }) => {
    const { found, runs } = huntFromKnownSeed(`gasper+${name}`, 100)
    expect(breaks).toContain(found?.because?.split(':')[0])
    const withoutBug = planOf({ ...campaignScenario(`gasper+${name}`, runs), protocol: 'gasper' })
    expect(new Experiment(withoutBug).complete().report(0).verdict).toBe('held')
  },
)

/** Runs without the checker `fork choice`, which would stop a planted bug before its consequences show. */
function outcomeOf(scenario: Scenario) {
  const plan = planOf({ workload: 'none', ...scenario })
  const checkers: typeof plan.protocol.checkers = (context) =>
    plan.protocol.checkers(context).filter(({ property }) => property !== 'fork choice')
  const experiment = new Experiment({
    ...plan,
    protocol: { ...plan.protocol, checkers },
  }).complete()
  const { verdict, because, chain } = experiment.report(0)
  const node = experiment.world.hosts[1]?.node as Gasper
  return {
    verdict,
    because,
    reorgDepth: chain?.maxReorgDepth,
    finalityLag: node.epoch - node.finalized.epoch,
    equivocators: node.equivocatingIndices.size,
    node,
  }
}

describe('an ex-ante reorg with a tenth of the stake', () => {
  /** Node 0 proposes in every fifth slot. Its votes are a tenth of each committee. */
  function slotsOnChain(protocol: string) {
    const parameters = { validators: 80, shuffleSeed: 0 }
    const byzantine = ['0=ex-ante-reorg']
    const { node } = outcomeOf({
      protocol,
      nodes: 5,
      stakes: [1, 2, 2, 2, 3],
      byzantine,
      parameters,
      for: '100s',
    })
    return node.activeChain.map((id) => node.blockOf(id)?.slot)
  }

  test('displaces the next block without the boost', () => {
    expect(slotsOnChain('gasper+no-boost')).toEqual([0, 1, 2, 3, 4, 5, 7, 8])
  })

  test('loses the attacker’s own block with the boost', () => {
    expect(slotsOnChain('gasper')).toEqual([0, 1, 2, 3, 4, 6, 7, 8])
  })
})

describe('balancing with 15% of the stake', () => {
  const scenario = {
    nodes: 7,
    stakes: [18, 17, 17, 17, 17, 17, 17],
    byzantine: ['0=balancing'],
    parameters: { validators: 1_024 },
    for: '20min',
  }

  test('stalls finality without the boost, and nothing is slashable', () => {
    const { finalityLag, equivocators } = outcomeOf({ protocol: 'gasper+no-boost', ...scenario })
    expect(finalityLag).toBeGreaterThanOrEqual(10)
    expect(equivocators).toBe(0)
  })

  test('fails with the boost', () => {
    expect(outcomeOf({ protocol: 'gasper', ...scenario })).toMatchObject({
      verdict: 'held',
      finalityLag: 2,
      reorgDepth: 1,
    })
  })
})

describe('balancing by equivocation with 30% of the stake', () => {
  const scenario = {
    nodes: 5,
    stakes: [12, 7, 7, 7, 7],
    byzantine: ['0=equivocating-balancing'],
    parameters: { validators: 320 },
    for: '1h',
  }

  test('stalls finality despite the boost, if equivocators count', () => {
    expect(outcomeOf({ protocol: 'gasper+equivocators-count', ...scenario }).because).toMatch(
      /^finality resumes/,
    )
  })

  test('fails if they do not, and the attacker is slashed', () => {
    const { node, ...outcome } = outcomeOf({ protocol: 'gasper', ...scenario })
    expect(outcome).toMatchObject({ verdict: 'held', finalityLag: 2 })
    expect(node.justifiedState.validators.some(({ slashed }) => slashed)).toBe(true)
  })
})

describe('an epoch’s first proposer', () => {
  const scenario = {
    byzantine: ['0=justification-reorg'],
    parameters: { validators: 128, slotsPerEpoch: 32, shuffleSeed: 0 },
    for: '27min',
  }

  test.each([
    ['removes nine blocks without unrealised checkpoints', 'gasper+no-unrealized-checkpoints', 9],
    ['removes none with them', 'gasper', 0],
  ])('%s', (_, protocol, reorgDepth) => {
    expect(outcomeOf({ protocol, ...scenario }).reorgDepth).toBe(reorgDepth)
  })
})

describe('outside the assumptions', () => {
  function broken(name: string, change: Partial<Scenario> = {}) {
    const { expect: _, ...scenario } =
      gasper.brokenAssumptions.find((one) => one.name === name)?.scenario ?? {}
    return outcomeOf({ protocol: 'gasper', ...scenario, ...change })
  }

  test('conflicting finality under fixed stakes names a slashable third', () => {
    expect(broken('a third of the stake is Byzantine').because).toContain(
      '33.3% of the stake is slashable: validators 32–47 of node 2 for double votes',
    )
  })

  test('with less than a third, only one side finalises', () => {
    expect(broken('a third of the stake is Byzantine', { stakes: [17, 16, 15] }).verdict).not.toBe(
      'violated',
    )
  })

  test('after a long partition nobody is slashable', () => {
    expect(broken('a long partition').because).toContain(
      'no validator is slashable, because the inactivity leak',
    )
  })

  test('bouncing justifies every epoch a little late, and signs nothing slashable', () => {
    const { node, equivocators } = broken('bouncing after two bad epochs')
    expect([node.epoch, node.justified.epoch, node.finalized.epoch, equivocators]).toEqual([
      37, 35, 0, 0,
    ])
  })

  test('bouncing cannot start without the two bad epochs', () => {
    expect(broken('bouncing after two bad epochs', { faults: [] }).verdict).toBe('held')
  })
})
