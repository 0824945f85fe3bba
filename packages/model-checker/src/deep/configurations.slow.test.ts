import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { AnyNodeClass, Protocol } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { searchSetupOf } from '../setup/search-setup.ts'
import { worldOptions } from '../setup/world-options.ts'
import { reconfiguration } from '../testing/reconfiguration.ts'
import { configurationsIn } from './configurations.ts'
import { DeepSearch } from './deep-search.ts'
import { Runner } from './runner.ts'
import { trialsOf } from './trials.ts'

const protocol = reconfiguration as Protocol

/** Runs the first trials of a plain check, and returns the size of the cluster in which one finds a violation. */
function violatedSize(node: AnyNodeClass, maxSteps: number): number | undefined {
  const inputs = { protocol, node, ownWorlds: [], onlyOwnWorlds: false, liveness: false, seed: 1 }
  let steps = 0
  for (const trial of trialsOf({ ...inputs, change: (world) => world })) {
    const search = new DeepSearch(worldOptions(protocol, trial.world, node), trial)
    while (search.advance(trial.steps));
    if (search.result().violation) return trial.world.nodes
    steps += trial.steps
    if (steps >= maxSteps) break
  }
  return undefined
}

for (const { name, node } of protocol.mutants)
  test(
    `the deep search finds ${name} without a world`,
    longUnless(name === 'keeps-configuration-term'),
    () => {
      expect(violatedSize(node, 19_000_000)).toBeGreaterThanOrEqual(4)
    },
  )

test('it finds nothing in the correct protocol', { tags: 'long' }, () => {
  expect(violatedSize(protocol.node, 2_000_000)).toBeUndefined()
})

test('members that change without requests.configure have their quorums, also with membershipOf', () => {
  const membership = { voters: [0, 1], learners: [], oldVoters: [] }
  const { configure: _, ...requests } = protocol.requests
  const declared = { ...protocol, requests, membershipOf: () => membership }
  const runner = new Runner(searchSetupOf(worldOptions(declared, { name: 'four', nodes: 4 })))
  expect(configurationsIn(runner.setup, declared)?.at(runner.initial, 0)).toEqual([0b11, 0])
})
