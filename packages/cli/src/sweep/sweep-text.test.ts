import { sweepPage } from '@quorate/simulator/sweep/sweep-page'
import { SweepPlan, sweepReport, sweepRun } from '@quorate/simulator/sweep-rows'
import { rowFrom } from '@quorate/simulator/sweep-rows/run-row'
import { expect, test } from 'vitest'
import { sweepText } from './sweep-text.ts'

/** The report on a sweep with one client, from rows that are read back as from a results file. */
function reportAt(rates: readonly number[]) {
  const plan = new SweepPlan({
    scenario: { protocol: 'pbft', network: 'wan', clients: 1, for: '3s' },
    vary: { rate: rates },
    seeds: '1-2',
  })
  const stored = (run: number) => JSON.stringify(sweepRun(run, plan.scenarioOf(run)))
  const rows = Array.from({ length: plan.runs }, (_, run) => rowFrom(JSON.parse(stored(run))))
  return sweepReport(plan, rows)
}

test('a sweep says how many runs of each point did not reach the rate', () => {
  const report = reportAt([1, 100])
  expect(report.points.map(({ missedRate }) => missedRate)).toEqual([
    undefined,
    { runs: 2, replay: expect.stringContaining('--rate 100') },
  ])
  for (const output of [sweepText(report, 120), sweepPage(report)])
    expect(output).toMatch(/Rate not reached.*rate 100: 2 of 2 runs.*quorate run pbft/s)
})

test('a sweep that reaches its rate has no such note', () => {
  const report = reportAt([1])
  expect(sweepText(report, 120) + sweepPage(report)).not.toContain('Rate not reached')
})
