import { describe, expect, test } from 'vitest'
import { expectHeld, expectViolated, lacksRedis, testSystem, unwrapped } from './testing/run.ts'

function testVariants(...cases: [variant: string, symptom: string][]): void {
  describe.for(cases)('%s', ([VARIANT, symptom]) => {
    test('the default search finds the program that gives up', async () => {
      expectViolated(await testSystem('outage', { VARIANT }), symptom)
    })

    test('the twin that keeps retrying holds', async () => {
      expectHeld(await testSystem('outage', { VARIANT, FIXED: '1' }))
    })
  })
}

describe('an outage of a TCP server', () => {
  const symptom = 'a feed is not connected'
  testVariants(['tcp-10s', symptom], ['long-cut', symptom], ['last-role', symptom])
})

describe.skipIf(lacksRedis)('an outage of Redis (needs redis-server)', () => {
  testVariants(
    ['redis-10s', 'Connection is closed'],
    ['redis-100s', 'Connection is closed'],
    ['stuck-worker', 'no worker has taken the job'],
  )

  const VARIANT = 'redis-10s'

  test('a client that retries for 10 s holds if maxOutageMs is 8 s', async () => {
    expectHeld(await testSystem('outage', { VARIANT, MAX_OUTAGE_MS: '8000' }))
  })

  test('a client that retries for 10 s fails if maxOutageMs is 30 s', async () => {
    const result = await testSystem('outage', { VARIANT, MAX_OUTAGE_MS: '30000' })
    expectViolated(result, 'Connection is closed')
  })

  test('if --for cuts a given fault short, the report says how long the fault lasted', async () => {
    const flags = ['--fault', 'kill:redis@15s+60s', '--for', '20s']
    const result = await testSystem('outage', { VARIANT }, ...flags)
    expectHeld(result)
    // The faults end once the requests that are under way have ended.
    expect(unwrapped(result.stdout)).toMatch(/(?<![\d.])5(\.\d+)? ?s\b/)
  })
})
