import type { Protocol } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { check } from './check.ts'
import { totalBudget } from './search-work.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

test('a check finishes a world of millions of states within its budget, and proves goals in the small worlds', async () => {
  const goals = [
    { property: 'a node is up', eventually: ({ nodes }) => nodes.size > 0 },
  ] as const satisfies Protocol['goals']
  const protocol = noisyProtocol('millions', { atStart: 6 }, { goals })
  const { verdict, claims, uniqueStates } = await check(protocol, { steps: 0 })
  expect(verdict).toBe('held')
  const [large] = claims.filter(({ states }) => states > 2_000_000)
  expect(large).toMatchObject({ decidedValues: 2, liveness: [] })
  expect(large?.safety).toContain('agreement')
  expect(claims.flatMap(({ liveness }) => liveness)).toContain('a node is up')
  expect(uniqueStates).toBeLessThan(1.01 * totalBudget.states)
})
