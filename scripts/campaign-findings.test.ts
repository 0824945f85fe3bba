import { expect, test } from 'vitest'
import { findingsText } from './campaign-findings.ts'

test("a campaign's summary shows what found each planted bug, how soon, and the total", () => {
  const text = findingsText([
    { variant: 'raft+two-votes', by: 'chaos', after: 1, property: 'election safety' },
    { variant: 'raft+stale-answer', by: 'check', after: 14, property: 'assertion' },
    { variant: 'paxos+shared', by: 'chaos', after: 1_200, property: 'agreement' },
    { variant: 'raft+late', by: 'chaos', after: 3_000, property: undefined },
  ])
  expect(text).toBe(`
raft: 2 of 3 found
  two-votes      chaos, 1 run              election safety
  stale-answer   check, 14 steps           assertion
  late           not found in 3,000 runs

paxos: 1 of 1 found
  shared   chaos, 1,200 runs   agreement

Planted bugs: 3 of 4 found, 2 by chaos (half of them within 1 run, all within 1,200), 1 by check
`)
  expect(findingsText([])).toBe('')
})
