import { describe, expect, test } from 'vitest'
import { expectHeld, expectViolated, lacksRedis, testSystem } from './testing/run.ts'

const property = 'fencing tokens rise'

describe.skipIf(lacksRedis)('the tokens of an election (needs redis-server)', () => {
  test('the default search finds tokens that fall', async () => {
    expectViolated(await testSystem('tokens', { VARIANT: 'falling' }), property)
  })

  test('tokens that rise hold', async () => {
    expectHeld(await testSystem('tokens', { VARIANT: 'falling', FIXED: '1' }))
  })

  test('a leader that reports its token a second after the grant holds', async () => {
    expectHeld(await testSystem('tokens', { VARIANT: 'late-report' }))
  })

  test('a paused leader may report its token after its successor has reported', async () => {
    const flags = ['--fault', 'pause:first@0.5s+12s']
    expectHeld(await testSystem('tokens', { VARIANT: 'late-report' }, ...flags))
  })

  test('one token does not show that tokens rise', async () => {
    const variables = { VARIANT: 'falling', NO_FAULTS: '1' }
    const { stdout } = await testSystem('tokens', variables, '--runs', '1', '--json')
    const { properties } = JSON.parse(stdout)
    expect(properties).toContainEqual(
      expect.objectContaining({ name: 'eventually there is one leader', verdict: 'held' }),
    )
    expect(properties).not.toContainEqual(
      expect.objectContaining({ name: property, verdict: 'held' }),
    )
  })
})
