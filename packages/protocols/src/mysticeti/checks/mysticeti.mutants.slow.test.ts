import { longUnless } from '@quorate/primitives/testing/long-tier'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { expect, test } from 'vitest'
import type { Mysticeti } from '../mysticeti.ts'
import { mysticetiMutants, roundJumpingAttack } from './mysticeti.mutants.ts'

// The search for round jumping needs a very long run. The two tests below stage that attack.
for (const [name, mutant] of mysticetiMutants.map((one) => [one.name, one] as const))
  test(
    `a campaign finds ${name}, in a run that holds without it`,
    longUnless(name !== 'jumps-rounds'),
    () => {
      const { found } = huntFromKnownSeed(`mysticeti+${name}`, 300)
      expect(mutant.breaks).toContain(found?.because?.split(':')[0])
      const scenario = { ...found?.scenario, protocol: 'mysticeti' }
      expect(new Experiment(planOf(scenario)).complete().report(0).verdict).toBe('held')
    },
  )

function attacked(protocol: string) {
  const parameters = { leaderTimeoutMs: 150, fetchTimeoutMs: 1_000 }
  const scenario = { protocol, ...roundJumpingAttack, parameters, seed: 1, clients: 10, for: '10s' }
  const experiment = new Experiment(planOf(scenario)).complete()
  const node = experiment.world.alive().get(0) as Mysticeti
  const correctBlocks = (round: number) =>
    node.dag.get(round)?.filter(({ author }) => author < 1 || author > 3).length
  return { node, correctBlocks, verdict: experiment.report(0).verdict }
}

test('with round jumping, the attack leaves five or six correct blocks per round, and nothing commits', () => {
  const { node, correctBlocks, verdict } = attacked('mysticeti+jumps-rounds')
  expect(verdict).not.toBe('held')
  expect(node.highestRound).toBeGreaterThan(30)
  expect(node.outputRounds).toEqual(node.host.nodes.map(() => 0))
  for (let round = 2; round <= 30; round += 1) expect([5, 6]).toContain(correctBlocks(round))
})

test('without round jumping, every round has all seven correct blocks, and the attack fails', () => {
  const { node, correctBlocks, verdict } = attacked('mysticeti')
  expect(verdict).toBe('held')
  expect(node.decidedRound).toBeGreaterThan(30)
  for (let round = 2; round <= 30; round += 1) expect(correctBlocks(round)).toBe(7)
})
