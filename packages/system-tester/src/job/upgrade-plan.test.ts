import { expect, test } from 'vitest'
import { upgradePlan } from './upgrade-plan.ts'

const hosts = { workload: 'echo', nodeIds: ['n0'], concurrency: 1 }
const run = { seed: 4, faults: ['pause:0@1s+1s'], endMicros: 3_000_000, requests: [] }
const version1 = { schema: 'quorate.test-plan/1', settings: hosts, ...run }

test('a plan of version 1 gets the new keys, and the settings that it left out', () => {
  const settings = { ...hosts, rate: 7, nemeses: ['kill'], nemesisIntervalSeconds: 2 }
  const plan = { ...version1, settings, resumesInAnyOrder: true, killClosesConnections: true }
  expect(upgradePlan(plan)).toEqual({
    schema: 'quorate.test-plan/2',
    ...run,
    settings: {
      ...hosts,
      rate: 7,
      randomFaults: ['kill'],
      faultIntervalSeconds: 2,
      timeLimitSeconds: 60,
      topology: 'grid',
      consistencyModels: ['strict-serializable'],
      keyCount: 10,
      maxTxnLength: 4,
      maxWritesPerKey: 16,
      latencyMs: 0,
      latencyDistribution: 'constant',
      faults: [],
    },
  })
})

test.for([
  [{}, { resumesInArrivalOrder: true, killAlwaysResets: true }],
  [{ resumesInAnyOrder: true }, { killAlwaysResets: true }],
  [{ resumesInAnyOrder: false, killClosesConnections: true }, { resumesInArrivalOrder: true }],
] as const)('a plan of version 1 with %j gets the switches %j', ([fields, switches]) => {
  expect(upgradePlan({ ...version1, ...fields })).toEqual({
    schema: 'quorate.test-plan/2',
    ...run,
    settings: expect.objectContaining({ randomFaults: [], faultIntervalSeconds: 10 }),
    ...switches,
  })
})

test('a plan of the current version stays as it is', () => {
  const plan = { ...version1, schema: 'quorate.test-plan/2' }
  expect(upgradePlan(plan)).toEqual(plan)
})

test('a plan of an unknown version is refused with both versions', () => {
  expect(() => upgradePlan({ ...version1, schema: 'quorate.test-plan/3' })).toThrow(
    /"quorate.test-plan\/3".*"quorate.test-plan\/2": upgrade Quorate/,
  )
})

test.for([null, {}, { schema: 'quorate.run/1' }])('%j is refused as not a plan', (data) => {
  expect(() => upgradePlan(data)).toThrow('it is not a plan')
})
