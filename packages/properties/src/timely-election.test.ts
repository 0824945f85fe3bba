import type { AnyNode } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { TimelyElection } from './timely-election.ts'

type Role = 'leads' | 'stands' | 'follows'

/** Reports roles to a checker at the given times, in seconds. The election timeout is at most one second. */
function verdict(
  roles: readonly (readonly [at: number, node: number, role: Role | 'crashed'])[],
  { settled = 0, end = 100, boundMicros = 0 } = {},
): string | undefined {
  const context = { settledMicros: settled * 1e6, boundMicros }
  const checker = new TimelyElection<AnyNode>(context, 500, 500, (node) => node as unknown as Role)
  const moment = (at: number) => ({ event: at, timeMicros: at * 1e6 })
  for (const [at, node, role] of roles) {
    if (role === 'crashed') checker.crashed(node, moment(at))
    else checker.stepped(node, role as unknown as AnyNode, moment(at))
  }
  checker.finished(new Map(), moment(end))
  return checker.violation?.message
}

test('holds if an election soon produces a leader', () => {
  expect(
    verdict([
      [1, 0, 'stands'],
      [2, 0, 'leads'],
    ]),
  ).toBeUndefined()
})

test('holds if a leader that steps down is replaced in time', () => {
  const led = [
    [1, 0, 'leads'],
    [50, 0, 'crashed'],
  ] as const
  expect(verdict([...led, [52, 1, 'stands'], [53, 1, 'leads']])).toBeUndefined()
  expect(verdict([...led, [53, 1, 'leads']])).toBe(
    'nobody started an election for 3.0 s once the faults were over, though a node waits for a leader for 1.0 s at most',
  )
  expect(verdict(led)).toContain('for 50.0 s')
})

test('elections that never succeed are a violation, unless the network is too slow for them', () => {
  const failedElection = [[1, 0, 'stands']] as const
  expect(verdict(failedElection)).toContain('nobody led for 100.0 s')
  expect(verdict(failedElection, { boundMicros: 2_000_000 })).toBeUndefined()
})

test('nothing is required before the faults are over', () => {
  expect(verdict([[91, 0, 'leads']], { settled: 90 })).toBeUndefined()
  expect(verdict([[93, 0, 'leads']], { settled: 90 })).toContain('for 3.0 s')
})
