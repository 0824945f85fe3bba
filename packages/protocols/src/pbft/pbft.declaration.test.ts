import { parameterValues } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { pbft } from './pbft.declaration.ts'
import { checkPbftParameters, defaultPbftParameters, pbftParameters } from './pbft.parameters.ts'

test('inconsistent parameters are rejected with a message that gives the valid range', () => {
  const check = (given: { [name: string]: number }) => () =>
    checkPbftParameters(parameterValues(pbftParameters, given))
  expect(check({})).not.toThrow()
  expect(check({ checkpointInterval: 10, logWindow: 9 })).toThrow(
    'logWindow is 9: it must be at least checkpointInterval, 10, or the log fills before a checkpoint is due',
  )
  expect(check({ viewChangeTimeoutMs: 100, longestTimeoutMs: 50 })).toThrow(
    'longestTimeoutMs is 50: it must be at least viewChangeTimeoutMs, 100 ms',
  )
})

test('a fast network gets a short view-change timeout, unless the user sets one', () => {
  const fast = defaultPbftParameters(4, 200, {})
  const slow = defaultPbftParameters(4, 600_000, {})
  expect(slow.viewChangeTimeoutMs).toBeGreaterThan(2_400)
  expect(fast.viewChangeTimeoutMs).toBeLessThan(slow.viewChangeTimeoutMs / 5)
  // There is time to forward a request that the primary missed, and to retry once, before the timeout.
  for (const { statusMs, viewChangeTimeoutMs } of [fast, slow]) {
    expect(4 * statusMs).toBeLessThan(viewChangeTimeoutMs)
  }
  for (const viewChangeTimeoutMs of [1, 3_600_000]) {
    const given = { viewChangeTimeoutMs }
    const values = parameterValues(pbftParameters, {
      ...defaultPbftParameters(4, 200, given),
      ...given,
    })
    expect(() => checkPbftParameters(values)).not.toThrow()
    expect(values.viewChangeTimeoutMs).toBe(viewChangeTimeoutMs)
  }
})

test('a client accepts f + 1 matching replies', () => {
  expect([4, 6, 7, 10].map((nodes) => pbft.clients?.matchingReplies(nodes))).toEqual([2, 2, 3, 4])
})
