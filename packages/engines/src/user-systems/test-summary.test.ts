import { runScript } from '@quorate/core/user-systems/harness/testing/scripted-nodes'
import { drawPlan } from '@quorate/core/user-systems/index'
import { expect, test } from 'vitest'
import { settingsOf } from './test-settings.ts'
import { planRows } from './test-summary.ts'

test('a plan that is too long to list keeps its faults, and then its latest requests', async () => {
  const fault = ['isolate:0@100ms+1ms', 'isolate:1@9s+1ms']
  const settings = settingsOf({ workload: 'unique-ids', nodeCount: 2, timeLimit: 10, fault })
  const { run } = await runScript(drawPlan(settings, 1), () => undefined)
  const all = planRows(run)
  const [first, ...rest] = planRows(run, 12)
  expect(first).toEqual(['0.100 s', expect.stringContaining('node 0')])
  expect(rest).toEqual([...all.slice(-11), ['', `and ${all.length - 12} more`]])
  expect(rest).toContainEqual(['9.000 s', expect.stringContaining('node 1')])
})
