import { scaled } from '@quorate/primitives/testing/scaled'
import { campaignScenario, Experiment, hunt, planOf } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { powerCuts } from './pbft.mutants.ts'

/** Random settings, faults and attacks from a seed, after which the faults end. */
function chaos(seed: number, settings: object) {
  const plan = planOf({ ...campaignScenario('pbft', seed), ...settings })
  return new Experiment(plan).complete().report(0)
}

describe('repeated kill -9 of all replicas, with slow disks', () => {
  test('loses nothing that was committed, unless replicas forget what they prepared', () => {
    const seeds = scaled(20)
    for (let seed = 1; seed <= seeds; seed += 1) {
      const { scenario, parameters } = powerCuts
      const { verdict, properties, metrics } = chaos(seed, { ...scenario, parameters })
      const broken = properties.filter(({ held }) => !held)
      expect({ seed, verdict, broken }).toEqual({ seed, verdict: 'held', broken: [] })
      expect(metrics.decisions).toBeGreaterThan(0)
    }
    expect(hunt('pbft+prepared-not-persisted', seeds).found).toBeDefined()
  })
})

describe('with only correct replicas, PBFT', () => {
  test('decides in three message delays and two more for the client', () => {
    const network = {
      name: 'even',
      regions: ['here'],
      roundTripMs: [[20]],
    }
    const plan = planOf({ protocol: 'pbft', network, clients: 1, for: '2s', disk: 'none' })
    const experiment = new Experiment(plan).complete()
    const p50 = experiment.report(0).metrics.latencyMs?.p50
    expect(p50).toBeGreaterThan(45)
    expect(p50).toBeLessThan(60)
  })
})
