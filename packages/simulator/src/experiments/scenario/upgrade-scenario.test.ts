import { floodSet } from '@quorate/protocols/define-protocol/testing/flood-set'
import { expect, test } from 'vitest'
import { shrink } from '../../shrinking/shrinking.ts'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import type { Scenario } from './scenario.ts'
import { scenarioOfFile, upgradeScenario } from './upgrade-scenario.ts'

const report = (scenario: Scenario) => new Experiment(planOf(scenario)).complete().report(0)
const protocol = floodSet('lossy-start', {}, { channels: 'lossy' })
const lossy = { protocol, faults: ['loss:100%@0s+10s'] }
const violation = { expect: { verdict: 'violated' } }

test('a fault from time 0 applies to start(), and a scenario of version 2 gets no note', () => {
  const { verdict, note, replay } = report({ version: 2, ...lossy, ...violation })
  expect([verdict, note]).toEqual(['violated', undefined])
  expect(replay).not.toContain('--node-start')
})

test.for([lossy, scenarioOfFile(lossy), scenarioOfFile({ ...lossy, chaos: true })])(
  'the report says that the faults of %j applied to start()',
  (scenario) => {
    const { note, replay, traceHash } = report(scenario)
    expect(traceHash).toBe(report({ ...scenario, version: 2 }).traceHash)
    expect(note).toContain('also applied to start()')
    expect(replay).not.toMatch(/node-?start/i)
  },
)

test('without a version, a scenario that expects a violation keeps its order, and its report and command say so', () => {
  const { verdict, note, replay } = report({ ...lossy, ...violation })
  expect(verdict).toBe('held')
  expect(note).toMatch(/did not apply to start.*has no version.*set version to 2/)
  expect(replay).toContain('--node-start before-faults')
})

test.for([
  { ...lossy, nodeStart: 'after-faults' },
  { ...lossy, nodeStart: 'before-faults' },
  { protocol: 'raft', for: '1s', faults: ['loss:5%@0s'] },
  { protocol, faults: ['crash:0@0s', 'loss:5%@0.5s'] },
])('a run gets no note if it states the order, or if the order does not matter: %j', (scenario) => {
  expect(report(scenario).note).toBeUndefined()
})

test.for([false, true])(
  'a shrunk run has version 2 and keeps its violation, with chaos %s',
  (chaos) => {
    const scenario = shrink({ ...lossy, chaos })?.scenario as Scenario
    expect(scenario).toMatchObject({ version: 2, ...violation })
    expect(scenario).not.toHaveProperty('nodeStart')
    expect(report(scenarioOfFile(scenario)).asExpected).toBe(true)
  },
)

test('only an earlier file with a violation keeps the drifting clocks of a synchronous protocol', () => {
  const clocksOf = (scenario: Scenario) => upgradeScenario(scenario).inexactClocks
  const kept = { protocol: floodSet('stored-synchronous'), ...violation }
  expect(clocksOf(scenarioOfFile(kept))).toBe(true)
  expect(clocksOf(scenarioOfFile({ ...kept, inexactClocks: false }))).toBe(false)
  for (const other of [
    kept,
    scenarioOfFile({ ...kept, version: 2 }),
    scenarioOfFile({ protocol: kept.protocol }),
  ])
    expect(clocksOf(other)).toBeUndefined()
})

test('the disk model of a file of version 0.2 is the default one', () => {
  // oxlint-disable-next-line vocabulary/no-retired-words -- scenario files of 0.2.0 have this value
  expect(upgradeScenario(scenarioOfFile({ protocol, disk: 'usual' })).disk).toBe('default')
})

test('a scenario of a later release is refused', () => {
  expect(() => scenarioOfFile({ version: 3, protocol, unknown: true })).toThrow(
    'the scenario has version 3, and this release of Quorate reads 1 to 2',
  )
})
