import { expect, test } from 'vitest'
import { SweepPlan, sweepRun } from '../sweep-rows/index.ts'
import { SweepResults } from './sweep-results.ts'
import type { Result } from './task.ts'

test('the report does not depend on the order in which results arrive', () => {
  const plan = new SweepPlan({
    scenario: { protocol: 'paxos', chaos: true },
    vary: { nodes: [3, 5] },
    seeds: '1-4',
  })
  const results = Array.from(
    { length: plan.runs },
    (_, run): Result => ({ kind: 'run', row: sweepRun(run, plan.scenarioOf(run)) }),
  )
  const reportAfter = (arrivals: readonly Result[]) => {
    const kept = new SweepResults(plan)
    for (const result of arrivals) kept.keep([result])
    return kept.report()
  }
  const inOrder = reportAfter(results)
  expect(inOrder.doneRuns).toBe(8)
  expect(JSON.stringify(reportAfter([...results].reverse()))).toBe(JSON.stringify(inOrder))
})
