import { describe, expect, test } from 'vitest'
import { firstViolation } from '../../results/report.ts'
import { shrinkTest } from '../../results/shrink.ts'
import { basicFaultKinds, type TestSettings } from '../settings.ts'
import { drawPlan, type PlannedRequest, type SystemTestPlan } from '../system-test-plan.ts'
import { parseTestFault } from '../test-fault.ts'
import { echoSettings } from '../testing/echo-settings.ts'
import { runScript, type Script, scriptedNodes } from '../testing/scripted-nodes.ts'
import { runInVirtualTime } from '../virtual-time.ts'
import { drawSearchPlan } from './search-plan.ts'

const defaults = { ...echoSettings, workload: 'unique-ids', timeLimitSeconds: 30, rate: 2 }
const search = { ...defaults, randomFaults: basicFaultKinds }
const seeds = Array.from({ length: 40 }, (_, index) => index + 1)
const planOf = (settings: Partial<TestSettings>) => drawPlan({ ...defaults, ...settings }, 1)

const longFaultsOf = ({ faults, settings }: SystemTestPlan) =>
  faults
    .map((spec) => parseTestFault(spec, settings.nodeIds))
    .filter(({ forMicros = 0 }) => forMicros >= 10e6)
const outageSecondsOf = (plan: SystemTestPlan) => (longFaultsOf(plan)[0]?.forMicros ?? 0) / 1e6

describe('a search', () => {
  test('has a long outage in every fifth seed, and half of them last over 135 s', () => {
    const seconds = seeds
      .slice(0, 30)
      .map((seed) => outageSecondsOf(drawSearchPlan(search, seed, {})))
    expect(seconds.filter((one) => one > 0)).toHaveLength(6)
    expect(seconds.filter((one) => one > 135)).toHaveLength(3)
  })

  test('adds the outage to the run, with few requests', () => {
    const plan = drawSearchPlan({ ...search, rate: 30 }, 2, {})
    expect(plan.endMicros / 1e6).toBeCloseTo(30 + outageSecondsOf(plan))
    expect(plan.requests.length).toBeLessThan(1.6 * 30 * 30)
  })

  test.for([
    [15, false],
    [60, true],
  ] as const)('keeps a time limit of %d s', ([timeLimitSeconds, hasOutage]) => {
    const plan = drawSearchPlan(search, 2, { timeLimitSeconds })
    expect([plan.endMicros / 1e6, outageSecondsOf(plan) > 0]).toEqual([timeLimitSeconds, hasOutage])
    expect(outageSecondsOf(plan)).toBeLessThan(timeLimitSeconds - 5)
  })

  test('has no long outage if that would decide a pass mark', () => {
    expect(outageSecondsOf(drawSearchPlan({ ...search, availability: 0.5 }, 2, {}))).toBe(0)
  })

  test('follows a given fault interval', () => {
    const countOf = (faultIntervalSeconds: number) =>
      seeds.flatMap((seed) => drawSearchPlan(search, seed, { faultIntervalSeconds }).faults).length
    expect(countOf(0.5)).toBeGreaterThan(2 * countOf(10))
  })
})

test.for([
  ['isolate:0@1s+100s', 180, undefined],
  ['isolate:0@1s+100s', 250, 'in 130 s'],
  ['isolate:0@1s+20s', 180, 'in 30 s'],
  ['loss:5%@1s+100s', 180, 'in 30 s'],
] as const)('after %s, nodes back off until %d s', async ([fault, untilSeconds, why]) => {
  const { report } = await runScript(
    planOf({ faults: [fault], timeLimitSeconds: 105 }),
    ({ seconds }) =>
      seconds > 5 && seconds < untilSeconds ? { reply: { type: 'error', code: 11 } } : undefined,
  )
  expect(firstViolation(report)?.detail).toEqual(why && expect.stringContaining(why))
})

test('final reads wait longer after a long outage', async () => {
  const { run } = await runScript(
    planOf({ workload: 'g-set', faults: ['isolate:0@1s+25s'] }),
    ({ type }) => (type === 'read' ? { reply: { value: [] } } : undefined),
  )
  expect(run.clients.history.find(({ isFinal }) => isFinal)?.timeMicros).toBe(65e6)
})

test.for([
  [{ randomFaults: ['partition'] }, 99, 'inconclusive'],
  [{ randomFaults: ['partition'] }, 5, 'held'],
  [{ faults: ['isolate:1@1s+1s'] }, 99, 'held'],
] as const)('%j with a second term at %d s is %s', async ([settings, termSeconds, verdict]) => {
  const { report } = await runScript(planOf(settings), ({ self, seconds }) =>
    self === 'n0' ? { log: `[quorate] leader ${seconds < termSeconds ? 1 : 2}` } : undefined,
  )
  expect(report.verdict).toBe(verdict)
})

test('shrinking finds nearly the shortest outage that fails', async () => {
  const script: Script = ({ seconds }) => ({ log: `[quorate] always ${seconds < 30} early` })
  const plan = planOf({ faults: ['isolate:0@1s+160s'], timeLimitSeconds: 170 })
  const late = { ...plan, requests: [{ ...plan.requests[0], atMicros: 161e6 } as PlannedRequest] }
  const onlyWithOutage = (smaller: SystemTestPlan) =>
    runInVirtualTime(smaller, scriptedNodes(smaller.faults.length > 0 ? script : () => undefined))
  const { shortestOutageMicros } = await shrinkTest(await runScript(late, script), onlyWithOutage)
  expect(shortestOutageMicros).toBeGreaterThanOrEqual(28e6)
  expect(shortestOutageMicros).toBeLessThan(33e6)
})
