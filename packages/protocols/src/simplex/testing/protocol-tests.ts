import type { Protocol } from '@quorate/protocol-api'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { huntFromKnownSeed } from '@quorate/simulator/experiments/testing/known-seeds'
import { describe, expect, test } from 'vitest'
import type { Replica } from '../replica/replica.ts'

/** `held`, or the property that did not hold. */
export function outcomeOf(scenario: Scenario): string {
  const { verdict, because } = new Experiment(planOf(scenario), { verifyFold: true })
    .complete()
    .report(0)
  return because?.split(':')[0] ?? verdict
}

/** Each planted bug is found. If it needs an attack, the same run holds without the bug. */
export function testPlantedBugs({ name, mutants }: Protocol<Replica>): void {
  test.for(mutants)('a campaign finds $name', (mutant) => {
    const { found } = huntFromKnownSeed(`${name}+${mutant.name}`, 100)
    expect(mutant.breaks).toContain(found?.because?.split(':')[0])
    if (mutant.scenario === undefined || found === undefined) return
    expect(outcomeOf({ ...found.scenario, protocol: name })).toBe('held')
  })
}

/** Simulated runs that both protocols must pass. */
export function testRuns({ name: protocol, defaultNodes = 0 }: Protocol<Replica>): void {
  test.each([1, 2, 5, 10])('a cluster of %d commits requests', (nodes) => {
    expect(outcomeOf({ protocol, nodes, until: 20 })).toBe('held')
  })

  test.each([1, 2, defaultNodes])('%d nodes recover from a power cut at any moment', (nodes) => {
    for (let ms = 1; ms <= 30; ms += 3) {
      const faults = [`crash:all@${ms}ms+3ms`, `crash:all@${100 + ms}ms+3ms`]
      const load = { disk: '5ms', clients: 2, thinkTime: '200ms', for: '5s' }
      expect([ms, outcomeOf({ protocol, nodes, seed: ms, faults, ...load })]).toEqual([ms, 'held'])
    }
  })

  describe('on a timely network, only the views of a Byzantine leader are nullified', () => {
    test.each(['silent', 'equivocates', 'skips-views'])('if it is %s', (strategy) => {
      const byzantine = [`1=${strategy}`]
      const experiment = new Experiment(planOf({ protocol, network: 'wan', byzantine, until: 60 }))
      const node = experiment.world.alive().get(0) as unknown as Replica
      expect(experiment.complete().report(0).verdict).toBe('held')
      const final = new Set([...node.branch(node.executed, 0)].map(({ view }) => view))
      const views = Array.from({ length: node.executed.view }, (_, index) => index + 1)
      expect(views.length).toBeGreaterThan(2 * defaultNodes)
      expect(views.filter((view) => !final.has(view) && node.leaderOf(view) !== 1)).toEqual([])
    })
  })
}
