import { explore } from '@quorate/model-checker/search/exploration'
import { worldOptions } from '@quorate/model-checker/setup/world-options'
import type { CheckWorld } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import type { ChainDeclaration } from './declaration.ts'
import { defineChain } from './define-chain.ts'
import type { RulesNode } from './rules-node.ts'
import {
  byzantiumMeanMs,
  byzantiumRules,
  testnetMeanIntervals,
  testnetRules,
} from './testing/timestamp-rules.ts'

function run(rules: Omit<ChainDeclaration, 'name'>, settings: Omit<Scenario, 'protocol'>) {
  const { name } = defineChain({ name: 'timed-chain', ...rules })
  const plan = planOf({ protocol: name, nodes: 2, network: 'lan', workload: 'none', ...settings })
  const experiment = new Experiment(plan).complete()
  const { head } = experiment.world.correct().get(1) as unknown as RulesNode
  return { ...experiment.report(0), blocks: head.latest(head.height) }
}

describe("a difficulty that reads its block's timestamp", () => {
  test("gives testnet's mean interval, and no wait beyond its 20 minutes", () => {
    const { verdict, chain, blocks } = run(
      { ...testnetRules, intervalMs: 600_000 },
      { until: 1_200 },
    )
    // A peer rejects a block whose work does not fit its difficulty, which would leave it stale.
    expect([verdict, chain?.staleRate]).toEqual(['held', 0])
    // The standard error is 0.019 intervals.
    expect(Math.abs((chain?.intervalSeconds?.mean ?? 0) / 600 - testnetMeanIntervals)).toBeLessThan(
      0.06,
    )
    expect(blocks.filter(({ timeMs, parent }) => timeMs - parent.timeMs > 1_220_000)).toEqual([])
    expect(chain?.difficulty).toEqual({ min: 0.001, max: 1 })
  })

  test("settles at Byzantium's interval, and not at the declared one", () => {
    const { verdict, chain, blocks } = run(
      { ...byzantiumRules(128), intervalMs: 10_000 },
      { until: 800 },
    )
    expect([verdict, chain?.staleRate]).toEqual(['held', 0])
    const meanMs = ((blocks[0]?.timeMs ?? 0) - (blocks[500]?.timeMs ?? 0)) / 500
    expect(meanMs / byzantiumMeanMs).toBeCloseTo(1, 1)
  })

  test('may change every millisecond', () => {
    const difficulty: ChainDeclaration['difficulty'] = (parent, { timeMs }) =>
      20_000 / (10_000 + Math.max(0, timeMs - parent.timeMs))
    const { verdict, chain } = run({ difficulty }, { until: 30, faults: ['pause:0@50s+40s'] })
    expect([verdict, chain?.staleRate]).toEqual(['held', 0])
  })

  test('lets the model checker find blocks that peers accept, whether or not the timer has fired', () => {
    // The target changes during the interval that the model checker lets pass for each block.
    const difficulty: ChainDeclaration['difficulty'] = (parent, { timeMs }) =>
      timeMs - parent.timeMs < 5_000 ? 2 : 1
    const chain = defineChain({ name: 'timed-chain', difficulty })
    const adopted = new Set<number>()
    const broken = (nodes: ReadonlyMap<number, unknown>) => {
      for (const [id, node] of nodes as ReadonlyMap<number, RulesNode>)
        for (const block of node.blocks.values()) if (block.maker !== id) adopted.add(block.timeMs)
      return undefined
    }
    const protocol = { ...chain, invariants: [{ property: 'observed', broken }] }
    const fork = chain.worlds?.find(({ name }) => name === 'a fork') as CheckWorld
    const world = { ...fork, commands: [], bounds: { blocks: 1, timeouts: 1 } }
    expect(explore(worldOptions(protocol, world)).violation).toBeUndefined()
    expect([...adopted]).toEqual(expect.arrayContaining([0, 15_000]))
  })

  test('is not blamed if a reorg undoes a block while its receipt waits for the disk', () => {
    const chain = defineChain({ name: 'slow-disk' })
    const fork = chain.worlds?.find(({ name }) => name === 'a fork') as CheckWorld
    const result = explore(worldOptions(chain, { ...fork, disk: 'asynchronous' }))
    expect([result.complete, result.violation]).toEqual([true, undefined])
  })

  test('lets a miner that dates its blocks ahead mine at the minimum', () => {
    const policies: ChainDeclaration<never>['policies'] = {
      ahead: { timeMs: (parent, { parameters }) => parent.timeMs + 2 * parameters.intervalMs + 1 },
    }
    const settings = {
      byzantine: ['0=ahead'],
      hashPower: [10, 90],
      allowExcessFaults: true,
      until: 60,
    }
    const { blocks } = run({ ...testnetRules, policies }, settings)
    const cheap = blocks.filter(({ maker, difficulty }) => maker === 0 && difficulty < 1)
    expect(cheap.length).toBeGreaterThan(blocks.length / 4)
  })
})

test('a difficulty may fail for a timestamp that valid rejects, even in a block from a peer', () => {
  const { verdict } = run(
    {
      difficulty: (parent, { timeMs }) => 1 + 1 / Math.sqrt(timeMs - parent.timeMs),
      valid: ({ timeMs, parent }, { nowMs }) => timeMs > parent.timeMs && timeMs <= nowMs + 1_000,
    },
    { nodes: 3, until: 20, byzantine: ['0=corrupting:50%'] },
  )
  expect(verdict).toBe('held')
})

describe('an exception in a cheating miner is not lost', () => {
  const settings = { nodes: 3, until: 50, byzantine: ['0=mine'] }
  const fail = () => {
    throw new Error('planted')
  }

  test('a block that makes a rule fail reaches the honest nodes', () => {
    const valid: ChainDeclaration['valid'] = ({ timeMs }) => timeMs !== 7 || fail()
    const { properties } = run({ valid, policies: { mine: { timeMs: () => 7 } } }, settings)
    expect(properties.find(({ name }) => name === 'assertion')?.witness?.message).toMatch(
      /^node [12] threw an exception: the rule valid failed/,
    )
  })

  test('a policy that throws is a mistake in the file', () => {
    expect(() => run({ policies: { mine: { act: fail } } }, settings)).toThrow(
      /the policy's act failed at height \d+: planted/,
    )
  })
})

describe('if the true time is too late, an honest miner', () => {
  test('takes the latest valid timestamp, as in Zcash', () => {
    const valid: ChainDeclaration['valid'] = ({ timeMs, parent }) =>
      timeMs > parent.timeMs && timeMs <= parent.timeMs + 15_000
    const { verdict, blocks } = run({ valid }, { until: 50 })
    expect(verdict).toBe('held')
    expect(blocks.map(({ timeMs, parent }) => timeMs - parent.timeMs)).toContain(15_000)
  })

  test('does not hide a rule that misreads the clock', () => {
    const valid: ChainDeclaration['valid'] = ({ timeMs }, { nowMs }) => timeMs <= nowMs / 1_000 + 60
    const { properties } = run({ valid }, { until: 50 })
    expect(properties.find(({ witness }) => witness)?.witness?.message).toContain(
      "rejects an honest node's own block",
    )
  })
})
