import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from '../scenario/scenario.ts'

const pbft = { protocol: 'pbft', nodes: 4, network: 'lan', clients: 2, thinkTime: '500ms', seed: 2 }

function metricsOf(scenario: Scenario) {
  return new Experiment(planOf(scenario)).complete().report(0).metrics
}

test('an outage continues when clients give up', () => {
  const metrics = metricsOf({ ...pbft, faults: ['crash:0,1@5s+30s'], for: '45s' })
  expect(metrics.latencyMs?.max).toBeLessThan(20_000)
  expect(metrics.longestOutageMs).toBeGreaterThan(29_000)
  expect(metrics.longestOutageMs).toBeLessThan(34_000)
})

test('an outage that lasts to the end of the run counts until then', () => {
  const { longestOutageMs } = metricsOf({ ...pbft, faults: ['crash:0,1@5s'], for: '45s' })
  expect(longestOutageMs).toBeGreaterThan(39_000)
  expect(longestOutageMs).toBeLessThan(40_100)
})

test('idle time without requests is not an outage', () => {
  const metrics = metricsOf({ ...pbft, clients: 1, thinkTime: '5s', for: '30s' })
  expect(metrics.longestOutageMs).toBe(metrics.latencyMs?.max)
  expect(metrics.longestOutageMs).toBeLessThan(100)
})

test('a run without clients has no outage', () => {
  expect(metricsOf({ protocol: 'failure-detector', for: '1s' }).longestOutageMs).toBeNull()
})
