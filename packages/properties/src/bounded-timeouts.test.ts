import type { AnyNode } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { BoundedTimeouts } from './bounded-timeouts.ts'

/** Reports to a checker what node 0 waits for at the given times, in seconds. Its timeout is one second. */
function verdict(
  waits: readonly (readonly [at: number, what: string | undefined])[],
  { settled = 0, end = 100 } = {},
): string | undefined {
  const checker = new BoundedTimeouts<AnyNode>(
    { settledMicros: settled * 1e6 },
    { waitingFor: (node) => (node as unknown as { what: unknown }).what, timeoutMs: () => 1_000 },
  )
  const moment = (at: number) => ({ event: at, timeMicros: at * 1e6 })
  for (const [at, what] of waits) checker.stepped(0, { what } as unknown as AnyNode, moment(at))
  // Another node takes the last step.
  checker.stepped(1, {} as unknown as AnyNode, moment(end))
  checker.finished(new Map(), moment(end))
  return checker.violation?.message
}

const tooLong = 'node 0 waited for 5.00 s once the faults were over, though its timeout is 1.00 s'

test('accepts a wait that ends in time, or is replaced by another wait', () => {
  expect(
    verdict([
      [1, 'a'],
      [3, 'b'],
      [5, undefined],
    ]),
  ).toBeUndefined()
})

test('detects a wait that lasts too long, whether or not it ends', () => {
  expect(
    verdict([
      [1, 'a'],
      [6, undefined],
    ]),
  ).toBe(tooLong)
  expect(verdict([[95, 'a']])).toBe(tooLong)
})

test('counts only the time after the faults end', () => {
  expect(verdict([[1, 'a']], { settled: 97 })).toBeUndefined()
  expect(verdict([[1, 'a']], { settled: 95 })).toBe(tooLong)
})
