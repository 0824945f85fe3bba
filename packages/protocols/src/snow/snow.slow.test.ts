import { parameterValues } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { holderAt } from './polls.ts'
import { snowmanParameters } from './snow.parameters.ts'
import { snowball } from './snowball.declaration.ts'
import type { Snowball } from './snowball.ts'
import {
  addChoice,
  isFinalised,
  preferenceOf,
  recordVotes,
  SnowflakeTree,
} from './snowflake-tree.ts'
import { Block } from './snowman.messages.ts'
import type { Snowman } from './snowman.ts'

const run = (scenario: Scenario) => new Experiment(planOf(scenario)).complete().report(0)

describe('one decision', () => {
  test.each([0, 1, 2])('is reached under rule %d', (rule) => {
    const { verdict, decided } = run({
      protocol: 'snowball',
      nodes: 12,
      seed: 1,
      parameters: { rule, beta: 30 },
    })
    expect([verdict, decided?.length, decided?.[0]?.nodes.length]).toEqual(['held', 1, 12])
  })

  test('is reached by one node alone, and by nodes without stake', () => {
    expect(run({ protocol: 'snowball', nodes: 1 }).verdict).toBe('held')
    expect(run({ protocol: 'snowball', nodes: 3, stakes: [0, 1, 0] }).verdict).toBe('held')
  })

  const firstNodeOf = (scenario: Partial<Scenario>) => {
    const { world: simulator } = new Experiment(
      planOf({ protocol: 'snowball', workload: 'none', ...scenario }),
    )
    simulator.advance(1)
    return simulator.alive().get(0) as unknown as Snowball
  }

  test('samples each node in proportion to its stake', () => {
    const node = firstNodeOf({ nodes: 4, stakes: [1, 0, 2, 1] })
    const fractions = [0, 0.24, 0.25, 0.74, 0.75, 0.99]
    expect(fractions.map((fraction) => holderAt(node, fraction))).toEqual([0, 0, 2, 2, 3, 3])
  })

  test('needs successes of one colour in a row', () => {
    const node = firstNodeOf({ nodes: 4 })
    const confidences = (['red', 'red', 'blue', 'blue'] as const).map((colour) => {
      node.countConfidence(colour, node.parameters.k)
      return node.confidence
    })
    expect(confidences).toEqual([1, 2, 1, 2])
  })

  test('is prevented by an attacker that balances the split, but not by one that does not know it', () => {
    const scenario = snowball.brokenAssumptions.at(-1)?.scenario as Partial<Scenario>
    const colours = (strategy: string) => {
      const experiment = new Experiment(
        planOf({ ...scenario, protocol: 'snowball', byzantine: [`0=${strategy}`] }),
      )
      const nodes = [...experiment.complete().world.correct().values()] as unknown as {
        preference: string
      }[]
      return {
        left: new Set(nodes.map(({ preference }) => preference)).size,
        decisions: experiment.decisions,
      }
    }
    expect(colours('balances')).toEqual({ left: 2, decisions: 0 })
    expect(colours('twins').decisions).toBeGreaterThan(20)
  })
})

test('the quorums follow the sample size, and must be majorities in order', () => {
  const quorums = (parameters: { [name: string]: number }) => {
    const { alphaPreference, alphaConfidence } = planOf({
      protocol: 'snowman',
      parameters,
    }).parameters
    return [alphaPreference, alphaConfidence]
  }
  expect([
    quorums({}),
    quorums({ k: 8 }),
    quorums({ alphaConfidence: 12 }),
    quorums({ alphaPreference: 18 }),
  ]).toEqual([
    [15, 15],
    [6, 6],
    [12, 12],
    [18, 18],
  ])
  expect(() => quorums({ alphaPreference: 10 })).toThrow('k/2 < alphaPreference')
  expect(() => quorums({ alphaConfidence: 21 })).toThrow('alphaConfidence ≤ k')
})

test('votes for conflicting blocks add up for the prefix that they share', () => {
  const parameters = parameterValues(snowmanParameters, { beta: 2 })
  const tree = SnowflakeTree.initial()
  for (const id of ['f0', '00', '10']) addChoice(tree, id)
  const poll = (votes: { [id: string]: number }) =>
    recordVotes(tree, new Map(Object.entries(votes)), parameters)
  expect(poll({ f0: 5, '00': 7, '10': 8 })).toBeUndefined()
  expect(preferenceOf(tree)).toBe('00')
  poll({ f0: 5, '00': 7, '10': 8 })
  expect(tree.choices).toEqual(['00', '10'])
  poll({ '10': 15 })
  expect([preferenceOf(tree), isFinalised(tree)]).toEqual(['10', false])
  poll({ '10': 15 })
  expect(isFinalised(tree)).toBe(true)
})

describe('a chain', () => {
  const small = { protocol: 'snowman', nodes: 7, awaits: 'final', for: '30s' }

  test('goes on past a proposer that sends four blocks', () => {
    const { verdict, chain } = run({
      ...small,
      stakes: [2, 3, 3, 3, 3, 3, 3],
      for: '60s',
      byzantine: ['0=equivocates'],
    })
    expect(verdict).toBe('held')
    expect(chain?.maxReorgDepth).toBeGreaterThan(0)
    expect(chain?.finalised?.height).toBeGreaterThan(15)
  })

  test('refuses a block with another slot or other contents than its id says, and many blocks for one slot', () => {
    const { world: simulator } = new Experiment(planOf({ ...small, nodes: 1, network: 'lan' }))
    simulator.advance(2_500_000)
    const node = simulator.alive().get(0) as unknown as Snowman
    node.onBlock(0, Block({ ...node.preferred, slot: 1_000_000 }))
    expect(node.lastProposalSlot).toBe(0)
    simulator.hostOf(0).clock.jump(simulator.nowMicros, 2_000_000)
    const block = node.signed(2, [])
    const altered = Block({ ...block, transactions: [Uint8Array.of(1)] })
    expect([node.isValid(block), node.isValid(altered)]).toEqual([true, false])
    const before = node.blocks.size
    node.store([0, 1, 2].map((i) => node.signed(2, [Uint8Array.of(i)])))
    expect(node.blocks.size).toBe(before + 1)
  })

  test('is fetched by a node that missed more blocks than one reply holds', () => {
    const parameters = { slotMs: 100, beta: 2, k: 4 }
    const settings = {
      nodes: 2,
      stakes: [99, 1],
      network: 'lan',
      for: '40s',
      faults: ['crash:1@1s+35s'],
    }
    const experiment = new Experiment(planOf({ ...small, ...settings, parameters })).complete()
    const heights = [...experiment.world.alive().values()].map(
      (node) => (node as unknown as { finalisedHeight: number }).finalisedHeight,
    )
    expect(Math.min(...heights)).toBeGreaterThan(380)
  })
})
