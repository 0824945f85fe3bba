import { expect, test } from 'vitest'
import { check } from './check.ts'
import { smallWork, totalBudget } from './search-work.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

test.for([0, 1000])(
  'with %i steps of the deep search, a check finishes a world of millions of states within its budget',
  async (steps) => {
    const protocol = noisyProtocol(`millions-${steps}`, { atStart: 6 })
    const { verdict, claims, worlds, uniqueStates } = await check(protocol, { steps })
    expect(verdict).toBe('held')
    const large = claims.find(({ states }) => states > 3_000_000)
    expect(large).toMatchObject({ decidedValues: 2, safety: expect.arrayContaining(['agreement']) })
    // Without random searches, each unfinished world is searched for a counterexample outside the budget.
    const samples = steps === 0 ? worlds.filter(({ sampled }) => sampled).length : 0
    expect(uniqueStates).toBeLessThan(1.01 * (totalBudget.states + samples * smallWork.states))
  },
)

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
