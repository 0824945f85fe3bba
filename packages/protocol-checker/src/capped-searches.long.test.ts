import { expect, test } from 'vitest'
import { check } from './check.ts'
import { totalBudget } from './search-work.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

test('a check finishes a world of millions of states, and stays within its budget', async () => {
  const protocol = noisyProtocol('millions', { atStart: 6 })
  const { verdict, claims, uniqueStates } = await check(protocol, { steps: 0 })
  expect(verdict).toBe('held')
  const large = claims.find(({ states }) => states > 3_000_000)
  expect(large).toMatchObject({ decidedValues: 2, safety: expect.arrayContaining(['agreement']) })
  expect(uniqueStates).toBeLessThan(1.01 * totalBudget.states)
})

test('the goals of a large world are checked only on request', async () => {
  const protocol = noisyProtocol(
    'large-with-goal',
    { atStart: 6 },
    { goals: [{ property: 'a node is up', eventually: ({ nodes }) => nodes.size > 0 }] },
  )
  const plain = await check(protocol, { steps: 0 })
  const world = 'two requests, no timeout'
  expect(plain.claims).toMatchObject([{ world, liveness: [] }])
  expect(plain.because).toContain(`was not decided in the world '${world}': add --liveness`)
  const asked = await check(protocol, { steps: 0, liveness: true })
  expect(asked.claims).toMatchObject([{ world, liveness: ['a node is up'] }])
})
