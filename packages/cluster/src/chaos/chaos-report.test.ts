import type { HistoryReport } from '@quorate/histories/linearizable/history-report'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { expect, test } from 'vitest'
import { chaosReport } from './chaos-report.ts'

function reportOf(acknowledged: string[]) {
  const requests = { done: 1, refused: 0, unknown: 0 }
  const history = {
    outcome: { verdict: 'linearizable' },
    recorded: { operations: [{}] },
    examined: examined(1, 'result'),
  } as unknown as HistoryReport
  const result = { faults: [], requests, pinnedRequests: requests, acknowledged, lost: [] }
  return chaosReport({ variant: 'raft', nodes: 3, seed: 1 }, result, history)
}

test('a run without an acknowledged write is inconclusive', () => {
  const { verdict, properties } = reportOf([])
  expect(verdict).toBe('inconclusive')
  expect(properties[1]?.evidence).toContain('no write was acknowledged; run longer')
})

test('a run without faults holds, but has not exercised recovery', () => {
  const { verdict, properties } = reportOf(['a'])
  expect(verdict).toBe('held')
  expect(properties.map(({ status }) => status)).toEqual(['held', 'held', 'not exercised'])
})
