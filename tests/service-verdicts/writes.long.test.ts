import { test } from 'vitest'
import { expectHeld, expectViolated, testSystem } from './testing/run.ts'

test.for(['fails-after-restart', 'refuses-after-restart'])(
  'the default search finds a server that never writes again: %s',
  async (VARIANT) => expectViolated(await testSystem('writes', { VARIANT }), 'put'),
)

test('the default search finds a server that loses an acknowledged write', async () => {
  expectViolated(await testSystem('writes', { VARIANT: 'loses-write' }), 'linearizable')
})

// The three bugs have the same corrected twin.
test('the corrected server holds', async () => {
  expectHeld(await testSystem('writes', { VARIANT: 'fails-after-restart', FIXED: '1' }))
})

test.for(['sold-out-early', 'sold-out-late', 'compare-and-set', 'mostly-empty-queue'])(
  'a server that refuses writes by design holds: %s',
  async (VARIANT) => expectHeld(await testSystem('writes', { VARIANT })),
)
