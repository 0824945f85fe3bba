import { describe, expect, test } from 'vitest'
import { expectViolated, lacksRedis, testSystem } from './testing/run.ts'

test('the report of a duplicate id does not advise waiting longer', async () => {
  const result = await testSystem('duplicate-id', {})
  expectViolated(result, 'id 1 was given twice')
  expect(result.stdout + result.stderr).not.toContain('settleMs')
})

describe.skipIf(lacksRedis)('a given fault (needs redis-server)', () => {
  test('the run grows until a crash of 60 s fits', async () => {
    const flags = ['--fault', 'kill:redis@15s+60s']
    const result = await testSystem('outage', { VARIANT: 'redis-10s' }, ...flags)
    expectViolated(result, 'Connection is closed')
  })

  test('the successor of a killed leader may not report a lower token', async () => {
    const flags = ['--fault', 'kill:first@5s+10s']
    const result = await testSystem('tokens', { VARIANT: 'falling' }, ...flags)
    expectViolated(result, 'fencing tokens rise')
  })
})
