import { expect, test } from 'vitest'
import { NoEarlyLeaseExpiry } from './no-early-lease-expiry.ts'

const hearing = { client: 0, node: 1, event: 10, timeMicros: 0 }

test.each([
  [999_000, 'lease 7 expired 1 ms earlier than client 0 was promised'],
  [1_000_000, undefined],
])('a lease granted for one second expires at %i µs', (timeMicros, message) => {
  const checker = new NoEarlyLeaseExpiry()
  checker.promised(hearing, 7n, 1_000_000)
  checker.expired(1, 7n, { event: 20, timeMicros })
  expect(checker.violation?.message).toBe(message)
})

test('a lease that has expired cannot be renewed', () => {
  const checker = new NoEarlyLeaseExpiry()
  checker.expired(1, 7n, { event: 5, timeMicros: 0 })
  checker.promised(hearing, 7n, 1_000_000)
  expect(checker.violation?.events).toEqual([5, 10])
})
