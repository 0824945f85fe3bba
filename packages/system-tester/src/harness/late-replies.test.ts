import { describe, expect, test } from 'vitest'
import { operationsOf } from '../history/operations.ts'
import type { HistoryEvent, Workload } from '../messages/workload.ts'
import { firstViolation } from '../results/report.ts'
import { registerWorkload, type TestSettings, workloadNamed } from './settings.ts'
import { drawPlan } from './system-test-plan.ts'
import { echoSettings } from './testing/echo-settings.ts'
import { runScript, type Script } from './testing/scripted-nodes.ts'

const uniqueIds = workloadNamed('unique-ids')
const { probes: _, ...withoutProbes } = uniqueIds
const system = { roles: new Map(), servers: ['n0'], clients: ['n1', 'n2'] }
const finalInvocations = () => [{ f: 'generate', value: null }]
const variants: { readonly [name: string]: Workload } = {
  'read-only ids': { ...uniqueIds, readOnly: ['generate'] },
  'final ids': { ...withoutProbes, finalInvocations },
  'system of ids': { ...withoutProbes, system },
  'system of final ids': { ...withoutProbes, system, finalInvocations, hasSettled: () => true },
}
for (const [name, workload] of Object.entries(variants)) registerWorkload(name, workload)

const defaults = { ...echoSettings, workload: 'unique-ids', timeLimitSeconds: 10, rate: 5 }
const run = (settings: Partial<TestSettings>, script: Script) =>
  runScript(drawPlan({ ...defaults, ...settings }, 1), script)

/** The first request that n1 gets after a second is answered this much later. The id 1 is given out before that. */
function oneLateReply(afterSeconds: number, reply: object = { id: 1 }): Script {
  let isUsed = false
  return ({ self, seconds }) => {
    if (isUsed || self !== 'n1' || seconds < 1) return undefined
    isUsed = true
    return { afterSeconds, reply: { ...reply } }
  }
}

const lateIn = (history: readonly HistoryEvent[]) =>
  history.filter(({ timedOutMicros }) => timedOutMicros !== undefined)

describe('a reply after the timeout', () => {
  test.for(['unique-ids', 'read-only ids'])('completes its operation in %s', async (workload) => {
    const { run: ended, report } = await run({ workload }, oneLateReply(7))
    const { history, traceEvents } = ended.clients
    const [late] = lateIn(history) as [HistoryEvent]
    expect(firstViolation(report)?.events).toContain(late.index)
    expect(report.operations).toMatchObject({ fail: 0, info: 0 })
    expect(late.timeMicros - (late.timedOutMicros ?? 0)).toBe(2e6)
    expect(ended.trace.events[traceEvents[late.index] ?? 0]?.atMicros).toBe(late.timeMicros)
    expect(history.map(({ index }) => index)).toEqual([...traceEvents.keys()])
    for (const process of new Set(history.map((event) => event.process))) {
      const types = history.filter((event) => event.process === process).map(({ type }) => type)
      expect(types.join(' ')).toMatch(/^(invoke ok ?)+$/)
    }
  })

  test.for([
    [11, { fail: 1, info: 0 }],
    [13, { fail: 0, info: 1 }],
  ] as const)('may be the error %d', async ([code, counts]) => {
    const { report } = await run({}, oneLateReply(7, { type: 'error', code }))
    expect(report.operations).toMatchObject(counts)
  })

  test('does not count towards the availability', async () => {
    const { report } = await run({ availability: 1 }, oneLateReply(7, { id: 'other' }))
    expect(firstViolation(report)?.detail).toMatch(/^1 of \d+ did not.* ended with timeout$/)
  })

  test('is no progress after the faults', async () => {
    const { report } = await run({}, ({ seconds }) => ({ afterSeconds: seconds > 3 ? 6 : 0 }))
    expect(firstViolation(report)?.name).toBe('the cluster makes progress after the faults')
  })

  test('is ignored in echo, as in Maelstrom', async () => {
    const { report } = await run({ workload: 'echo', faults: ['pause:1@1s+7s'] }, () => undefined)
    expect(report.operations.info).toBe(1)
  })

  test('gets the full time to spread before the final requests', async () => {
    const { history } = (await run({ workload: 'final ids' }, oneLateReply(15))).run.clients
    const firstFinal = history.find(({ isFinal }) => isFinal)
    expect(firstFinal?.timeMicros).toBe((lateIn(history)[0]?.timeMicros ?? 0) + 10e6)
  })
})

describe('the run of a system', () => {
  test.for(['system of ids', 'system of final ids'])(
    'waits for a function that is still running, in a %s',
    async (workload) => {
      const { run: ended, report } = await run({ workload }, oneLateReply(100))
      expect(firstViolation(report)?.name).toBe('ids are unique')
      const [late] = lateIn(ended.clients.history)
      for (const { invocation } of operationsOf(ended.clients.history))
        if (invocation.isFinal) expect(invocation.index).toBeGreaterThan(late?.index ?? 0)
    },
  )

  test('resumes a paused client, although there are no final requests', async () => {
    const settings = { workload: 'system of ids', faults: ['pause:1@1s'] }
    const { report } = await run(settings, () => undefined)
    expect([report.verdict, report.operations.info]).toEqual(['held', 0])
  })

  test('ends although a function never returns', async () => {
    const { report } = await run({ workload: 'system of final ids' }, oneLateReply(1e6))
    expect([report.verdict, report.operations.info]).toEqual(['held', 1])
    expect(report.testSeconds).toBeLessThan(200)
  })

  test('does not wait for the function of a process that was killed', async () => {
    const settings = { workload: 'system of ids', faults: ['kill:1@3s+1s'] }
    expect((await run(settings, oneLateReply(100))).report.testSeconds).toBe(10)
  })
})
