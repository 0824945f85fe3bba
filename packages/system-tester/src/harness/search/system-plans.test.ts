import { describe, expect, test } from 'vitest'
import {
  basicFaultKinds,
  defaultFaultsOfSystem,
  registerWorkload,
  type TestSettings,
  workloadNamed,
} from '../settings.ts'
import { drawPlan, type SystemTestPlan } from '../system-test-plan.ts'
import { earliestMicros, parseTestFault } from '../test-fault.ts'
import { echoSettings } from '../testing/echo-settings.ts'
import { runScript } from '../testing/scripted-nodes.ts'
import { drawSearchPlan } from './search-plan.ts'

const { probes: _, ...ids } = workloadNamed('unique-ids')
registerWorkload('a system', {
  ...ids,
  system: {
    roles: new Map([
      ['n0', 'server'],
      ['n1', 'client'],
      ['n2', 'client'],
      ['n3', 'client'],
    ]),
    servers: ['n0'],
    clients: ['n1', 'n2', 'n3'],
  },
})

const search: TestSettings = {
  ...echoSettings,
  workload: 'a system',
  nodeIds: ['n0', 'n1', 'n2', 'n3'],
  timeLimitSeconds: 20,
  rate: 10,
  randomFaults: defaultFaultsOfSystem,
}
const plansOf = (settings: Partial<TestSettings> = {}, given = {}) =>
  Array.from({ length: 30 }, (_, i) => drawSearchPlan({ ...search, ...settings }, i + 1, given))
const having = (pattern: RegExp, plans: readonly SystemTestPlan[]) =>
  plans.filter(({ faults }) => faults.some((spec) => pattern.test(spec)))
const hasBursts = ({ requests }: SystemTestPlan) =>
  requests.filter(({ atMicros }, i) => atMicros === requests[i - 1]?.atMicros).length > 5

describe('a search of a system', () => {
  const plans = plansOf()

  test('pauses clients, unless their timeouts would count against the availability', () => {
    expect(having(/^pause:[123]@/, plans).length).toBeGreaterThan(8)
    expect(having(/^pause:[123]@/, plansOf({ availability: 0.5 }))).toEqual([])
    expect(having(/^(crash|power-loss):[123]/, plans)).toEqual([])
  })

  test('has pauses that outlast a lease, and requests just before each ends', () => {
    const paused = having(/^pause:.*\+(1[89]|3\d)[.s]/, plans)
    expect(paused.length).toBeGreaterThan(3)
    for (const { faults, requests } of paused) {
      const pauses = faults.map((spec) => parseTestFault(spec, search.nodeIds))
      expect(new Set(pauses.map(({ chain }) => chain?.waits.length)).size).toBe(3)
      for (const pause of pauses) {
        const endMicros = earliestMicros(pause) + (pause.forMicros ?? 0)
        const last = requests.filter(({ atMicros }) => atMicros > endMicros - 1e6)
        expect(last[0]?.atMicros).toBeLessThan(endMicros)
      }
      expect(requests.length).toBeLessThan(350)
    }
  })

  test('keeps a given time limit', () => {
    const ends = plansOf({}, { timeLimitSeconds: 40 }).map(({ endMicros }) => endMicros)
    expect(new Set(ends)).toEqual(new Set([40e6]))
  })

  test('resets connections if and only if reset is among the random faults', () => {
    expect(having(/^reset:/, plans).length).toBeGreaterThan(5)
    expect(having(/^reset:/, plansOf({ randomFaults: ['reset'] }))).toHaveLength(30)
    expect(having(/^reset:/, plansOf({ randomFaults: basicFaultKinds }))).toEqual([])
    expect(having(/^reset:/, [drawPlan({ ...search, randomFaults: ['reset'] }, 1)])).toHaveLength(1)
  })

  test('has bursts of requests, some of which also arrive together', () => {
    const together = plans
      .filter(hasBursts)
      .filter(({ settings: own }) => own.latencyMs === 0 || own.latencyDistribution === 'constant')
    expect(together.length).toBeGreaterThan(3)
    expect(plans.filter(hasBursts).length).toBeLessThan(25)
    for (const { requests } of plans) {
      const times = requests.map(({ atMicros }) => atMicros)
      expect(times).toEqual(times.toSorted((one, other) => one - other))
    }
  })
})

test('a search of other programs has no bursts', () => {
  const plans = plansOf({ workload: 'unique-ids', randomFaults: basicFaultKinds })
  expect(plans.filter(hasBursts)).toEqual([])
})

test('a pause can aim at the client that has reported an event', async () => {
  const plan = drawPlan({ ...search, randomFaults: [], faults: ['pause:it@event-holding+1s'] }, 1)
  const { run } = await runScript(plan, ({ self, type }) =>
    self === 'n2' && type === 'generate' ? { log: '[quorate] event holding' } : undefined,
  )
  expect(run.injector.struck).toMatchObject([{ action: { target: { nodes: [2] } } }])
})
