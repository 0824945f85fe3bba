import { expect, test } from 'vitest'
import { floodSet } from '../../user-protocols/testing/flood-set.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { withFaultsBeforeStart } from './node-start.ts'
import type { Scenario } from './scenario.ts'

const report = (scenario: Scenario) => new Experiment(planOf(scenario)).complete().report(0)
const protocol = floodSet('lossy-start', {}, { channels: 'lossy' })
const stored = { protocol, faults: ['loss:100%@0s+10s'] }

test('in a new run, a fault from time 0 applies to start()', () => {
  const { verdict, replay } = report(withFaultsBeforeStart(stored))
  expect(verdict).toBe('violated')
  expect(replay).not.toContain('--node-start')
})

test('a stored scenario keeps its order, and both its report and its command say so', () => {
  const { verdict, missed, replay } = report(stored)
  expect(verdict).toBe('held')
  expect(missed?.[0]).toContain('did not apply to start()')
  expect(replay).toContain('--node-start before-faults')
})

test.for([
  { protocol: 'raft', faults: ['loss:5%@0s'] },
  { protocol, faults: ['crash:0@0s', 'loss:5%@0.5s'] },
])('a run in which the order does not matter gets no setting: %j', (scenario) => {
  expect(withFaultsBeforeStart(scenario)).toEqual(scenario)
})
