import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeCommand } from './key-value-command.ts'
import { KeyValueStore } from './key-value-store.ts'
import { lacksRequests } from './lost-sessions.ts'
import { runOnce, type Session } from './session.ts'

type Request = readonly [client: number, sequence: number]

function stateAfter(requests: readonly Request[], maxSessions: number) {
  const sessions = new Map<number, Session>()
  const body = encodeCommand({ kind: 'get', key: 'k' })
  for (const [offset, [client, sequence]] of requests.entries())
    runOnce(new KeyValueStore(), sessions, { client, sequence }, body, offset + 1, maxSessions)
  return { sessions, index: requests.length }
}

test('two states of one history never contradict each other, however many sessions expire', () => {
  const request = fc.tuple(fc.nat(12), fc.integer({ min: 1, max: 4 }))
  const history = fc.array(request, { maxLength: 60, size: 'max' })
  fc.assert(
    fc.property(
      history,
      fc.nat(60),
      fc.integer({ min: 1, max: 16 }),
      (requests, length, maxSessions) => {
        const [earlier, later] = [
          stateAfter(requests.slice(0, length), maxSessions),
          stateAfter(requests, maxSessions),
        ]
        return !lacksRequests(later, earlier.sessions) && !lacksRequests(earlier, later.sessions)
      },
    ),
    { seed: 1, numRuns: 1_000 },
  )
})

test('a history that has replaced a request lacks its client, or its sequence number', () => {
  const shared: Request[] = [
    [1, 1],
    [2, 1],
  ]
  const other = stateAfter([...shared, [4, 1], [4, 2]], 100)
  expect(lacksRequests(other, stateAfter([...shared, [3, 1]], 100).sessions)).toBe(true)
  expect(lacksRequests(other, stateAfter([...shared, [2, 2]], 100).sessions)).toBe(true)
})
