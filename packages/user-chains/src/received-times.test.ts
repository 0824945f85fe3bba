import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import type { Block } from './block.ts'
import type { ChainRules, ChainView } from './declaration.ts'
import { defineChain } from './define-chain.ts'
import { Miner } from './miner.ts'
import type { RulesNode } from './rules-node.ts'

function run(rules: ChainRules, settings: Omit<Scenario, 'protocol'> = {}) {
  const { name } = defineChain({ name: 'timed-chain', ...rules })
  const experiment = new Experiment(
    planOf({ protocol: name, network: 'lan', ...settings }),
  ).complete()
  const nodes = [...experiment.world.correct().values()] as unknown as RulesNode[]
  return { nodes, report: experiment.report(0) }
}

const delayMs = (block: Block, view: ChainView) => view.receivedAtMs(block) - block.timeMs

test('a node knows when it received each block, also after a restart', () => {
  const { nodes, report } = run(
    { valid: (block, { nowMs, receivedAtMs }) => receivedAtMs(block) === nowMs },
    { faults: ['crash:1@100s+100s', 'crash:1@300s+10s'], for: '400s', allowExcessFaults: true },
  )
  expect(report.verdict).toBe('held')
  const node = nodes[1] as RulesNode
  const view = node.view()
  const blocks = node.head.latest(node.head.height)
  const foundIn = (fromMs: number, toMs: number) =>
    blocks.filter(({ timeMs }) => timeMs > fromMs && timeMs < toMs)
  const [early, missed] = [foundIn(0, 99_000), foundIn(100_000, 200_000)]
  expect(Math.min(early.length, missed.length)).toBeGreaterThan(0)
  // It received the early blocks before both crashes, and the missed ones between them.
  for (const block of early) expect(delayMs(block, view)).toBeLessThan(1_000)
  for (const block of missed) {
    expect(view.receivedAtMs(block)).toBeGreaterThanOrEqual(200_000)
    expect(view.receivedAtMs(block)).toBeLessThan(300_000)
  }
})

test('a rule may read the time through a function of its own', () => {
  expect(run({ valid: (block, view) => delayMs(block, view) >= 0 }).report.verdict).toBe('held')
})

test('a chain that does not read the time has the state and the records of a plain node', () => {
  const { node } = defineChain({ name: 'untimed-chain', valid: (_, view) => view.nowMs >= 0 })
  expect(node.state).toBe(Miner.state)
  expect(node.schema.record).toBe(Miner.schema.record)
})

test('a read that defineChain could not foresee is an error that says what to do', () => {
  const { report } = run({
    valid: (block, view) => block.hash === 0.5 || delayMs(block, view) >= 0,
  })
  expect(JSON.stringify(report.properties)).toContain('name receivedAtMs in the rule itself')
})
