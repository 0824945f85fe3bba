import { expect, test } from 'vitest'
import { firstViolation } from '../results/report.ts'
import { drawPlan } from './system-test-plan.ts'
import { echoSettings } from './testing/echo-settings.ts'
import { runScript } from './testing/scripted-nodes.ts'

const plan = drawPlan({ ...echoSettings, workload: 'unique-ids', timeLimitSeconds: 6 }, 1)

test.for([
  [2.5, undefined],
  [99, expect.stringContaining('n1 reported that index 12 is committed, whose entry has term 3')],
] as const)('a node commits over an older entry, and replaces it at %d s', async ([at, why]) => {
  const { report } = await runScript(plan, ({ self, seconds }) => {
    const stored = self === 'n1' && seconds < at ? '14 2' : '12 3'
    const committed = seconds > (self === 'n1' ? 2 : 1) ? 12 : 0
    return { log: `[quorate] stored ${stored}\n[quorate] committed ${committed}` }
  })
  expect(firstViolation(report)?.detail).toEqual(why)
})
