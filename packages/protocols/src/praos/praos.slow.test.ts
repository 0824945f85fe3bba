import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { Block, ValidBlock } from './praos.messages.ts'
import type { Praos } from './praos.ts'
import { safeDepth, settlementErrorAfter } from './settlement.ts'

function run(settings: Omit<Scenario, 'protocol'>) {
  return new Experiment(planOf({ protocol: 'praos', ...settings })).complete().report(0)
}

test('nodes make blocks in proportion to their stake, and a node without stake makes none', () => {
  const { chain, verdict } = run({
    nodes: 3,
    stakes: [3, 1, 0],
    until: 1_000,
    workload: 'none',
    parameters: { activeSlotCoefficient: 0.2 },
  })
  expect(verdict).toBe('held')
  expect(chain?.minerShares[0]).toBeCloseTo(0.75, 1)
  expect(chain?.minerShares[2]).toBe(0)
})

test('a block is final once k blocks follow it, and clients may wait for that', () => {
  const settings = { parameters: { k: 10 }, until: 200 }
  const [included, final] = [run(settings), run({ ...settings, awaits: 'final' })]
  expect(final.chain?.finalised?.height).toBe(200 - 10)
  expect(included.metrics.latencyMs?.p50).toBeLessThan(30_000)
  expect(final.metrics.latencyMs?.p50).toBeGreaterThan(150_000)
})

test('an epoch is 10k/f slots unless it is given', () => {
  const epochOf = (parameters: { [name: string]: number }) =>
    planOf({ protocol: 'praos', parameters }).parameters.epochSlots
  expect([epochOf({}), epochOf({ k: 10 }), epochOf({ epochSlots: 7 })]).toEqual([432_000, 2_000, 7])
  expect(() => epochOf({ activeSlotCoefficient: 0 })).toThrow(/activeSlotCoefficient/)
})

test('the transactions of an undone branch reach the chain again', () => {
  const report = run({
    clients: 12,
    awaits: 'final',
    for: '40min',
    parameters: { k: 60 },
    faults: ['partition:0,1,2|3,4,5@1min+4min'],
  })
  expect(report.chain?.maxReorgDepth).toBeGreaterThan(1)
  expect(report.verdict).toBe('held')
})

test('a node that missed more blocks than one reply holds catches up', () => {
  const { verdict, metrics } = run({
    nodes: 12,
    for: '20min',
    workload: 'none',
    parameters: { activeSlotCoefficient: 0.5 },
    faults: ['crash:5@1min+18min'],
  })
  expect(metrics.decisions).toBeGreaterThan(400)
  expect(verdict).toBe('held')
})

test('a node never undoes more than k blocks, so a long partition splits the chain for good', () => {
  const headsAfterPartition = (k: number) => {
    const faults = ['partition:0,1|2,3@10s+10min']
    const plan = planOf({
      protocol: 'praos',
      nodes: 4,
      for: '20min',
      workload: 'none',
      parameters: { k },
      faults,
    })
    const { world: simulator } = new Experiment(plan)
    simulator.advance(1_200_000_000)
    const nodes = [...simulator.alive().values()] as unknown as Praos[]
    return new Set(nodes.map(({ head }) => head.block.id)).size
  }
  expect([headsAfterPartition(100), headsAfterPartition(3)]).toEqual([1, 2])
})

test('a leader’s block is invalid if it skips a height or has too many transactions', () => {
  const parameters = { activeSlotCoefficient: 0.999, maxTransactionsPerBlock: 2 }
  const { world: simulator } = new Experiment(
    planOf({ protocol: 'praos', nodes: 1, workload: 'none', parameters }),
  )
  simulator.advance(3_500_000)
  const node = simulator.alive().get(0) as unknown as Praos
  const parent = node.validBlockOf(node.head.block.parent) as ValidBlock
  const { height, slot, proof } = node.head.block
  const isValid = (claimedHeight: number, transactionCount: number) => {
    const transactions = Array.from({ length: transactionCount }, (_, i) => Uint8Array.of(i))
    const claimedParent = ValidBlock({
      ...parent,
      block: Block({ ...parent.block, height: claimedHeight - 1 }),
    })
    const block = node.signed(claimedParent, { slot, proof, transactions }) as Block
    return node.validate(parent, block) !== undefined
  }

  expect([isValid(height, 2), isValid(height + 1, 2), isValid(height, 3)]).toEqual([
    true,
    false,
    false,
  ])
})

describe('the probability that the best attack undoes a block', () => {
  /** Follows the reach and the margin through every sequence of leaders. */
  function byEnumeration(share: number, slots: number, reach: number, margin: number): number {
    if (slots === 0) return margin >= 0 ? 1 : 0
    const afterHonest = margin === 0 && reach > 0 ? 0 : margin - 1
    return (
      share * byEnumeration(share, slots - 1, reach + 1, margin + 1) +
      (1 - share) * byEnumeration(share, slots - 1, Math.max(0, reach - 1), afterHonest)
    )
  }

  test.each([0, 1, 5, 10])('agrees with an enumeration of %d slots', (slots) => {
    const ratio = 0.3 / 0.7
    let expected = 0
    for (let reach = 0; reach < 60; reach++) {
      expected += (1 - ratio) * ratio ** reach * byEnumeration(0.3, slots, reach, reach)
    }
    expect(settlementErrorAfter(slots, 0.3)).toBeCloseTo(expected, 12)
  })

  test('gives the depth at which a risk is met, but no more than finality needs', () => {
    const { confirmations, risk } = safeDepth(0.1, 0.001, 2_160)
    expect([risk < 0.001, settlementErrorAfter(confirmations - 1, 0.1) < 0.001]).toEqual([
      true,
      false,
    ])
    expect(safeDepth(0.4, 0.001, 20).confirmations).toBe(21)
  })
})
