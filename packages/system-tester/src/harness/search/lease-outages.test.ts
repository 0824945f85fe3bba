import { expect, test } from 'vitest'
import {
  defaultFaultsOfSystem,
  registerWorkload,
  type TestSettings,
  workloadNamed,
} from '../settings.ts'
import { parseTestFault } from '../test-fault.ts'
import { echoSettings } from '../testing/echo-settings.ts'
import { drawSearchPlan } from './search-plan.ts'

const leaseMicros = 60_000_000
registerWorkload('a lock', {
  ...workloadNamed('unique-ids'),
  system: {
    roles: new Map([
      ['n0', 'redis'],
      ['n1', 'client'],
      ['n2', 'client'],
    ]),
    servers: ['n0'],
    services: ['n0'],
    clients: ['n1', 'n2'],
    leases: { lock: { leaseMicros, isEventuallyAcquired: true } },
  },
})

const settings: TestSettings = {
  ...echoSettings,
  workload: 'a lock',
  nodeIds: ['n0', 'n1', 'n2'],
  timeLimitSeconds: 20,
}

/** The faults of a search that outlast the lease, without their times. */
function longFaults(randomFaults: TestSettings['randomFaults']): Set<string> {
  const plans = Array.from({ length: 30 }, (_, i) =>
    drawSearchPlan({ ...settings, randomFaults }, i + 1, {}),
  )
  const specs = plans.flatMap(({ faults }) => faults)
  const long = specs.filter(
    (spec) => (parseTestFault(spec, settings.nodeIds).forMicros ?? 0) > leaseMicros,
  )
  return new Set(long.map((spec) => spec.replace(/@[\d.]+m?s,?/, '@').replace(/\+.*/, '')))
}

test('a search has each outage of the holder, also if the holder is a client', () => {
  expect([...longFaults(defaultFaultsOfSystem)]).toEqual(
    expect.arrayContaining([
      'pause:holder@untested-action',
      'pause:holder@acquired',
      'pause:holder@acting,send',
      'isolate:holder@untested-action',
      'partition:holder|0@acquired',
      'crash:holder@acquired',
      'crash:0@',
    ]),
  )
})

test.for(['pause', 'kill'] as const)('with only %s, it has no other kind', (kind) => {
  const kinds = new Set([...longFaults([kind])].map((spec) => spec.split(':')[0]))
  expect([...kinds]).toEqual([kind === 'kill' ? 'crash' : kind])
})
