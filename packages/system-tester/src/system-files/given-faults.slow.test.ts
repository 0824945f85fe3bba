import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { planText } from '../job/plan-file.ts'
import { test as testProgram } from '../job/test.ts'
import { plansOf } from '../job/test-plans.ts'
import { loadSystem } from './system-file.ts'
import { smallService } from './testing/small-service.ts'

const quick = { seed: 2, rate: 1 }

test('a fault that waits for a late trigger still has its whole length', async () => {
  const start = "setTimeout(() => console.log('[quorate] event late'), 18_000)"
  const fault = ['pause:server@event-late+15s']
  const result = await testProgram({ system: smallService({ start }), fault, ...quick })
  expect(result).toMatchObject({ faults: ['pause:0@event-late+15s'], warnings: [] })
  expect(result.testSeconds).toBeGreaterThan(32)
})

test('a fault that is due some time after a late trigger still strikes', async () => {
  const start = "if (!isRestart) setTimeout(() => console.log('[quorate] event late'), 12_000)"
  const fault = ['kill:server@event-late,15s+2s']
  const result = await testProgram({ system: smallService({ start }), fault, ...quick })
  expect(result).toMatchObject({ verdict: 'held', missedFaults: [] })
})

test('a fault that --for cuts short is reported with its real length', async () => {
  const fault = ['partition:server|client@15s+1min']
  const { faults, warnings } = await testProgram({
    system: smallService({ members: 'timeoutMs: 1_000' }),
    fault,
    for: '20s',
    ...quick,
  })
  expect(faults).toEqual([expect.stringMatching(/@15s\+[56](\.\d+)?s$/)])
  expect(warnings).toContainEqual(expect.stringMatching(/lasted only .* leave out --for/))
})

test('a stored plan keeps its end, and the report names what it has cut short and skipped', async () => {
  const system = smallService()
  const planOf = await plansOf({ system, fault: ['pause:0@1s+1min'] }, await loadSystem(system))
  const requests = [500_000, 1_500_000, 1_600_000, 1_700_000].map((atMicros) => ({
    atMicros,
    client: 0,
    f: 'ask',
    value: {},
  }))
  const plan = join(temporaryFolder(), 'plan.json')
  writeFileSync(plan, planText({ ...planOf(0, true), seed: 2, requests, endMicros: 3_000_000 }))
  expect((await testProgram({ system, plan, runs: 1 })).warnings).toEqual([
    expect.stringMatching(/pause:0@1s\+1min lasted only 6 s.*endMicros/),
    expect.stringMatching(/skipped 2 of the plan’s 4 requests.*ask at 1.6 s/),
  ])
})

test('a failure says that a given fault is longer than maxOutageMs', async () => {
  const system = smallService({
    role: 'maxOutageMs: 2_000',
    start: 'if (isRestart) process.exit(1)',
  })
  const { warnings } = await testProgram({ system, fault: ['kill:0@1s+3s'], shrink: false })
  expect(warnings).toContainEqual(expect.stringContaining('longer than the 2 s that maxOutageMs'))
})

test('a malformed crash point is not offered as a trigger', async () => {
  const fault = ['kill:0@1s,before-server-sends-a:B+1s']
  await expect(testProgram({ system: smallService(), fault })).rejects.toThrow(
    /first-start(?!.*sends-a\b)/,
  )
})
